//go:build trials

package bench

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// BenchmarkLarge measures three killed Galera nodes of 8 GiB each, and of a tenth of that. The full size needs 16 GiB of disk.
//
// The equal nodes are hard links to the files of one server. lastwrite takes no advantage of that, as the bytes read show;
// it only lets the page cache hold all three. LASTWRITE_BENCH_EARLIER names an earlier program to measure beside this one.
func BenchmarkLarge(b *testing.B) {
	b.Run("tenth", func(b *testing.B) { measureLarge(b, 1) })
	b.Run("full", func(b *testing.B) { measureLarge(b, 10) })
}

func measureLarge(b *testing.B, tenths int) {
	fixtures.Program(b, "innochecksum")
	dir := keptInput(b, fmt.Sprint("large-", tenths), func(dir string) { makeLargeNodes(b, dir, tenths) })
	program := build.Program(b)
	b.Chdir(dir)

	files, _ := spaces(b, "n1")
	cache := func(node string) { runTool(b, "sh", "-c", `cat "$0"/x/* "$0"/galera.cache >/dev/null`, node) } // all from memory, for each program
	cache("n1")
	measureReads(b, "innochecksum", "", append([]string{"innochecksum"}, files...)...)
	measureBoth(b, program, "shallow", "pass", "verify", "--deep=false", "n1")
	measureBoth(b, program, "one", "good", "verify", "--deep", "n1")
	measureBoth(b, program, "pages", "good", "verify", "--deep", "--no-rows", "n1", "n2", "n3")
	measureBoth(b, program, "equal", "n1 and n3: their rows agree", "verify", "--deep", "n1", "n2", "n3")
	cache("behind")
	measureBoth(b, program, "unequal", "n1 and behind: their rows agree", "verify", "--deep", "n1", "n2", "behind")
	measureBoth(b, program, "dump", "INSERT", "dump", "n1", "--table", "x.two")
}

// BenchmarkPlanFile writes the plan for three equal nodes with many tables.
func BenchmarkPlanFile(b *testing.B) {
	program := build.Program(b)
	for _, count := range []int{2000, 20_000} {
		b.Run(fmt.Sprint("n", count), func(b *testing.B) {
			b.Chdir(keptInput(b, fmt.Sprint("tables-", count), func(dir string) {
				node := startLargeServer(b, 1).Nodes[0]
				createTables(b, node, count, "")
				killAndLink(b, node, dir)
			}))
			measureBoth(b, program, "plan", "written to", "plan", "n1", "n2", "n3", "-o", planFile)
		})
	}
}

// planFile is removed after each measured command.
const planFile = "plan.json"

// keptInput returns a directory that fill has filled. With LASTWRITE_BENCH_KEEP it stays in that folder, for later runs.
func keptInput(b *testing.B, name string, fill func(dir string)) string {
	dir := filepath.Join(cmp.Or(os.Getenv("LASTWRITE_BENCH_KEEP"), b.TempDir()), name)
	if _, err := os.Stat(dir); err != nil {
		require.NoError(b, os.Mkdir(dir+".new", 0o755))
		fill(dir + ".new")
		require.NoError(b, os.Rename(dir+".new", dir))
	}
	return dir
}

func startLargeServer(b *testing.B, tenths int) *realserver.Cluster {
	size := fmt.Sprint(1024*tenths/10, "M")
	c := realserver.Available(b).NewCluster(b, 1, realserver.Options{
		Binlog: true, Life: time.Hour, Provider: map[string]string{"gcache.size": size},
		Settings: map[string]string{
			"innodb_log_file_size": size, "innodb_buffer_pool_size": "512M", "innodb_doublewrite": "OFF", "innodb_flush_log_at_trx_commit": "2",
			"debug_no_sync": "ON",
		},
	})
	require.NoError(b, c.Nodes[0].Bootstrap(b.Context()))
	return c
}

func execute(b testing.TB, node *realserver.Node, format string, args ...any) {
	_, err := node.SQL(b.Context(), "CREATE DATABASE IF NOT EXISTS x;\nUSE x;\n"+fmt.Sprintf(format, args...)+"\n")
	require.NoError(b, err)
}

