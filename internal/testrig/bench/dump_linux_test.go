//go:build trials

package bench

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// BenchmarkDump dumps a table of about mebibytes() beside mariadb-dump of a server that has all of it in memory.
func BenchmarkDump(b *testing.B) {
	const rowsPerMiB = 3900
	fixtures.Program(b, "/usr/bin/time")
	dumper, program, rows := fixtures.Program(b, "mariadb-dump"), build.Program(b), mebibytes()*rowsPerMiB
	settings := map[string]string{"innodb_buffer_pool_size": fmt.Sprintf("%dM", 2*mebibytes()+64), "innodb_log_file_size": "512M"}
	node := realserver.Available(b).NewCluster(b, 1, realserver.Options{Settings: settings, Life: time.Hour}).Nodes[0]
	require.NoError(b, node.StartAlone(b.Context()))
	sql := func(format string, args ...any) {
		_, err := node.SQL(b.Context(), fmt.Sprintf(format, args...))
		require.NoError(b, err)
	}
	sql("CREATE DATABASE shop; CREATE TABLE shop.orders (id BIGINT PRIMARY KEY, customer INT, total DECIMAL(10, 2), placed DATETIME, " +
		"state ENUM('new', 'paid'), token CHAR(32), note VARCHAR(255)) CHARSET utf8mb4; CREATE TABLE shop.tenth LIKE shop.orders")
	for part := range int64(10) {
		sql("INSERT INTO shop.orders SELECT seq, seq * 7919 %% 100000, seq %% 99991 / 100, '2026-01-01' + INTERVAL seq SECOND, 1 + seq %% 2, MD5(seq), "+
			"REPEAT('a customer''s note ', 6 + seq %% 8) FROM shop.seq_%d_to_%d", part*rows/10+1, (part+1)*rows/10)
	}
	sql("INSERT INTO shop.tenth SELECT * FROM shop.orders LIMIT %d", rows/10)
	measure := func(name string, args ...string) {
		b.Run(name, func(b *testing.B) {
			report, peak := cpuTime(b, syscall.RUSAGE_CHILDREN), 0
			for b.Loop() {
				_, peak = timed(b, 0, append([]string{"sh", "-c", `exec "$@" >/dev/null`, "sh"}, args...)...)
			}
			report()
			b.ReportMetric(float64(peak), "peak-KiB")
			assert.Less(b, peak, 128<<10)
		})
	}
	client := node.Client()
	socket := client[slices.IndexFunc(client, func(arg string) bool { return strings.HasPrefix(arg, "--socket") })]
	measure("mariadb-dump", dumper, "--no-defaults", socket, "--user=root", "shop", "orders")
	require.NoError(b, node.Stop(b.Context()))
	measure("all", program, "dump", node.Dir, "--quiet", "--table", "shop.orders")
	measure("tenth", program, "dump", node.Dir, "--quiet", "--table", "shop.tenth")
}
