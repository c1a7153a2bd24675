package conclude

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// markTwins gives the plans that would share a ticket code their own ones. All other plans keep the codes of earlier releases.
func markTwins(c *analyze.Cluster) {
	codes := lists.Map(c.Plans, func(p analyze.Plan) string { return report.PlanCode(c, &p) })
	for i, code := range codes {
		if first := slices.Index(codes, code); first < i {
			c.Plans[first].Proof.HasTwin, c.Plans[i].Proof.HasTwin = true, true
		}
	}
}

// hasCode accepts both forms of a plan's code: whether its twin is offered can depend on the flags.
func hasCode(c *analyze.Cluster, p analyze.Plan, code string) bool {
	return slices.ContainsFunc([]bool{false, true}, func(hasTwin bool) bool {
		p.Proof.HasTwin = hasTwin
		return report.PlanCode(c, &p) == code
	})
}

// plansWithCode returns the plans that the code of a ticket selects.
func plansWithCode(c *analyze.Cluster, code string) []analyze.Plan {
	exact := lists.Where(c.Plans, func(p analyze.Plan) bool { return hasCode(c, p, code) })
	if len(exact) > 0 {
		return exact
	}

	// Version 0.12.0 chose among equal nodes by name. Its codes can have a peer of the plan's base as their base.
	return lists.Where(c.Plans, func(p analyze.Plan) bool {
		return slices.ContainsFunc(equalPeers(c, p.Base), func(peer string) bool {
			return hasCode(withSwappedNames(c, p.Base, peer), p, code)
		})
	})
}

// BaseOfUnofferedPlan returns the node in a plan's ID if the same plan is offered only for a node that equals it, and
// otherwise "". Programs may have stored that ID while another of the equal nodes was preferred.
func BaseOfUnofferedPlan(clusters []analyze.Cluster, id string) string {
	base := ""
	for i := range clusters {
		for _, p := range clusters[i].Plans {
			if p.ID == id {
				return ""
			}
			prefix, endsWithBase := strings.CutSuffix(p.ID, p.Base)
			node, hasPrefix := strings.CutPrefix(id, prefix)
			isPeer := slices.Contains(equalPeers(&clusters[i], p.Base), node) || runInOneHistory(&clusters[i], p.Base, node)
			if endsWithBase && hasPrefix && isPeer {
				base = node
			}
		}
	}
	return base
}

// runInOneHistory reports whether two nodes are up on the same side. Which of them leads changes with every collection.
func runInOneHistory(c *analyze.Cluster, a, b string) bool {
	running := lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Running && (n.Name == a || n.Name == b) })
	return len(running) == 2 && shareHistory(c, a, b)
}

func shareHistory(c *analyze.Cluster, a, b string) bool {
	return slices.ContainsFunc(c.Histories, func(h analyze.History) bool { return slices.Contains(h.Nodes, a) && slices.Contains(h.Nodes, b) })
}

// equalPeers returns the nodes that have the position of a node, in the same history.
func equalPeers(c *analyze.Cluster, name string) (peers []string) {
	node := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == name })
	if node == nil {
		return nil
	}

	for _, n := range c.Nodes {
		// The sides of a split brain can have the same position, and different data.
		isTogether := shareHistory(c, name, n.Name)
		isEqual := n.Position.Term == node.Position.Term && n.Position.Index == node.Position.Index
		if n != node && isTogether && isEqual {
			peers = append(peers, n.Name)
		}
	}
	return peers
}

// withSwappedNames returns a copy of c in which two nodes have each other's names, and so each other's part in a plan.
func withSwappedNames(c *analyze.Cluster, a, b string) *analyze.Cluster {
	otherName := map[string]string{a: b, b: a}
	swapped := *c
	swapped.Nodes = lists.Map(c.Nodes, func(n *analyze.Node) *analyze.Node {
		renamed := *n
		renamed.Name = cmp.Or(otherName[n.Name], n.Name)
		return &renamed
	})
	return &swapped
}
