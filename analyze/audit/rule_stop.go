package audit

import (
	"fmt"
	"slices"
)

// checkDumpIsSaved vetoes the stop of a daemon that then replaces db.bin, which may be the only intact database.
func (a *audit) checkDumpIsSaved(n *Node) {
	if n.WritesDump && n.IsRunning && a.does(n, RewriteDump) {
		a.veto(StopsSafe, n, fmt.Sprintf("the stop of %s replaces its db.bin, but the plan does not copy that first", n.Name))
	}
}

// checkStopOrder vetoes a stop after which waiting Galera servers form a cluster, unless the plan says that it cannot be undone.
func (a *audit) checkStopOrder() {
	waiting := slices.DeleteFunc(slices.Clone(a.Nodes), func(n *Node) bool { return len(n.Awaits) == 0 })
	for _, stop := range a.plan.Stops {
		isStopped := func(n *Node) bool { return slices.Contains(stop.Nodes, n.Name) }
		for _, n := range waiting {
			if !stop.IsFinal && canFormAfter(n, waiting, isStopped) {
				a.veto(StopsSafe, n, fmt.Sprintf("a stop lets the waiting server of %s form a cluster, but the plan does not allow for that", n.Name))
				return
			}
		}
		waiting = slices.DeleteFunc(waiting, isStopped)
	}
}

// canFormAfter reports whether some stops, in their worst order, leave exactly the servers that a node waits for.
func canFormAfter(n *Node, waiting []*Node, isStopped func(*Node) bool) bool {
	members := 0
	for _, other := range waiting {
		switch {
		case slices.Equal(other.Awaits, n.Awaits) && slices.Contains(n.Awaits, other.ID):
			members++
		case !isStopped(other): // it stays in the way
			return false
		}
	}

	// If nobody was in the way, they wait for another reason.
	return members == len(n.Awaits) && members < len(waiting)
}
