package checks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// An SST to a position beyond the joiner's own empties its gcache (gcache/src/GCache_seqno.cpp seqno_reset). What it has erased then
// shows only in the joiner's log, and in the views of the other nodes.

// An Erasure is a sign that a node was ahead before an SST replaced its data.
type Erasure struct {
	Victim   *state.Model
	sign     string
	evidence []analyze.Evidence

	copied wallclock.Time // when the victim logged its last SST
	began  time.Time      // in UTC: the start of the server that led to the sign

	explanation string // the evidence that makes the sign harmless, as a sentence

	isShownAhead bool // its own log says that it had more than the cluster

	IsOnlyBootstrap bool // a correct recovery leaves this sign too
}

func (e Erasure) event() analyze.PastEvent {
	return analyze.PastEvent{
		Kind: analyze.PossibleLoss, Node: e.Victim.Node, Logged: e.copied, UTC: e.began, Cause: nodestate.Erasure, EndedBy: e.explanation,
		Summary: prose.If(e.isShownAhead, "an SST overwrote %s, which was ahead of the cluster", e.Victim.Name()),
	}
}

func (e Erasure) isOpen() bool { return e.event().Settlement() == "" }

// checkErased reports the nodes that an SST may have overwritten, if no gcache has their former write sets.
func checkErased(g *state.Group) check.Problems {
	signs := []func(*state.Model) (Erasure, bool){func(m *state.Model) (Erasure, bool) { return abortBeforeSST(&g.Comparison, m) }}
	if len(g.Up) == 0 { // the answer for a running cluster does not vouch for the time before its start
		signs = append(signs, func(m *state.Model) (Erasure, bool) { return viewBeforeSST(&g.Comparison, m) }, func(m *state.Model) (Erasure, bool) { return historyBeforeSST(&g.Comparison, m) }, func(m *state.Model) (Erasure, bool) { return sstAfterBootstrap(&g.Comparison, m) }, func(m *state.Model) (Erasure, bool) { return endsWhereItJoined(&g.Comparison, m) }, func(m *state.Model) (Erasure, bool) { return tablesBeforeHistory(&g.Comparison, m) })
	}
	var found, all []Erasure
	for _, m := range lists.Where(g.Usable(), func(m *state.Model) bool { return m.Overwritten == nil && m.Backup == nil }) {
		var own []Erasure
		for _, sign := range signs {
			if e, ok := sign(m); ok {
				own = append(own, e)
			}
		}
		all = append(all, own...)
		if len(own) > 0 { // one sign for a node is enough, but a settled one must not hide another
			found = append(found, own[max(slices.IndexFunc(own, Erasure.isOpen), 0)])
		}
	}
	if len(found) == 0 {
		return nil
	}
	if open := lists.Where(found, Erasure.isOpen); len(open) > 0 {
		found = open
	}

	victims := func(list []Erasure) string {
		return prose.Join(lists.Map(list, func(e Erasure) string { return e.Victim.Name() }))
	}
	clauses := lists.Map(lists.Distinct(found, func(e Erasure) string { return e.sign }), func(sign string) string {
		return victims(lists.Where(found, func(e Erasure) bool { return e.sign == sign })) + " " + sign
	})
	p := check.New("LWG200", "", analyze.Gather(found, func(e Erasure) []analyze.Evidence { return e.evidence }),
		"%s. No analyzed node has what they held before. Look for it in a backup, a replica, or a directory that was set aside.",
		strings.Join(clauses, "; "))

	if IsOrdinaryOperatorRecovery(&g.Comparison, found) {
		p.Severity = analyze.Info
		p.Detail += " Each recovery by mariadb-operator leaves these traces. It bootstraps the most advanced pod, unless another one is forced or marked as safe."
		return check.Problems{p}
	}

	p = p.LossUnknown("an SST may have erased newer data of " + victims(found)).Earlier()
	if open := lists.Where(all, Erasure.isOpen); len(open) > 0 { // the statement names a node, whatever its signs are
		p.Report(lists.Map(open, Erasure.event)...)
	} else {
		p.Settle(found[max(0, slices.IndexFunc(found, func(e Erasure) bool { return e.isShownAhead }))].event())
	}
	return check.Problems{p}
}

