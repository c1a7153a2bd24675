package audit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// checkDifferences vetoes a plan that silently gives up data which differs from that of the base.
func (a *audit) checkDifferences(n *Node) {
	switch {
	case a.hasEqualRows(n):
	case n.IsUnsafe && a.base.IsRunning: // a transfer may be replacing its files
	case n.History == a.base.History:
		a.checkEntries(n)
		a.checkTables(n)
	default:
		a.checkOtherHistory(n)
	}
}

func (a *audit) checkEntries(n *Node) {
	first, writes := a.differingWrites(n)
	if writes == 0 || a.hasLostElection(n) {
		return
	}

	// Galera compares only seqnos when a node joins, so its own writes would stay, whatever the plan counts.
	if !a.IsRaft && len(n.Witnesses) > 0 && a.does(n, Start) && !a.does(n, Replace) {
		a.veto(NoneDifferent, n, fmt.Sprintf("%s has other writes than %s from %d on, but the plan lets it join with them", n.Name, a.base.Name, first))
	}
	if !a.admits(n, writes) {
		a.veto(NoneDifferent, n, fmt.Sprintf("%s has other writes than %s from %d on, but the plan does not count that loss", n.Name, a.base.Name, first))
	}
}

// differingWrites counts the writes in a node's data at whose indexes the base has other entries.
func (a *audit) differingWrites(n *Node) (first, writes uint64) {
	end := n.end().Index
	for _, own := range n.Log {
		other, isShared := a.base.runAt(own.First)
		switch {
		case !isShared, end > 0 && own.Last > end: // a gcache also has what was only received
		case a.isReplayed(own):
		case own.Variant != other.Variant:
			first = cmp.Or(first, own.First)
			writes += own.Writes
		case a.IsRaft: // later entries may have rewritten the pages that differed
			first, writes = 0, 0
		}
	}
	return first, writes
}

func (a *audit) isReplayed(r Run) bool {
	return slices.ContainsFunc(a.effectsOn(a.base, Replay), func(e Effect) bool { return e.Index <= r.Last && r.First <= a.endAfterPlan(a.base) })
}

// checkTables compares the tables of a node that is replaced, or that stays under "Nothing is lost".
func (a *audit) checkTables(n *Node) {
	matters := a.does(n, Replace) || a.does(n, Start) && a.plan.DeniesLoss
	if differing := a.differingTables(n); matters && len(differing) > 0 && !a.admits(n, 1) {
		a.veto(NoneDifferent, n, fmt.Sprintf("%s of %s is not the same on %s, but the plan does not say so", differing[0].name(), n.Name, a.base.Name))
	}
}

// differingTables returns the tables of a node that the base lacks or has with other rows, although both have the same writes.
func (a *audit) differingTables(n *Node) (differing []Table) {
	if !a.canCompareRows(n) || !a.isLevel(n) {
		return nil
	}

	// The base then has changes on top of the node's rows, or one of them has failed in the middle of a write set.
	if a.base.RanAlone && !n.RanAlone || a.base.IsUnsafe || n.IsUnsafe {
		return nil
	}

	ofBase := a.base.tablesByName()
	for _, own := range n.Tables {
		other, isShared := ofBase[own.name()]
		differs := own.Variant > 0 && other.Variant > 0 && own.Variant != other.Variant
		if (differs || !isShared) && !own.IsLocal {
			differing = append(differing, own)
		}
	}
	return differing
}

// isLevel reports whether a node has exactly the writes of the base. Otherwise their tables differ in any case.
func (a *audit) isLevel(n *Node) bool {
	isExact := func(n *Node) bool { return len(n.Witnesses) > 0 && n.MayReach <= n.end().Index }
	if !isExact(n) || !isExact(a.base) {
		return false
	}

	// A node that has diverged only by its views is behind, although its seqno may be the same.
	last := n.end().Index
	if first, _ := a.differingWrites(n); first > 0 {
		last = first - 1
	}
	return a.writesAfter(a.base, last) == 0 && a.writesAfter(n, a.base.end().Index) == 0 && !a.does(a.base, Replay)
}

func (a *audit) canCompareRows(n *Node) bool { return n.hasRead(Rows) && a.base.hasRead(Rows) }

// hasEqualRows reports whether every table of a node was read, and is equal on the base or on an ancestor of it. Only that overrules the logs.
func (a *audit) hasEqualRows(n *Node) bool {
	if !n.hasRead(Rows) || slices.ContainsFunc(n.Tables, func(t Table) bool { return t.Variant == 0 }) {
		return false
	}

	return slices.ContainsFunc(a.Nodes, func(twin *Node) bool {
		_, ownWrites := a.differingWrites(twin)
		isBehind := twin.end().Index < a.base.end().Index && !a.isLevel(twin) // the rows of a level node have to be those of the base
		isAncestor := isBehind && twin.History == a.base.History && ownWrites == 0
		return (twin == a.base || isAncestor) && twin.hasRead(Rows) && slices.Equal(n.Tables, twin.Tables)
	})
}

func (n *Node) hasTIDs() bool {
	return slices.ContainsFunc(n.Tables, func(t Table) bool { return t.Commits > 0 })
}

func (n *Node) tablesByName() map[string]Table {
	byName := map[string]Table{}
	for _, t := range n.Tables {
		byName[t.name()] = t
	}
	return byName
}

func (t Table) name() string { return strings.TrimPrefix(t.Database+"."+t.Table, ".") }
