//go:build trials

package bench

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// archiveWithLargeTable returns the .tar.zst of a killed Galera node with one table of five times mebibytes().
func archiveWithLargeTable(b *testing.B) string {
	const rowsPerMiB = 128          // two on a page
	size := max(5*mebibytes(), 512) // a table of up to 256 MiB is unpacked, to compare its rows
	settings := map[string]string{"innodb_log_file_size": redoLog, "innodb_doublewrite": "OFF", "innodb_buffer_pool_size": "256M"}
	node := realserver.Available(b).NewCluster(b, 1, realserver.Options{Settings: settings, Life: time.Hour}).Nodes[0]
	run := func(format string, args ...any) {
		_, err := node.SQL(b.Context(), fmt.Sprintf(format, args...))
		require.NoError(b, err)
	}
	require.NoError(b, node.StartAlone(b.Context()))
	run("CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY, note VARCHAR(7500)) CHARSET latin1")
	const batch = 16 * rowsPerMiB
	for first := int64(0); first < size*rowsPerMiB; first += batch {
		run("INSERT INTO shop.orders SELECT seq, REPEAT(MD5(seq), 220) FROM shop.seq_%d_to_%d", first+1, first+batch)
	}
	require.NoError(b, node.Stop(b.Context()))
	require.NoError(b, node.Bootstrap(b.Context()))
	run("UPDATE shop.orders SET note = 'changed' WHERE id <= 10")
	node.Kill()
	table, err := os.Stat(filepath.Join(node.Dir, "shop", "orders.ibd"))
	require.NoError(b, err)
	require.GreaterOrEqual(b, table.Size()>>20, size)
	archive := filepath.Join(b.TempDir(), "db1.tar.zst")
	timed(b, 0, "tar", "--zstd", "-cf", archive, "-C", node.Dir, ".")
	return archive
}

// BenchmarkArchive fails if a command that reads no rows unpacks the large table of an archive.
func BenchmarkArchive(b *testing.B) {
	for _, name := range []string{"/usr/bin/time", "tar", "zstd"} {
		fixtures.Program(b, name)
	}
	archive := archiveWithLargeTable(b)
	const otherFiles = 256 // MiB: the redo log, the cache and the system tables
	program := build.Program(b)
	for _, command := range []struct{ name, arguments string }{
		{"plan", "plan -o out.json"}, {"script", "plan -o out.sh"}, {"bundle", "bundle -o out.tar.zst"},
		{"rank", "rank"}, {"tables", "dump --list"}, {"transactions", "transactions"},
	} {
		script := `cd "$3" && rm -f out.* && exec "$1" ` + command.arguments + ` "$2"`
		measureSpace(b, command.name, otherFiles, script, program, archive, b.TempDir())
	}
}
