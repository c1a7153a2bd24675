//go:build trials

package bench

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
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

// tableRestoreScript gets a table of the folder $1 as of the end of its logs with a server in the directory $2. That server does not flush at a commit.
const tableRestoreScript = `set -eo pipefail; cp -r "$1/full" "$2"; cd "$2"; trap 'rm -rf "$2"' EXIT
read -r _ offset _ < <(cat ./*_binlog_info)
mariadb-backup --no-defaults --prepare --target-dir=. 2>&1
mariadbd --no-defaults --datadir="$2" --user="$(id -un)" --skip-networking --socket=s --innodb-flush-log-at-trx-commit=0 --innodb-buffer-pool-size=512M 2>&1 &
until mariadb-admin --no-defaults -uroot --socket=s ping; do kill -0 $!; sleep 0.1; done
mariadb-binlog --no-defaults --start-position="$offset" "$1"/binlog.0* | mariadb --no-defaults -uroot --socket=s
mariadb-dump --no-defaults -uroot --socket=s shop orders > orders.sql
mariadb --no-defaults -uroot --socket=s -NBe 'CHECKSUM TABLE shop.orders'
kill $!; wait`

// serverTime returns the nanoseconds of processor time that a running server has used.
func serverTime(b *testing.B, node *realserver.Node) (ns int64) {
	const tick = 10 * time.Millisecond // USER_HZ
	pid, err := os.ReadFile(filepath.Join(node.Home, "pid"))
	require.NoError(b, err)
	stat, err := os.ReadFile("/proc/" + strings.TrimSpace(string(pid)) + "/stat")
	require.NoError(b, err)
	for _, field := range strings.Fields(string(stat))[13:15] {
		ticks, err := strconv.ParseInt(field, 10, 64)
		require.NoError(b, err)
		ns += ticks * int64(tick)
	}
	return ns
}

// BenchmarkTable gets a table of a hundredth of mebibytes() from a backup of that size and logs of a tenth of it.
// A tenth of the transactions change that table. Each updates ten rows.
func BenchmarkTable(b *testing.B) { benchmarkTable(b, "ROW") }

// BenchmarkTableMixed has the same transactions as statements.
func BenchmarkTableMixed(b *testing.B) { benchmarkTable(b, "MIXED") }

func benchmarkTable(b *testing.B, format string) {
	const rowsPerMiB, transactionsPerMiB, wideRowsPerMiB = 3900, 212, 128
	for _, name := range []string{"/usr/bin/time", "mariadb-backup", "mariadb-binlog", "mariadb-dump"} {
		fixtures.Program(b, name)
	}
	program := build.Program(b)
	settings := map[string]string{"innodb_buffer_pool_size": "512M", "innodb_log_file_size": "512M", "innodb_flush_log_at_trx_commit": "0"}
	node := realserver.Available(b).NewCluster(b, 1, realserver.Options{Binlog: true, Settings: settings, Life: time.Hour}).Nodes[0]
	sql := func(format string, args ...any) string {
		out, err := node.SQL(b.Context(), fmt.Sprintf(format, args...))
		require.NoError(b, err)
		return out
	}
	require.NoError(b, node.StartAlone(b.Context()))
	rows := mebibytes() * rowsPerMiB / 100
	sql("SET sql_log_bin = 0; CREATE DATABASE shop; USE shop; CREATE TABLE orders (id BIGINT PRIMARY KEY, customer INT, total DECIMAL(10, 2), placed DATETIME, "+
		"token CHAR(32), note VARCHAR(255)) CHARSET utf8mb4; INSERT INTO orders SELECT seq, seq * 7919 %% 100000, seq %% 99991 / 100, "+
		"'2026-01-01' + INTERVAL seq SECOND, MD5(seq), REPEAT('a customer''s note ', 6 + seq %% 8) FROM seq_1_to_%d; "+
		"CREATE TABLE carts LIKE orders; INSERT INTO carts SELECT * FROM orders", rows)
	for part := range 20 {
		sql("SET sql_log_bin = 0, unique_checks = 0, foreign_key_checks = 0; USE shop; CREATE TABLE pages%[1]d (id INT PRIMARY KEY, body VARBINARY(7500)); "+
			"INSERT INTO pages%[1]d SELECT seq, REPEAT(MD5(seq), 230) FROM seq_1_to_%d", part, mebibytes()*wideRowsPerMiB/24)
	}
	require.NoError(b, node.Stop(b.Context())) // a checkpoint, so that the backup is tables and not redo log
	require.NoError(b, node.StartAlone(b.Context()))
	client := node.Client()
	socket := client[slices.IndexFunc(client, func(arg string) bool { return strings.HasPrefix(arg, "--socket") })]
	folder := b.TempDir()
	timed(b, 0, "mariadb-backup", "--no-defaults", "--backup", "--user=root", socket, "--datadir="+node.Dir, "--target-dir="+folder+"/full")
	for range 10 {
		sql("USE shop; SET binlog_format = %s;\nDELIMITER ;;\nFOR i IN 1..%d DO SET @id = 1 + FLOOR(RAND() * %d); "+
			"IF i %% 10 = 0 THEN UPDATE orders SET total = total + 1 WHERE id BETWEEN @id AND @id + 9; "+
			"ELSE UPDATE carts SET total = total + 1 WHERE id BETWEEN @id AND @id + 9; END IF; END FOR;;", format, mebibytes()*transactionsPerMiB/100, rows-10)
	}
	position := strings.Fields(sql("SHOW MASTER STATUS; FLUSH BINARY LOGS"))
	timed(b, 0, "cp", filepath.Join(node.Dir, position[0]), folder)
	sizes, _ := timed(b, 0, "du", "-ms", "--apparent-size", "--count-links", folder+"/full/shop/orders.ibd", folder+"/full", filepath.Join(folder, position[0]))
	want := sql("CHECKSUM TABLE shop.orders")
	b.Run("until", func(b *testing.B) {
		start, peak := processorTime(b, syscall.RUSAGE_CHILDREN)+serverTime(b, node), 0
		for b.Loop() {
			sql("DROP TABLE shop.orders")
			_, peak = timed(b, 0, append([]string{"bash", "-c", `set -o pipefail; "$1" dump "$2" --table shop.orders --until "$3" | "${@:4}"`, "bash",
				program, folder, position[0] + ":" + position[1]}, client...)...)
			require.Equal(b, want, sql("CHECKSUM TABLE shop.orders"))
		}
		b.ReportMetric(float64(processorTime(b, syscall.RUSAGE_CHILDREN)+serverTime(b, node)-start)/float64(b.N), "cpu-ns/op")
		b.ReportMetric(float64(peak), "peak-KiB")
		for i, unit := range []string{"table-MiB", "backup-MiB", "logs-MiB"} {
			size, err := strconv.ParseFloat(strings.Fields(sizes)[2*i], 64)
			require.NoError(b, err)
			b.ReportMetric(size, unit)
		}
		assert.Less(b, peak, 300<<10)
	})
	b.Run("restore", func(b *testing.B) {
		report := cpuTime(b, syscall.RUSAGE_CHILDREN)
		for b.Loop() {
			out, _ := timed(b, 0, "bash", "-c", tableRestoreScript, "bash", folder, filepath.Join(b.TempDir(), "data"))
			require.Contains(b, out, want)
		}
		report()
	})
}
