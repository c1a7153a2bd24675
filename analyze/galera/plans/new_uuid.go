package plans

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Only a new bootstrap ends the zero UUID of a running cluster. Until then an SST by mariabackup has no position, and the joiner
// aborts with "Failed to parse uuid:seqno pair" (MariaDB/server sql/wsrep_sst.cc; measured with 11.8). rsync works.
//
// Clients may have written since the analysis, so the plan relies on no analyzed position. The base leaves the cluster last,
// and its own grastate.dat has to confirm that.

const newUUIDPrefix = "new-uuid-from-"

// withNewUUID adds the plans that end the zero UUID. They come first, unless a node can join without that interruption.
func withNewUUID(g *state.Group, others []plan.Draft) []plan.Draft {
	serving := lists.Where(g.Up, func(m *state.Model) bool { return m.IsPrimary() || needsPrimaryCheck(g, m) })
	if len(serving) == 0 || !serving[0].Unnamed() {
		return others
	}
	for i := range others {
		if others[i].Kind != analyze.Wait {
			others[i].Never = []analyze.Command{neverBootstrapBeside()}
		}
	}

	// A member that no step stops would keep the old cluster alive.
	if len(g.Missing) > 0 {
		others[0].Title.Suffix += ". To end the zero UUID, analyze again with the data of " + prose.Join(state.PeerNames(g.Missing))
		return others
	}

	renewals := []plan.Draft{askToStopAll(g, serving)}
	if !serving[0].Host().Together() {
		renewals = lists.Map(serving, func(base *state.Model) plan.Draft { return draftNewUUID(g, base, serving) })
	}
	if len(joiners(g)) == 0 || joinsByBackup(g) {
		return append(renewals, others...)
	}

	first := &others[0]
	first.Title.Suffix += ". The cluster keeps the zero UUID: to end that, add --plan " + renewals[0].ID
	if sstMethod(g, joiners(g)[0]) == "" && len(first.Actions) > 0 {
		method := recovery.Said{Query: recovery.SQL("SHOW VARIABLES LIKE %s", "wsrep_sst_method"), Value: "rsync"}
		why := "check that it prints rsync. With mariabackup no node can join: analyze again with --plan " + renewals[0].ID
		first.Actions = slices.Insert(first.Actions, 0, do.Check{SQL: method.Query, Expect: method, Why: why}.On(serving[0].Host()))
	}
	return append(others, renewals...)
}

func neverBootstrapBeside() analyze.Command {
	return recovery.Never("bootstrap a node while another one runs")
}

// joiners returns the data nodes that are not up.
func joiners(g *state.Group) []*state.Model {
	return lists.Where(g.Nodes, func(m *state.Model) bool { return !slices.Contains(g.Up, m) && !givesWay(g, m, g.Up[0]) })
}

func joinsByBackup(g *state.Group) bool {
	return slices.ContainsFunc(joiners(g), func(m *state.Model) bool {
		method, status := sstMethod(g, m), m.Node.Status
		hasFailedByBackup := status != nil && status.Cause != nil && status.Cause.ID == "sst-without-uuid"
		return strings.Contains(method, "backup") || method == "" && hasFailedByBackup
	})
}

// sstMethod returns the method that a joiner asks for, "" if it is not known. The members of a cluster usually share it.
func sstMethod(g *state.Group, joiner *state.Model) string {
	return cmp.Or(lists.Map(append([]*state.Model{joiner}, g.Up...), ownSSTMethod)...)
}

func ownSSTMethod(m *state.Model) string {
	const option = "wsrep_sst_method"
	o := &m.Node.Observed
	method := o.Start.Option(option).Value
	if o.Settings != nil {
		method = cmp.Or(method, o.Settings.Options[option])
	}
	return cmp.Or(repliedValue(m, option), method)
}

func repliedValue(m *state.Model, name string) string {
	if facts := m.Node.Observed.Facts; facts != nil && facts.Reply != nil {
		return facts.Reply.Values[name]
	}
	return ""
}

func zeroUUIDLead(g *state.Group, serving []*state.Model) string {
	return "The cluster is up on " + prose.Join(state.Names(serving)) + " under the zero UUID" +
		prose.If(joinsByBackup(g), ", where no node can join by mariabackup") + ". Ending that interrupts the service" +
		prose.If(g.DescribeBeforeZero(serving) != "", ". %s", g.DescribeBeforeZero(serving))
}

