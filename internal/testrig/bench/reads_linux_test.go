//go:build trials

package bench

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// TestBulkIsReadOnce counts the bytes that commands read for a table that has grown, with rows in its leaves, off-page values and an index.
func TestBulkIsReadOnce(t *testing.T) {
	fixtures.FullTier(t)
	if _, err := os.Stat("/proc/self/io"); err != nil {
		t.Skip("the kernel does not count the bytes read")
	}
	const cache = 32 << 20
	node := realserver.Available(t).NewCluster(t, 1, realserver.Options{Provider: map[string]string{"gcache.size": "32M"}}).Nodes[0]
	readBy := func(args ...string) int64 {
		start := bytesRead(t)
		run(t, args...)
		return bytesRead(t) - start
	}
	after := func(statements string) (table, verify, dump int64) {
		require.NoError(t, node.Bootstrap(t.Context()))
		execute(t, node, "%s", statements)
		require.NoError(t, node.Stop(t.Context()))
		dir := t.TempDir()
		for _, name := range []string{"n1", "n2", "n3"} {
			runTool(t, "cp", "-al", node.Dir, filepath.Join(dir, name))
		}
		info, err := os.Stat(filepath.Join(node.Dir, "x/large.ibd"))
		require.NoError(t, err)
		return info.Size(), readBy("verify", "--deep", dir), readBy("dump", node.Dir, "--table", "x.small")
	}

	_, verifyBefore, dumpBefore := after("CREATE TABLE small (a INT PRIMARY KEY); CREATE TABLE large (a SERIAL, b TEXT, KEY (b(100)));")
	table, verify, dump := after("DELIMITER //\nFOR i IN 1..40 DO " +
		"INSERT INTO large(b) SELECT REPEAT('x', IF(seq % 20, 800, 15000)) FROM seq_1_to_1000; END FOR//")
	t.Logf("a table of %d MiB adds %d MiB to verify and %d MiB to dump", table>>20, (verify-verifyBefore)>>20, (dump-dumpBefore)>>20)
	assert.Less(t, verify-verifyBefore, 3*(table+cache)*12/10)
	assert.Less(t, dump-dumpBefore, int64(cache/2))
}
