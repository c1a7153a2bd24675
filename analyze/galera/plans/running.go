package plans

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/hosttest"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// survivorPlans are the plans for a cluster with running servers.
func survivorPlans(g *state.Group) []plan.Draft {
	return append(withNewUUID(g, plansWithoutStop(g)), rebuildDrafts(g)...)
}

// plansWithoutStop leave the running servers alone: a clean shutdown deletes gvwstate.dat, and the members could no longer restore their view.
func plansWithoutStop(g *state.Group) []plan.Draft {
	w := g.Up[0]
	wait, mustWait := askToWait(g)
	if slices.ContainsFunc(g.Nodes, func(m *state.Model) bool { return m.Node.Observed.IsOutdated }) {
		return []plan.Draft{wait}
	}
	if !mustWait || startsOnlyOnFullDisks(g) || w.Node.Observed.State() == analyze.StateNoQuorum {
		return joinDrafts(g, w)
	}
	if full := lists.Where(g.Nodes, startsOnFullDisk); len(full) > 0 {
		wait.Title.Require("The disk is full on " + prose.Join(state.Names(full)) + ": free disk space there first")
	}
	if slices.ContainsFunc(g.Nodes, (*state.Model).IsJoining) {
		return []plan.Draft{wait}
	}
	joins := joinDrafts(g, w) // a joiner that was killed leaves the same log
	wait.Title.Suffix = ". If that server is not running, add --plan " + joins[0].ID
	return append([]plan.Draft{wait}, joins...)
}

func joinDrafts(g *state.Group, w *state.Model) []plan.Draft {
	join := draftJoinSurvivors(g, false)
	switch w.Node.Observed.State() {
	case analyze.StateServing:
		return []plan.Draft{join}
	case analyze.StateNoQuorum:
		if len(g.Missing) == 0 && !quorumReturns(g) {
			return []plan.Draft{draftJoinSurvivors(g, true)}
		}
	}
	if len(g.Missing) > 0 { // they may be the Primary Component
		return []plan.Draft{join}
	}
	force := draftJoinSurvivors(g, true)
	join.WayOut = fmt.Sprintf("If %s stays non-Primary after these starts, use --plan %s.", w.Name(), force.ID)
	return []plan.Draft{join, force}
}

// draftServingSide keeps the side of a fork that serves, without a restart. Only the nodes of the other sides are stopped.
func draftServingSide(g *state.Group, head *state.Model) (plan.Draft, bool) {
	if !head.IsPrimary() && !needsPrimaryCheck(g, head) || head.HasUnfinishedReplay() { // such a server may be closed to clients
		return plan.Draft{}, false
	}
	others := lists.Where(g.Nodes, func(m *state.Model) bool { return m != head && m.IsUp() })
	side := lists.Where(others, func(m *state.Model) bool { return !g.RunsApart(m, head) })
	if len(side) == len(others) && !g.HasStoppedSide(head) {
		return plan.Draft{}, false
	}
	serving := *g
	serving.Up = append([]*state.Model{head}, side...)
	d := draftJoinSurvivors(&serving, false)
	if len(side) < len(others) {
		d.ID = "continue-from-" + head.Name()
	}
	return d, d.IsFeasible()
}

// needsPrimaryCheck reports whether a server is only known to run, as with --running, so that a plan has to ask it for its quorum.
func needsPrimaryCheck(g *state.Group, m *state.Model) bool {
	return m.IsUp() && m.Node.Observed.State() == "" && len(g.Missing) == 0
}

// askToWait changes nothing. Next to a Primary Component, a server that has not finished
// its start may be receiving a state transfer, which logs nothing for hours.
func askToWait(g *state.Group) (plan.Draft, bool) {
	d, ok := plan.AskToWait(g.Up[0].Name(), state.NodesOf(g.Nodes))
	d.Never = append(d.Never, neverDisturb(g.Up))
	unmeasured := lists.Where(g.Nodes, func(m *state.Model) bool {
		s := m.Node.Status
		isUnexplained := s.IsInProgress() && s.Cause == nil && s.UnrefutedCause() == nil
		return isUnexplained && s.State == nodestate.Receiving && !s.Transfer.IsConnected()
	})
	if len(unmeasured) > 0 {
		d.Preface = append(d.Preface, recovery.OpenTransferPorts(prose.Join(state.Names(unmeasured))))
	}
	return d, ok
}

