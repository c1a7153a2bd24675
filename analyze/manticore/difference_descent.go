package manticore

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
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
func (g *group) descent(lost, kept *member) *Descent {
	parent, child := lost, kept
	if g.isParentOf(kept, lost) {
		parent, child = kept, lost
	}
	if !g.isParentOf(parent, child) {
		return nil
	}

	// The cache of a joiner starts after its SST. Any member that it replicates with shows the kept side as well.
	if child == kept && !child.startsWithWrite() {
		child = lists.First(g.counted(), func(o *member) bool { return o.startsWithWrite() && g.isInStep(o, kept) })
	}
	if child == nil {
		return nil
	}

	older, hasOlder := g.branch(parent)
	younger, hasYounger := g.branch(child)
	if !hasOlder || !hasYounger || younger.Files.Clusters[0].Suffix.First != 1 {
		return nil
	}
	return &Descent{Parent: older, Child: younger, IsParentLost: parent == lost}
}

func (g *group) branch(m *member) (b Branch, ok bool) {
	h := m.Host
	c := LostCluster{Name: g.name, Metas: h.metaFiles()}
	c.widenToCache(m)

	// TIDs prove no content in a table that lacks documents.
	if _, hasTIDs := m.sum(); !hasTIDs || c.Suffix == nil || m.lacksLog() || m.lacksDocuments() {
		return b, false
	}
	for _, name := range m.Tables {
		c.Tables = append(c.Tables, LostTable{name, 1, uint64(max(h.held(name), 0))})
	}

	// The files of a running server are read at different times, so a second member has to show the same difference.
	proof := g.proveSeqnos(g.counted(), []*member{m})
	isConfirmed := m.isUp() && proof.OK && slices.Contains(proof.Voters, m.name())
	return Branch{h.Node, &Lost{FS: h.FS, Logs: h.lostLogs(), Clusters: []LostCluster{c}}, m.clean() || isConfirmed}, true
}
