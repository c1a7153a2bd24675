//go:build trials

package bench

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// restoreScript restores the stream $1 into the directory $2, and checks its tables.
const restoreScript = `set -e; mkdir "$2"; cd "$2"; trap 'rm -rf "$2"' EXIT
zstd -dc "$1" | mbstream -x
mariadb-backup --no-defaults --prepare --target-dir=. 2>&1
mariadbd --no-defaults --datadir="$2" --user="$(id -un)" --skip-networking --skip-grant-tables --socket=s 2>&1 &
until mariadb-admin --no-defaults --socket=s ping; do kill -0 $!; sleep 0.5; done
mariadb-check --no-defaults --socket=s --all-databases || echo failed
kill $!; wait`

// backupStreams returns zstd streams of one table of a tenth of mebibytes(), and of ten such tables.
func backupStreams(b *testing.B) (tenth, all string) {
	const rowsPerMiB = 3900
	settings := map[string]string{"innodb_buffer_pool_size": "512M", "innodb_log_file_size": "512M"}
	node := realserver.Available(b).NewCluster(b, 1, realserver.Options{Settings: settings, Life: time.Hour}).Nodes[0]
	client := node.Client()
	socket := client[slices.IndexFunc(client, func(arg string) bool { return strings.HasPrefix(arg, "--socket") })]
	rows := mebibytes() * rowsPerMiB / 10
	created := int64(0)
	backUp := func(tables int64) string {
		require.NoError(b, node.StartAlone(b.Context()))
		for ; created < tables; created++ {
			_, err := node.SQL(b.Context(), fmt.Sprintf("CREATE DATABASE IF NOT EXISTS shop; CREATE TABLE shop.orders%[1]d (id BIGINT PRIMARY KEY, customer INT, "+
				"total DECIMAL(10, 2), placed DATETIME, token CHAR(32), note VARCHAR(255)) CHARSET utf8mb4; INSERT INTO shop.orders%[1]d SELECT seq, "+
				"seq * 7919 %% 100000, seq %% 99991 / 100, '2026-01-01' + INTERVAL seq SECOND, MD5(seq), REPEAT('a customer''s note ', 6 + seq %% 8) "+
				"FROM shop.seq_%d_to_%d", created, created*rows+1, (created+1)*rows))
			require.NoError(b, err)
		}
		require.NoError(b, node.Stop(b.Context())) // a checkpoint, so that the stream is tables and not redo log
		require.NoError(b, node.StartAlone(b.Context()))
		file := filepath.Join(b.TempDir(), "backup.xb.zst")
		timed(b, 0, "bash", "-c", `set -o pipefail; mariadb-backup --no-defaults --backup --stream=mbstream --user=root "$1" --datadir="$2" | zstd -q -o "$3"`,
			"bash", socket, node.Dir, file)
		require.NoError(b, node.Stop(b.Context()))
		return file
	}
	tenth = backUp(1)
	return tenth, backUp(10)
}

// BenchmarkStream verifies a compressed backup stream, beside decompressing it and restoring it.
func BenchmarkStream(b *testing.B) {
	for _, name := range []string{"/usr/bin/time", "mariadb-backup", "mbstream", "mariadb-check", "zstd"} {
		fixtures.Program(b, name)
	}
	program := build.Program(b)
	tenth, all := backupStreams(b)
	b.Run("decompress", func(b *testing.B) {
		report := cpuTime(b, syscall.RUSAGE_SELF)
		size := int64(0)
		for b.Loop() {
			size = decompress(b, all)
		}
		report()
		b.ReportMetric(float64(size>>20), "stream-MiB")
	})
	const systemFiles = 48 // MiB; their blocks of zeros take no space
	measureSpace(b, "verify", systemFiles, `exec "$1" verify --deep "$2"`, program, all)
	measureSpace(b, "tenth", systemFiles, `exec "$1" verify --deep "$2"`, program, tenth)
	measureSpace(b, "dump", systemFiles+mebibytes()/8, `exec "$1" dump --quiet --table shop.orders5 "$2" >/dev/null`, program, all)
	b.Run("restore", func(b *testing.B) {
		report := cpuTime(b, syscall.RUSAGE_CHILDREN)
		for b.Loop() {
			out, _ := timed(b, 0, "sh", "-c", restoreScript, "sh", all, filepath.Join(b.TempDir(), "data"))
			require.Regexp(b, `shop.orders9 +OK`, out)
		}
		report()
	})
}

func decompress(b *testing.B, file string) int64 {
	f, err := os.Open(file)
	require.NoError(b, err)
	defer f.Close()
	r, err := zstd.NewReader(f)
	require.NoError(b, err)
	defer r.Close()
	size, err := r.WriteTo(io.Discard)
	require.NoError(b, err)
	return size
}

// measureSpace reports the processor time and the peak memory of a script, and how much it writes to files.
func measureSpace(b *testing.B, name string, maxWrittenMiB int64, script string, args ...string) {
	b.Run(name, func(b *testing.B) {
		report := cpuTime(b, syscall.RUSAGE_CHILDREN)
		var peak, sectors int64
		for b.Loop() {
			cmd := exec.CommandContext(b.Context(), "/usr/bin/time", slices.Concat([]string{"-f", "peak %M %O", "sh", "-c", script, "sh"}, args)...)
			out, err := cmd.CombinedOutput()
			require.NoError(b, err, string(out))
			_, err = fmt.Sscanf(string(out[strings.LastIndex(string(out), "peak "):]), "peak %d %d", &peak, &sectors)
			require.NoError(b, err)
		}
		report()
		b.ReportMetric(float64(peak), "peak-KiB")
		b.ReportMetric(float64(sectors*512>>20), "written-MiB")
		assert.Less(b, peak, int64(128<<10))
		assert.Less(b, sectors*512>>20, maxWrittenMiB)
	})
}
