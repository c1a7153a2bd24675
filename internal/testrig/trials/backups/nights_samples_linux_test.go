//go:build trials

package backups

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// samples are the real backups of one server: in both/ with the databases shop and blog, in one/ after blog was dropped.
type samples struct {
	t      *testing.T
	dir    string
	packed map[string][]byte
}

// sampleScript gets the socket, the directory to fill, and the databases.
const sampleScript = `set -e; S=$1; mkdir "$2"; cd "$2"; shift 2
dump() { mariadb-dump --no-defaults --user=root --socket="$S" --single-transaction "$@"; }
for name; do
	dump "$name" > "$name.sql"
	dump --skip-comments "$name" > "$name-bare.sql"
done
without="--ignore-table-data=mysql.help_topic --ignore-table-data=mysql.help_relation --ignore-table-data=mysql.proc"
dump $without --all-databases > all.sql
mariadb-backup --no-defaults --user=root --socket="$S" --backup --target-dir="$PWD/prepared"
mariadb-backup --no-defaults --prepare --target-dir="$PWD/prepared"`

func takeSamples(t *testing.T) *samples {
	const client = `mariadb --no-defaults --user=root --socket="$1" -e "$2"`
	const tables = "CREATE DATABASE %[1]s; USE %[1]s; CREATE TABLE spare (id INT PRIMARY KEY); " +
		"CREATE TABLE %[2]s (id INT PRIMARY KEY, body TEXT); INSERT INTO %[2]s SELECT seq, MD5(seq) FROM seq_1_to_%[3]d;"
	node := newNode(t)
	s := &samples{t: t, dir: scratch(t), packed: map[string][]byte{}}

	take := func(state, statements string, databases ...string) {
		require.NoError(t, node.StartAlone(t.Context()))
		mustShell(t, client, socketOf(node), statements)
		mustShell(t, sampleScript, append([]string{socketOf(node), s.dir + "/" + state}, databases...)...)
		require.NoError(t, node.Stop(t.Context()))
		mustShell(t, `cp -a "$1" "$2"`, node.Dir, s.dir+"/"+state+"/cold")
	}
	take("both", fmt.Sprintf(tables, "shop", "orders", 400)+fmt.Sprintf(tables, "blog", "posts", 120), "shop", "blog")
	take("one", "DROP DATABASE blog", "shop")
	return s
}

// A member is a file of an archive.
type member struct {
	name    string
	content []byte
}

// members returns the files below a sample, with a prefix before their names.
func (s *samples) members(sample, prefix string) (all []member) {
	files := os.DirFS(s.dir + "/" + sample)
	require.NoError(s.t, fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		content, err := fs.ReadFile(files, name)
		all = append(all, member{path.Join(prefix, name), content})
		return err
	}))
	return all
}

func isRecord(m member) bool { return strings.HasSuffix(m.name, "backup_info") }

// tarball returns a compressed archive of a large sample. Only its record is edited, so the rest is compressed once.
func (s *samples) tarball(sample, prefix string, when time.Time, edit func([]byte) []byte) []byte {
	if s.packed[sample] == nil {
		var others []member
		for _, m := range s.members(sample, prefix) {
			if isRecord(m) {
				s.packed[sample+" record"] = m.content
				s.packed[sample+" name"] = []byte(m.name)
			} else if !strings.HasSuffix(m.name, "_binlog_info") { // it would contradict the edited position
				others = append(others, m)
			}
		}
		s.packed[sample] = s.gzipped(s.tarOf(time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC), others...))
	}

	record := s.packed[sample+" record"]
	if record == nil {
		return s.packed[sample]
	}
	const endOfArchive = 1024
	first := s.tarOf(when, member{string(s.packed[sample+" name"]), edit(record)})
	return append(s.gzipped(first[:len(first)-endOfArchive]), s.packed[sample]...)
}

func (s *samples) write(w io.Writer, content []byte) {
	_, err := w.Write(content)
	require.NoError(s.t, err)
}

func (s *samples) gzipped(content []byte) []byte {
	var packed bytes.Buffer
	w, err := gzip.NewWriterLevel(&packed, gzip.BestSpeed)
	require.NoError(s.t, err)
	s.write(w, content)
	require.NoError(s.t, w.Close())
	return packed.Bytes()
}

func (s *samples) tarOf(when time.Time, members ...member) []byte {
	var packed bytes.Buffer
	w := tar.NewWriter(&packed)
	for _, m := range members {
		require.NoError(s.t, w.WriteHeader(&tar.Header{Name: m.name, Size: int64(len(m.content)), Mode: 0o644, ModTime: when}))
		s.write(w, m.content)
	}
	require.NoError(s.t, w.Close())
	return packed.Bytes()
}

func (s *samples) zipOf(when time.Time, members ...member) []byte {
	var packed bytes.Buffer
	w := zip.NewWriter(&packed)
	for _, m := range members {
		file, err := w.CreateHeader(&zip.FileHeader{Name: m.name, Method: zip.Deflate, Modified: when})
		require.NoError(s.t, err)
		s.write(file, m.content)
	}
	require.NoError(s.t, w.Close())
	return packed.Bytes()
}
