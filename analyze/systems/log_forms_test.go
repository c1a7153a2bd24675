package systems_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
)

var serverLog = regexp.MustCompile(`(error|searchd|mysqld|mariadb|garbd?)\.log$|\.err$`)

// A logForm returns the files that stand for a log, by their names.
type logForm func(name string, text []byte) map[string][]byte

// halves cuts a log between two lines.
func halves(text []byte) (first, second []byte) {
	middle := bytes.LastIndexByte(text[:len(text)/2], '\n') + 1
	return text[:middle], text[middle:]
}

func compressed(text []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	w.Write(text)
	w.Close()
	return out.Bytes()
}

// completeForms have every line of a log.
var completeForms = map[string]logForm{
	"rotated at its end": func(name string, text []byte) map[string][]byte {
		return map[string][]byte{name + ".1": text, name: nil}
	},
	"rotated twice and compressed": func(name string, text []byte) map[string][]byte {
		first, rest := halves(text)
		second, third := halves(rest)
		return map[string][]byte{name + ".2.gz": compressed(first), name + ".1.gz": compressed(second), name: third}
	},
	"Docker's records": func(name string, text []byte) map[string][]byte {
		var records []byte
		for line := range bytes.Lines(text) {
			record, _ := json.Marshal(map[string]string{"log": string(line), "stream": "stderr"})
			records = append(append(records, record...), '\n')
		}
		return map[string][]byte{path.Join(path.Dir(name), "0123abcd-json.log"): records}
	},
}

// partialForms lack some.
var partialForms = map[string]logForm{
	"empty": func(name string, _ []byte) map[string][]byte { return map[string][]byte{name: nil} },
	"second half": func(name string, text []byte) map[string][]byte {
		_, second := halves(text)
		return map[string][]byte{name: second}
	},
	"first half": func(name string, text []byte) map[string][]byte {
		first, _ := halves(text)
		return map[string][]byte{name + ".1": first}
	},
}

// A gist is what must not depend on the form of the evidence.
type gist struct {
	Kind         string
	MostRecent   []string
	Entries      uint64
	LosesNothing bool
	Findings     []string
}

// TestFormsOfLogs: the same lines give the same answer, and a part of them gives no more certainty than both all and none.
func TestFormsOfLogs(t *testing.T) {
	fixtures.FullTier(t)
	for _, family := range []string{"galera", "manticore", "wesql"} {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 4) {
			t.Run(family+"/"+name, func(t *testing.T) {
				t.Parallel()
				nodes, _ := analyzetest.Case(t, family, name)
				assertFormsOfLogs(t, nodes)
			})
		}
	}

	t.Run("an SST has erased writes", func(t *testing.T) {
		t.Parallel()
		nodes, _ := analyzetest.Field(t, "galera", "rotated-log-hides-an-erasing-sst")
		require.False(t, gistsOf(t, nodes, nil)[0].LosesNothing)

		withoutRotated := analyzetest.Nodes{}
		for name, dir := range nodes {
			withoutRotated[name] = changedFS{dir, map[string][]byte{}, map[string]bool{"error.log.1.gz": true}}
		}
		assert.False(t, gistsOf(t, withoutRotated, nil)[0].LosesNothing)
		assert.False(t, gistsOf(t, withoutRotated, partialForms["empty"])[0].LosesNothing)
	})
}

func assertFormsOfLogs(t *testing.T, nodes analyzetest.Nodes) {
	whole := gistsOf(t, nodes, nil)
	for name, form := range completeForms {
		if _, hasArbitrator := nodes["garbd"]; !hasArbitrator || name != "Docker's records" { // only its log's name identifies it
			assert.Equal(t, whole, gistsOf(t, nodes, form), name)
		}
	}

	isCertain := func(gists []gist) bool { return len(gists) == 1 && gists[0].LosesNothing }
	none := gistsOf(t, nodes, func(string, []byte) map[string][]byte { return nil })
	if isCertain(whole) || isCertain(none) {
		return
	}
	for name, form := range partialForms {
		assert.False(t, isCertain(gistsOf(t, nodes, form)), name)
	}
}

// gistsOf analyzes the nodes with their logs in a form, or as they are if that is nil.
func gistsOf(t *testing.T, nodes analyzetest.Nodes, form logForm) (gists []gist) {
	changed := analyzetest.Nodes{}
	for name, dir := range nodes {
		if dir = withLogs(t, dir, form); len(analyze.List(dir, ".")) > 0 { // an arbitrator may have only its log
			changed[name] = dir
		}
	}

	for _, c := range changed.Run(t, systems.All(), analyze.Options{}) {
		c.Answer = answer.Answer(&c, nil, "", false)
		g := gist{Kind: string(c.Answer.Kind), MostRecent: c.Verdict.MostRecent, Entries: c.Answer.Loses.Entries, LosesNothing: losesNothing(&c)}
		for _, f := range c.Findings {
			g.Findings = append(g.Findings, f.ID+" "+f.Node)
		}
		slices.Sort(g.Findings)
		gists = append(gists, g)
	}
	return gists
}

func withLogs(t *testing.T, dir fs.FS, form logForm) fs.FS {
	if form == nil {
		return dir
	}
	changed := changedFS{dir, map[string][]byte{}, map[string]bool{}}
	require.NoError(t, fs.WalkDir(dir, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() || !serverLog.MatchString(name) {
			return err
		}
		text, err := fs.ReadFile(dir, name)
		changed.removed[name] = true
		maps.Copy(changed.added, form(name, text))
		return err
	}))
	return changed
}

// A changedFS is a directory with some files removed, and others added.
type changedFS struct {
	dir     fs.FS
	added   map[string][]byte
	removed map[string]bool
}

func (c changedFS) Open(name string) (fs.File, error) {
	if text, isAdded := c.added[name]; isAdded {
		return fstest.MapFS{name: {Data: text, Mode: 0o644}}.Open(name)
	}
	if c.removed[name] {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	return c.dir.Open(name)
}

func (c changedFS) ReadDir(dir string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(c.dir, dir)
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return c.removed[path.Join(dir, e.Name())] })
	for name := range c.added {
		if info, err := fs.Stat(c, name); err == nil && path.Dir(name) == dir {
			entries = append(entries, fs.FileInfoToDirEntry(info))
		}
	}
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return bytes.Compare([]byte(a.Name()), []byte(b.Name())) })
	return entries, err
}
