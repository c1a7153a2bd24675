package pipeline

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"path"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
)

// A tree is a source in memory.
type tree struct {
	name, path string
	fsys       fstest.MapFS
	refuse     error
	found      *[]string
	unread     []string
}

func (t tree) Name() string { return t.name }
func (t tree) Path() string { return t.path }
func (t tree) FS() fs.FS    { return t.fsys }

func (t tree) Found(dirs []string) error {
	if t.found != nil {
		*t.found = dirs
	}
	return t.refuse
}

func (t tree) Unread() []string { return t.unread }

func (t tree) Sweep(_ context.Context, take func(string) analyze.Take) error {
	for name, f := range t.fsys {
		if consume := take(name); consume != nil {
			if err := consume(strings.NewReader(string(f.Data)), strings.NewReader(string(f.Data)), int64(len(f.Data))); err != nil {
				return err
			}
		}
	}
	return nil
}

// notes is a family whose nodes are directories with a file called note.
type notes struct{ analyze.System } // what no test needs is missing

func (notes) Name() string                     { return "notes" }
func (notes) Servers() []string                { return nil }
func (notes) Units() analyze.Units             { return analyze.Units{} }
func (notes) Recognises(*analyze.Excerpt) bool { return false }

func (notes) Find(fsys fs.FS) (out []analyze.Candidate, err error) {
	err = fs.WalkDir(fsys, ".", func(p string, d fs.DirEntry, err error) error {
		if err == nil && d.Name() == "note" {
			out = append(out, analyze.Candidate{Dir: path.Dir(p), Data: "."})
		}
		return err
	})
	return out, err
}

func (notes) Open(name string, _ fs.FS, _ analyze.Candidate, _ analyze.Options) (analyze.Reading, error) {
	return &noteReading{node: analyze.Node{Name: name, System: "notes"}}, nil
}

type noteReading struct {
	analyze.Reading
	node analyze.Node
}

func (r *noteReading) Take(name string) analyze.Take {
	if name != "note" {
		return nil
	}
	return func(in io.Reader, _ io.ReaderAt, _ int64) error {
		data, err := io.ReadAll(in)
		r.node.Identity.ID = string(data)
		return err
	}
}

func (r *noteReading) Finish(context.Context) (*analyze.Node, error) { return &r.node, nil }

func (notes) Judge(_ context.Context, nodes []*analyze.Node, _ analyze.Options) ([]analyze.Cluster, error) {
	return []analyze.Cluster{{System: "notes", Nodes: nodes}}, nil
}

func note(dirs ...string) fstest.MapFS {
	out := fstest.MapFS{"stranger/file": {Data: []byte("x")}}
	for _, d := range dirs {
		out[path.Join(d, "note")] = &fstest.MapFile{Data: []byte("id of " + d)}
	}
	return out
}

