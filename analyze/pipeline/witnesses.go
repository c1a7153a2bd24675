package pipeline

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse"
)

// reportDisagreements reports the servers that serve according to one witness, and not according to another.
func reportDisagreements(c *analyze.Cluster) {
	for _, n := range c.Nodes {
		if e := n.Observed.Evidence(); e.Disagreement() != "" {
			p := n.WitnessPremise()
			addLead(c, "LWX016", p.Text+".", "Collect again in a minute. If nothing has changed, read the journal of its unit.", p.Evidence)
			c.Findings[len(c.Findings)-1].Impact.Harmless = "it concerns the server, not the data"
		}
		if n.ServesApart(c.Nodes) && len(c.Histories) <= 1 { // a fork has findings of its own
			evidence := analyze.Quote(n.Name, parse.Span{File: ".", Field: "wsrep_cluster_size"}, "1")
			addLead(c, "LWX016", n.Name+" serves as a cluster of its own, apart from the other serving nodes.", "Keep clients away from it.", evidence)
			c.Findings[len(c.Findings)-1].Impact.Harmless = "the plan states what the running servers may have committed"
		}
	}
}
