package main

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

func TestCollectedDataGivesAnUndo(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "galera", "tassta-a-lion-disappears", onOwnHost)
	s.collect("--path", "data", "--data", "--ssh", "node1,node2")
	for out, input := range map[string]string{"collected": s.out, "direct": "node2=" + filepath.Join(s.dir, "node2/data")} {
		status, stdout, stderr := cli.Run(t, "undo", input, "--node", "node2", "--from", "400", "--to", "507", "--out", filepath.Join(s.dir, out))
		require.Equal(t, 0, status, "%s%s", stdout, stderr)
	}
	assert.Equal(t, s.read("direct/undo.sql"), s.read("collected/undo.sql"))
}