// IsOrdinaryOperatorRecovery reports whether the only sign is a bootstrap that kept the cluster UUID, in a cluster that mariadb-operator recovers.
// It compares the seqnos of all pods first (pkg/controller/galera/recovery_status.go bootstrapSource), and the others then need an SST.
func IsOrdinaryOperatorRecovery(g *state.Comparison, found []Erasure) bool {
	return !slices.ContainsFunc(found, func(e Erasure) bool {
		start := e.Victim.Node.Observed.Start
		if start == nil || start.Operator == nil || start.Operator.IsDisabled || start.Operator.Forced != "" {
			return true
		}

		_, endsAtJoin := endsWhereItJoined(g, e.Victim)
		_, hasNewUUID := tablesBeforeHistory(g, e.Victim)
		return !e.IsOnlyBootstrap || endsAtJoin || hasNewUUID
	})
}

// hasLoggedSST reports whether the node's log shows an SST into its present history.
func hasLoggedSST(m *state.Model) bool { return m.Log.LastSST != nil && m.Log.LastSST.UUID == m.UUID }

// startAfter returns when the server started with which the node was next in a view, the zero time if its ID does not show that.
// That was the start that ended a former state. The last SST may be a later one.
func startAfter(g *state.Comparison, m *state.Model, former *ondisk.Sighting) (started time.Time) {
	next := lists.First(m.Log.Views, func(v ondisk.Sighting) bool { return m.Log.Precedes(former.Source, v.Source) })
	if join := unloggedJoin(g, m, former, next.Source); join != nil {
		next = *join
	}

	own := lists.First(next.Members, m.Is).UUID
	if !slices.ContainsFunc(former.Processes(), own.SameProcess) {
		started, _ = own.Time()
	}
	return started
}

// unloggedJoin returns a peer's record of the view in which a node got an SST between a view and a later line, nil if there is none.
func unloggedJoin(g *state.Comparison, m *state.Model, former *ondisk.Sighting, before parse.Span) *ondisk.Sighting {
	sst := lists.First(m.Log.Bounds, func(l ondisk.LogLine) bool {
		return l.Field == string(serverlog.SSTInstalled) && m.Log.Precedes(former.Source, l.Span) && m.Log.Precedes(l.Span, before)
	})
	formerStart, isDated := lists.First(former.Members, m.Is).UUID.Time()
	if sst.Field == "" || !isDated {
		return nil
	}

	return g.ViewOfJoin(&sst, func(v ondisk.Sighting) bool {
		started, _ := lists.First(v.Members, m.Is).UUID.Time()
		return started.After(formerStart)
	})
}

// formerView returns the last view that the node logged before it met the servers that gave it its last SST, nil if there is none.
func formerView(m *state.Model) *ondisk.Sighting {
	sst := m.Log.LastSST
	var joined []galera.UUID
	for _, view := range m.Log.Views {
		if view.UUID == m.UUID && m.Log.Precedes(sst.Span, view.Source) {
			joined = view.Processes()
			break
		}
	}
	for i, view := range slices.Backward(m.Log.Views) {
		if m.Log.MayPrecede(view.Source, sst.Span) && !state.SharesRun(view.Processes(), joined) && view.Seqno != uint64(sst.Seqno) {
			return &m.Log.Views[i]
		}
	}
	return nil
}

