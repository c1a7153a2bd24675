package bench

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// BenchmarkFolder verifies the latest of a month of gzip streams, beside a folder with only that one.
func BenchmarkFolder(b *testing.B) {
	for _, name := range []string{"/usr/bin/time", "mariadb-backup", "zstd", "gzip"} {
		fixtures.Program(b, name)
	}
	program := builtProgram(b)
	_, stream := backupStreams(b)
	gzipped := filepath.Join(b.TempDir(), "backup.xb.gz")
	timed(b, 0, "bash", "-c", `set -o pipefail; zstd -dc "$1" | gzip -1 > "$2"`, "bash", stream, gzipped)
	for _, days := range []int{1, 30} {
		folder := b.TempDir()
		for day := range days {
			require.NoError(b, os.Link(gzipped, filepath.Join(folder, fmt.Sprintf("full-2026-04-%02d.xb.gz", 30-day))))
		}
		const systemFiles = 48 // MiB
		measureSpace(b, fmt.Sprintf("n%d", days), systemFiles, `exec "$1" verify --deep --latest "$2"`, program, folder)
	}
}
