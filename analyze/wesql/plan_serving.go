package wesql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// leaveMajorityRunning reduces a restart to the members that are down, if a majority runs and needs no change.
// It may still have to stop the base later, to copy its directory.
func (w *restart) leaveMajorityRunning(d *plan.Draft) {
	g := w.group
	up := lists.Where(g.servers(), func(m *model) bool { return m.Node.Running && m.Node.Observed.State() != analyze.StateNoQuorum })
	isOnRunning := func(a recovery.Action) bool { return slices.Contains(names(up), a.Host.Node) }
	isForCopy := func(a recovery.Action) bool {
		return a.Later && a.Host.Node == w.base.Name && slices.ContainsFunc(d.Actions, isClone)
	}
	isNeedless := func(a recovery.Action) bool { return isOnRunning(a) && a.Op == recovery.Start && !isForCopy(a) }
	changesRunning := slices.ContainsFunc(d.Actions, func(a recovery.Action) bool {
		return isOnRunning(a) && (a.Op == recovery.Stop || a.Op == recovery.Disable) && !isForCopy(a)
	})
	isPlainStart := !w.alone() && !w.short() && !g.verdict.Provisional && d.Title.Lead == ""
	if len(lists.Where(up, g.votes)) < max(1, g.need()) || changesRunning || !isPlainStart {
		return
	}
	down := lists.Where(w.starting(), func(m *model) bool { return !slices.Contains(up, m) })
	d.Actions, d.Placement = slices.DeleteFunc(d.Actions, isNeedless), slices.DeleteFunc(d.Placement, isNeedless)
	d.Title.Lead = "A majority is running: " + prose.Join(names(up))
	if leader := g.leader(); leader != nil {
		d.Title.Lead += ". The leader is " + leader.Name
	}
	d.Title.Before[len(d.Title.Before)-1] = prose.If(len(down) > 0, "start %s", prose.Join(names(down)))
	if slices.Contains(up, w.base) && slices.ContainsFunc(d.Actions, isClone) {
		d.Title.Suffix = ". That stops " + w.base.Name + prose.If(len(lists.Where(w.starting(), g.votes)) <= g.need(), ", and the cluster with it,") +
			" during the copy"
	}
	if len(up) == len(g.servers()) && len(w.replacedMembers()) == 0 {
		d.Actions = nil
		d.SetIdleTitle(lists.Map(up, func(m *model) *analyze.Node { return m.Node }), nil)
		if leader := g.leader(); leader != nil && d.Kind == analyze.Fine {
			d.Title.Suffix = ". The leader is " + leader.Name
		}
	}
}

func isClone(a recovery.Action) bool {
	return a.Op == recovery.Clone || a.Replacement != nil && a.Replacement.Source != nil
}