// hasOtherBranchWithout reports whether a usable node is on another branch than m is now, and has all that m had there.
// end is the former position of m, 0 if it is unknown.
func hasOtherBranchWithout(g *state.Comparison, m *state.Model, end uint64) bool {
	return slices.ContainsFunc(g.Usable(), func(o *state.Model) bool {
		view := o.LastView()
		hasAll := end > 0 && o.Span.Floor.Reaches(end) || view != nil && g.Excludes(view, m)
		return o.UUID == m.UUID && g.Relation(o, m).Diverge > 0 && hasAll
	})
}

func abortBeforeSST(g *state.Comparison, m *state.Model) (Erasure, bool) {
	abort := m.Log.AbortedAhead
	if abort == nil || !hasLoggedSST(m) || !m.Log.MayPrecede(abort.Span, m.Log.LastSST.Span) || hasOtherBranchWithout(g, m, uint64(abort.Seqno)) {
		return Erasure{}, false
	}
	if view := formerView(m); view != nil && !m.Log.MayPrecede(view.Source, abort.Span) { // it has been a member since
		return Erasure{}, false
	}
	sign := fmt.Sprintf(`aborted with "Reversing history" at %s, and then received an SST`, prose.Seqno(abort.Seqno))
	evidence := append(m.At(abort.Span, abort.Quote), m.At(m.Log.LastSST.Span, m.Log.LastSST.Quote)...)
	return Erasure{Victim: m, sign: sign, evidence: evidence, copied: m.CopiedAt(), isShownAhead: true}, true
}

func viewBeforeSST(g *state.Comparison, m *state.Model) (Erasure, bool) {
	if !hasLoggedSST(m) || hasOtherBranchWithout(g, m, 0) {
		return Erasure{}, false
	}
	view := formerView(m)
	if view == nil || view.UUID != m.UUID {
		return Erasure{}, false
	}
	isElsewhere := func(o *state.Model) bool {
		own := o.ViewAt(view.Seqno)
		isOnItsBranch := o != m && o.UUID == m.UUID && g.Relation(o, m).Diverge == 0
		return isOnItsBranch && own != nil && !state.SharesRun(own.Processes(), view.Processes())
	}
	sign := fmt.Sprintf("was in a view at %s that is not in the present history, and then received an SST", prose.Seqno(view.Seqno))
	e := Erasure{Victim: m, sign: sign, evidence: state.WitnessedView{Sighting: view, Witness: m}.Evidence(), copied: m.CopiedAt(), began: startAfter(g, m, view)}
	return e, slices.ContainsFunc(g.Usable(), isElsewhere)
}

// historyBeforeSST finds a node that joined a new history without a position. With one, LWX012 reports it.
func historyBeforeSST(g *state.Comparison, m *state.Model) (Erasure, bool) {
	if !hasLoggedSST(m) || hasOldUUID(m) || m.Node.Replacement(m.UUID.String()) != nil || m.Succession != nil {
		return Erasure{}, false
	}
	view := formerView(m)
	if view == nil || view.UUID == m.UUID || slices.ContainsFunc(g.Usable(), func(o *state.Model) bool { return o.UUID == view.UUID }) {
		return Erasure{}, false
	}
	sign := fmt.Sprintf("had cluster UUID %s, and then received an SST from a cluster with a new one", view.UUID)
	return Erasure{Victim: m, sign: sign, evidence: state.WitnessedView{Sighting: view, Witness: m}.Evidence(), copied: m.CopiedAt(), began: startAfter(g, m, view)}, true
}

func hasOldUUID(m *state.Model) bool {
	created, _ := m.UUID.Time()
	return analyze.PastEvent{Node: m.Node, UTC: created}.IsLongAgo()
}

