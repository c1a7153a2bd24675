package plan

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// NeverStop returns the NEVER line of a plan that leaves servers running. also is what else it forbids, as in "run a quorum recovery".
// Only a server that has answered is protected without a condition: for any other, a restart may be the cure.
func NeverStop(running []*analyze.Node, also string) analyze.Command {
	// A node whose schema change ends alone has another schema than its peers, and the cluster expels it.
	if isChangingSchema(running) {
		return recovery.Never("kill the schema change, or stop or restart any node while it runs: that node may then need a full copy. Never " + also)
	}

	serving := lists.Where(running, func(n *analyze.Node) bool { return n.Observed.Serves() })
	unasked := lists.Where(running, func(n *analyze.Node) bool { return n.Observed.Service() == nodestate.NotAsked })

	// Next to a quorum, a member that is cut off holds nothing together, and may be restarted.
	var waiting []*analyze.Node
	if len(serving)+len(unasked) == 0 {
		waiting = lists.Where(running, func(n *analyze.Node) bool { return n.Observed.NodeState() == nodestate.NoQuorum })
	}

	var parts []string
	if len(serving) > 0 {
		parts = append(parts, "stop or restart "+nodeNames(serving))
	}
	if len(unasked) > 0 {
		parts = append(parts, "stop or restart "+nodeNames(unasked)+" while "+prose.Verb(len(unasked), "it serves", "they serve"))
	}
	if len(waiting) > 0 {
		parts = append(parts, "stop or restart "+nodeNames(waiting)+" before these steps")
	}
	return recovery.Never(strings.Join(append(parts, also), ", or "))
}

// isChangingSchema reports whether the commits of any of the nodes wait for a schema change.
func isChangingSchema(nodes []*analyze.Node) bool {
	return slices.ContainsFunc(nodes, func(n *analyze.Node) bool { return n.Observed.SchemaChange != nil })
}
