package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/manticore/checks"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// running replaces each base by a running member with all its transactions. ok is false if a cluster has none:
// its bootstrap restarts searchd, and with it the other clusters of the host.
func (b begin) running(clusters []*state.Group) (running begin, ok bool) {
	running = begin{}
	for _, g := range clusters {
		if b[g] == nil {
			return nil, false
		}
		if running[g] = g.RunningWith(b[g]); running[g] == nil {
			return nil, false
		}
	}
	return running, !slices.ContainsFunc(clusters, func(g *state.Group) bool { return !running.keepsRunning(running[g].Host, clusters) })
}

// keepsRunning reports whether a plan from running bases leaves the server of a host alone. A node without
// quorum rejoins by itself, but two Primary Components never merge.
func (b begin) keepsRunning(h *ondisk.Host, clusters []*state.Group) bool {
	return !state.InNone(h) && !slices.ContainsFunc(clusters, func(g *state.Group) bool {
		m := g.MemberOn(h)
		switch {
		case m == nil || m.Member == "no" || m == b[g]:
			return false
		case !m.IsUp() || !m.Counts:
			return true
		case g.IsInStep(m, b[g]):
			return false
		}
		return g.ComponentOf(m).HasQuorum || CompareWithBase(g, m, b[g]).Relation != plan.Contained
	})
}

// askToStop is for a member that runs without one of its tables. It may serve the others, so the operator stops it.
// That has to wait while no complete member serves.
func askToStop(g *state.Group) (plan.Draft, bool) {
	m := lists.First(g.Members, func(m *state.Member) bool { return m.IsUp() && checks.DeniedTable(m.Part) != "" })
	if m == nil || !slices.ContainsFunc(g.Counted(), func(o *state.Member) bool { return g.ComponentOf(o).HasQuorum && checks.DeniedTable(o.Part) == "" }) {
		return plan.Draft{}, false
	}
	title := fmt.Sprintf("Move the clients away from %s, stop searchd there, and collect again", m.NodeName())
	stop := do.Run{Text: analyze.Task("Stop searchd on this node only.")}.With(step.Stops).On(m.Host.OnHost())
	if len(g.ComponentOf(m).Members) == 2 { // systemd kills it, and its donor then accepts no joiner (measured with 29.2.2)
		title = fmt.Sprintf("Schedule a downtime: the stop of %s can hang, and cost the other node its quorum. Then stop both, and collect again", m.NodeName())
		stop.Text = analyze.Task("In that downtime, stop searchd on this node, and then on the other one.")
	}
	return plan.Ask("stop-"+m.NodeName(), title, m.NodeName()+" is still running", stop), true
}

// askToWait leaves a start or a state transfer next to running members alone. searchd accepts connections
// while it receives the tables, and the provider keeps a zero UUID in grastate.dat until it has them.
func askToWait(g *state.Group) (plan.Draft, bool) {
	receiving := lists.Where(g.Members, func(m *state.Member) bool {
		return m.Zeroed() && slices.ContainsFunc(g.Counted(), func(donor *state.Member) bool { return ondisk.RunTogether(m.Part, donor.Part) })
	})
	components := g.Components()
	if len(receiving) == 0 && (len(components) == 0 || !components[0].HasQuorum) || len(g.Branches) > 1 {
		return plan.Draft{}, false
	}
	nodes := lists.Map(g.Members, func(m *state.Member) *analyze.Node { n := *m.Host.Node; return &n })
	analyze.AssessServers(nodes, false)
	for _, m := range receiving {
		nodes[slices.Index(g.Members, m)].Status = &nodestate.Status{State: nodestate.Receiving}
	}
	return plan.AskToWait(components[0].Members[0].NodeName(), nodes)
}

// A joinProcedure starts the stopped nodes next to running ones.
type joinProcedure struct {
	procedure
	running []*ondisk.Host
	forced  []*state.Group // get pc.bootstrap
}

