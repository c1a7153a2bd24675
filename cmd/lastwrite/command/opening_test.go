package command

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

func answerOfFolder(t *testing.T, dir string) analyze.Answer {
	t.Helper()
	return analyseTest(t, invocation.Arguments([]string{dir})).Document.Clusters[0].Answer
}

func TestKilledNodesAreNotSaidToHaveStopped(t *testing.T) {
	for _, tt := range []struct{ family, name, removed, want string }{
		{"cowsql", "dqlite-cluster-lz4-snapshot", "*/open-*", "The files do not show how the servers stopped."},
		{"manticore", "left-cluster-local-writes", "*/var/log", "n1 and n2 crashed, or were copied while running."},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := fixtures.Copy(t, fixtures.Open(t, tt.family, tt.name).Dir)
			paths, err := filepath.Glob(filepath.Join(dir, tt.removed))
			require.NoError(t, err)
			require.NotEmpty(t, paths)
			for _, path := range paths {
				require.NoError(t, os.RemoveAll(path))
			}

			assert.Equal(t, tt.want, answerOfFolder(t, dir).Happened)
		})
	}
}

func TestErrorOfARaftClusterOpensItsPage(t *testing.T) {
	fixtures.FullTier(t)
	assert.Contains(t, answerOfFolder(t, fixtures.Open(t, "cowsql", "replicas-diverged-silently").Dir).Happened, "n2 has different data")
	assert.Contains(t, answerOfFolder(t, fixtures.Field(t, "cowsql", "stale-voter-many-terms").Dir).Happened, "Most voters have reverted")
}

func TestOnlyAnExactPositionIsCalledBehind(t *testing.T) {
	fixtures.FullTier(t)
	assert.Contains(t, answerOfFolder(t, fixtures.Open(t, "galera", "hand-edited-grastate").Dir).Reason, "node2: that node is behind")
	assert.Contains(t, answerOfFolder(t, fixtures.Field(t, "galera", "m105-redo-log-deleted").Dir).Reason, "node2: its position is unknown")
}

func TestDamagedNewestNodeIsNotCalledBehind(t *testing.T) {
	fixtures.FullTier(t)
	dir := fixtures.Copy(t, fixtures.Open(t, "galera", "stale-backup-copy").Dir)
	require.NoError(t, os.Remove(filepath.Join(dir, "node1/t/a0.ibd")))

	assert.Contains(t, answerOfFolder(t, dir).Reason, "node1: the flag does not show that fault")
}

func TestUnrelatedHistoriesAreComparedByRows(t *testing.T) {
	fixtures.FullTier(t)
	a := answerOfFolder(t, fixtures.Open(t, "galera", "regenerated-uuid").Dir)
	assert.Contains(t, a.Headline, "cannot be counted")
	assert.Regexp(t, "^lastwrite diff .* --tables$", a.Now[0].Run)
}

func TestPageHasTheFactThatDecidesThePlan(t *testing.T) {
	fixtures.FullTier(t)
	for fact, given := range map[string]*fixtures.Case{
		"node2: The redo log is missing":            fixtures.Field(t, "galera", "m105-redo-log-deleted"),
		"All 3 nodes have lost their Raft metadata": fixtures.Open(t, "cowsql", "metadata-both-missing"),
	} {
		assert.Contains(t, words(rendered(t, analyseTest(t, nodeArguments(given)).Document, "text", true)), fact)
	}
}
