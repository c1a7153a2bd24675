package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// CheckForeignClusters reports directories that do not belong to the largest cluster,
// which comes first. If that cluster misses members, its own report names them too: the
// operator may have taken them for those members.
func CheckForeignClusters(clusters []analyze.Cluster) {
	if len(clusters) < 2 {
		return
	}
	first := &clusters[0]
	var mistaken []string
	for i := range clusters[1:] {
		c := &clusters[i+1]
		if c.Product == first.Product && first.Verdict.Provisional {
			mistaken = append(mistaken, NodeNames(c)...)
		}
		if len(first.Nodes) > len(clusters[1].Nodes) {
			c.Findings = append(c.Findings, lists.Map(c.Nodes, func(n *analyze.Node) analyze.Finding { return foreignNode(n, first) })...)
			analyze.SortFindings(c.Findings)
		}
	}
	if n := len(mistaken); n > 0 {
		p := check.New("LWC044", "", nil, "%s %s to another cluster: %s no entries or members with %s, and cannot replace a missing member.",
			prose.Join(mistaken), prose.Verb(n, "belongs", "belong"), prose.Verb(n, "it shares", "they share"), prose.Join(NodeNames(first)))
		p.Severity = analyze.Warning
		first.Findings = append(first.Findings, p.Finding)
		analyze.SortFindings(first.Findings)
	}
}

func foreignNode(n *analyze.Node, largest *analyze.Cluster) analyze.Finding {
	m, theirs := &state.Member{Model: n.Model.(*state.Model)}, prose.Join(NodeNames(largest))
	p := check.New("LWC044", n.Name, m.EntryAt(m.Log.First),
		"It shares no entries or members with %s. It belongs to another cluster, so its position (%s) is not comparable. "+
			"If you expected a node of that cluster, the wrong directory was collected.", theirs, state.Position(n.Position))
	if m.StandsAlone() {
		p.Severity = analyze.Warning // every host is one until it has joined
		p.Detail = fmt.Sprintf("It is a standalone server with its own database, not a member of the cluster of %s. "+
			"If it was about to join, repeat the join once the cluster is up.", theirs)
	}
	if WasJoining(m.Model, largest) {
		p.Severity = analyze.Warning
		p.Detail = fmt.Sprintf("It was joining the cluster of %s: local.db lists the members, but the log is still that of a standalone server. "+
			"Once the cluster is up, reset this host and repeat the join.", theirs)
	}
	return p.Harmless("the plans for this directory use no data of the other cluster").Finding
}

// WasJoining reports whether a daemon was interrupted while it joined this cluster.
func WasJoining(m *state.Model, c *analyze.Cluster) bool {
	return m.IsMidJoin() && slices.ContainsFunc(m.Layout.LocalDB.Nodes, func(listed hostlayout.Node) bool {
		return slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Identity.Address == listed.Address.V })
	})
}

func NodeNames(c *analyze.Cluster) []string {
	return lists.Map(c.Nodes, func(n *analyze.Node) string { return n.Name })
}