// draftJoin continues every cluster on its running base. With force, or without a quorum, that is made Primary first.
func draftJoin(g *state.Group, bases begin, neighbours []*state.Group, force bool) (plan.Draft, bool) {
	r := joinProcedure{procedure: procedure{begin: bases, groups: neighbours}}
	r.running = lists.Where(hostsOf(neighbours), func(h *ondisk.Host) bool { return bases.keepsRunning(h, neighbours) })
	short := bases.nextShortNode(g, neighbours)
	if short != nil { // no node joins before its stop, because it could be the donor
		r.running = hostsOf(neighbours)
	}
	r.forced = lists.Where(neighbours, func(o *state.Group) bool { return force || !o.ComponentOf(bases[o]).HasQuorum })
	stopped := lists.Where(hostsOf(neighbours), func(h *ondisk.Host) bool { return !slices.Contains(r.running, h) })
	dirs, refused := bases.write(stopped, neighbours, true)
	d := draftFates(g, bases[g], dirs, r.running)
	d.Strategy = "join"
	if force { // it is offered beside the plain join, with the same fates, and needs its own ticket code
		d.Strategy = "force-primary"
	}
	d.ID, d.Server = prose.Either(len(r.forced) > 0, "force-primary-", "join-")+d.Base, g.Options.Server
	if !g.Verdict.Decided {
		d.ID = "continue-from-" + d.Base
	}
	addDirectories(&d, stopped, dirs, refused)
	for _, o := range lists.Where(neighbours, func(o *state.Group) bool { return o != g }) {
		d.Siblings = append(d.Siblings, draftFates(o, bases[o], dirs, r.running))
	}
	r.draft, r.dirs = &d, dirs
	r.commands()
	d.Title = r.title(g, force)
	kept := lists.Map(g.ComponentOf(bases[g]).Members, func(m *state.Member) *analyze.Node { return m.Host.Node })
	d.Never = []analyze.Command{plan.NeverStop(kept, "start any node with --new-cluster")}
	d.Warnings = append(d.Warnings, stopWarnings(g, dirs)...)
	if short != nil {
		d.Nodes[slices.IndexFunc(d.Nodes, func(n plan.Node) bool { return n.Name == short.NodeName() })].Repairs |= state.IncompleteTable // by its reset
		r.askToStopForReset(g, short, "it has skipped transactions that "+short.Skips[0].Peer.NodeName()+" has")
		return d, d.IsFeasible() && !force
	}
	if m := r.nextStaleNode(g); m != nil {
		r.askToStopForReset(g, m, "its next start would replay a stale binlog")
		return d, d.IsFeasible() && !force
	}
	if r.isIdle() {
		d.Actions = nil
		d.Title.Suffix = ""
		d.SetIdleTitle(kept, g.Verdict.Missing)
		return d, d.IsFeasible()
	}
	if first := neighbours[0]; first != g && first.Verdict.Decided && g.Verdict.Decided {
		d.Delegated = fmt.Sprintf("Follow the plan of cluster %s: it covers %s too", first.Name, g.Name)
	}
	return d, d.IsFeasible()
}

// isIdle reports whether each member of each cluster has answered that it is Primary together with the base, and has its tables.
func (r *joinProcedure) isIdle() bool {
	return !slices.ContainsFunc(r.groups, func(g *state.Group) bool {
		return slices.ContainsFunc(g.Members, func(m *state.Member) bool {
			serves := m.Replied("status") == ondisk.StatusPrimary && checks.DeniedTable(m.Part) == ""
			return m.Member != "no" && (!serves || m != r.begin[g] && !g.IsInStep(m, r.begin[g]))
		})
	})
}

// stopWarnings names the serving nodes that a plan has to stop.
func stopWarnings(g *state.Group, dirs []*directory) []string {
	serving := lists.Where(g.Members, func(m *state.Member) bool {
		return g.ComponentOf(m).HasQuorum && directoryOf(dirs, m.Host) != nil && !isTestedAfterStop(g, m)
	})
	if len(serving) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("searchd still accepts writes on %s, and recover.sh does not stop such a server. "+
		"Move the clients away, stop it there, and collect again.", prose.Join(state.Names(serving)))}
}

