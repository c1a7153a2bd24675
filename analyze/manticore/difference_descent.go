package manticore

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Descent is two histories, of which Child began on an earlier state of the tables of Parent. Their seqnos
// do not compare. The content of their caches and binlogs can show where they diverged, but the analysis does not keep it.
type Descent struct {
	Parent, Child Branch
	IsParentLost  bool // else the lost transactions are those of Child
}

// A Branch is all that a host has of its history.
type Branch struct {
	Node *analyze.Node
	// Files has one cluster. Its Tables are all TIDs, and its Suffix is the cached write sets since the last ALTER CLUSTER.
	Files *Lost
	// IsSettled says that the tables end with the last of these write sets.
	IsSettled bool
}

// descent returns nil unless the members are parent and child, and a cache has the child's history from its start.
func descent(g *state.Group, lost, kept *state.Member) *Descent {
	parent, child := lost, kept
	if g.IsParentOf(kept, lost) {
		parent, child = kept, lost
	}
	if !g.IsParentOf(parent, child) {
		return nil
	}

	// The cache of a joiner starts after its SST. Any member that it replicates with shows the kept side as well.
	if child == kept && !child.StartsWithWrite() {
		child = lists.First(g.Counted(), func(o *state.Member) bool { return o.StartsWithWrite() && g.IsInStep(o, kept) })
	}
	if child == nil {
		return nil
	}

	older, hasOlder := branch(g, parent)
	younger, hasYounger := branch(g, child)
	if !hasOlder || !hasYounger || younger.Files.Clusters[0].Suffix.First != 1 {
		return nil
	}
	return &Descent{Parent: older, Child: younger, IsParentLost: parent == lost}
}

func branch(g *state.Group, m *state.Member) (b Branch, ok bool) {
	h := m.Host
	c := LostCluster{Name: g.Name, Metas: metaFiles(h)}
	c.widenToCache(m)

	// TIDs prove no content in a table that lacks documents.
	if _, hasTIDs := m.Sum(); !hasTIDs || c.Suffix == nil || m.LacksLog() || m.LacksDocuments() {
		return b, false
	}
	for _, name := range m.Tables {
		c.Tables = append(c.Tables, LostTable{name, 1, uint64(max(h.Held(name), 0))})
	}

	// The files of a running server are read at different times, so a second member has to show the same difference.
	proof := g.ProveSeqnos(g.Counted(), []*state.Member{m})
	isConfirmed := m.IsUp() && proof.OK && slices.Contains(proof.Voters, m.NodeName())
	return Branch{h.Node, &Lost{FS: h.FS, Logs: lostLogs(h), Clusters: []LostCluster{c}}, m.Clean() || isConfirmed}, true
}