// draftNewUUID stops the members, base last, and bootstraps that under a new UUID. The others get its data by SST.
func draftNewUUID(g *state.Group, base *state.Model, serving []*state.Model) plan.Draft {
	actions := lists.Map(nodeActions(g, base), func(a nodeAction) nodeAction {
		if a.Model != base && (a.Kept || mayStillWrite(a.Model)) { // no comparison covers all of its data, so its directory is kept
			return nodeAction{Model: a.Model, Join: state.Join{How: state.SST}, Reason: "LWG009", Idle: a.Idle, Unproven: true}
		}
		return a
	})
	d := draftFates(g, base, actions)
	d.Strategy = "new-uuid"
	d.ID, d.Kind = newUUIDPrefix+base.Name(), analyze.Edit
	d.Title = plan.Title{
		Before: []string{prose.If(len(serving) > 1, "compare the rows"), "stop all nodes (" + base.Name() + " last)"},
		After:  []string{"bootstrap " + base.Name()},
	}
	d.Title.Tell(zeroUUIDLead(g, serving))

	others := lists.Where(actions, func(a nodeAction) bool { return a.Model != base && !a.Idle })
	stops := withDefinitionChanges(stopBaseLast(g, base, others), base, actions)
	edits, _, emptying := prepareNodes(g, base, others)
	setup, _ := nodeAction{Model: base}.fixes(true)

	// The seqno of the base says nothing in a history that has just begun.
	starts := starting(g, base, actions, nil)
	copy(starts, Bootstrapping(base.Host(), hasUUID(base.UUID)))

	comparison := compareServing(serving, adviseOnDifferentRows(g, base))
	d.Actions = slices.Concat(comparison, stops, setup, beginHistory(g, base), edits, emptying, starts)
	d.Joiners = lateJoiners(g, base, others, edits)
	d.Title.After = append(d.Title.After, prose.If(len(d.Joiners) > 0, "start the %s", prose.Verb(len(others), "other node", "others")))
	d.Guards, d.Never = guardsUnderZeroUUID(g), []analyze.Command{neverBootstrapBeside()}
	return d
}

// adviseOnDifferentRows says whose rows to keep.
func adviseOnDifferentRows(g *state.Group, base *state.Model) string {
	isNotBehind := func(m *state.Model) bool { return m != base && g.CompareBeforeZero(m, base) >= 0 }
	if slices.ContainsFunc(g.Up, isNotBehind) {
		return "If they differ, find the node with the right rows, and use --plan " + newUUIDPrefix + "NODE"
	}
	return "If they differ, continue to keep those of " + base.Name() + ", which has the highest known seqno from before the zero UUID. " +
		"For those of another node, use --plan " + newUUIDPrefix + "NODE"
}

// guardsUnderZeroUUID keep a step for a member from running on the base, or again after its SST: both have the new UUID.
func guardsUnderZeroUUID(g *state.Group) func(*recovery.Host) []recovery.Guard {
	analyzed := guards(g)
	return func(h *recovery.Host) []recovery.Guard {
		if m := g.Node(h.Node); slices.Contains(g.Up, m) {
			return append(analyzed(h), zeroUUIDGuard(m))
		}
		return analyzed(h)
	}
}

func zeroUUIDGuard(m *state.Model) recovery.Guard {
	return recovery.HasValue(stateFile(m), "uuid", galera.UUID{}.String())
}

func mayStillWrite(m *state.Model) bool { return !m.IsDown() || m.Node.Observed.NeedsStop() }

func hasUUID(u galera.UUID) recovery.Said {
	return recovery.Said{Query: recovery.SQL("SHOW STATUS LIKE %s", "wsrep_cluster_state_uuid"), Value: u.String()}
}

// compareServing checks that the plan is still needed, and that no member has rows of its own.
func compareServing(serving []*state.Model, otherwise string) []recovery.Action {
	isZero := hasUUID(galera.UUID{})

	// A node that has joined since the restoration reports no UUID at all (measured with MariaDB 11.8).
	reportsZero := func(m *state.Model) bool { return repliedValue(m, "wsrep_cluster_state_uuid") == isZero.Value }
	hasRestored := func(m *state.Model) bool { return m.Log.BeforeZero != nil }
	asked := cmp.Or(lists.First(serving, reportsZero), lists.First(serving, hasRestored), serving[0])

	out := []recovery.Action{do.Check{SQL: isZero.Query, Expect: isZero, Why: "continue only if the UUID is all zeros"}.On(asked.Host())}
	if len(serving) == 1 {
		return out
	}

	for _, m := range serving {
		out = append(out, m.Host().CompareRows("pause the applications for this. The checksums must be the same on "+prose.Join(state.Names(serving))+". "+otherwise))
	}
	return out
}

