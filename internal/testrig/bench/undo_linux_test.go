//go:build trials

package bench

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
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

// BenchmarkUndo reverses an UPDATE of 100,000 rows in a table of a million, after 1,000 transactions since the backup.
// The reference restores the backup and replays those, which leaves the table on a second server.
// LASTWRITE_BENCH_EARLIER names an earlier program, which then reverses the same row events.
func BenchmarkUndo(b *testing.B) {
	const rows, mostKiB = 1_000_000, 256 << 10
	for _, name := range []string{"/usr/bin/time", "mariadb-backup", "mariadb-binlog", "mariadb-dump"} {
		fixtures.Program(b, name)
	}
	program := build.Program(b)
	settings := map[string]string{"innodb_buffer_pool_size": "1G", "innodb_log_file_size": "512M", "innodb_flush_log_at_trx_commit": "0"}
	node := realserver.Available(b).NewCluster(b, 1, realserver.Options{Binlog: true, Settings: settings, Life: time.Hour}).Nodes[0]
	sql := func(format string, args ...any) string {
		out, err := node.SQL(b.Context(), fmt.Sprintf(format, args...))
		require.NoError(b, err)
		return out
	}

	require.NoError(b, node.StartAlone(b.Context()))
	sql("SET sql_log_bin = 0; CREATE DATABASE shop; USE shop; CREATE TABLE orders (id BIGINT PRIMARY KEY, customer INT, total DECIMAL(10, 2), placed DATETIME, "+
		"token CHAR(32)) CHARSET utf8mb4; INSERT INTO orders SELECT seq, seq * 7919 %% 100000, 1 + seq %% 99991 / 100, '2026-01-01' + INTERVAL seq SECOND, "+
		"MD5(seq) FROM seq_1_to_%d", rows)
	require.NoError(b, node.Stop(b.Context())) // a checkpoint, so that the backup is tables and not redo log
	require.NoError(b, node.StartAlone(b.Context()))

	client := node.Client()
	socket := client[slices.IndexFunc(client, func(arg string) bool { return strings.HasPrefix(arg, "--socket") })]
	folder := b.TempDir()
	timed(b, 0, "mariadb-backup", "--no-defaults", "--backup", "--user=root", socket, "--datadir="+node.Dir, "--target-dir="+folder+"/full")
	sql("USE shop; SET binlog_format = MIXED;\nDELIMITER ;;\nFOR i IN 1..1000 DO UPDATE orders SET total = total + 1 WHERE id = i * 997; END FOR;;")
	want := sql("CHECKSUM TABLE shop.orders")
	timed(b, 0, "cp", filepath.Join(node.Dir, strings.Fields(sql("SHOW MASTER STATUS"))[0]), folder)

	b.Run("restore", func(b *testing.B) {
		report := cpuTime(b, syscall.RUSAGE_CHILDREN)
		for b.Loop() {
			out, _ := timed(b, 0, "bash", "-c", tableRestoreScript, "bash", folder, filepath.Join(b.TempDir(), "data"))
			require.Contains(b, out, want)
		}
		report()
	})

	const bulk = "UPDATE shop.orders SET total = 0 WHERE id % 10 = 0"
	type undoCase struct {
		name, program, format string
		mistakes              []string
		hasOnlyLog            bool
	}
	var singles []string
	for id := range 8 {
		singles = append(singles, fmt.Sprint("UPDATE shop.orders SET total = 0 WHERE id = ", 1+id))
	}
	cases := []undoCase{
		{"ROW", program, "ROW", []string{bulk}, false}, {"log", program, "ROW", []string{bulk}, true}, {"MIXED", program, "MIXED", []string{bulk}, false},
		{"one", program, "MIXED", singles[:1], false}, {"eight", program, "MIXED", singles, false},
	}
	if earlier := os.Getenv("LASTWRITE_BENCH_EARLIER"); earlier != "" {
		cases = slices.Insert(cases, 0, undoCase{"earlier", earlier, "ROW", []string{bulk}, false}, undoCase{"earlier-log", earlier, "ROW", []string{bulk}, true})
	}

	// Row events need no backup. Each staged load adds its stage to the log, so each has a new backup.
	for _, c := range cases {
		b.Run(c.name, func(b *testing.B) {
			var used int64
			var peak int
			for b.Loop() {
				b.StopTimer()
				backup, out := b.TempDir(), filepath.Join(b.TempDir(), "undo")
				require.NoError(b, node.Stop(b.Context()))
				require.NoError(b, node.StartAlone(b.Context()))
				timed(b, 0, "mariadb-backup", "--no-defaults", "--backup", "--user=root", socket, "--datadir="+node.Dir, "--target-dir="+backup+"/full")
				selection := makeMistakes(sql, c.format, c.mistakes)
				if len(c.mistakes) > 1 {
					screen, _ := timed(b, 0, append([]string{program, "undo", backup, node.Dir, "--out", out + "-all"}, selection...)...)
					selection = append(selection, "--shape", shapeOfMistake.FindStringSubmatch(screen)[1])
				}
				inputs := []string{backup, node.Dir}
				if c.hasOnlyLog {
					inputs = []string{b.TempDir()}
					timed(b, 0, "cp", filepath.Join(node.Dir, strings.Fields(sql("SHOW MASTER STATUS"))[0]), inputs[0])
				}
				start := processorTime(b, syscall.RUSAGE_CHILDREN) + serverTime(b, node)
				b.StartTimer()

				_, peak = timed(b, 0, slices.Concat([]string{c.program, "undo", "--out", out}, inputs, selection)...)
				timed(b, 0, append([]string{"bash", "-c", `"${@:2}" < "$1/undo.sql"`, "bash", out}, client...)...)
				used += processorTime(b, syscall.RUSAGE_CHILDREN) + serverTime(b, node) - start
				b.StopTimer()
				require.Equal(b, want, sql("CHECKSUM TABLE shop.orders"))
				b.StartTimer()
			}
			b.ReportMetric(float64(used)/float64(b.N), "cpu-ns/op")
			b.ReportMetric(float64(peak), "peak-KiB")
			assert.Less(b, peak, mostKiB)
		})
	}
}

var shapeOfMistake = regexp.MustCompile(`--shape (\w+) .* SET total`)

// makeMistakes returns the flags of their undo. The good writes between them cancel each other out.
func makeMistakes(sql func(format string, args ...any) string, format string, mistakes []string) []string {
	const good = "UPDATE shop.orders SET customer = -customer WHERE id = 99;"
	var starts []string
	for i, mistake := range mistakes {
		if i > 0 {
			sql("SET binlog_format = %s; %s %[2]s", format, good)
		}
		position := strings.Fields(sql("SHOW MASTER STATUS; SET binlog_format = %s; %s", format, mistake))
		starts = append(starts, position[0]+":"+position[1])
	}
	return []string{"--from", starts[0], "--to", starts[len(starts)-1]}
}
