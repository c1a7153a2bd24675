package audit

import "fmt"

// checkOverwrites vetoes a plain "Nothing is lost" after a node was overwritten with older data.
// The record alone proves no loss, so any condition satisfies the rule.
func (a *audit) checkOverwrites() {
	if !a.plan.DeniesLoss {
		return
	}

	for _, n := range a.Nodes {
		for _, o := range n.Overwrites {
			if !a.mayBringBack(n, o) {
				a.veto(OverwriteShown, n, fmt.Sprintf("%s was at %d when it was overwritten with older data, but the plan denies any loss", n.Name, o.From))
			}
		}
	}
}

// mayBringBack reports whether the base is on another branch than the overwritten node is now, and is as far as that node was.
func (a *audit) mayBringBack(n *Node, o Overwrite) bool {
	if a.base == nil || a.base == n {
		return false
	}

	first, _ := a.differingWrites(n)
	isOtherBranch := n.History != a.base.History || first > 0 || a.does(n, Replace)
	return isOtherBranch && (a.endAfterPlan(a.base) >= o.From || len(a.base.Witnesses) == 0)
}
