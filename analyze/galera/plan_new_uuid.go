package galera

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Only a new bootstrap ends the zero UUID of a running cluster. Until then an SST by mariabackup has no position, and the joiner
// aborts with "Failed to parse uuid:seqno pair" (MariaDB/server sql/wsrep_sst.cc; measured with 11.8). rsync works.
//
// Clients may have written since the analysis, so the plan relies on no analyzed position. The base leaves the cluster last,
// and its own grastate.dat has to confirm that.

const newUUIDPrefix = "new-uuid-from-"

// withNewUUID adds the plans that end the zero UUID. They come first, unless a node can join without that interruption.
func (g *group) withNewUUID(others []plan.Draft) []plan.Draft {
	serving := lists.Where(g.up, func(m *model) bool { return m.isPrimary() || g.needsPrimaryCheck(m) })
	if len(serving) == 0 || !serving[0].unnamed() {
		return others
	}
	for i := range others {
		if others[i].Kind != analyze.Wait {
			others[i].Never = []analyze.Command{neverBootstrapBeside()}
		}
	}

	// A member that no step stops would keep the old cluster alive.
	if len(g.missing) > 0 {
		others[0].Title.Suffix += ". To end the zero UUID, analyze again with the data of " + prose.Join(peerNames(g.missing))
		return others
	}

	renewals := []plan.Draft{askToStopAll(g, serving)}
	if !serving[0].host().Together() {
		renewals = lists.Map(serving, func(base *model) plan.Draft { return draftNewUUID(g, base, serving) })
	}
	if len(g.joiners()) == 0 || g.joinsByBackup() {
		return append(renewals, others...)
	}

	first := &others[0]
	first.Title.Suffix += ". The cluster keeps the zero UUID: to end that, add --plan " + renewals[0].ID
	if g.sstMethod(g.joiners()[0]) == "" && len(first.Actions) > 0 {
		method := recovery.Said{Query: recovery.SQL("SHOW VARIABLES LIKE %s", "wsrep_sst_method"), Value: "rsync"}
		why := "check that it prints rsync. With mariabackup no node can join: analyze again with --plan " + renewals[0].ID
		first.Actions = slices.Insert(first.Actions, 0, do.Check{SQL: method.Query, Expect: method, Why: why}.On(serving[0].host()))
	}
	return append(others, renewals...)
}

func neverBootstrapBeside() analyze.Command {
	return recovery.Never("bootstrap a node while another one runs")
}

// joiners returns the data nodes that are not up.
func (g *group) joiners() []*model {
	return lists.Where(g.nodes, func(m *model) bool { return !slices.Contains(g.up, m) && !g.givesWay(m, g.up[0]) })
}

func (g *group) joinsByBackup() bool {
	return slices.ContainsFunc(g.joiners(), func(m *model) bool {
		method, status := g.sstMethod(m), m.Node.Status
		hasFailedByBackup := status != nil && status.Cause != nil && status.Cause.ID == "sst-without-uuid"
		return strings.Contains(method, "backup") || method == "" && hasFailedByBackup
	})
}

// sstMethod returns the method that a joiner asks for, "" if it is not known. The members of a cluster usually share it.
func (g *group) sstMethod(joiner *model) string {
	return cmp.Or(lists.Map(append([]*model{joiner}, g.up...), (*model).ownSSTMethod)...)
}

func (m *model) ownSSTMethod() string {
	const option = "wsrep_sst_method"
	o := &m.Node.Observed
	method := o.Start.Option(option).Value
	if o.Settings != nil {
		method = cmp.Or(method, o.Settings.Options[option])
	}
	return cmp.Or(m.repliedValue(option), method)
}

func (m *model) repliedValue(name string) string {
	if facts := m.Node.Observed.Facts; facts != nil && facts.Reply != nil {
		return facts.Reply.Values[name]
	}
	return ""
}

func (g *group) zeroUUIDLead(serving []*model) string {
	return "The cluster is up on " + prose.Join(names(serving)) + " under the zero UUID" +
		prose.If(g.joinsByBackup(), ", where no node can join by mariabackup") + ". Ending that interrupts the service" +
		prose.If(g.describeBeforeZero(serving) != "", ". %s", g.describeBeforeZero(serving))
}

