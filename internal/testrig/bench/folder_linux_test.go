//go:build trials

package bench

import (
	"bytes"
	"crypto/md5"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// monthOf returns a folder with a copy of a file for each night. Their names have hashes, so only the times of the files order them.
func monthOf(b *testing.B, file, suffix string, nights int) string {
	folder := b.TempDir()
	for night := range nights {
		name := filepath.Join(folder, fmt.Sprintf("shop-%08x%s", crc32.ChecksumIEEE([]byte{byte(night)}), suffix))
		timed(b, 0, "sh", "-c", `cp "$1" "$2" && touch -d "$3 days ago" "$2"`, "sh", file, name, fmt.Sprint(night))
	}
	return folder
}

// BenchmarkFolder verifies the latest of a month of gzip streams, beside a folder with only that one.
func BenchmarkFolder(b *testing.B) {
	for _, name := range []string{"/usr/bin/time", "mariadb-backup", "zstd", "gzip"} {
		fixtures.Program(b, name)
	}
	program := build.Program(b)
	stream, _ := backupStreams(b)
	gzipped := filepath.Join(b.TempDir(), "backup.xb.gz")
	timed(b, 0, "bash", "-c", `set -o pipefail; zstd -dc "$1" | gzip -1 > "$2"`, "bash", stream, gzipped)
	for _, nights := range []int{1, 30} {
		const systemFiles = 48 // MiB
		measureSpace(b, fmt.Sprintf("n%d", nights), systemFiles, `exec "$1" verify --deep --latest "$2"`, program, monthOf(b, gzipped, ".xb.gz", nights))
	}
}

// writeDump writes a dump of about that size.
func writeDump(b *testing.B, name string, size int64) {
	var text strings.Builder
	text.WriteString("-- MariaDB dump 10.19\n-- Host: localhost    Database: shop\nCREATE TABLE `orders` (id int, token text, note text);\n")
	for row := 0; int64(text.Len()) < size; {
		text.WriteString("INSERT INTO `orders` VALUES (0,'','')")
		for end := row + 5000; row < end; row++ {
			fmt.Fprintf(&text, ",\n(%d,'%x','a customer\\'s note')", row, md5.Sum(fmt.Append(nil, row)))
		}
		text.WriteString(";\n")
	}
	require.NoError(b, os.MkdirAll(filepath.Dir(name), 0o755))
	require.NoError(b, os.WriteFile(name, []byte(text.String()+"-- Dump completed\n"), 0o600))
}

// BenchmarkDumpFolder is BenchmarkFolder for dumps, of which the one before the newest is read too.
func BenchmarkDumpFolder(b *testing.B) {
	fixtures.Program(b, "gzip")
	program := build.Program(b)
	dump := filepath.Join(b.TempDir(), "shop.sql")
	writeDump(b, dump, mebibytes()<<20/4)
	timed(b, 0, "gzip", "-1", dump)
	for _, nights := range []int{1, 30} {
		measureCommand(b, fmt.Sprintf("n%d", nights), "good", program, "verify", "--deep", "--latest", monthOf(b, dump+".gz", ".sql.gz", nights))
	}
}

// BenchmarkSite verifies a tarball with a dump and 60,000 files of a site, and has tar list it.
func BenchmarkSite(b *testing.B) {
	fixtures.Program(b, "tar")
	program := build.Program(b)
	dir := b.TempDir()
	writeDump(b, filepath.Join(dir, "account/mysql/shop.sql"), 1<<20)
	for file := range 60_000 {
		name := filepath.Join(dir, fmt.Sprintf("account/public_html/module%d/src%d/Class%d.php", file/500, file/20, file))
		require.NoError(b, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(b, os.WriteFile(name, bytes.Repeat(fmt.Appendf(nil, "<?php echo '%x';\n", md5.Sum([]byte(name))), 40), 0o600))
	}
	archive := filepath.Join(b.TempDir(), "account.tar.gz")
	timed(b, 0, "tar", "-C", dir, "-czf", archive, "account")
	measureCommand(b, "verify", "good", program, "verify", "--deep", archive)
	measureCommand(b, "tar", "shop.sql", "tar", "-tzf", archive)
}

// BenchmarkManyTables checks the pages of a stopped server with 3,000 small tables, and has innochecksum check the same files.
func BenchmarkManyTables(b *testing.B) {
	fixtures.Program(b, "innochecksum")
	program := build.Program(b)
	dir := filepath.Join(keptInput(b, "small-tables", func(dir string) { makeSmallTables(b, filepath.Join(dir, "data")) }), "data")

	files, _ := spaces(b, dir)
	measureCommand(b, "verify", "good", program, "verify", "--deep", dir)
	measureCommand(b, "innochecksum", "", append([]string{"innochecksum"}, files...)...)
}

func makeSmallTables(b *testing.B, dir string) {
	settings := map[string]string{"innodb_flush_log_at_trx_commit": "0", "innodb_flush_method": "nosync", "sync_frm": "OFF"}
	node := realserver.Available(b).NewCluster(b, 1, realserver.Options{Settings: settings, Life: time.Hour}).Nodes[0]
	require.NoError(b, node.StartAlone(b.Context()))
	for batch := range 30 {
		statements := "CREATE DATABASE IF NOT EXISTS shop; USE shop;"
		for table := range 100 {
			statements += fmt.Sprintf("CREATE TABLE t%d_%d (id INT PRIMARY KEY) SELECT seq AS id FROM seq_1_to_10;", batch, table)
		}
		_, err := node.SQL(b.Context(), statements)
		require.NoError(b, err)
	}
	require.NoError(b, node.Stop(b.Context()))
	runTool(b, "mv", node.Dir, dir)
}