// stopBaseLast shrinks the Primary Component to base, which then has every acknowledged write.
func stopBaseLast(g *state.Group, base *state.Model, others []nodeAction) (out []recovery.Action) {
	// A joiner may have to be killed, and counts for the quorum. So it goes while all members are there.
	for _, a := range lists.Where(others, func(a nodeAction) bool { return !a.IsUp() }) {
		stop := do.Stop{Why: "this prevents an automatic start"}.On(a.Host())
		if mayStillWrite(a.Model) {
			stop = a.Host().StopServing("its start cannot complete")
			stop.InTurn, stop.Force = false, a.Host().UsesSystemd()
		}
		out = append(out, stop)
	}
	for _, a := range lists.Where(others, nodeAction.IsUp) {
		out = append(out, a.Host().StopServing("do this on one node after another. "+base.Name()+" keeps serving"))
	}
	out = append(out, stopArbitrators(g, arbitratorNodes(g))...)

	h := base.Host()
	isAlone := recovery.Said{Query: recovery.SQL("SHOW STATUS LIKE %s", "wsrep_cluster_size"), Value: "1"}
	return append(out,
		do.Check{SQL: isAlone.Query, Expect: isAlone, Why: "continue only if the cluster size is 1"}.On(h),
		h.StopServing("the service is down from here until the bootstrap"))
}

// beginHistory gives the stopped base its new UUID. Any seqno will do, because no other node has that history. The provider sets
// safe_to_bootstrap only in a Primary Component of one member (codership/galera galera/src/replicator_smm.cpp, safe_to_bootstrap_).
func beginHistory(g *state.Group, base *state.Model) []recovery.Action {
	h, file := base.Host(), stateFile(base)
	state := galera.SavedState{UUID: base.UUID, Seqno: int64(base.Span.Floor.LastProven()), SafeToBootstrap: true}
	hasLeftLast := []recovery.Guard{zeroUUIDGuard(base), recovery.HasValue(file, "safe_to_bootstrap", "1")}
	out := append(setAsideOldCache(base, hasLeftLast), do.Edit{
		Path: file, Lines: changedLines(galera.SavedState{Seqno: -1, SafeToBootstrap: true}, state), Guards: hasLeftLast,
		Why: "the node begins a new history. The command refuses unless it has left the cluster last",
	}.On(h))
	if !h.Bare() {
		return out
	}

	return append(out, do.Write{
		Path: base.On(h, base.Layout.StateFile("gvwstate.dat")), Lines: aloneView(g, base),
		Why: "with a single-node view, a normal container start forms the Primary Component",
	}.On(h))
}

// setAsideOldCache is for a node that leaves the zero UUID. The provider resets its gcache without erasing it, and the next recovery of
// that file takes the old write sets for those of the new history (codership/galera gcache/src/gcache_rb_store.cpp, reset and scan).
func setAsideOldCache(m *state.Model, guards []recovery.Guard) []recovery.Action {
	if !m.Unnamed() || m.Cache == nil {
		return nil
	}

	const why = "its write sets are of the old history. The server makes a new file of the same size"
	return []recovery.Action{do.SetAside{Path: m.On(m.Host(), m.Layout.Cache), Guards: guards, Title: "set the old gcache aside", Why: why}.On(m.Host())}
}

// askToStopAll is for a manager that stops all members at once. No node is sure to be the last, so the stopped files have to decide.
func askToStopAll(g *state.Group, serving []*state.Model) plan.Draft {
	actions := compareServing(serving, "If they differ, note which node has the right rows")
	for _, m := range g.Nodes {
		actions = append(actions, m.Host().StopServing("keep the applications paused. Then collect and analyze again: that plan bootstraps one node"))
	}

	const title = "Pause the applications, compare the rows, stop all nodes, then analyze again"
	d := plan.Ask("new-uuid", title, "the nodes were not compared when they restored the Primary Component", actions...)
	d.Title.Tell(zeroUUIDLead(g, serving))
	d.Base, d.Sought = serving[0].Name(), true
	d.Never = []analyze.Command{neverBootstrapBeside()}
	return d
}
