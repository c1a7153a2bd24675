//go:build trials

package bench

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/large"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// measureCommand reports the processor time and the peak memory of a command whose output has to contain a text.
func measureCommand(b *testing.B, name, expected string, args ...string) {
	fixtures.Program(b, "/usr/bin/time")
	b.Run(name, func(b *testing.B) {
		report, peak := cpuTime(b, syscall.RUSAGE_CHILDREN), 0
		for b.Loop() {
			// The status reflects the findings, or the matches of grep.
			out, _ := exec.CommandContext(b.Context(), "/usr/bin/time", append([]string{"-q", "-f", "\n%M"}, args...)...).CombinedOutput()
			text := strings.TrimSpace(string(out))
			at := strings.LastIndexByte(text, '\n')
			require.Contains(b, text[:at+1], expected)
			var err error
			peak, err = strconv.Atoi(text[at+1:])
			require.NoError(b, err)
		}
		report()
		b.ReportMetric(float64(peak), "peak-KiB")
	})
}

// BenchmarkLog analyzes Galera logs of 300 MB, and has grep count their errors. Each log starts with a partial line and a real log.
func BenchmarkLog(b *testing.B) {
	const (
		size      = 300_000_000
		reconnect = "2026-12-24 10:00:00 0 [Note] WSREP: (c912f31f-884c, 'tcp://0.0.0.0:4567') reconnecting to 8d40a1f1-a3b7 (tcp://10.0.0.3:4567), attempt %d\n"
		aborted   = "2026-12-24 10:00:00 %d [Warning] Aborted connection %[1]d to db: 'shop' user: 'app' host: '10.0.0.9' " +
			"(Got an error reading communication packets)\n"
	)
	realLog := string(fixtures.Log(b, "port-4567-member"))
	program := build.Program(b)
	for _, kind := range []struct {
		name string
		next func(n int) string
	}{
		{"repeated", func(int) string { return realLog }},
		{"reconnects", func(n int) string { return fmt.Sprintf(reconnect, n) }},
		{"aborted", func(n int) string { return fmt.Sprintf(aborted, n) }},
	} {
		f, err := os.Create(filepath.Join(b.TempDir(), "error.log"))
		require.NoError(b, err)
		w := bufio.NewWriter(f)
		for n, written, text := 0, 0, "cut by tail -c\n"+realLog; written < size; n, written, text = n+1, written+len(text), kind.next(n) {
			_, _ = w.WriteString(text) // Flush returns the error
		}
		require.NoError(b, w.Flush())
		require.NoError(b, f.Close())
		measureCommand(b, kind.name+"-grep", "\n", "grep", "-c", "ERROR", f.Name())
		measureCommand(b, kind.name, "Galera", program, "analyze", "--no-progress", f.Name())
		require.NoError(b, os.Remove(f.Name()))
	}
}

// BenchmarkRotatedLogs analyzes a node with a year of compressed logs, a MiB for each day, and has zcat decompress them.
func BenchmarkRotatedLogs(b *testing.B) {
	const (
		days, daySize = 365, 1 << 20
		aborted       = "2026-12-24 %02d:%02d:%02d %d [Warning] Aborted connection %[4]d to db: 'shop' user: 'app' host: '10.0.0.%d' " +
			"(Got an error reading communication packets)\n"
	)
	node := fixtures.Open(b, "galera", "clean-stop-one-by-one").Node(b, "node3").Path
	realLog, err := os.ReadFile(filepath.Join(node, "error.log"))
	require.NoError(b, err)

	program := build.Program(b)
	for _, kind := range []string{"daily-restart", "restart-loop"} {
		var day bytes.Buffer
		w := gzip.NewWriter(&day)
		for n, written, text := 0, 0, realLog; written < daySize; n, written = n+1, written+len(text) {
			if n > 0 && kind == "daily-restart" {
				text = fmt.Appendf(nil, aborted, n/300%24, n/5%60, n*12%60, n*7, n%200)
			}
			_, _ = w.Write(text) // Close returns the error
		}
		require.NoError(b, w.Close())

		dir := filepath.Join(b.TempDir(), "node3")
		require.NoError(b, os.CopyFS(dir, os.DirFS(node)))
		for n := 1; n <= days; n++ {
			require.NoError(b, os.WriteFile(filepath.Join(dir, fmt.Sprintf("error.log.%d.gz", n)), day.Bytes(), 0o644))
		}
		measureCommand(b, kind+"-zcat", "done", "sh", "-c", `zcat "$0"/error.log.*.gz >/dev/null && echo done`, dir)
		measureCommand(b, kind, "Galera", program, "analyze", "--no-progress", dir)
	}
}

// BenchmarkSegmentFiles ranks directories that are large in names only.
func BenchmarkSegmentFiles(b *testing.B) {
	program := build.Program(b)
	for _, n := range []int{3000, 30_000} {
		dir := b.TempDir()
		require.NoError(b, large.Names(dir, n))
		measureCommand(b, fmt.Sprint("n", n), "clean", program, "rank", dir)
	}
}

// BenchmarkNodes analyzes the directories of a crashed Galera cluster, each under several names.
func BenchmarkNodes(b *testing.B) {
	c := fixtures.Open(b, "galera", "all-killed-under-load")
	program := build.Program(b)
	for _, n := range []int{3, 30} {
		args := []string{program, "analyze", "--no-progress"}
		for i := range n {
			dir := filepath.Join(b.TempDir(), fmt.Sprint("db", i))
			require.NoError(b, os.CopyFS(dir, os.DirFS(c.Node(b, fmt.Sprint("node", i%3+1)).Path)))
			args = append(args, dir)
		}
		measureCommand(b, fmt.Sprint("n", n), fmt.Sprint(n, " nodes"), args...)
	}
}

// BenchmarkTables analyzes a server's directory as it gets more tables.
func BenchmarkTables(b *testing.B) {
	settings := map[string]string{"innodb_flush_log_at_trx_commit": "0"}
	node := realserver.Available(b).NewCluster(b, 1, realserver.Options{Settings: settings}).Nodes[0]
	created := 0
	program := build.Program(b)
	for _, n := range []int{100, 1000} {
		require.NoError(b, node.Bootstrap(b.Context()))
		for ; created < n; created += 50 {
			_, err := node.SQL(b.Context(), fmt.Sprintf("CREATE DATABASE IF NOT EXISTS x;\nDELIMITER //\nFOR i IN %d..%d DO "+
				"EXECUTE IMMEDIATE CONCAT('CREATE TABLE x.t', i, ' (a INT PRIMARY KEY)'); END FOR//", created+1, created+50))
			require.NoError(b, err)
		}
		require.NoError(b, node.Stop(b.Context()))
		measureCommand(b, fmt.Sprint("n", n), "seqno", program, "analyze", "--no-progress", node.Dir)
	}
}
