package galera

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/hosttest"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// survivorPlans are the plans for a cluster with running servers.
func (g *group) survivorPlans() []plan.Draft { return g.withNewUUID(g.plansWithoutStop()) }

// plansWithoutStop leave the running servers alone: a clean shutdown deletes gvwstate.dat, and the members could no longer restore their view.
func (g *group) plansWithoutStop() []plan.Draft {
	w := g.up[0]
	wait, mustWait := askToWait(g)
	if !mustWait || g.startsOnlyOnFullDisks() || w.Node.Observed.State() == analyze.StateNoQuorum {
		return joinDrafts(g, w)
	}
	if full := lists.Where(g.nodes, (*model).startsOnFullDisk); len(full) > 0 {
		wait.Title.Require("The disk is full on " + prose.Join(names(full)) + ": free disk space there first")
	}
	if slices.ContainsFunc(g.nodes, (*model).isJoining) {
		return []plan.Draft{wait}
	}
	joins := joinDrafts(g, w) // a joiner that was killed leaves the same log
	wait.Title.Suffix = ". If that server is not running, add --plan " + joins[0].ID
	return append([]plan.Draft{wait}, joins...)
}

func joinDrafts(g *group, w *model) []plan.Draft {
	join := draftJoinSurvivors(g, false)
	switch w.Node.Observed.State() {
	case analyze.StateServing:
		return []plan.Draft{join}
	case analyze.StateNoQuorum:
		if len(g.missing) == 0 && !g.quorumReturns() {
			return []plan.Draft{draftJoinSurvivors(g, true)}
		}
	}
	if len(g.missing) > 0 { // they may be the Primary Component
		return []plan.Draft{join}
	}
	force := draftJoinSurvivors(g, true)
	join.WayOut = fmt.Sprintf("If %s stays non-Primary after these starts, use --plan %s.", w.name(), force.ID)
	return []plan.Draft{join, force}
}

// draftServingSide keeps the side of a fork that serves, without a restart. Only the nodes of the other sides are stopped.
func draftServingSide(g *group, head *model) (plan.Draft, bool) {
	if !head.isPrimary() && !g.needsPrimaryCheck(head) || head.hasUnfinishedReplay() { // such a server may be closed to clients
		return plan.Draft{}, false
	}
	others := lists.Where(g.nodes, func(m *model) bool { return m != head && m.isUp() })
	side := lists.Where(others, func(m *model) bool { return !g.runsApart(m, head) })
	if len(side) == len(others) && !g.hasStoppedSide(head) {
		return plan.Draft{}, false
	}
	serving := *g
	serving.up = append([]*model{head}, side...)
	d := draftJoinSurvivors(&serving, false)
	if len(side) < len(others) {
		d.ID = "continue-from-" + head.name()
	}
	return d, d.IsFeasible()
}

// needsPrimaryCheck reports whether a server is only known to run, as with --running, so that a plan has to ask it for its quorum.
func (g *group) needsPrimaryCheck(m *model) bool {
	return m.isUp() && m.Node.Observed.State() == "" && len(g.missing) == 0
}

// askToWait changes nothing. Next to a Primary Component, a server that has not finished
// its start may be receiving a state transfer, which logs nothing for hours.
func askToWait(g *group) (plan.Draft, bool) {
	d, ok := plan.AskToWait(g.up[0].name(), nodesOf(g.nodes))
	d.Never = append(d.Never, neverDisturb(g.up))
	unmeasured := lists.Where(g.nodes, func(m *model) bool {
		s := m.Node.Status
		isUnexplained := s.IsInProgress() && s.Cause == nil && s.UnrefutedCause() == nil
		return isUnexplained && s.State == nodestate.Receiving && !s.Transfer.IsConnected()
	})
	if len(unmeasured) > 0 {
		d.Preface = append(d.Preface, recovery.OpenTransferPorts(prose.Join(names(unmeasured))))
	}
	return d, ok
}

// stopBeforeJoin returns the stop of a node next to running ones. A killed joiner still counts for the quorum, so it is killed only if the
// Primary nodes outnumber all such nodes.
func stopBeforeJoin(g *group, m *model) recovery.Action {
	isStuck := func(m *model) bool {
		return m.Node.Observed.NeedsStop() && !m.servesAlone() && m.Node.Observed.NodeState() != nodestate.Disconnected
	}
	stop := do.Stop{Why: "do this on no other node"}.On(m.host())
	if m.isUp() {
		stop.Why = "move its clients to the other side first"
	}
	if !isStuck(m) {
		return stop
	}
	if len(lists.Where(g.up, (*model).isPrimary)) > len(lists.Where(g.nodes, isStuck)) {
		stop = recovery.StopStuck(m.host())
	}
	return recovery.UnlessJoining(stop, &m.Node.Observed)
}

func neverDisturb(up []*model) analyze.Command {
	return plan.NeverStop(nodesOf(up), "run a bootstrap command on any node")
}

