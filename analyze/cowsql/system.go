package cowsql

import (
	"io/fs"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// System is the cowsql and dqlite family.
type System struct{}

var (
	_ analyze.LeftoverReader = System{}
	_ analyze.NameReader     = System{}
)

// Name returns "cowsql".
func (System) Name() string { return "cowsql" }

// Units returns how a raft log counts.
func (System) Units() analyze.Units { return analyze.Units{Entry: "entry"} }

// Find returns the raft directories below the root of fsys.
func (System) Find(fsys fs.FS) ([]analyze.Candidate, error) {
	found, err := hostlayout.Detect(fsys)
	out := []analyze.Candidate{}
	for _, f := range hostlayout.Servers(fsys, found) {
		if listedElsewhere(fsys, path.Join(f.Root, f.Raft)) {
			continue
		}
		c := analyze.Candidate{
			Dir: f.Root, Data: path.Clean(f.Raft), Product: product(f.Found), Layout: f.Product, Stale: f.Stale, Note: f.Note,
			Siblings: strings.Join(f.Siblings, "\n"),
		}
		if f.Etcd {
			c.Beside = "etcd"
		}
		out = append(out, c)
	}
	return out, err
}

// ReadsLeftovers reports whether what a recovery leaves next to the raft directory is inside the node, and so among its siblings.
func (System) ReadsLeftovers(c analyze.Candidate) bool { return c.Data != "." }

// product is the name for the report: the application, or the library for
// programs that have no name.
func product(f hostlayout.Found) string {
	switch f.Product {
	case "go-app", "bare", "":
		if f.Library != "" {
			return f.Library
		}
		return "cowsql or dqlite"
	}
	return f.Product
}

// Servers returns the names of the implementations.
func (System) Servers() []string {
	return lists.Map(ondisk.Implementations, func(i ondisk.Implementation) string { return i.Name })
}

// Open begins to read a node.
func (System) Open(name string, dir fs.FS, c analyze.Candidate, o analyze.Options) (analyze.Reading, error) {
	r := &state.Reading{Name: name, Dir: dir, Candidate: c, Options: o, Files: map[string]*ondisk.File{}}
	for line := range strings.Lines(c.Siblings) {
		r.AddSibling(strings.TrimSuffix(line, "\n"))
	}
	return r, nil
}