func TestRunNamesNodes(t *testing.T) {
	for name, x := range map[string]struct {
		sources []analyze.Source
		want    []string
	}{
		"the last element of a path":         {[]analyze.Source{tree{path: "/backup/n1", fsys: note(".")}}, []string{"n1"}},
		"what tells the paths apart":         {[]analyze.Source{tree{path: "/b/n1/data", fsys: note(".")}, tree{path: "/b/n2/data", fsys: note(".")}}, []string{"n1", "n2"}},
		"directories of one tree":            {[]analyze.Source{tree{path: "backup", fsys: note("a/db", "b/db")}}, []string{"a", "b"}},
		"a host with its own tree":           {[]analyze.Source{tree{path: "copies/db1.tar", fsys: note("var/lib/mysql")}}, []string{"db1"}},
		"one node in a directory of nodes":   {[]analyze.Source{tree{path: "copies", fsys: note("db1/var/lib/mysql")}}, []string{"db1"}},
		"NAME=":                              {[]analyze.Source{tree{name: "db1", path: "/x", fsys: note(".")}, tree{path: "/y", fsys: note(".")}}, []string{"db1", "y"}},
		"NAME= for several":                  {[]analyze.Source{tree{name: "host", path: "/x", fsys: note("a", "b")}}, []string{"host/a", "host/b"}},
		"an archive without its ending":      {[]analyze.Source{tree{path: "t/n7.tar.gz", fsys: note(".")}}, []string{"n7"}},
		"a path given twice":                 {[]analyze.Source{tree{path: "/x/n1", fsys: note(".")}, tree{path: "/x/n1", fsys: note(".")}}, []string{"n1", "n1#2"}},
		"more than one element if need be":   {[]analyze.Source{tree{path: "/x", fsys: note("a/1", "a/2", "b/1")}}, []string{"a/1", "a/2", "b"}},
		"a name that another path has, too":  {[]analyze.Source{tree{name: "n1", path: "/x", fsys: note(".")}, tree{path: "/y/n1", fsys: note(".")}}, []string{"n1", "n1#2"}},
		"backslashes of Windows are slashes": {[]analyze.Source{tree{path: `C:\copy\n3`, fsys: note(".")}}, []string{"n3"}},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := Run(t.Context(), x.sources, []analyze.System{notes{}}, analyze.Options{})
			require.NoError(t, err)
			var got []string
			for _, n := range r.Clusters[0].Nodes {
				got = append(got, n.Name)
			}
			require.Equal(t, x.want, got)
		})
	}
}

func TestRunHandsFilesToTheirNode(t *testing.T) {
	var found []string
	r, err := Run(t.Context(), []analyze.Source{tree{path: "/x", fsys: note("a", "b/c"), found: &found}}, []analyze.System{notes{}}, analyze.Options{})
	require.NoError(t, err)
	require.Equal(t, []string{"a", "b/c"}, found)
	require.Equal(t, "id of a", r.Clusters[0].Nodes[0].Identity.ID)
	require.Equal(t, "id of b/c", r.Clusters[0].Nodes[1].Identity.ID)
	require.Equal(t, "notes-1", r.Clusters[0].ID)
}

func TestRunSaysWhereItFoundNothing(t *testing.T) {
	r, err := Run(t.Context(), []analyze.Source{tree{path: "/x", fsys: note()}, tree{path: "/y", fsys: note(".")}}, []analyze.System{notes{}}, analyze.Options{})
	require.NoError(t, err)
	require.Equal(t, []string{"/x"}, r.Empty)
	r, err = Run(t.Context(), []analyze.Source{tree{path: "/y", fsys: note(".")}}, []analyze.System{notes{}}, analyze.Options{System: "other"})
	require.NoError(t, err)
	require.Equal(t, []string{"/y"}, r.Empty)
}

func TestRunStops(t *testing.T) {
	live := errors.New("a server holds it")
	_, err := Run(t.Context(), []analyze.Source{tree{path: "/x", fsys: note("."), refuse: live}}, []analyze.System{notes{}}, analyze.Options{})
	require.ErrorIs(t, err, live)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = Run(ctx, []analyze.Source{tree{path: "/x", fsys: note(".")}}, []analyze.System{notes{}}, analyze.Options{})
	require.ErrorIs(t, err, context.Canceled)
}

func TestUnreadFileBelongsToItsNode(t *testing.T) {
	for _, x := range []struct {
		dir  string
		file UnreadFile
		want bool
	}{
		{".", UnreadFile{Path: "ibdata1"}, true},
		{"n1", UnreadFile{Path: "n1/ibdata1"}, true},
		{"n1", UnreadFile{Path: "n1"}, true},
		{"n1", UnreadFile{Path: "n10/ibdata1"}, false},
		{"n1", UnreadFile{Path: "."}, true},              // the archive ends early
		{".", UnreadFile{Path: ".", Stray: true}, false}, // bytes after its end
	} {
		if got := contains((&analyze.Node{Dir: x.dir}), x.file); got != x.want {
			t.Errorf("%s contains %+v: %t, want %t", x.dir, x.file, got, x.want)
		}
	}
}
