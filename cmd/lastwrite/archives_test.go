package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// TestArchivesAreDirectories analyses every case of every family as a directory,
// as a tar whose files are hard links, and as a zip: the report is the same.
func TestArchivesAreDirectories(t *testing.T) {
	fixtures.FullTier(t)
	type opener func(testing.TB, string, string) *fixtures.Case
	one := func(family, name string, open opener) {
		t.Run(family+"/"+name, func(t *testing.T) {
			t.Parallel()
			c := open(t, family, name)
			dir, stem := c.Dir, "case"
			if len(c.Nodes) == 1 { // a packed backup is known by the name of its archive
				stem = c.Nodes[0].Name
			}

			links := linkSome(t, dir)
			want := clustersOf(t, dir)
			for _, archive := range archived(t, dir, stem, links) {
				want, got := want, clustersOf(t, archive)
				if strings.Contains(got, "DATA_DIR") || strings.Contains(got, "mysql.restore") { // the steps unpack a backup first
					want, got = withoutCommands(t, want), withoutCommands(t, got)
				}
				assert.Equal(t, want, got, filepath.Ext(archive))
			}
		})
	}
	for _, family := range []string{"cowsql", "galera", "manticore", "wesql", "wesql-synthetic"} {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 1) {
			one(family, name, fixtures.Open)
		}
		for _, name := range fixtures.Sample(fixtures.FieldCases(family), 1) {
			if !slices.Contains(fixtures.Cases(family), name) {
				one(family, name, fixtures.Field)
			}
		}
	}
}

// linkSome gives every file of a case a second name, as cp -al and snapshots do:
// for one half in a directory that an archive has in front of the nodes, for the
// other half after them. It returns the files by these names.
func linkSome(t testing.TB, dir string) map[string]string {
	var files []string
	require.NoError(t, filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			files = append(files, name)
		}
		return err
	}))
	links := map[string]string{}
	for i, name := range files {
		beside := filepath.Join(dir, []string{"!before", "~after"}[i%2])
		require.NoError(t, os.MkdirAll(beside, 0o755))
		link := filepath.Join(beside, fmt.Sprint(i))
		require.NoError(t, os.Link(name, link))
		links[link] = name
	}
	return links
}

// clustersOf returns what the report says of the clusters in an input, without
// the path of it.
func clustersOf(t testing.TB, input string) string {
	var stdout, stderr bytes.Buffer
	status := command.Main([]string{"analyze", "--no-progress", "-o", "json", input}, invocation.Env{
		Stdout: &stdout, Stderr: &stderr, Getenv: os.Getenv, Terminal: func(io.Writer) (int, bool) { return 0, false },
	})
	var report struct {
		Clusters []json.RawMessage
	}
	require.NoError(t, json.Unmarshal(stdout.Bytes(), &report), "status %d: %s", status, stderr.String())
	var out bytes.Buffer
	for _, c := range report.Clusters {
		require.NoError(t, json.Indent(&out, c, "", " "))
	}
	return strings.ReplaceAll(out.String(), input, "INPUT")
}

// withoutCommands leaves out what is to be typed. Where nobody knows the program,
// a directory may be the live one and is named in commands; an archive is not.
func withoutCommands(t testing.TB, clusters string) string {
	var out []map[string]any
	for d := json.NewDecoder(strings.NewReader(clusters)); d.More(); {
		var c map[string]any
		require.NoError(t, d.Decode(&c))
		delete(c, "answer")
		delete(c, "never")
		for _, p := range c["plans"].([]any) {
			for _, key := range []string{"commands", "placement", "never", "see", "script"} {
				delete(p.(map[string]any), key)
			}
		}
		out = append(out, c)
	}
	text, err := json.MarshalIndent(out, "", " ")
	require.NoError(t, err)
	return string(text)
}

// archived writes a case as a tar, in which the second of two names of a file is a
// link, and as a zip, which has no links.
func archived(t testing.TB, dir, stem string, links map[string]string) []string {
	archives := []string{filepath.Join(t.TempDir(), stem+".tar"), filepath.Join(t.TempDir(), stem+".zip")}
	var out [2]holes
	for i := range out {
		f, err := os.Create(archives[i])
		require.NoError(t, err)
		out[i].file = f
	}
	tarred, zipped := tar.NewWriter(&out[0]), zip.NewWriter(&out[1])
	first := map[string]string{} // names in the tar, by those that files have in their nodes
	buf := make([]byte, len(emptyBlock))
	require.NoError(t, filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || path == dir {
			return err
		}
		info, err := e.Info()
		require.NoError(t, err)
		name, err := filepath.Rel(dir, path)
		require.NoError(t, err)
		name = filepath.ToSlash(name)
		file := path
		if of, ok := links[path]; ok {
			file = of
		}
		th, err := tar.FileInfoHeader(info, "")
		require.NoError(t, err)
		zh, err := zip.FileInfoHeader(info)
		require.NoError(t, err)
		th.Name, zh.Name = name, name
		var content io.Writer = tarred
		if at, ok := first[file]; ok {
			th.Typeflag, th.Linkname, th.Size, content = tar.TypeLink, at, 0, io.Discard
		}
		if info.IsDir() {
			zh.Name += "/"
		}
		require.NoError(t, tarred.WriteHeader(th))
		entry, err := zipped.CreateHeader(zh)
		if err != nil || info.IsDir() {
			return err
		}
		first[file] = name
		f, err := os.Open(path)
		require.NoError(t, err)
		_, err = io.CopyBuffer(struct{ io.Writer }{io.MultiWriter(entry, content)}, struct{ io.Reader }{f}, buf)
		return errors.Join(err, f.Close())
	}))
	require.NoError(t, errors.Join(tarred.Close(), zipped.Close()))
	for _, o := range out {
		require.NoError(t, errors.Join(o.file.Truncate(o.at), o.file.Close()))
	}
	return archives
}

// A holes writes a file with holes where it is given zeros: tablespaces are
// mostly empty.
type holes struct {
	file *os.File
	at   int64
}

var emptyBlock = make([]byte, 256<<10)

func (h *holes) Write(p []byte) (int, error) {
	if len(p) > len(emptyBlock) || !bytes.Equal(p, emptyBlock[:len(p)]) {
		if _, err := h.file.WriteAt(p, h.at); err != nil {
			return 0, err
		}
	}
	h.at += int64(len(p))
	return len(p), nil
}
