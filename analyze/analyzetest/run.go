// Package analyzetest is what the tests of all families share: it runs them on
// directories and on cases of fixtures, carries plans out in memory, and holds
// findings and commands against what is wanted.
package analyzetest

import (
	"context"
	"io/fs"
	"maps"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/fixtures"
)

// Nodes are directories by the names of their nodes.
type Nodes map[string]fs.FS

// Case returns the nodes of a case of fixtures, and its truth.json.
func Case(t testing.TB, family, name string) (nodes Nodes, truth []byte) {
	t.Helper()
	return fixtures.View(t, family, name)
}

// Field is Case for a case from the field.
func Field(t testing.TB, family, name string) (nodes Nodes, truth []byte) {
	t.Helper()
	return fixtures.FieldView(t, family, name)
}

// Load copies the directories into memory, where a test can damage them.
func (n Nodes) Load(t testing.TB) map[string]fstest.MapFS {
	t.Helper()
	out := map[string]fstest.MapFS{}
	for name, dir := range n {
		files := fstest.MapFS{}
		require.NoError(t, fs.WalkDir(dir, ".", func(p string, e fs.DirEntry, err error) error {
			if err != nil || !e.Type().IsRegular() {
				return err
			}
			b, err := fs.ReadFile(dir, p)
			files[p] = &fstest.MapFile{Data: b, Mode: 0o600}
			return err
		}))
		out[name] = files
	}
	return out
}

// Memory returns directories in memory as nodes.
func Memory(dirs map[string]fstest.MapFS) Nodes {
	out := Nodes{}
	for name, files := range dirs {
		out[name] = files
	}
	return out
}

// Run analyses the nodes, each an input of its own, and returns the clusters.
// It ends the test unless every node is recognised and read without a problem.
func (n Nodes) Run(t testing.TB, systems []analyze.System, o analyze.Options) []analyze.Cluster {
	t.Helper()
	var sources []analyze.Source
	for _, name := range slices.Sorted(maps.Keys(n)) {
		sources = append(sources, Source{name, n[name]})
	}
	result, err := pipeline.Run(t.Context(), sources, systems, o)
	require.NoError(t, err)
	require.Empty(t, result.Problems)
	require.Empty(t, result.Empty)
	AssertProofs(t, result.Clusters)
	AssertNoVeto(t, result.Clusters, o)
	return result.Clusters
}

// A Source is one directory as an input.
type Source struct {
	Node string
	Dir  fs.FS
}

// Name implements analyze.Source.
func (s Source) Name() string { return s.Node }

// Path implements analyze.Source.
func (s Source) Path() string { return s.Node }

// FS implements analyze.Source.
func (s Source) FS() fs.FS { return s.Dir }

// Found implements analyze.Source.
func (Source) Found([]string) error { return nil }

// Unread implements analyze.Source.
func (Source) Unread() []string { return nil }

// Sweep implements analyze.Source.
func (s Source) Sweep(ctx context.Context, take func(string) analyze.Take) error {
	return analyze.Folder(s).Sweep(ctx, take)
}

// NodeOf returns the node of that name in a cluster, and ends the test if
// there is none.
func NodeOf(t testing.TB, c analyze.Cluster, name string) *analyze.Node {
	t.Helper()
	i := slices.IndexFunc(c.Nodes, func(n *analyze.Node) bool { return n.Name == name })
	require.GreaterOrEqual(t, i, 0, "no node %s in cluster %s", name, c.Name)
	return c.Nodes[i]
}

// EmptyDisk returns the file system of a host that has room to write.
func EmptyDisk() *nodestate.Storage { return &nodestate.Storage{Bytes: 1 << 40, FreeBytes: 1 << 40} }
