package harms

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// The copy named db1 has the files of db3. Without the third copy, the real db1 is missing.
func TestAMisnamedCopyStandsForOneMember(t *testing.T) {
	dir := fixtures.Unpack(t, "harms/galera/copies-of-db1-and-db3-swapped")
	require.NoError(t, os.RemoveAll(filepath.Join(dir, "db3")))

	got := analyzeNodes(t, dir, nil)
	assert.Equal(t, "wait", got.Answer.Kind)
	assert.Contains(t, got.Findings, struct{ ID string }{"LWG187"})
	assert.False(t, got.Answer.Loses.Known)
}
