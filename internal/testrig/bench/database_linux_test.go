//go:build trials

package bench

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/reallib"
)

// BenchmarkDatabase analyzes the directory of a real server, so that the time includes SQLite's integrity check.
func BenchmarkDatabase(b *testing.B) {
	lib := reallib.Available(b)
	dir := killedServer(b, lib, 6)
	measureCommand(b, "analyze6", "The database is fine", build.Program(b), "analyze", dir)
	b.Run("libraft6", func(b *testing.B) {
		defer cpuTime(b, syscall.RUSAGE_CHILDREN)()
		for b.Loop() {
			loads, err := lib.LoadAll(b.Context(), []string{dir}, reallib.LoadOptions{NoDigest: true, Timeout: 10 * time.Minute})
			require.NoError(b, err)
			require.Equal(b, reallib.Loads, loads[0].Outcome, "%+v", loads[0])
		}
	})
}

// killedServer returns a directory whose database has about that size, with two snapshots and the usual 8,192 trailing entries.
func killedServer(b *testing.B, lib *reallib.Library, mib int) string {
	const (
		transactions = 10_000
		rowBytes     = 600 // with its index entry, and the free space of their pages
	)
	dir := b.TempDir()
	cluster, err := lib.StartCluster(b.Context(), []reallib.Member{{ID: 1, Address: "1", Dir: dir}})
	require.NoError(b, err)
	defer cluster.Kill()

	insert := fmt.Sprintf("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d) "+
		"INSERT INTO t (name, body) SELECT hex(randomblob(8)), hex(randomblob(250)) FROM n", mib<<20/rowBytes/transactions)
	require.NoError(b, cluster.OnLeader(b.Context(), "app", func(c *reallib.Conn) error {
		_, err := c.Exec("CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT UNIQUE, body TEXT)")
		for i := 0; i < transactions && err == nil; i++ {
			_, err = c.Exec(insert)
		}
		return err
	}))
	return dir
}