// quorumReturns reports whether every member of the survivors' last Primary Component is
// running or starts as that member again.
func (g *group) quorumReturns() bool {
	view := g.up[0].View
	return view != nil && !slices.ContainsFunc(view.Members, func(p galera.ViewMember) bool {
		return !slices.ContainsFunc(g.all, func(m *model) bool {
			returns := m.isUp() || m.Arbitrator || comesBack(m)
			return returns && m.View != nil && m.View.MyUUID.SameProcess(p.UUID)
		})
	})
}

// startsRestoreQuorum reports whether the running nodes are Primary after plain starts, whether or not they are now.
// That needs all stopped nodes to have crashed in their last view, and to keep their data.
func (g *group) startsRestoreQuorum(down []nodeAction) bool {
	view := g.up[0].View
	needsMore := func(a nodeAction) bool { return !a.Kept || a.View == nil || a.View.Seq != view.Seq }
	return g.quorumReturns() && len(down) > 0 && !slices.ContainsFunc(down, needsMore)
}

// orderOfJoins returns how the stopped nodes start next to the running ones.
func (g *group) orderOfJoins(down []nodeAction, force bool) analyze.StartOrder {
	// Before an SST, a step tests the quorum of a server that is only known to run.
	base := g.up[0]
	isQuorumTested := g.needsPrimaryCheck(base) && slices.ContainsFunc(down, func(a nodeAction) bool { return !a.Kept })

	switch {
	case len(down) < 2:
		return analyze.InAnyOrder
	case !force && !base.isPrimary() && !isQuorumTested: // a restored Primary Component needs all its members
		return analyze.AllTogether
	case base.startsAlone(): // two SSTs from a damaged donor would erase both nodes before either has failed
		return analyze.OneAtATime
	}
	return analyze.InAnyOrder
}

// waitsForMissing reports whether a server waits beside ones without a quorum, which only members that were not provided can restore.
func (g *group) waitsForMissing(m *model) bool {
	return m.isWaiting() && g.verdict.Provisional && g.up[0].Node.Observed.State() == analyze.StateNoQuorum
}

// draftJoinSurvivors starts the stopped nodes next to the running ones. With force it first
// makes the running ones a Primary Component.
func draftJoinSurvivors(g *group, force bool) plan.Draft {
	w := g.up[0]
	all := lists.Map(nodeActions(g, w), func(a nodeAction) nodeAction {
		if a.Kept && w.isPrimary() && a.mayHaveDonorFiles() {
			return a.discarded("LWG009")
		}
		if a.isUp() && !slices.Contains(g.up, a.model) { // the other side may write until it is stopped
			return nodeAction{model: a.model, Join: join{How: sst}, Reason: cmp.Or(a.Reason, "LWG015"), Unproven: true}
		}
		a.Kept = a.Kept || slices.Contains(g.up, a.model)
		return a
	})
	all = g.withSecondCopy(w, g.withNewVolumes(all), func(*model) bool { return force || w.isPrimary() || g.needsPrimaryCheck(w) })
	p := draftFates(g, w, all)
	p.Strategy = "join-survivors"
	p.ID = "join-" + w.name()
	p.Identities = g.guards()
	var kills, promotion, stops, edits, starts []recovery.Action
	var waiting []string
	if force {
		p.Strategy = "force-primary"
		p.ID = "force-primary-" + w.name()
		promotion = g.forcePrimary(w)
	}
	down := lists.Where(all, func(a nodeAction) bool { return !slices.Contains(g.up, a.model) && !a.Idle })
	for _, a := range slices.SortedStableFunc(slices.Values(down), secondCopyLast) {
		m := a.model
		if g.isPinned(m) {
			starts = append(starts, a.rejoinPinned()...)
			continue
		}

		changes := a.preparation()
		if a.Kept {
			changes = append(changes, g.withoutOutdatedView(m)...)
		}
		waitsForQuorum := !w.isPrimary() && m.Node.Observed.State() == analyze.StateStarting
		if waitsForQuorum && m.waitsAtOwnPosition() && onlyRecoversSeqno(changes) {
			changes = nil
		}
		if len(changes) > 0 {
			p.Kind = analyze.Edit
		}
		if waitsForQuorum && len(changes) > 0 {
			kills = append(kills, m.killHungStart()...)
		}
		if len(changes) > 0 || m.Node.Observed.NeedsStop() && !waitsForQuorum {
			stops, edits = append(stops, stopBeforeJoin(g, m)), append(edits, changes...)
		}
		if g.waitsForMissing(m) && len(changes) == 0 { // its start would only hang
			waiting = append(waiting, m.name())
			continue
		}

		transfer := prose.Either(a.Kept, "it needs an IST", "it needs an SST"+g.volume(w))
		order := g.orderOfJoins(down, force)
		switch order {
		case analyze.AllTogether:
			transfer = "run the command on these nodes at the same time. It blocks until all of them are up"
		case analyze.OneAtATime:
			transfer += ". Wait until it is Synced before you start the next node" + a.lastCopyNote()
		}
		starts = append(starts, do.Start{Order: order, Why: transfer}.On(m.host()))
		if force || w.isPrimary() {
			starts = append(starts, m.host().AwaitJoin(false)...)
		}
	}
	arbitrators := g.stoppedArbitrators()
	votes := g.startArbitrators(arbitrators)
	if !force && w.Node.Observed.State() == analyze.StateNoQuorum { // the starts of the nodes block until the quorum is back
		for i := range votes {
			votes[i].Later = false
			votes[i].Why = "the quorum needs the arbitrator"
		}
		starts = append(votes, starts...)
		votes = nil
	}
	p.Actions = slices.Concat(kills, promotion, stops, edits, starts, flushJoiners(down, false), votes)
	startsSuffice := len(arbitrators) == 0 && g.startsRestoreQuorum(down)
	if !force && g.needsPrimaryCheck(w) && !startsSuffice && len(p.Actions) > 0 {
		otherwise := "analyze again with --plan force-primary-" + w.name() + ", which uses pc.bootstrap"
		if len(g.continuingSurvivors()) == 0 { // a side of a fork has no such plan
			otherwise = "use lastwrite collect, which sees the state of the servers"
		}
		p.Actions = slices.Insert(p.Actions, 0, checkPrimary(w.host(), "Continue only if it prints Primary. If it prints non-Primary, "+otherwise))
	}
	p.Never = []analyze.Command{neverDisturb(g.indispensable())}
	p.Title = g.survivorTitle(append(lists.Map(down, nodeAction.name), arbitrators...), waiting, force)
	if g.verdict.Provisional {
		p.Kind, p.Sought = analyze.Wait, true
	} else if len(down)+len(arbitrators) == 0 && !force {
		p.SetIdleTitle(nodesOf(g.up), g.absentFromServing())
		if busy := names(lists.Where(g.up, (*model).isChangingSchema)); len(busy) > 0 && p.Kind == analyze.Fine {
			p.Title = plan.Title{Lead: "Commits wait for a schema change on " + prose.Join(busy) + ": let it finish. There is nothing to recover"}
			p.Title.Tell("The cluster is up on " + prose.Join(names(g.up)))
		}
	}
	if w.isPrimary() && !g.verdict.Provisional {
		g.endBootstrapsOfServing(&p)
		g.endOperatorSettings(&p)
	}
	return p
}