// tablesBeforeHistory is historyBeforeSST for a node whose log lacks that SST. A node that is bootstrapped without its position
// starts a new history on old tables, and each joiner loses its own data and its gcache. All nodes must show such tables:
// that includes the one whose clock made the UUID. Those of a converted standalone server do not count: they are older than Galera's own.
func tablesBeforeHistory(g *state.Comparison, m *state.Model) (Erasure, bool) {
	created, isDated := m.UUID.Time()
	peers := lists.Where(g.Usable(), func(o *state.Model) bool { return o.UUID == m.UUID })
	isYounger := func(o *state.Model) bool { return !o.HasTablesOfEarlierHistory() }
	if !isDated || len(peers) < 2 || slices.ContainsFunc(peers, isYounger) {
		return Erasure{}, false
	}
	if hasLoggedSST(m) || slices.ContainsFunc(peers, func(witness *state.Model) bool { return foundedHistoryOf(m, witness) }) || slices.ContainsFunc(peers, hasLongHistory) {
		return Erasure{}, false
	}
	sign := fmt.Sprintf("may have been overwritten when the cluster got a new UUID at %s: a table is from an earlier cluster. "+
		"The error logs of that time would show whether any node was ahead", created.Format(time.DateTime+" UTC"))
	oldest := m.Tables.Oldest
	evidence := m.Whole(m.Layout.DataFile(oldest.File), "written "+oldest.Written.Format(time.DateTime+" UTC"))
	return Erasure{Victim: m, sign: sign, evidence: evidence, began: created}, true
}

// foundedHistoryOf reports whether the first view of a witness's history has only m.
func foundedHistoryOf(m *state.Model, witness *state.Model) bool {
	views := witness.PrimaryViews()
	return len(views) > 0 && views[0].Seqno <= 1 && len(views[0].Members) == 1 && m.Is(views[0].Members[0])
}

// hasLongHistory reports whether a write set or a start of a member lies more than analyze.PossibleLossNotice after the cluster's UUID.
func hasLongHistory(m *state.Model) bool {
	created, _ := m.UUID.Time()
	_, latest := writeTimesAfter(m, 0)
	isLateStart := func(process galera.UUID) bool {
		started, _ := process.Time()
		return started.Sub(created) >= analyze.PossibleLossNotice
	}
	processes := append(analyze.Gather(m.PrimaryViews(), (*ondisk.Sighting).Processes), m.SavedProcesses()...)
	return hasOldUUID(m) || time.Unix(latest, 0).Sub(created) >= analyze.PossibleLossNotice || slices.ContainsFunc(processes, isLateStart)
}

// sstAfterBootstrap is for a node whose logs do not cover a bootstrap. Another node was bootstrapped although this one was in its last view, and so
// may have been ahead. An IST would have left the write sets before that bootstrap in its gcache.
func sstAfterBootstrap(g *state.Comparison, m *state.Model) (found Erasure, ok bool) {
	if hasOtherBranchWithout(g, m, 0) {
		return Erasure{}, false
	}
	for _, o := range lists.Where(g.Usable(), func(o *state.Model) bool { return o != m && o.UUID == m.UUID && g.Relation(o, m).Diverge == 0 }) {
		for _, view := range bootstrapsWithout(g, m, o) {
			_, hasJoinedByIST := m.Cache.At(view.Seqno - 1)
			isLogged := m.Log.Covers(m.UUID, view.Seqno)
			if m.Span.Floor.Exceeds(view.Seqno) && !hasJoinedByIST && !isLogged && isRecentSeqno(o, view.Seqno) {
				sign := fmt.Sprintf("may have received an SST after a node was bootstrapped at %s that had not left the cluster last. "+
					"The error logs of that time would show whether any node was ahead", prose.Seqno(view.Seqno))
				found = Erasure{Victim: m, sign: sign, evidence: state.WitnessedView{Sighting: view, Witness: o}.Evidence(), began: startOf(o, view), IsOnlyBootstrap: true}
				if found.began.IsZero() && isBootstrapOfScript(g, m, view) {
					found.explanation = "That bootstrap was a step of recover.sh, whose plan had compared the nodes and stated its loss."
				}
				if ok = true; found.isOpen() { // a settled bootstrap must not hide another one
					return found, true
				}
			}
		}
	}
	return found, ok
}

