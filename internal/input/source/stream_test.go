package source

import (
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	chunk "github.com/lastwrite/lastwrite/fixtures/backupstream"
)

// sampleStream has every kind of chunk that mariadb-backup writes, with two files alternating.
func sampleStream() ([]byte, map[string]string) {
	long := bytes.Repeat([]byte("0123456789"), 1000)
	rewritten := chunk.File("replaced", []byte("new"))
	rewritten[8] = 2
	stream := slices.Concat(
		chunk.Payload("ibdata1", 0, long), chunk.Payload("aria_log.00000001", 0, []byte("header, body")),
		chunk.Payload("ibdata1", len(long), make([]byte, 9000)), chunk.End("ibdata1"),
		chunk.Seek("aria_log.00000001", 1), chunk.Payload("aria_log.00000001", 1, []byte("EADE")), chunk.End("aria_log.00000001"),
		chunk.File("db/old.MAD", []byte("rows")), chunk.Rename("db/old.MAD", "db/new.MAD"),
		chunk.File("db/dropped.MAD", []byte("rows")), chunk.Remove("db/dropped.MAD"),
		chunk.File("replaced", []byte("old content")), rewritten, chunk.End("db/empty"),
	)
	return stream, map[string]string{
		"ibdata1": string(long) + string(make([]byte, 9000)), "aria_log.00000001": "hEADEr, body", "db/new.MAD": "rows", "replaced": "new", "db/empty": "",
	}
}

func filesOf(t *testing.T, fsys fs.FS) map[string]string {
	t.Helper()
	files := map[string]string{}
	require.NoError(t, fs.WalkDir(fsys, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := fs.ReadFile(fsys, name)
		files[name] = string(data)
		return err
	}))
	return files
}

func lz4Of(t testing.TB, data []byte) []byte {
	var out bytes.Buffer
	w := lz4.NewWriter(&out)
	_, err := w.Write(data)
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return out.Bytes()
}

func TestStreamInEveryCompression(t *testing.T) {
	stream, want := sampleStream()
	for _, tt := range []struct {
		data         []byte
		compressions []string
	}{
		{stream, nil},
		{gzipOf(t, stream), []string{"gzip"}},
		{zstdOf(t, stream), []string{"zstd"}},
		{slices.Concat(lz4Of(t, stream[:5000]), lz4Of(t, stream[5000:])), []string{"lz4"}},
		{gzipOf(t, zstdOf(t, stream)), []string{"gzip", "zstd"}},
	} {
		file := archiveFile(t, "monday", tt.data)
		tree := open(t, file, Options{})
		assert.Equal(t, want, filesOf(t, tree.FS()), tt.compressions)
		assert.Equal(t, Form{Compressions: tt.compressions, Container: Stream}, tree.Form())
		assert.NoError(t, fstest.TestFS(tree.FS(), "ibdata1", "db/new.MAD"))
		assert.Equal(t, StreamContent, identify(t, file))
	}
}

func TestStreamAgreesWithMbstream(t *testing.T) {
	stream, want := sampleStream()
	dir := t.TempDir()
	extract := exec.Command(fixtures.Program(t, "mbstream"), "-x", "-C", dir)
	extract.Stdin = bytes.NewReader(stream)
	out, err := extract.CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Empty(t, string(out), "mbstream exits with 0 after most errors")
	assert.Equal(t, want, filesOf(t, os.DirFS(dir)))
}

// The mbstream of MariaDB 10.11.19 stops at such a path, so the comparison with it has none.
func TestStreamPathWithLeadingDot(t *testing.T) {
	tree := open(t, archiveFile(t, "x", chunk.File("./db/t.frm", []byte("definition"))), Options{})
	assert.Equal(t, map[string]string{"db/t.frm": "definition"}, filesOf(t, tree.FS()))
}

