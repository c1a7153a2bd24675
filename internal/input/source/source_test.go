//go:build unix

package source

import (
	"bytes"
	stdbzip2 "compress/bzip2"
	"encoding/base64"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// listen makes a listening socket. Its path may be longer than the 108 bytes
// that a socket address holds.
func listen(t *testing.T, path string) {
	t.Helper()
	dir, err := os.MkdirTemp("", "")
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	short := filepath.Join(dir, "d")
	require.NoError(t, os.Symlink(filepath.Dir(path), short))
	l, err := net.Listen("unix", filepath.Join(short, filepath.Base(path)))
	require.NoError(t, err)
	l.(*net.UnixListener).SetUnlinkOnClose(false)
	t.Cleanup(func() { l.Close() })
}

func TestOpenRefusesWhatIsNoInput(t *testing.T) {
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	write(t, at("empty.tar"), nil)
	write(t, at("file"), []byte("x"))
	require.NoError(t, syscall.Mkfifo(at("fifo"), 0o600))
	require.NoError(t, os.Symlink("loop", at("loop")))
	require.NoError(t, os.Symlink("nowhere", at("dangling")))
	require.NoError(t, os.Symlink("fifo", at("to-fifo")))
	listen(t, at("socket"))
	untouched(t, dir)
	for _, c := range []struct {
		path    string
		problem Problem
		text    string
	}{
		{at("none"), Missing, "no such file or directory"},
		{at("file/below"), Missing, "no such file or directory"},
		{at("dangling"), Missing, "no such file or directory"},
		{"", Missing, `"": no such`},
		{at("fifo"), FIFO, "is a FIFO"},
		{at("to-fifo"), FIFO, "is a FIFO"},
		{at("socket"), Socket, "is a socket"},
		{"/dev/null", Device, "is a device"},
		{at("loop"), LinkLoop, "symlink loop"},
		{at("empty.tar"), Empty, "is empty"},
		{at("new\nline"), Missing, `new\nline`},
	} {
		t.Run(filepath.Base(c.path), func(t *testing.T) {
			tree, err := Open(t.Context(), c.path, Options{TempDir: t.TempDir()})
			require.Nil(t, tree)
			var input *InputError
			require.ErrorAs(t, err, &input)
			require.Equal(t, c.problem, input.Problem)
			require.Equal(t, c.path, input.Path)
			require.Contains(t, err.Error(), c.text)
			require.NotContains(t, err.Error(), "\n")
			require.Contains(t, err.Error(), "; ", "what to do is missing")
		})
	}
}

func TestOpenRefusesFilesThatAreNoArchives(t *testing.T) {
	for name, c := range map[string]struct{ data, text string }{
		"grastate.dat": {"# GALERA saved state\n", "is not a recognized archive or backup"},
		"short":        {"x", "is not a recognized archive or backup"},
		"zeros":        {strings.Repeat("\x00", 8<<20), "is not a recognized archive or backup"},
		"x.tar":        {strings.Repeat("no tar ", 1000), "is not a recognized archive or backup"},
		"x.7z":         {"7z\xbc\xaf\x27\x1c", "is a 7-Zip archive"},
		"ticket.docx":  {"PK\x03\x04" + strings.Repeat("\x00", 26) + "[Content_Types].xml<?xml", "is an office document"},
		"local.db":     {"SQLite format 3\x00...", "is a SQLite database"},
		"log.gz":       {string(gzipOf(t, []byte("a log\n"))), "but not a tar archive"},
		"log.zst":      {string(zstdOf(t, []byte("a log\n"))), "but not a tar archive"},
	} {
		t.Run(name, func(t *testing.T) {
			tree, err := tryOpen(t, archiveFile(t, name, []byte(c.data)), Options{})
			require.Nil(t, tree)
			var not *NotArchiveError
			require.ErrorAs(t, err, &not)
			require.Contains(t, err.Error(), c.text)
		})
	}
}

func TestOpenFollowsALinkAtTheRootOnly(t *testing.T) {
	dir := makeDir(t)
	link := filepath.Join(t.TempDir(), "current")
	require.NoError(t, os.Symlink(dir, link))
	tree := open(t, link, Options{})
	m, err := tree.Sweep(t.Context(), nil, nil)
	require.NoError(t, err)
	require.Len(t, m.Files, len(sample()))
	require.Equal(t, link, tree.Path())
}

// TestOpenCompressed: archives that bzip2 compressed, and those that a web server compressed
// once more.
func TestOpenCompressed(t *testing.T) {
	const packed = "QlpoOTFBWSZTWe6XmbMAAHjfgMqSSAH3gCKEUAB2gB8ACAggAHUQKaANAeoPUPU000ElIDQNAAAGj/KSBCCWJCEV9slLZ2yIEMDqAdj0+PC5omsAQ6MQdByo7FVqpbtn5UMXPCGETRmnCUI/XyKYLRIexySD8XckU4UJDul5mzA="
	bzip2, err := base64.StdEncoding.DecodeString(packed)
	require.NoError(t, err)
	plain, err := io.ReadAll(stdbzip2.NewReader(bytes.NewReader(bzip2)))
	require.NoError(t, err)
	for name, data := range map[string][]byte{"x.tar.bz2": bzip2, "x.tar.gz": gzipOf(t, gzipOf(t, plain))} {
		tree := open(t, archiveFile(t, name, data), Options{})
		content, err := fs.ReadFile(tree.FS(), "db1/grastate.dat")
		require.NoError(t, err, name)
		require.Equal(t, "# GALERA saved state\n", string(content), name)
	}
}
