package loghistory

import (
	"bytes"
	"compress/gzip"
	"io"
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var errorLog = Places{Dirs: []string{".", "/var/log/mysql"}, IsLog: func(name string) bool { return name == "error.log" }}

func files(names string) fstest.MapFS {
	fsys := fstest.MapFS{}
	for _, name := range strings.Fields(names) {
		fsys[name] = &fstest.MapFile{Data: []byte(name + "\n")}
	}
	return fsys
}

// order returns the names of the parts, with a bar at each gap.
func order(h *History) string {
	var logs []string
	for _, log := range h.Logs {
		logs = append(logs, strings.Join((&History{Logs: []Log{log}}).Names(), " "))
	}
	return strings.Join(logs, " | ")
}

func TestOrderOfRotatedFiles(t *testing.T) {
	for _, want := range []string{
		"error.log.3.gz error.log.2.xz error.log.1 error.log",
		"error.log.11.gz error.log.10.gz error.log.9.gz | error.log",
		"error.log.3.gz | error.log.1 error.log",
		"error.log.1 error.log.0 error.log",
		"error.log-20251231.gz error.log-20260107.zst error.log",
		"error.log-2026010623 error.log-20260107 error.log",
		"error.log.2026-01-06.bz2 error.log.2026-01-07",
		"error.log-20251231.gz | error.log.1 error.log",
		"error.log-old error.log",
		"error.log-202511.gz error.log-202512 error.log",
		"error.2.log.gz error.1.log error.log",
		"error-20251231.log.gz error-20260107.log error.log",
		"container.log | error.log | journal.txt",
	} {
		fsys := files(strings.ReplaceAll(want, "|", "") + " error.log.conf slow.log.1 journal.ibd local.db-journal")
		assert.Equal(t, want, order(Find(Node{FS: fsys, Dir: "."}, errorLog)))
	}
}

func TestNumbersBeforeTheExtensionNeedTheCurrentFile(t *testing.T) {
	places := Places{Dirs: []string{"."}, IsLog: IsLogName}
	assert.Equal(t, "10.0.0.1.log | 10.0.0.2.log", order(Within(files("10.0.0.1.log 10.0.0.2.log"), places)))
}

func TestEmptyAndRepeatedFiles(t *testing.T) {
	fsys := files("error.log.3 error.log.3.gz error.log.1")
	fsys["error.log.2"], fsys["error.log"] = &fstest.MapFile{}, &fstest.MapFile{}
	assert.Equal(t, "error.log.3 error.log.1", order(Find(Node{FS: fsys, Dir: "."}, errorLog)))
}

func TestLogsOfTheHost(t *testing.T) {
	host := files("var/lib/mysql/ibdata1 var/log/mysql/error.log srv/db.7 srv/db.7.1")
	places := errorLog
	places.Files = []string{"/srv/db.7"}

	copied := Find(Node{FS: host, Dir: "var/lib/mysql", CopiedRoot: "."}, places)
	assert.Equal(t, "../../../srv/db.7.1 ../../../srv/db.7 | ../../log/mysql/error.log", order(copied))

	data, err := fs.Sub(host, "var/lib/mysql")
	require.NoError(t, err)
	assert.Equal(t, "/srv/db.7.1 /srv/db.7 | /var/log/mysql/error.log", order(Find(Node{FS: data, Dir: ".", Machine: host}, places)))
	assert.Empty(t, Find(Node{FS: data, Dir: "."}, places).Logs, "a copy of the directory")

	twice := Find(Node{FS: host, Dir: ".", CopiedRoot: ".", Machine: host}, errorLog)
	assert.Equal(t, "var/log/mysql/error.log", order(twice))
}

func gzipped(t testing.TB, text string) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	io.WriteString(w, text)
	require.NoError(t, w.Close())
	return out.Bytes()
}

// texts returns what is read, with a bar at each gap.
func texts(h *History) string {
	var all strings.Builder
	h.Read(func(text Text) error {
		if text.IsFirst {
			all.WriteString("|")
		}
		_, err := io.Copy(&all, text)
		return err
	})
	return all.String()
}

func TestReadDecodesAndEndsALogAtDamage(t *testing.T) {
	encoder, err := zstd.NewWriter(nil)
	require.NoError(t, err)
	cut := gzipped(t, "bb\n")
	h := Find(Node{Dir: ".", FS: fstest.MapFS{
		"error.log.4.zst": {Data: encoder.EncodeAll([]byte("a\n"), nil)},
		"error.log.3.gz":  {Data: cut[:len(cut)-4]},
		"error.log.2.gz":  {Data: gzipped(t, "c\n")},
		"error.log.1":     {Data: []byte("\xff\xfed\x00\n\x00")},
		"error.log":       {Data: []byte(`{"log":"e\n","stream":"stderr"}` + "\n")},
	}}, errorLog)

	assert.Equal(t, "|a\nbb\n|c\nd\ne\n", texts(h))
	require.Len(t, h.Failures, 1)
	assert.Equal(t, "error.log.3.gz", h.Failures[0].Name)
}

func FuzzRead(f *testing.F) {
	f.Add("error.log.1.gz", gzipped(f, "a line\n"))
	f.Add("error.log-2026-01-07_120000", []byte(`{"log":"e"}`))
	f.Fuzz(func(t *testing.T, name string, data []byte) {
		if !fs.ValidPath(name) || name == "." {
			return
		}
		h := Find(Node{Dir: ".", FS: fstest.MapFS{name: {Data: data}}}, errorLog)
		h.Read(func(text Text) error {
			_, err := io.CopyN(io.Discard, text, 1<<20)
			return err
		})
		assert.LessOrEqual(t, len(h.Failures), len(h.Names()))
	})
}
