package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// What concerns only a joiner comes after the others serve. A fault of that node then keeps no other one down.

// joinOf returns the index of the start with which a node joins the recovered cluster, -1 if there is none.
func joinOf(actions []recovery.Action, node string) int {
	return slices.IndexFunc(actions, func(a recovery.Action) bool { return a.Op == recovery.Start && a.Later && a.Host.Node == node })
}

// beforeJoin inserts an action directly before the start of its node.
func beforeJoin(actions []recovery.Action, a recovery.Action) []recovery.Action {
	at := joinOf(actions, a.Host.Node)
	if at < 0 {
		return actions
	}

	a.Later = true
	return slices.Insert(slices.Clone(actions), at, a)
}

// splitTestsOfJoiners separates the recoveries that a bootstrap need not wait for: each only tests the
// position of a node that has no other edit, and that the base has outlived.
func (g *group) splitTestsOfJoiners(base *model, edits []recovery.Action) (first, later []recovery.Action) {
	editsOf := map[string]int{}
	for _, a := range edits {
		editsOf[a.Host.Node]++
	}

	canWait := func(a recovery.Action) bool {
		return !isEdit(a) && editsOf[a.Host.Node] == 1 && a.Host.UsesSystemd() && g.hasOutlived(base, g.node(a.Host.Node))
	}
	return slices.DeleteFunc(slices.Clone(edits), canWait), lists.Where(edits, canWait)
}

// hasOutlived reports whether the provider's own files show that a node is not ahead of the base, whatever our positions say.
func (g *group) hasOutlived(base, m *model) bool {
	if m == base || base.clean() {
		return m != base && base.saysLast()
	}

	view := base.View
	if view == nil || !view.Complete {
		return false
	}
	return !g.inView(m, &view.View) && (m.View == nil || m.View.Seq < view.Seq)
}
