package cowsql

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// afterRevocation returns the survivor of a recovery, and a member whose certificate that recovery has revoked.
func afterRevocation(t *testing.T) (survivor, lost *state.Member) {
	dir := fixtures.Unpack(t, "harms/cowsql/revoked-members-are-rebuilt")
	read := func(name string) *state.Member {
		clusters := analyzetest.Nodes{name: os.DirFS(filepath.Join(dir, name))}.Run(t, []analyze.System{System{}}, analyze.Options{})
		require.Len(t, clusters, 1)
		return &state.Member{Model: clusters[0].Nodes[0].Model.(*state.Model)}
	}
	return read("server2"), read("server1")
}

func TestRevocationNeedsProof(t *testing.T) {
	survivor, lost := afterRevocation(t)
	third := cowsql.Server{ID: 3, Address: "10.0.0.3:8443"}
	assert.True(t, survivor.HasRevoked(third))
	assert.False(t, lost.HasRevoked(third))

	lost.Versions = survivor.Versions
	assert.False(t, lost.HasRevoked(third), "it is a member there, and its certificate may have another name")

	for _, certificate := range []string{"trusted", ""} {
		for i := range survivor.Versions {
			survivor.Versions[i].Certificate = certificate
		}
		assert.False(t, survivor.HasRevoked(third), "all certificates are %q", certificate)
	}
}

func TestARevokedSpareIsNotReadmitted(t *testing.T) {
	survivor, spare := afterRevocation(t)
	spare.ID = 9 // which has no vote in its log
	assert.False(t, spare.IsReadmitted(survivor))

	survivor.Versions = spare.Versions
	assert.True(t, spare.IsReadmitted(survivor))
}
