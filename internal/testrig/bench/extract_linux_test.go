//go:build trials

package bench

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// filledCache returns the directory of a server whose cache holds about that many MiB of
// transactions that each update 50 rows.
func filledCache(b *testing.B, size int) string {
	const perMiB = 60
	c := realserver.Available(b).NewCluster(b, 1, realserver.Options{
		Life:     time.Hour,
		Settings: map[string]string{"innodb_log_file_size": redoLog, "innodb_flush_log_at_trx_commit": "0"},
		Provider: map[string]string{"gcache.size": fmt.Sprintf("%dM", size*9/8+1)},
	})
	n := c.Nodes[0]
	require.NoError(b, n.Bootstrap(b.Context()))
	_, err := n.SQL(b.Context(), "CREATE DATABASE x; USE x;"+
		"CREATE TABLE t (id INT PRIMARY KEY, n BIGINT, price DECIMAL(12,2), at DATETIME(6), name VARCHAR(200));"+
		"INSERT INTO t SELECT seq, seq, seq / 7, NOW(6), REPEAT(MD5(seq), 4) FROM seq_1_to_5000")
	require.NoError(b, err)
	for range size {
		_, err := n.SQL(b.Context(), fmt.Sprintf("USE x;\nDELIMITER //\nFOR i IN 1..%d DO "+
			"UPDATE t SET n = n + 1, price = price + 1, at = NOW(6), name = REPEAT(MD5(n), 4) WHERE id BETWEEN i * 50 AND i * 50 + 49; END FOR//", perMiB))
		require.NoError(b, err)
	}
	require.NoError(b, n.Stop(b.Context()))
	return n.Dir
}

// BenchmarkExtract writes a full cache as a binary log and as SQL. It has mariadb-binlog read that log,
// without and with decoding its rows. "tenth" writes the SQL of a cache of a tenth of the size.
func BenchmarkExtract(b *testing.B) {
	fixtures.Program(b, "/usr/bin/time")
	decoder, size, out := fixtures.Program(b, "mariadb-binlog"), int(mebibytes()), filepath.Join(b.TempDir(), "out")
	program := build.Program(b)
	measure := func(name, result string, args ...string) {
		b.Run(name, func(b *testing.B) {
			// On a virtual machine, the first use of free memory for the page cache can triple the system time.
			require.NoError(b, os.RemoveAll(result))
			timed(b, 0, args...)

			report, peak := cpuTime(b, syscall.RUSAGE_CHILDREN), 0
			for b.Loop() {
				require.NoError(b, os.RemoveAll(result))
				_, peak = timed(b, 0, args...)
			}
			report()
			b.ReportMetric(float64(peak), "peak-KiB")
			assert.Less(b, peak, 256<<10)
		})
	}
	extract := func(name, dir, format string) {
		measure(name, out, program, "extract", dir, "--from", "1", "--format="+format, "--out", out)
	}
	extract("tenth", filledCache(b, max(size/10, 1)), "sql")
	dir, decoded := filledCache(b, size), filepath.Join(out, "decoded")
	extract("sql", dir, "sql")
	extract("binlog", dir, "binlog")
	read := []string{decoder, "--no-defaults", "--result-file=" + decoded, filepath.Join(out, "replay.binlog")}
	measure("mariadb-binlog", decoded, read...)
	measure("mariadb-binlog-v", decoded, append(read, "-v")...)
}