// isBootstrapOfScript reports whether a finished script, in which m took part, has continued from the node and the position of a bootstrap.
// The host of that node needs the record too: after its return to an earlier snapshot, a second bootstrap has the same position.
func isBootstrapOfScript(g *state.Comparison, m *state.Model, bootstrap *ondisk.Sighting) bool {
	base := lists.First(g.Nodes, func(o *state.Model) bool { return len(bootstrap.Members) == 1 && o.Is(bootstrap.Members[0]) })
	return base != nil && base.Node.WasStartedByScript(m.UUID.String(), bootstrap.Seqno-1, m.Node)
}

// startOf returns when the server of a bootstrap started, the zero time if it has kept the ID of an earlier run.
func startOf(m *state.Model, bootstrap *ondisk.Sighting) (started time.Time) {
	processes := bootstrap.Processes()
	hasThatRun := func(v *ondisk.Sighting) bool {
		return v.Seqno < bootstrap.Seqno && slices.ContainsFunc(v.Processes(), processes[0].SameProcess)
	}
	if len(processes) == 1 && !slices.ContainsFunc(m.PrimaryViews(), hasThatRun) {
		started, _ = processes[0].Time()
	}
	return started
}

// bootstrapsWithout returns the bootstraps of other nodes in a witness's history, if m may have been in the view before them.
func bootstrapsWithout(g *state.Comparison, m, witness *state.Model) (bootstraps []*ondisk.Sighting) {
	views := witness.PrimaryViews()
	for i := 1; i < len(views); i++ {
		mayBeLeftOut := len(views[i-1].Members) > 1 && !g.Excludes(views[i-1], m) && !slices.ContainsFunc(views[i].Members, m.Is)
		if mayBeLeftOut && witness.IsBootstrap(views[i]) {
			bootstraps = append(bootstraps, views[i])
		}
	}
	return bootstraps
}

// endsWhereItJoined is for a node that looks like a side of a fork, and whose logs do not cover its end.
// A valid state at the very view in which it met
// the other side is what an SST and a failed IST leave. An abort at that seqno and an edit of grastate.dat leave the same.
func endsWhereItJoined(g *state.Comparison, m *state.Model) (Erasure, bool) {
	end := m.Span.Floor.LastProven()
	if m.Log.Covers(m.UUID, end) || m.State == nil || m.State.UUID != m.UUID {
		return Erasure{}, false
	}
	for _, o := range g.Usable() {
		fork := g.Relation(m, o).Diverge
		view := o.ViewAt(end)
		isAtJoin := view != nil && view.Seqno == end && len(view.Members) > 1 && !g.Excludes(view, m)
		if isAtJoin && fork > 0 && fork <= end && len(g.Relation(m, o).Tables) == 0 { // different rows rule an SST out
			sign := fmt.Sprintf("may have received an SST at %s, although the gcache still shows another history. "+
				"The error logs or diff --tables would show that", prose.Seqno(end))
			return Erasure{Victim: m, sign: sign, evidence: state.WitnessedView{Sighting: view, Witness: o}.Evidence()}, true
		}
	}
	return Erasure{}, false
}

// isRecentSeqno reports whether the write sets after a seqno span less than analyze.PossibleLossNotice.
func isRecentSeqno(m *state.Model, first uint64) bool {
	since, until := writeTimesAfter(m, first)
	return time.Duration(until-since)*time.Second < analyze.PossibleLossNotice
}

// writeTimesAfter returns the Unix times of the first and the last cached write set after a seqno, or zeros.
func writeTimesAfter(m *state.Model, first uint64) (since, until int64) {
	if m.Cache != nil && m.Cache.Activity != nil {
		m.Cache.Activity.Each(func(seqno, at int64, _ []uint64) {
			if uint64(seqno) > first && at > 0 {
				since = min(cmp.Or(since, at), at)
				until = max(until, at)
			}
		})
	}
	return since, until
}