// draftNewUUID stops the members, base last, and bootstraps that under a new UUID. The others get its data by SST.
func draftNewUUID(g *group, base *model, serving []*model) plan.Draft {
	actions := lists.Map(nodeActions(g, base), func(a nodeAction) nodeAction {
		if a.model != base && (a.Kept || a.mayStillWrite()) { // no comparison covers all of its data, so its directory is kept
			return nodeAction{model: a.model, Join: join{How: sst}, Reason: "LWG009", Idle: a.Idle, Unproven: true}
		}
		return a
	})
	actions = g.withSecondCopy(base, actions, everyNode)
	d := draftFates(g, base, actions)
	d.Strategy = "new-uuid"
	d.ID, d.Kind = newUUIDPrefix+base.name(), analyze.Edit
	d.Title = plan.Title{
		Before: []string{prose.If(len(serving) > 1, "compare the rows"), "stop all nodes (" + base.name() + " last)"},
		After:  []string{"bootstrap " + base.name()},
	}
	d.Title.Tell(g.zeroUUIDLead(serving))

	others := lists.Where(actions, func(a nodeAction) bool { return a.model != base && !a.Idle })
	stops := withDefinitionChanges(g.stopBaseLast(base, others), base, actions)
	edits, _, emptying := prepareNodes(g, base, others)
	setup, _ := nodeAction{model: base}.fixes(true)

	// The seqno of the base says nothing in a history that has just begun.
	starts := g.starting(base, actions, nil)
	copy(starts, bootstrapping(base.host(), hasUUID(base.UUID)))

	comparison := compareServing(serving, g.adviseOnDifferentRows(base))
	d.Actions = slices.Concat(comparison, stops, setup, g.beginHistory(base), edits, emptying, starts)
	d.Joiners = g.lateJoiners(base, others, edits)
	d.Title.After = append(d.Title.After, prose.If(len(d.Joiners) > 0, "start the %s", prose.Verb(len(others), "other node", "others")))
	d.Guards, d.Never = g.guardsUnderZeroUUID(), []analyze.Command{neverBootstrapBeside()}
	return d
}

// adviseOnDifferentRows says whose rows to keep.
func (g *group) adviseOnDifferentRows(base *model) string {
	isNotBehind := func(m *model) bool { return m != base && g.compareBeforeZero(m, base) >= 0 }
	if slices.ContainsFunc(g.up, isNotBehind) {
		return "If they differ, find the node with the right rows, and use --plan " + newUUIDPrefix + "NODE"
	}
	return "If they differ, continue to keep those of " + base.name() + ", which has the highest known seqno from before the zero UUID. " +
		"For those of another node, use --plan " + newUUIDPrefix + "NODE"
}

// guardsUnderZeroUUID keep a step for a member from running on the base, or again after its SST: both have the new UUID.
func (g *group) guardsUnderZeroUUID() func(*recovery.Host) []recovery.Guard {
	analyzed := g.guards()
	return func(h *recovery.Host) []recovery.Guard {
		if m := g.node(h.Node); slices.Contains(g.up, m) {
			return append(analyzed(h), m.zeroUUIDGuard())
		}
		return analyzed(h)
	}
}

func (m *model) zeroUUIDGuard() recovery.Guard {
	return recovery.HasValue(m.stateFile(), "uuid", galera.UUID{}.String())
}

func (m *model) mayStillWrite() bool { return !m.isDown() || m.Node.Observed.NeedsStop() }

func hasUUID(u galera.UUID) recovery.Said {
	return recovery.Said{Query: recovery.SQL("SHOW STATUS LIKE %s", "wsrep_cluster_state_uuid"), Value: u.String()}
}

