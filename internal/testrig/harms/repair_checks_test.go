package harms

import (
	"database/sql"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	_ "modernc.org/sqlite"

	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// writeOutput runs a command that takes --out, and returns the directory that it wrote.
func writeOutput(t *testing.T, name string, args ...string) string {
	t.Helper()
	out := filepath.Join(t.TempDir(), "out")
	status, _, stderr := cli.Run(t, slices.Concat([]string{name, "--out", out}, args)...)
	require.Zero(t, status, stderr)
	return out
}

// repairedRows counts the rows of a table in the Raft database that the default plan writes.
func repairedRows(node, table string, want int) check {
	return func(t *testing.T, r *result) {
		repaired := writeOutput(t, "repair", r.args...)
		extracted := writeOutput(t, "extract", filepath.Join(repaired, node))

		db, err := sql.Open("sqlite", "file:"+filepath.Join(extracted, "db.bin")+"?immutable=1")
		require.NoError(t, err)
		defer db.Close()

		var got int
		require.NoError(t, db.QueryRowContext(t.Context(), "SELECT count(*) FROM "+table).Scan(&got))
		assert.Equal(t, want, got)
	}
}

// repairedMember requires an address in the Raft configuration of every node that the default plan writes.
func repairedMember(address string) check {
	return func(t *testing.T, r *result) {
		repaired := analyzeArgs(t, writeOutput(t, "repair", r.args...))
		require.Len(t, repaired.Nodes, len(r.Nodes))
		for _, node := range repaired.Nodes {
			assert.Contains(t, string(node.Facts.Configuration), address)
		}
	}
}

// repairedFile matches the content of a file that the default plan writes anywhere below a node.
func repairedFile(node, name, pattern string) check {
	return func(t *testing.T, r *result) {
		tree, err := cli.ReadTree(filepath.Join(writeOutput(t, "repair", r.args...), node))
		require.NoError(t, err)

		var paths []string
		for path := range tree {
			if filepath.Base(path) == name {
				paths = append(paths, path)
			}
		}
		require.Len(t, paths, 1)

		content, err := os.ReadFile(paths[0])
		require.NoError(t, err)
		assert.Regexp(t, pattern, string(content))
	}
}

func hasScript(t *testing.T, r *result) {
	script := filepath.Join(t.TempDir(), "recover.sh")
	_, _, stderr := cli.Run(t, append([]string{"plan", "-o", script}, r.args...)...)
	assert.FileExists(t, script, stderr)
}
