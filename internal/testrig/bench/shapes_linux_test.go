//go:build trials

package bench

import (
	"bytes"
	"compress/gzip"
	"crypto/md5"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// inTwoSizes runs a benchmark with a tenth of its input, and with all.
func inTwoSizes(b *testing.B, run func(b *testing.B, tenths int)) {
	b.Run("tenth", func(b *testing.B) { run(b, 1) })
	b.Run("full", func(b *testing.B) { run(b, 10) })
}

// rowByRow returns a dump with one INSERT for each row.
func rowByRow(database string, rows int, at time.Time) []byte {
	text := fmt.Appendf(nil, "-- MariaDB dump 10.19\n-- Host: localhost    Database: %s\nCREATE TABLE `orders` (id int, token text, note text);\n", database)
	for row := range rows {
		text = fmt.Appendf(text, "INSERT INTO `orders` VALUES (%d,'%x','a customer\\'s note');\n", row, md5.Sum(fmt.Append(nil, row)))
	}
	return fmt.Appendf(text, "-- Dump completed on %s\n", at.Format(time.DateTime))
}

// BenchmarkYear verifies the latest of a year of nightly dumps of 30 databases, and has gzip test all.
func BenchmarkYear(b *testing.B) {
	fixtures.Program(b, "gzip")
	program := build.Program(b)
	inTwoSizes(b, func(b *testing.B, tenths int) {
		folder := b.TempDir()
		for night := range 365 {
			at := time.Now().AddDate(0, 0, -night)
			for number := range 3 * tenths {
				writeNightlyDump(b, folder, fmt.Sprintf("shop%c%c", 'a'+number/10, 'a'+number%10), at)
			}
		}

		measureReads(b, "verify", "OK", program, "verify", "--latest", folder)
		measureReads(b, "gzip", "", "gzip", "-rt", folder)
	})
}

func writeNightlyDump(b *testing.B, folder, database string, at time.Time) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err := w.Write(rowByRow(database, 50, at))
	require.NoError(b, err)
	require.NoError(b, w.Close())

	name := filepath.Join(folder, database, database+"_"+at.Format(time.DateOnly)+".sql.gz")
	require.NoError(b, os.MkdirAll(filepath.Dir(name), 0o755))
	require.NoError(b, os.WriteFile(name, packed.Bytes(), 0o600))
	require.NoError(b, os.Chtimes(name, at, at))
}

// BenchmarkRowByRow takes the table from a dump with a million INSERT statements, and verifies that dump.
func BenchmarkRowByRow(b *testing.B) {
	program := build.Program(b)
	inTwoSizes(b, func(b *testing.B, tenths int) {
		dump := filepath.Join(b.TempDir(), "shop.sql")
		require.NoError(b, os.WriteFile(dump, rowByRow("shop", 100_000*tenths, time.Now()), 0o600))

		measureReads(b, "dump", "rows", "sh", "-c", `exec "$0" dump "$1" --table shop.orders >/dev/null`, program, dump)
		measureReads(b, "verify", "good", program, "verify", dump)
	})
}

// startShapeServer returns a running server without Galera, and a function that executes statements on it.
func startShapeServer(b *testing.B) (*realserver.Node, func(format string, args ...any) string) {
	settings := map[string]string{"innodb_buffer_pool_size": "512M", "innodb_log_file_size": "512M", "innodb_flush_log_at_trx_commit": "0", "sync_binlog": "0"}
	node := realserver.Available(b).NewCluster(b, 1, realserver.Options{Binlog: true, Settings: settings, Life: time.Hour}).Nodes[0]
	require.NoError(b, node.StartAlone(b.Context()))

	return node, func(format string, args ...any) string {
		out, err := node.SQL(b.Context(), fmt.Sprintf(format, args...))
		require.NoError(b, err)
		return out
	}
}

// BenchmarkSmallTransactions lists and reverses 200,000 updates of one row each, and has mariadb-binlog do both.
func BenchmarkSmallTransactions(b *testing.B) {
	decoder, program := fixtures.Program(b, "mariadb-binlog"), build.Program(b)
	inTwoSizes(b, func(b *testing.B, tenths int) {
		node, sql := startShapeServer(b)
		sql("CREATE DATABASE shop; USE shop; CREATE TABLE carts (id INT PRIMARY KEY, n INT, token CHAR(32)) SELECT seq AS id, 0 AS n, MD5(seq) AS token " +
			"FROM seq_0_to_9999; FLUSH LOGS")
		start := strings.Fields(sql("DO SLEEP(1); SHOW MASTER STATUS")) // after the checkpoint event
		log := start[0]
		sql("USE shop; SET binlog_format = ROW;\nDELIMITER ;;\nFOR i IN 1..%d DO UPDATE carts SET n = i WHERE id = i %% 10000; END FOR;;", 20_000*tenths)
		last := strings.TrimSpace(sql("SELECT @@gtid_binlog_pos"))
		require.NoError(b, node.Stop(b.Context()))

		file, out := filepath.Join(node.Dir, log), filepath.Join(b.TempDir(), "out")
		measureReads(b, "transactions", "carts", program, "transactions", file)
		measureReads(b, "short-form", "", decoder, "--no-defaults", "--short-form", "--result-file="+out, file)
		measureReads(b, "flashback", "", decoder, "--no-defaults", "--flashback", "--result-file="+out, file)
		measureReads(b, "undo", "undo.sql", "sh", "-c", `rm -rf "$2"; exec "$0" undo "$1" --from "$3" --to "$4" --out "$2"`, program, node.Dir, out, log+":"+start[1], last)
	})
}

// BenchmarkCompressedTables verifies a stream whose redo log has the rows of compressed tables, and has mariadb-backup prepare it.
func BenchmarkCompressedTables(b *testing.B) {
	fixtures.Program(b, "mariadb-backup")
	program := build.Program(b)
	inTwoSizes(b, func(b *testing.B, tenths int) {
		node, sql := startShapeServer(b)
		for number, option := range []string{"ROW_FORMAT=COMPRESSED", "PAGE_COMPRESSED=1"} {
			sql("SET sql_log_bin = 0; CREATE DATABASE IF NOT EXISTS shop; USE shop; CREATE TABLE notes%[1]d (id INT PRIMARY KEY, note TEXT) %[2]s;"+
				"INSERT INTO notes%[1]d SELECT seq, CONCAT(MD5(seq), REPEAT(' a note', 30)) FROM seq_1_to_%[3]d", number, option, 20_000*tenths)
		}

		client, stream := node.Client(), filepath.Join(b.TempDir(), "full.xb")
		socket := client[slices.IndexFunc(client, func(arg string) bool { return strings.HasPrefix(arg, "--socket") })]
		timed(b, 0, "sh", "-c", `mariadb-backup --no-defaults --backup --stream=mbstream --user=root "$0" --datadir="$1" >"$2"`, socket, node.Dir, stream)
		require.NoError(b, node.Stop(b.Context()))

		measureReads(b, "verify", "good", program, "verify", stream)
		measureReads(b, "prepare", "completed OK", "sh", "-c",
			`cd "$(mktemp -d -p "$1")" && mbstream -x <"$0" && mariadb-backup --no-defaults --prepare --target-dir=.`, stream, b.TempDir())
	})
}
