package audit

import (
	"fmt"
	"slices"
)

// checkAhead vetoes a plan that silently gives up what a node has after the end of the kept data.
func (a *audit) checkAhead(n *Node) {
	// A running base has advanced since it was read.
	if a.base.IsRunning || a.hasEqualRows(n) {
		return
	}
	a.checkTableCommits(n)

	end := n.end()
	if len(a.base.Witnesses) == 0 || n.History != a.base.History || a.hasLostElection(n) {
		return
	}

	kept := a.keptEnd()
	if writes := a.writesAfter(n, kept); writes > 0 && !a.admits(n, writes) {
		a.veto(NoneAhead, n, fmt.Sprintf("%s is at %d and the kept data at %d, but the plan does not count that loss", n.Name, end.Index, kept))
	}
}

// keptEnd returns the last index of the logs or tables that stay in use.
func (a *audit) keptEnd() uint64 {
	kept := a.endAfterPlan(a.base)
	for _, n := range a.Nodes {
		if a.staysInElection(n) {
			kept = max(kept, a.endAfterPlan(n))
		}
	}
	return kept
}

// staysInElection reports whether a Raft log stays in use. The election finds every committed entry in such logs.
func (a *audit) staysInElection(n *Node) bool {
	return a.IsRaft && a.does(n, Keep) && !a.does(n, Replace)
}

// checkTableCommits is checkAhead for Manticore, whose crashed nodes may have no seqno.
func (a *audit) checkTableCommits(n *Node) {
	if ahead := a.tablesAhead(n); len(ahead) > 0 && !a.admits(n, 1) {
		a.veto(NoneAhead, n, fmt.Sprintf("%s has more commits in %s than %s, but the plan does not count that loss", n.Name, ahead[0].name(), a.base.Name))
	}
}

// tablesAhead returns the Manticore tables of a node that have more commits than those of the base.
func (a *audit) tablesAhead(n *Node) (ahead []Table) {
	// A table that was created again counts from the beginning.
	if a.hasMissedFiles(n) || n.History == a.base.History && n.Epoch < a.base.Epoch {
		return nil
	}

	ofBase := a.base.tablesByName()
	for _, t := range n.Tables {
		if kept := ofBase[t.name()].Commits; kept > 0 && t.Commits > kept {
			ahead = append(ahead, t)
		}
	}
	return ahead
}

// hasMissedFiles reports whether a Manticore node ends before the last ALTER CLUSTER or bulk import of the base.
func (a *audit) hasMissedFiles(n *Node) bool {
	mayShareHistory := n.History == a.base.History || n.IsErased || a.base.IsErased
	return mayShareHistory && n.FilesSeqno != a.base.FilesSeqno && n.end().Index < a.base.FilesSeqno
}

// endAfterPlan returns the last index that a node can have if it keeps its data.
func (a *audit) endAfterPlan(n *Node) uint64 {
	if stated := a.effectsOn(n, EndAt); len(stated) > 0 {
		return stated[0].Index
	}
	return max(n.recoverableEnd(), n.MayReach)
}

// writesAfter returns the least number of writes that a plan has to admit if it gives up what a node has after an index.
func (a *audit) writesAfter(n *Node, index uint64) uint64 {
	last := n.end().Index
	if last <= index {
		return 0
	}
	if _, writes := n.between(index, last); writes > 0 {
		return writes
	}

	// An entry that no log shows may be a write.
	for _, witness := range a.Nodes {
		entries, writes := witness.between(index, last)
		if witness.History == n.History && entries == last-index && writes == 0 {
			return 0
		}
	}
	return 1
}

// hasLostElection reports whether a Raft log ends in an older term than that of the base.
// A leader has every committed entry, so what the base lacks of that log was never committed.
func (a *audit) hasLostElection(n *Node) bool {
	return a.IsRaft && n.end().Term < a.base.end().Term && !a.mayHaveOwnQuorum(n)
}

// mayHaveOwnQuorum reports whether a node can have committed without any voter of the base's configuration, as after a forced recovery.
func (a *audit) mayHaveOwnQuorum(n *Node) bool {
	own, ofBase := n.lastView().voters(), a.base.lastView().voters()
	if len(own) == 0 || len(ofBase) == 0 {
		return false
	}

	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(own, ofBase))))
	return majority(len(own))+majority(len(ofBase)) <= len(all)
}

func majority(voters int) int { return voters/2 + 1 }