func TestSplitPlainStreamIsReadInPlace(t *testing.T) {
	stream, want := sampleStream()
	dir := t.TempDir()
	name := "x.xb.aa"
	for part := range slices.Chunk(stream, 7001) {
		write(t, filepath.Join(dir, name), part)
		name = nextPart(name)
	}
	tree := open(t, filepath.Join(dir, "x.xb.aa"), Options{})
	assert.Equal(t, want, filesOf(t, tree.FS()))
	assert.Nil(t, tree.store.(*archive).spool.file)
}

func TestStreamOfOneRun(t *testing.T) {
	for previous, want := range map[string]bool{"backup-my.cnf": true, "xtrabackup_checkpoints": false} {
		stream := slices.Concat(chunk.File(previous, nil), chunk.File("xtrabackup_info", nil))
		assert.Equal(t, want, open(t, archiveFile(t, "x", stream), Options{}).Form().IsOneRun, previous)
	}
}

func TestSparseChunks(t *testing.T) {
	stream := slices.Concat(chunk.Payload("t.ibd", 0, []byte("ab")), chunk.Sparse("t.ibd", 2, []byte("cde"), 0, 1, 3, 2, 2, 0), chunk.End("t.ibd"))
	tree := open(t, archiveFile(t, "x", stream), Options{})
	assert.Equal(t, map[string]string{"t.ibd": "abc\x00\x00\x00de\x00\x00"}, filesOf(t, tree.FS()))
}

func TestDamagedStreams(t *testing.T) {
	first := chunk.File("first", []byte("complete"))
	second := chunk.Payload("second", 0, []byte("payload"))
	flipped := slices.Concat(second[:len(second)-1], []byte("!"), chunk.End("second"))
	for name, tt := range map[string]struct {
		rest           []byte
		member, reason string
	}{
		"cut in a chunk":      {second[:len(second)-2], "second", "truncated"},
		"cut before its end":  {second, "second", "truncated"},
		"flipped bit":         {flipped, "second", "checksum"},
		"missing chunk":       {slices.Concat(second, chunk.Payload("second", 100, []byte("x"))), "second", "missing"},
		"seek beyond the end": {slices.Concat(second, chunk.Seek("second", 1<<40)), "second", "missing"},
		"log in the stream":   {[]byte("[00] 2026-01-01 completed OK!\n"), "", "header"},
		"appended backup":     {first, "first", "twice"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, data := range [][]byte{slices.Concat(first, tt.rest), gzipOf(t, slices.Concat(first, tt.rest))} {
				tree, err := tryOpen(t, archiveFile(t, "x", data), Options{})
				var damage *IncompleteError
				require.ErrorAs(t, err, &damage)
				assert.True(t, damage.IsDamage())
				assert.Equal(t, tt.member, damage.Member)
				assert.ErrorContains(t, damage, tt.reason)
				assert.Equal(t, map[string]string{"first": "complete"}, filesOf(t, tree.FS()))
			}
		})
	}
}

func TestStreamCannotEscape(t *testing.T) {
	for _, stream := range [][]byte{chunk.File("../up", nil), chunk.File("/../x", nil), slices.Concat(chunk.File("x", nil), chunk.Rename("x", "../x"))} {
		_, err := tryOpen(t, archiveFile(t, "x", stream), Options{})
		var refusal *InputError
		require.ErrorAs(t, err, &refusal)
		assert.Equal(t, Escapes, refusal.Problem)
	}
}

func TestLimitIsNoDamage(t *testing.T) {
	data := zstdOf(t, bytes.Repeat(sampleTar(t), 40), zstd.WithSingleSegment(false))
	data[5] = (28 - 10) << 3 // the window of zstd --long=28
	_, err := tryOpen(t, archiveFile(t, "x", data), Options{})
	var incomplete *IncompleteError
	require.ErrorAs(t, err, &incomplete)
	assert.False(t, incomplete.IsDamage())
	assert.ErrorContains(t, err, "128 MiB")
}