// killHungStart ends a server that was seen hanging in startup. It ignores SIGTERM, so a stop would
// block until the unit's timeout, and it would join unprepared as soon as there is a Primary Component.
// A pc.bootstrap has no effect while the killed server is still in the view (measured with MariaDB 11.8).
// The unit becomes active once the server has joined (MariaDB support-files/mariadb.service.in, Type=notify).
func (m *model) killHungStart() []recovery.Action {
	h := m.host()
	unit := h.Service.Unit
	if m.isDown() || !h.HasUnit() {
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
	if h.Service.Client == "mariadb" {
		a.Else = recovery.SQL("SET GLOBAL wsrep_provider_pc_bootstrap = ON")
	}
	return a.On(h)
}

// forcePrimary leaves the statement to a script only if that can watch every other node, and none of them may run.
func (g *group) forcePrimary(w *model) []recovery.Action {
	promotion := pcBootstrap(w.host(), "make this node Primary. Run this on one node only, and only while no other node is Primary")
	promotion.Promotes = len(g.up) == 1 && len(g.absent()) == 0 && w.unitState() != ""
	return []recovery.Action{promotion, checkPrimary(w.host(), "Continue only if it prints Primary")}
}

func checkPrimary(h *recovery.Host, why string) recovery.Action {
	primary := recovery.Said{Query: recovery.SQL("SHOW STATUS LIKE %s", "wsrep_cluster_status"), Value: "Primary"}
	return do.Check{SQL: primary.Query, Expect: primary, Why: why}.On(h)
}

func (g *group) survivorTitle(down, waiting []string, force bool) plan.Title {
	w, up := g.up[0], prose.Join(names(g.up))
	state := prose.Verb(len(g.up), "The server on ", "The servers on ") + up + prose.Verb(len(g.up), " is", " are") + " running"
	switch w.Node.Observed.State() {
	case analyze.StateServing:
		if serving := lists.Where(g.up, func(m *model) bool { return m.isPrimary() && m.Node.Observed.MayServe() }); len(serving) > 0 {
			state = "The cluster is up on " + prose.Join(names(serving))
		}
	case analyze.StateNoQuorum:
		state += " without quorum"
	}
	t := plan.Title{Lead: state, State: []string{state}, After: []string{prose.If(len(down) > 0, "start %s", prose.Join(down))}}
	switch missing := g.verdict.Missing; {
	case force:
		t.Before = []string{"make " + w.name() + " Primary with pc.bootstrap"}
	case g.verdict.Provisional:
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
