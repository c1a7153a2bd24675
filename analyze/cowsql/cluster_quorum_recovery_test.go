package cowsql

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// afterRevocation returns the survivor of a recovery, and a member whose certificate that recovery has revoked.
func afterRevocation(t *testing.T) (survivor, lost *member) {
	dir := fixtures.Unpack(t, "harms/cowsql/revoked-members-are-rebuilt")
	read := func(name string) *member {
		clusters := analyzetest.Nodes{name: os.DirFS(filepath.Join(dir, name))}.Run(t, []analyze.System{System{}}, analyze.Options{})
		require.Len(t, clusters, 1)
		return &member{model: clusters[0].Nodes[0].Model.(*model)}
	}
	return read("server2"), read("server1")
}

func TestRevocationNeedsProof(t *testing.T) {
	survivor, lost := afterRevocation(t)
	third := cowsql.Server{ID: 3, Address: "10.0.0.3:8443"}
	assert.True(t, survivor.hasRevoked(third))
	assert.False(t, lost.hasRevoked(third))

	lost.Versions = survivor.Versions
	assert.False(t, lost.hasRevoked(third), "it is a member there, and its certificate may have another name")

	for _, certificate := range []string{"trusted", ""} {
		for i := range survivor.Versions {
			survivor.Versions[i].Certificate = certificate
		}
		assert.False(t, survivor.hasRevoked(third), "all certificates are %q", certificate)
	}
}

func TestARevokedSpareIsNotReadmitted(t *testing.T) {
	survivor, spare := afterRevocation(t)
	spare.ID = 9 // which has no vote in its log
	assert.False(t, spare.isReadmitted(survivor))

	survivor.Versions = spare.Versions
	assert.True(t, spare.isReadmitted(survivor))
}