// stopBeforeJoin returns the stop of a node next to running ones. A killed joiner still counts for the quorum, so it is killed only if the
// Primary nodes outnumber all such nodes.
func stopBeforeJoin(g *state.Group, m *state.Model) recovery.Action {
	isStuck := func(m *state.Model) bool {
		return m.Node.Observed.NeedsStop() && !m.ServesAlone() && m.Node.Observed.NodeState() != nodestate.Disconnected
	}
	stop := do.Stop{Why: "do this on no other node"}.On(m.Host())
	if m.IsUp() {
		stop.Why = "move its clients to the other side first"
	}
	if !isStuck(m) {
		return stop
	}
	if len(lists.Where(g.Up, (*state.Model).IsPrimary)) > len(lists.Where(g.Nodes, isStuck)) {
		stop = recovery.StopStuck(m.Host())
	}
	return recovery.UnlessJoining(stop, &m.Node.Observed)
}

func neverDisturb(up []*state.Model) analyze.Command {
	return plan.NeverStop(state.NodesOf(up), "run a bootstrap command on any node")
}

// quorumReturns reports whether every member of the survivors' last Primary Component is
// running or starts as that member again.
func quorumReturns(g *state.Group) bool {
	view := g.Up[0].View
	return view != nil && !slices.ContainsFunc(view.Members, func(p galera.ViewMember) bool {
		return !slices.ContainsFunc(g.All, func(m *state.Model) bool {
			returns := m.IsUp() || m.Arbitrator || state.ComesBack(m)
			return returns && m.View != nil && m.View.MyUUID.SameProcess(p.UUID)
		})
	})
}

// startsRestoreQuorum reports whether the running nodes are Primary after plain starts, whether or not they are now.
// That needs all stopped nodes to have crashed in their last view, and to keep their data.
func startsRestoreQuorum(g *state.Group, down []nodeAction) bool {
	view := g.Up[0].View
	needsMore := func(a nodeAction) bool { return !a.Kept || a.View == nil || a.View.Seq != view.Seq }
	return quorumReturns(g) && len(down) > 0 && !slices.ContainsFunc(down, needsMore)
}

// orderOfJoins returns how the stopped nodes start next to the running ones.
func orderOfJoins(g *state.Group, down []nodeAction, force bool) analyze.StartOrder {
	// Before an SST, a step tests the quorum of a server that is only known to run.
	base := g.Up[0]
	isQuorumTested := needsPrimaryCheck(g, base) && slices.ContainsFunc(down, func(a nodeAction) bool { return !a.Kept })

	switch {
	case len(down) < 2:
		return analyze.InAnyOrder
	case !force && !base.IsPrimary() && !isQuorumTested: // a restored Primary Component needs all its members
		return analyze.AllTogether
	case startsAlone(base): // two SSTs from a damaged donor would erase both nodes before either has failed
		return analyze.OneAtATime
	}
	return analyze.InAnyOrder
}

// waitsForMissing reports whether a server waits beside ones without a quorum, which only members that were not provided can restore.
func waitsForMissing(g *state.Group, m *state.Model) bool {
	return m.IsWaiting() && g.Verdict.Provisional && g.Up[0].Node.Observed.State() == analyze.StateNoQuorum
}

