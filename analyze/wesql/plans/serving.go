package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// leaveMajorityRunning reduces a restart to the members that are down, if a majority runs and needs no change.
// It may still have to stop the base later, to copy its directory.
func (w *restart) leaveMajorityRunning(d *plan.Draft) {
	g := w.group
	up := lists.Where(g.Servers(), state.MayServe)
	isOnRunning := func(a recovery.Action) bool { return slices.Contains(state.Names(up), a.Host.Node) }
	isForCopy := func(a recovery.Action) bool {
		return a.Later && a.Host.Node == w.base.Name && slices.ContainsFunc(d.Actions, isClone)
	}
	isNeedless := func(a recovery.Action) bool { return isOnRunning(a) && a.Op == recovery.Start && !isForCopy(a) }
	changesRunning := slices.ContainsFunc(d.Actions, func(a recovery.Action) bool {
		return isOnRunning(a) && (a.Op == recovery.Stop || a.Op == recovery.Disable) && !isForCopy(a)
	})
	isPlainStart := !w.alone() && !w.short() && !g.Verdict.Provisional && d.Title.Opening() == ""
	if len(lists.Where(up, g.Votes)) < max(1, g.Need()) || changesRunning || !isPlainStart {
		return
	}
	down := lists.Where(w.starting(), func(m *ondisk.Model) bool { return !slices.Contains(up, m) })
	d.Actions, d.Placement = slices.DeleteFunc(d.Actions, isNeedless), slices.DeleteFunc(d.Placement, isNeedless)
	situation := "A majority is running: " + prose.Join(state.Names(up))
	if leader := g.Leader(); leader != nil {
		situation += ". The leader is " + leader.Name
	}
	d.Title.Tell(situation)
	d.Title.Before[len(d.Title.Before)-1] = prose.If(len(down) > 0, "start %s", prose.Join(state.Names(down)))
	if slices.Contains(up, w.base) && slices.ContainsFunc(d.Actions, isClone) {
		d.Title.Suffix = ". That stops " + w.base.Name + prose.If(len(lists.Where(w.starting(), g.Votes)) <= g.Need(), ", and the cluster with it,") +
			" during the copy"
	}
	if !slices.ContainsFunc(d.Actions, isClone) {
		d.Never = append(d.Never, neverStop(g)...)
	}
	if len(up) == len(g.Servers()) && len(w.replacedMembers()) == 0 {
		d.Actions = nil
		d.SetIdleTitle(lists.Map(up, func(m *ondisk.Model) *analyze.Node { return m.Node }), nil)
		if leader := g.Leader(); leader != nil && d.Kind == analyze.Fine {
			d.Title.Suffix = ". The leader is " + leader.Name
		}
	}
}

// neverStop protects the servers that a plan leaves running.
func neverStop(g *state.Group) []analyze.Command {
	up := lists.Map(lists.Where(g.Servers(), state.MayServe), func(m *ondisk.Model) *analyze.Node { return m.Node })
	if len(up) == 0 || g.Moved() { // new addresses take a restart
		return nil
	}
	return []analyze.Command{plan.NeverStop(up, "force a node to be the only member")}
}

// reconnect is for members that run without a leader although a majority runs. A command to start them would do nothing.
func (w *restart) reconnect(d *plan.Draft) {
	g := w.group
	running := lists.Where(w.starting(), func(m *ondisk.Model) bool { return m.Node.Running })
	cutOff := lists.Where(running, func(m *ondisk.Model) bool { return !state.MayServe(m) })
	isPlainStart := d.Kind == analyze.Begin && !g.Moved() && len(w.gone()) == 0
	if len(cutOff) == 0 || len(lists.Where(running, g.Votes)) < g.Need() || !isPlainStart {
		return
	}

	d.Actions = slices.DeleteFunc(d.Actions, func(a recovery.Action) bool {
		return a.Op == recovery.Start && slices.Contains(state.Names(running), a.Host.Node)
	})
	repair := do.Run{Does: "reconnect the node", Text: analyze.Task("Repair the network between this node and the Raft ports of the other members. " +
		"If they are reachable and it still has no leader, restart it.")}.With(step.Edits)
	d.Actions = append(do.OnEach(hosts(cutOff), repair), d.Actions...)

	down := lists.Where(w.starting(), func(m *ondisk.Model) bool { return !m.Node.Running })
	d.Title.Before = []string{
		"reconnect " + prose.Join(state.Names(cutOff)) + ", which " + prose.Verb(len(cutOff), "runs", "run") + " without a leader",
		prose.If(len(down) > 0, "start %s", prose.Join(state.Names(down))),
	}
}

func isClone(a recovery.Action) bool {
	return a.Op == recovery.Clone || a.Replacement != nil && a.Replacement.Source != nil
}
