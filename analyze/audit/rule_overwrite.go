package audit

import (
	"fmt"
	"slices"
)

// checkOverwrites vetoes a plain "Nothing is lost" after a node was overwritten with older data.
// The record alone proves no loss, so any condition satisfies the rule.
func (a *audit) checkOverwrites() {
	// A plan that begins a new history moves every joiner backwards, and has stated its own loss.
	if !a.plan.DeniesLoss || slices.ContainsFunc(a.Nodes, func(n *Node) bool { return n.WasRecovered }) {
		return
	}

	for _, n := range a.Nodes {
		for _, o := range n.Overwrites {
			if !a.mayBringBack(n, o) && !a.wasCarriedOver(o.History, o.From, n.History) && a.mostTableCommits() < o.From && !a.wasOutlasted(n, o) {
				a.veto(OverwriteShown, n, fmt.Sprintf("%s was at %d when it was overwritten with older data, but the plan denies any loss", n.Name, o.From))
			}
		}
	}
}

// wasOutlasted reports whether a Manticore node that kept its tables was shut down after n. That counts only if
// truncations or a replaced table explain why their TIDs fall short of the overwritten position.
func (a *audit) wasOutlasted(n *Node, o Overwrite) bool {
	return n.LeftAt > 0 && slices.ContainsFunc(a.Nodes, func(peer *Node) bool {
		isExplained := peer.mayHaveDroppedTable() || peer.tableCommits()+o.WithoutTID >= o.From
		return isExplained && peer.History == n.History && len(peer.Overwrites) == 0 && peer.LeftAt > n.LeftAt
	})
}

// mayBringBack reports whether the base is on another branch than the overwritten node is now, and is as far as that node was.
func (a *audit) mayBringBack(n *Node, o Overwrite) bool {
	// The position of the base counts only in the history that the node has lost.
	if a.base == nil || a.base == n || o.History != "" && o.History != a.base.History {
		return false
	}

	first, _ := a.differingWrites(n)
	isOtherBranch := n.History != a.base.History || first > 0 || a.does(n, Replace)
	return isOtherBranch && (a.endAfterPlan(a.base) >= o.From || len(a.base.Witnesses) == 0)
}

// mostTableCommits returns the most write sets that the Manticore tables of a node account for. Unlike a seqno, that count
// outlasts a new history, which may have begun on complete tables.
func (a *audit) mostTableCommits() (most uint64) {
	for _, n := range a.Nodes {
		most = max(most, n.tableCommits())

		// A dropped table takes its commits along. The gcache of a node in the old history has the seqno for those that remain.
		if a.base != nil && n.History != a.base.History && n.hasTIDs() && len(n.Log) > 0 {
			reached := n.Log[len(n.Log)-1].Last + a.base.tableCommits()
			most = max(most, reached-min(reached, n.tableCommits()))
		}
	}
	return most
}

// mayHaveDroppedTable reports whether a table may have left the cluster, and taken its commits along.
func (n *Node) mayHaveDroppedTable() bool { return n.HasDropped || n.Epoch > uint64(len(n.Tables))+1 }

func (n *Node) tableCommits() (commits uint64) {
	for _, t := range n.Tables {
		commits += t.Commits
	}
	return commits + max(n.Epoch, 1) - 1
}