// draftJoinSurvivors starts the stopped nodes next to the running ones. With force it first
// makes the running ones a Primary Component.
func draftJoinSurvivors(g *state.Group, force bool) plan.Draft {
	w := g.Up[0]
	all := lists.Map(nodeActions(g, w), func(a nodeAction) nodeAction {
		if a.Kept && w.IsPrimary() && a.MayHaveDonorFiles() {
			return a.discarded("LWG009")
		}
		if a.IsUp() && !slices.Contains(g.Up, a.Model) { // the other side may write until it is stopped
			return nodeAction{Model: a.Model, Join: state.Join{How: state.SST}, Reason: cmp.Or(rebuildReason(g, a.Model), a.Reason, "LWG015"), Unproven: true}
		}
		a.Kept = a.Kept || slices.Contains(g.Up, a.Model)
		if !force && !w.IsPrimary() && !needsPrimaryCheck(g, w) { // the quorum returns only if it keeps its identity
			a.IsInQuorum, a.StaysInPlace = true, a.StaysInPlace || !a.Unproven && a.Lagging
		}
		return a
	})
	all = withNewVolumes(g, all)
	p := draftFates(g, w, all)
	p.Strategy = "join-survivors"
	p.ID = "join-" + w.Name()
	p.Identities = guards(g)
	var kills, promotion, stops, edits, starts []recovery.Action
	var waiting []string
	if force {
		p.Strategy = "force-primary"
		p.ID = "force-primary-" + w.Name()
		promotion = forcePrimary(g, w)
	}
	down := lists.Where(all, func(a nodeAction) bool { return !slices.Contains(g.Up, a.Model) && !a.Idle })
	for _, a := range slices.SortedStableFunc(slices.Values(down), inJoinOrder(w)) {
		m := a.Model
		if isPinned(g, m) {
			starts = append(starts, a.rejoinPinned()...)
			continue
		}

		changes := a.preparation()
		if a.Kept {
			changes = append(changes, withoutOutdatedView(&g.Comparison, m)...)
		}
		waitsForQuorum := !w.IsPrimary() && m.Node.Observed.State() == analyze.StateStarting
		if waitsForQuorum && waitsAtOwnPosition(m) && onlyRecoversSeqno(changes) {
			changes = nil
		}
		if len(changes) > 0 {
			p.Kind = analyze.Edit
		}
		if waitsForQuorum && len(changes) > 0 {
			kills = append(kills, killHungStart(m)...)
		}
		if len(changes) > 0 || m.Node.Observed.NeedsStop() && !waitsForQuorum {
			stops = append(stops, stopBeforeJoin(g, m))
		}

		// Until its turn, a node that needs an SST keeps its files in place, and can take over from a donor that dies.
		order := orderOfJoins(g, down, force)
		if order == analyze.OneAtATime && !a.Kept && !m.IsUp() {
			starts = append(starts, changes...)
		} else {
			edits = append(edits, changes...)
		}
		if waitsForMissing(g, m) && len(changes) == 0 { // its start would only hang
			waiting = append(waiting, m.Name())
			continue
		}

		transfer := prose.Either(a.Kept, "it needs an IST", "it needs an SST"+g.Volume(w))
		switch order {
		case analyze.AllTogether:
			transfer = "run the command on these nodes at the same time. It blocks until all of them are up"
		case analyze.OneAtATime:
			transfer += ". Wait until it is Synced before you start the next node"
		}
		starts = append(starts, do.Start{Order: order, Why: transfer}.On(m.Host()))
		if force || w.IsPrimary() {
			starts = append(starts, m.Host().AwaitJoin(false)...)
		}
	}
	arbitrators := stoppedArbitrators(g)
	votes := startArbitrators(g, arbitrators)
	if !force && w.Node.Observed.State() == analyze.StateNoQuorum { // the starts of the nodes block until the quorum is back
		for i := range votes {
			votes[i].Later = false
			votes[i].Why = "the quorum needs the arbitrator"
		}
		starts = append(votes, starts...)
		votes = nil
	}
	p.Actions = slices.Concat(kills, promotion, stops, edits, starts, flushJoiners(down, false), votes)
	startsSuffice := len(arbitrators) == 0 && startsRestoreQuorum(g, down)
	if !force && needsPrimaryCheck(g, w) && !startsSuffice && len(p.Actions) > 0 {
		otherwise := "analyze again with --plan force-primary-" + w.Name() + ", which uses pc.bootstrap"
		if len(g.ContinuingSurvivors()) == 0 { // a side of a fork has no such plan
			otherwise = "use lastwrite collect, which sees the state of the servers"
		}
		p.Actions = slices.Insert(p.Actions, 0, checkPrimary(w.Host(), "Continue only if it prints Primary. If it prints non-Primary, "+otherwise))
	}
	p.Never = []analyze.Command{neverDisturb(indispensable(g))}
	p.Title = survivorTitle(g, append(lists.Map(down, nodeAction.Name), arbitrators...), waiting, force)
	if g.Verdict.Provisional {
		p.Kind, p.Sought = analyze.Wait, true
	} else if len(down)+len(arbitrators) == 0 && !force {
		p.SetIdleTitle(state.NodesOf(g.Up), g.AbsentFromServing())
	}
	if w.IsPrimary() && !g.Verdict.Provisional {
		endBootstrapsOfServing(g, &p)
		endOperatorSettings(g, &p)
	}
	return p
}