// compareServing checks that the plan is still needed, and that no member has rows of its own.
func compareServing(serving []*model, otherwise string) []recovery.Action {
	isZero := hasUUID(galera.UUID{})

	// A node that has joined since the restoration reports no UUID at all (measured with MariaDB 11.8).
	reportsZero := func(m *model) bool { return m.repliedValue("wsrep_cluster_state_uuid") == isZero.Value }
	hasRestored := func(m *model) bool { return m.Log.BeforeZero != nil }
	asked := cmp.Or(lists.First(serving, reportsZero), lists.First(serving, hasRestored), serving[0])

	out := []recovery.Action{do.Check{SQL: isZero.Query, Expect: isZero, Why: "continue only if the UUID is all zeros"}.On(asked.host())}
	if len(serving) == 1 {
		return out
	}

	for _, m := range serving {
		out = append(out, m.host().CompareRows("pause the applications for this. The checksums must be the same on "+prose.Join(names(serving))+". "+otherwise))
	}
	return out
}

// stopBaseLast shrinks the Primary Component to base, which then has every acknowledged write.
func (g *group) stopBaseLast(base *model, others []nodeAction) (out []recovery.Action) {
	// A joiner may have to be killed, and counts for the quorum. So it goes while all members are there.
	for _, a := range lists.Where(others, func(a nodeAction) bool { return !a.isUp() }) {
		stop := do.Stop{Why: "this prevents an automatic start"}.On(a.host())
		if a.mayStillWrite() {
			stop = a.host().StopServing("its start cannot complete")
			stop.InTurn, stop.Force = false, a.host().UsesSystemd()
		}
		out = append(out, stop)
	}
	for _, a := range lists.Where(others, nodeAction.isUp) {
		out = append(out, a.host().StopServing("do this on one node after another. "+base.name()+" keeps serving"))
	}
	out = append(out, g.stopArbitrators(g.arbitratorNodes())...)

	h := base.host()
	isAlone := recovery.Said{Query: recovery.SQL("SHOW STATUS LIKE %s", "wsrep_cluster_size"), Value: "1"}
	return append(out,
		do.Check{SQL: isAlone.Query, Expect: isAlone, Why: "continue only if the cluster size is 1"}.On(h),
		h.StopServing("the service is down from here until the bootstrap"))
}

// beginHistory gives the stopped base its new UUID. Any seqno will do, because no other node has that history. The provider sets
// safe_to_bootstrap only in a Primary Component of one member (codership/galera galera/src/replicator_smm.cpp, safe_to_bootstrap_).
func (g *group) beginHistory(base *model) []recovery.Action {
	h, file := base.host(), base.stateFile()
	state := galera.SavedState{UUID: base.UUID, Seqno: int64(base.Span.Floor.LastProven()), SafeToBootstrap: true}
	out := []recovery.Action{do.Edit{
		Path: file, Lines: changedLines(galera.SavedState{Seqno: -1, SafeToBootstrap: true}, state),
		Guards: []recovery.Guard{base.zeroUUIDGuard(), recovery.HasValue(file, "safe_to_bootstrap", "1")},
		Why:    "the node begins a new history. The command refuses unless it has left the cluster last",
	}.On(h)}
	if !h.Bare() {
		return out
	}

	return append(out, do.Write{
		Path: base.on(h, base.Layout.StateFile("gvwstate.dat")), Lines: g.aloneView(base),
		Why: "with a single-node view, a normal container start forms the Primary Component",
	}.On(h))
}

// askToStopAll is for a manager that stops all members at once. No node is sure to be the last, so the stopped files have to decide.
func askToStopAll(g *group, serving []*model) plan.Draft {
	actions := compareServing(serving, "If they differ, note which node has the right rows")
	for _, m := range g.nodes {
		actions = append(actions, m.host().StopServing("keep the applications paused. Then collect and analyze again: that plan bootstraps one node"))
	}

	const title = "Pause the applications, compare the rows, stop all nodes, then analyze again"
	d := plan.Ask("new-uuid", title, "the nodes were not compared when they restored the Primary Component", actions...)
	d.Title.Tell(g.zeroUUIDLead(serving))
	d.Base, d.Sought = serving[0].name(), true
	d.Never = []analyze.Command{neverBootstrapBeside()}
	return d
}
