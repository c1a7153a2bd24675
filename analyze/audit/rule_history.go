package audit

import (
	"fmt"
	"slices"
	"strings"
)

// checkOtherHistory is for a node whose counters say nothing about what the base has of its data.
func (a *audit) checkOtherHistory(n *Node) {
	if !a.isOverwrittenByOtherHistory(n) || a.admits(n, 1) {
		return
	}

	hasOwnWrites := a.writesAfter(n, 0) > 0 && !a.wasCarriedOver(n.History, n.end().Index, a.base.History)
	if n.hasTIDs() {
		hasOwnWrites = a.hasOwnCommits(n)
	}
	if hasOwnWrites {
		a.veto(NoneDifferent, n, fmt.Sprintf("%s has writes under another cluster UUID than %s, but the plan does not count that loss", n.Name, a.base.Name))
	}
}

// checkSetAside vetoes a transfer from another history onto the only copy of a node's data, whatever loss the plan states.
func (a *audit) checkSetAside(n *Node) {
	hasData := n.hasTIDs() || a.writesAfter(n, 0) > 0
	isIntact := !n.IsUnsafe && !n.IsBackup
	startsOnIt := a.does(n, Start) && !a.does(n, SetAside)
	if a.isOverwrittenByOtherHistory(n) && hasData && isIntact && startsOnIt {
		a.veto(NoneDifferent, n, fmt.Sprintf("%s has another cluster UUID than %s, but the plan overwrites it without a copy", n.Name, a.base.Name))
	}
}

func (a *audit) isOverwrittenByOtherHistory(n *Node) bool {
	areNamed := a.base != nil && n.History != "" && a.base.History != ""
	return areNamed && n.History != a.base.History && a.does(n, Replace)
}

// wasCarriedOver reports whether the node that began a history had reached an index in an earlier one.
func (a *audit) wasCarriedOver(earlier string, index uint64, history string) bool {
	reaches := func(p Position) bool { return p.History == earlier && p.Index >= index }
	return slices.ContainsFunc(a.Nodes, func(founder *Node) bool {
		return founder.History == history && slices.ContainsFunc(founder.Former, reaches)
	})
}

// hasOwnCommits reports whether the Manticore tables of a node have commits that the history of the base cannot have.
// A TID goes on counting in a new history, so equal TIDs can stand for different commits.
func (a *audit) hasOwnCommits(n *Node) bool {
	if beganAt(n.History) > beganAt(a.base.History) {
		return n.commitsInHistory() > 0
	}

	// The base began its history with its present commits, less those that it has made there.
	var own, kept uint64
	ofBase := a.base.tablesByName()
	for _, t := range n.Tables {
		if _, isShared := ofBase[t.name()]; isShared {
			own += t.Commits
		}
	}
	for _, t := range a.base.Tables {
		kept += t.Commits
	}

	// A dropped table has taken its commits along.
	return n.Epoch == a.base.Epoch && n.FilesSeqno == a.base.FilesSeqno && own+a.base.commitsInHistory() > kept
}

// commitsInHistory returns how many of the commits in the node's tables are certainly from its present history.
func (n *Node) commitsInHistory() uint64 {
	_, writes := n.between(0, n.end().Index)
	return writes - min(writes, n.WithoutTID)
}

// beganAt returns the timestamp of a version 1 UUID, as digits that sort by time (RFC 9562, section 5.1).
func beganAt(uuid string) string {
	fields := strings.Split(uuid, "-")
	if len(fields) < 3 {
		return ""
	}
	return fields[2] + fields[1] + fields[0]
}
