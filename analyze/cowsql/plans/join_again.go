package plans

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// PlanJoinsAgain replaces the plans for half-joined hosts: each would start its host as a cluster of its own.
func PlanJoinsAgain(clusters []analyze.Cluster) {
	for i, c := range clusters {
		host := c.Nodes[0].Model.(*state.Model)
		if len(c.Nodes) > 1 || !host.IsMidJoin() {
			continue
		}
		for j := range clusters {
			if i != j && checks.WasJoining(host, &clusters[j]) {
				clusters[i].Plans = plan.Build(askToJoinAgain(host.Node.Name, &clusters[j]))
			}
		}
	}
}

func askToJoinAgain(node string, c *analyze.Cluster) plan.Draft {
	title := fmt.Sprintf("Do not start %s: it was interrupted while it joined %s. Once the cluster is up, reset this host and repeat the join",
		node, prose.Join(checks.NodeNames(c)))
	return plan.Ask("join-again", title, "a join replaces the host's standalone database")
}
