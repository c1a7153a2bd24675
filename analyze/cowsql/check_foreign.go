package cowsql

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkForeignClusters tells a person who gave directories of several clusters that
// they do not belong together.
func checkForeignClusters(clusters []analyze.Cluster) {
	if len(clusters) < 2 || len(clusters[0].Nodes) == len(clusters[1].Nodes) {
		return
	}
	theirs := prose.Join(lists.Map(clusters[0].Nodes, func(n *analyze.Node) string { return n.Name }))
	for i := range clusters[1:] {
		c := &clusters[i+1]
		for _, n := range c.Nodes {
			m := &member{model: n.Model.(*model)}
			p := check.New("LWC044", n.Name, m.entryAt(m.Log.First),
				"It shares neither entries nor members with %s: another cluster, so its position (%s) means nothing beside theirs. "+
					"If it was meant to be a node of that cluster, the wrong directory was collected.",
				theirs, position(n.Position))
			c.Findings = append(c.Findings, p.Harmless("the plans of this directory are for its own cluster, and use no data of the other one").Finding)
		}
		analyze.SortFindings(c.Findings)
	}
}