func (r *joinProcedure) commands() {
	edits, placement := r.fileChanges()
	stops := do.OnEach(lists.Where(r.hosts, func(on *recovery.Host) bool {
		isEdited := slices.ContainsFunc(edits, func(a recovery.Action) bool { return a.Host == on })
		return isEdited || r.dirs[slices.Index(r.hosts, on)].host.Node.Observed.Running
	}), do.Stop{Why: "leave the other nodes running"})
	var checks, promotions []recovery.Action
	for _, g := range r.groups {
		if slices.Contains(r.forced, g) {
			if base := r.begin[g]; mayHaveFailedToJoin(base) { // searchd refuses pc.bootstrap on a closed node
				checks = append(checks, r.checkNonPrimary(g, base))
			}
			promotions = append(promotions, r.forcePrimary(g)...)
		} else {
			checks = append(checks, r.checkPrimary(g))
		}
		if base := r.begin[g]; mayRunWithoutUser(base) {
			promotions = append(promotions, restoreUser(g, base, r.on(base.Host))...)
			r.draft.Warnings = append(r.draft.Warnings, r.forgottenUserWarnings(g)...)
		}
	}
	joins := r.joins()
	r.draft.Actions, r.draft.Guards = slices.Concat(checks, stops, edits, promotions, joins), r.unchanged
	if r.draft.Kind != analyze.Begin {
		stops = do.OnEach(r.hosts, do.Stop{Why: "leave the other nodes running"})
		r.draft.Placement = slices.Concat(checks, stops, placement, promotions, joins)
	}
}

// ifClosed ends the query of a server whose files may be those of its previous run.
const ifClosed = "If it prints " + ondisk.StatusClosed + " or nothing, searchd has not joined: add searchd.log to the copies, or use collect, and analyze again"

func (r *joinProcedure) checkPrimary(g *state.Group) recovery.Action {
	why := prose.Either(len(r.dirs) > 0, "continue only if this command prints primary", "this command must print primary")
	if base := r.begin[g]; g.Verdict.Decided && mayBePartitioned(g, base) {
		why += ". If all nodes print non-primary, repair the network between them, or use --plan force-primary-" + base.NodeName()
	}
	why += prose.If(mayHaveFailedToJoin(r.begin[g]), ". %s", ifClosed)
	why += prose.If(r.begin[g].Host.HasAuthFile(), ". %s", loginAdvice)
	return do.Check{SQL: askStatus(g), Expect: primary(g), Why: why}.On(r.on(r.begin[g].Host))
}

func (r *joinProcedure) checkNonPrimary(g *state.Group, m *state.Member) recovery.Action {
	return do.Check{
		SQL: askStatus(g), Expect: recovery.Said{Query: askStatus(g), Value: ondisk.StatusNonPrimary},
		Why: "continue only if this command prints non-primary" + prose.If(mayHaveFailedToJoin(m), ". %s", ifClosed),
	}.On(r.on(m.Host))
}

// mayBePartitioned reports whether a component that has a quorum by its files may have lost it to the network.
func mayBePartitioned(g *state.Group, m *state.Member) bool {
	c := g.ComponentOf(m)
	isQuorumInferred := c.HasQuorum && c.Status() == ""
	return isQuorumInferred && (m.View == nil || len(m.View.Members) > 1) && len(g.Verdict.Missing) == 0
}

// forcePrimary follows the Manticore manual (Cluster recovery). The provider ignores pc.bootstrap on a Primary node.
func (r *joinProcedure) forcePrimary(g *state.Group) (out []recovery.Action) {
	base := r.begin[g].Host
	for _, h := range lists.Where(r.running, func(h *ondisk.Host) bool { return h != base && g.MemberOn(h) != nil }) {
		out = append(out, r.checkNonPrimary(g, g.MemberOn(h)))
	}
	force := do.Run{Text: analyze.Task("Set the option pc.bootstrap of the cluster to 1 with SET CLUSTER.")}.With(step.Commits).On(nil)
	if identifier.MatchString(g.Name) {
		force = do.Query{SQL: "SET CLUSTER " + g.Name + recovery.SQL(" GLOBAL %s = 1", "pc.bootstrap"), Promotes: true}.On(nil)
	}
	force.Host, force.Why = r.on(base), "make this node Primary. Run this on one node only, and only while no other node is Primary"
	return append(out, force, do.Check{
		SQL: askStatus(g), Expect: primary(g), Why: "continue when this command prints primary",
	}.On(force.Host))
}