// killHungStart ends a server that was seen hanging in startup. It ignores SIGTERM, so a stop would
// block until the unit's timeout, and it would join unprepared as soon as there is a Primary Component.
// A pc.bootstrap has no effect while the killed server is still in the view (measured with MariaDB 11.8).
// The unit becomes active once the server has joined (MariaDB support-files/mariadb.service.in, Type=notify).
func killHungStart(m *state.Model) []recovery.Action {
	h := m.Host()
	unit := h.Service.Unit
	if m.IsDown() || !h.HasUnit() {
		return nil
	}
	kill := shell.And(
		shell.Cmd(recovery.Line("systemctl stop --no-block %s", unit)),
		shell.Cmd(recovery.Line("systemctl kill -s KILL %s", unit)),
		shell.Cmd("sleep 20"))
	return []recovery.Action{do.Run{
		Code: hosttest.WhileStarting(recovery.Quote(unit), kill),
		Why:  "kill the server on this node only: it hangs in startup and ignores a normal stop. Then wait until the others have dropped it",
	}.With(step.Stops).On(h)}
}

// preparation is what a stopped node needs before it joins.
func (a nodeAction) preparation() []recovery.Action {
	if a.Kept {
		return append(a.containerChanges(), a.edits(false)...)
	}
	edits, emptying := a.beforeSST()
	return slices.Concat(a.containerChanges(), edits, emptying)
}

// pcBootstrap makes a running node Primary. With its wsrep-provider plugin loaded, MariaDB refuses
// wsrep_provider_options with error 1210 and has a variable for each option (measured with 11.8).
func pcBootstrap(h *recovery.Host, why string) recovery.Action {
	a := do.Query{SQL: recovery.SQL("SET GLOBAL wsrep_provider_options = %s", "pc.bootstrap=YES"), Why: why}
	if h.Service.HasMariaDBClient() {
		a.Else = recovery.SQL("SET GLOBAL wsrep_provider_pc_bootstrap = ON")
	}
	return a.On(h)
}

// forcePrimary leaves the statement to a script only if that can ask every member which was not declared lost.
func forcePrimary(g *state.Group, w *state.Model) (actions []recovery.Action) {
	// Another survivor may have found a majority since the analysis, and w would then be a second cluster.
	for _, m := range lists.Where(g.Up, func(m *state.Model) bool { return m != w }) {
		actions = append(actions, checkComponent(m.Host(), "non-Primary", "Continue only if it prints non-Primary"))
	}

	promotion := pcBootstrap(w.Host(), "make this node Primary. Run this on one node only, and only while no other node is Primary")
	promotion.Promotes = !g.Verdict.Provisional && w.UnitState() != ""
	return append(actions, promotion, checkPrimary(w.Host(), "Continue only if it prints Primary"))
}

func checkPrimary(h *recovery.Host, why string) recovery.Action {
	return checkComponent(h, "Primary", why)
}

func checkComponent(h *recovery.Host, status, why string) recovery.Action {
	expected := recovery.Said{Query: recovery.SQL("SHOW STATUS LIKE %s", "wsrep_cluster_status"), Value: status}
	return do.Check{SQL: expected.Query, Expect: expected, Why: why}.On(h)
}

func survivorTitle(g *state.Group, down, waiting []string, force bool) plan.Title {
	w, up := g.Up[0], prose.Join(state.Names(g.Up))
	situation := prose.Verb(len(g.Up), "The server on ", "The servers on ") + up + prose.Verb(len(g.Up), " is", " are") + " running"
	switch w.Node.Observed.State() {
	case analyze.StateServing:
		if serving := lists.Where(g.Up, func(m *state.Model) bool { return m.IsPrimary() && m.Node.Observed.MayServe() }); len(serving) > 0 {
			situation = "The cluster is up on " + prose.Join(state.Names(serving))
		}
	case analyze.StateNoQuorum:
		situation += " without quorum"
	}
	t := plan.Title{After: []string{prose.If(len(down) > 0, "start %s", prose.Join(down))}}.Told(situation)
	switch missing := g.Verdict.Missing; {
	case force:
		t.Before = []string{"make " + w.Name() + " Primary with pc.bootstrap"}
	case g.Verdict.Provisional:
		stopped := lists.Where(down, func(name string) bool { return !slices.Contains(waiting, name) })
		t.After = []string{"start " + prose.Join(slices.Concat(stopped, missing)) + " normally"}
		t.Suffix = fmt.Sprintf(". If %s permanently lost, analyze again with --lost NODE", prose.Verb(len(missing), missing[0]+" is", "they are"))
		if len(waiting) > 0 {
			t.Suffix = fmt.Sprintf(": only that or pc.bootstrap ends the wait of %s. If %s cannot start soon, make sure that no server runs there, "+
				"and analyze again with --lost NODE", prose.Join(waiting), prose.Join(missing))
		}
	}
	return t
}