// createTables fills each table from a query, unless that is "".
func createTables(b *testing.B, node *realserver.Node, count int, query string) {
	for first := 0; first < count; first += 100 {
		execute(b, node, "SET wsrep_on = OFF, sql_log_bin = OFF;\nDELIMITER //\nFOR i IN %d..%d DO EXECUTE IMMEDIATE "+
			"CONCAT('CREATE TABLE t', i, ' (a INT PRIMARY KEY, b VARCHAR(900)) STATS_PERSISTENT=0 %s'); END FOR//", first, first+99, query)
	}
}

// makeLargeNodes makes n1, n2, n3, and "behind", which lacks their last changes of the large table. At ten tenths, each has
// a table of 4.3 GiB with wide rows, 2,000 small ones, and 1 GiB each of gcache, redo log and binary logs.
func makeLargeNodes(b *testing.B, dir string, tenths int) {
	c := startLargeServer(b, tenths)
	node := c.Nodes[0]
	createTables(b, node, 200*tenths, "SELECT seq a, REPEAT(MD5(seq), 24) b FROM seq_1_to_250")
	execute(b, node, "CREATE TABLE two (a INT PRIMARY KEY); INSERT INTO two VALUES (1), (2);")
	execute(b, node, "CREATE TABLE large (a INT PRIMARY KEY AUTO_INCREMENT, b VARCHAR(900), c INT NOT NULL DEFAULT 0);")

	const insert = "INSERT INTO large(b) SELECT REPEAT(MD5(RAND()), 24) FROM seq_1_to_%d;"
	for range 10 * tenths {
		execute(b, node, "SET wsrep_on = OFF, sql_log_bin = OFF;"+insert, 38_000)
	}
	for range 10 * tenths { // these fill the gcache and the binary logs
		execute(b, node, "DELIMITER //\nFOR i IN 1..1400 DO "+insert+" END FOR//", 10)
	}

	// A restart leaves little redo to apply.
	require.NoError(b, node.Stop(b.Context()))
	require.NoError(b, node.Bootstrap(b.Context()))
	const update = "UPDATE large SET c = c + 1 ORDER BY a LIMIT 1000;"
	execute(b, node, update)
	require.NoError(b, c.Suspended(b.Context(), func() { runTool(b, "cp", "-a", node.Dir, filepath.Join(dir, "behind")) }))
	execute(b, node, update+insert, 100)
	killAndLink(b, node, dir)
}

// killAndLink moves the directory of a server to n1, and links its files into n2 and n3.
func killAndLink(b *testing.B, node *realserver.Node, dir string) {
	execute(b, node, "FLUSH ENGINE LOGS;")
	node.Kill()
	first := filepath.Join(dir, "n1")
	runTool(b, "mv", node.Dir, first)
	for _, name := range []string{"n2", "n3"} {
		runTool(b, "cp", "-al", first, filepath.Join(dir, name))
	}
}

func runTool(b testing.TB, name string, args ...string) {
	out, err := exec.CommandContext(b.Context(), name, args...).CombinedOutput()
	require.NoError(b, err, string(out))
}

// measureBoth measures a command of this program, and of the earlier one if there is any.
func measureBoth(b *testing.B, program, name, expected string, args ...string) {
	measureReads(b, name, expected, slices.Concat([]string{program}, args)...)
	if before := os.Getenv("LASTWRITE_BENCH_EARLIER"); before != "" {
		measureReads(b, name+"-before", expected, slices.Concat([]string{before}, args)...)
	}
}

// measureReads reports the processor time, the peak memory and the bytes read of a command that succeeds.
func measureReads(b *testing.B, name, expected string, args ...string) {
	fixtures.Program(b, "/usr/bin/time")
	b.Run(name, func(b *testing.B) {
		defer cpuTime(b, syscall.RUSAGE_CHILDREN)()
		peak := 0
		for b.Loop() {
			var out string
			out, peak = timed(b, 0, args...)
			require.Contains(b, strings.Join(strings.Fields(out), " "), expected)
			require.NoError(b, os.RemoveAll(planFile))
		}
		b.ReportMetric(float64(peak), "peak-KiB")
	})
}

// bytesRead returns what this process and its finished children have read, from the disk or the page cache.
func bytesRead(t testing.TB) (n int64) {
	text, err := os.ReadFile("/proc/self/io")
	require.NoError(t, err)
	_, err = fmt.Sscanf(string(text), "rchar: %d", &n)
	require.NoError(t, err)
	return n
}