// joins starts the stopped nodes, and waits for those that run in another component.
func (r *joinProcedure) joins() (out []recovery.Action) {
	for _, h := range r.hosts {
		why := prose.If(len(r.hosts) > 1, "start one node at a time. ") + "It syncs from a running node"
		out = append(out, do.Start{Order: analyze.OneAtATime, Why: why}.On(h))
		out = append(out, r.join(r.groups, h)...)
	}
	for _, g := range r.groups {
		for _, m := range r.cutOff(g) {
			why := "repair the network between this node and " + r.begin[g].NodeName() + ". The node then rejoins by itself, and this command prints primary"
			if g.ComponentOf(r.begin[g]).IsSplit() {
				why = "the nodes that reach " + r.begin[g].NodeName() + " print primary at once. The others rejoin by themselves when you have repaired the network"
			} else if mayHaveFailedToJoin(m) {
				why = "if this command prints " + ondisk.StatusClosed + " or nothing, collect again: a restart can erase the cluster from manticore.json. " +
					"If it prints non-primary, " + why
			}

			// A running node of 29.2.0 rejoins without the files of that table. One of 32.2.41 gets them, but keeps the old binlog (measured).
			why += ". Until then, run no ALTER CLUSTER ADD: the node could keep old documents of that table"
			out = append(out, do.Check{SQL: askStatus(g), Expect: primary(g), NeedsNetwork: true, Why: why}.On(r.on(m.Host)))
		}
	}
	isShortened := func(g *state.Group) bool {
		return r.begin[g].Entry == nil || len(r.begin[g].Entry.Nodes) < 2 || slices.ContainsFunc(r.dirs, (*directory).editsNodeList)
	}
	out = append(out, r.joined(lists.Where(r.groups, isShortened), r.hosts, func(*recovery.Host) bool { return true })...)
	for i := range out {
		out[i].Later = true
	}
	return out
}

// cutOff returns the members that keep running outside the component of the base.
func (r *joinProcedure) cutOff(g *state.Group) []*state.Member {
	joined := g.ComponentOf(r.begin[g]).Members
	if g.ComponentOf(r.begin[g]).IsSplit() {
		joined = []*state.Member{r.begin[g]}
	}
	return lists.Where(g.Counted(), func(m *state.Member) bool { return slices.Contains(r.running, m.Host) && !slices.Contains(joined, m) })
}

// mayHaveFailedToJoin reports whether only files say that a running server is in its cluster. They may be those of its previous run.
func mayHaveFailedToJoin(m *state.Member) bool {
	return m.Replied("status") == "" && m.Host.LastReplay == nil
}

func (r *joinProcedure) title(g *state.Group, force bool) (t plan.Title) {
	base := r.begin[g]
	up := prose.Join(state.Names(g.ComponentOf(base).Members))
	var situation prose.Text
	switch {
	case force:
		t.Condition = "If all nodes are non-primary"
	case slices.Contains(r.forced, g) && mayHaveFailedToJoin(base):
		situation = fmt.Sprintf("searchd is running on %s without quorum, or has not joined: its searchd.log shows which", up)
		t.Condition = "If it is non-primary"
	case slices.Contains(r.forced, g):
		situation = fmt.Sprintf("Cluster %q is running on %s without quorum", g.Name, up)
	default:
		situation = fmt.Sprintf("Cluster %q is running on %s", g.Name, up)
	}
	if forced := lists.Distinct(r.forced, func(o *state.Group) string { return r.begin[o].NodeName() }); len(forced) > 0 {
		t.After = append(t.After, "make "+prose.Join(forced)+" Primary with pc.bootstrap")
	}
	if len(r.dirs) > 0 {
		stopped := lists.Map(r.dirs, func(d *directory) string { return d.host.Name })
		isRunning := r.draft.Kind == analyze.Begin && !slices.ContainsFunc(r.dirs, func(d *directory) bool { return !d.host.Node.Observed.Running })
		t.After = append(t.After, prose.Either(isRunning, "restart ", "start ")+prose.Join(stopped))
	}
	if cutOff := r.cutOff(g); g.ComponentOf(base).IsSplit() {
		situation += ": the network has split it"
		t.After = append(t.After, "repair the network")
	} else if len(cutOff) > 0 {
		verb := prose.Either(slices.ContainsFunc(cutOff, mayHaveFailedToJoin), "reconnect ", "repair the network to ")
		t.After = append(t.After, verb+prose.Join(state.Names(cutOff)))
	}
	t.Tell(situation)
	switch left := lists.Where(g.Members, func(m *state.Member) bool { return m.Member != "no" && !slices.Contains(r.running, m.Host) }); {
	case len(t.After) > 0:
	case len(left) > 0:
		t.After = []string{"add " + prose.Join(state.Names(left)) + " back with an empty data directory"}
	case checks.DeniedTable(base.Part) != "":
		t.Suffix = ". Correct the owner of the files, then restart one node at a time"
	case slices.ContainsFunc(g.Members, checks.HasLoggedDamage): // its finding has the steps
	default:
		t.Suffix = ". If it is Primary, there is nothing to recover"
	}
	return t
}
