package pipeline

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// demoteLaggards takes the first rank from each running member that does not serve and is behind. Running members
// share that rank only because they replicate.
func demoteLaggards(c *analyze.Cluster) {
	v := &c.Verdict
	first := lists.Where(c.Nodes, func(n *analyze.Node) bool { return slices.Contains(v.MostRecent, n.Name) })
	for _, n := range first {
		isBehind := slices.ContainsFunc(first, func(o *analyze.Node) bool { return o.Position.Index > n.Position.Index })
		if isBehind && n.Observed.IsUp() && n.Observed.Service() == nodestate.DoesNotServe && n.Name != v.Recommended {
			isOther := func(name string) bool { return name != n.Name }
			v.MostRecent, v.MostRecentStartable = lists.Where(v.MostRecent, isOther), lists.Where(v.MostRecentStartable, isOther)
		}
	}
}
