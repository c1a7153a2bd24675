package galera

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/serverlog"
)

// An SST to a position beyond the joiner's own empties its gcache (gcache/src/GCache_seqno.cpp seqno_reset). What it has erased then
// shows only in the joiner's log, and in the views of the other nodes.

// erasureWords begin the loss statement about an erasure.
const erasureWords = "an SST may have erased newer data"

// An erasure is a sign that a node was ahead before an SST replaced its data.
type erasure struct {
	victim   *model
	sign     string
	evidence []analyze.Evidence

	copied time.Time // when the victim logged its last SST
	began  time.Time // in UTC: the start of the server that led to the sign

	isOnlyBootstrap bool // a correct recovery leaves this sign too
}

func (e erasure) event() analyze.PastEvent {
	return analyze.PastEvent{Kind: analyze.PossibleLoss, Node: e.victim.Node, Logged: e.copied, UTC: e.began, Words: erasureWords}
}

func (e erasure) isOpen() bool { return e.event().Settlement() == "" }

// checkErased reports the nodes that an SST may have overwritten, if no gcache has their former write sets.
func checkErased(g *group) check.Problems {
	signs := []func(*model) (erasure, bool){g.abortBeforeSST}
	if len(g.up) == 0 { // the answer for a running cluster says that earlier outages were not checked
		signs = append(signs, g.viewBeforeSST, g.historyBeforeSST, g.sstAfterBootstrap, g.endsWhereItJoined, g.tablesBeforeHistory)
	}
	var found []erasure
	for _, m := range lists.Where(g.usable(), func(m *model) bool { return m.Overwritten == nil && m.Backup == nil }) {
		var own []erasure
		for _, sign := range signs {
			if e, ok := sign(m); ok {
				own = append(own, e)
			}
		}
		if len(own) > 0 { // one sign for a node is enough, but a settled one must not hide another
			found = append(found, own[max(slices.IndexFunc(own, erasure.isOpen), 0)])
		}
	}
	if len(found) == 0 {
		return nil
	}
	if open := lists.Where(found, erasure.isOpen); len(open) > 0 {
		found = open
	}

	victims := func(list []erasure) string {
		return prose.Join(lists.Map(list, func(e erasure) string { return e.victim.name() }))
	}
	clauses := lists.Map(lists.Distinct(found, func(e erasure) string { return e.sign }), func(sign string) string {
		return victims(lists.Where(found, func(e erasure) bool { return e.sign == sign })) + " " + sign
	})
	p := check.New("LWG200", "", analyze.Gather(found, func(e erasure) []analyze.Evidence { return e.evidence }),
		"%s. No analyzed node has what they held before. Look for it in a backup, a replica, or a directory that was set aside.",
		strings.Join(clauses, "; "))

	if g.isOrdinaryOperatorRecovery(found) {
		p.Severity = analyze.Info
		p.Detail += " Each recovery by mariadb-operator leaves these traces. It bootstraps the most advanced pod, unless another one is forced or marked as safe."
		return check.Problems{p}
	}

	p = p.LossUnknown(erasureWords + " of " + victims(found)).Earlier()
	p.Settle(found[0].event())
	return check.Problems{p}
}

// isOrdinaryOperatorRecovery reports whether the only sign is a bootstrap that kept the cluster UUID, in a cluster that mariadb-operator recovers.
// It compares the seqnos of all pods first (pkg/controller/galera/recovery_status.go bootstrapSource), and the others then need an SST.
func (g *comparison) isOrdinaryOperatorRecovery(found []erasure) bool {
	return !slices.ContainsFunc(found, func(e erasure) bool {
		start := e.victim.Node.Observed.Start
		if start == nil || start.Operator == nil || start.Operator.IsDisabled || start.Operator.Forced != "" {
			return true
		}

		_, endsAtJoin := g.endsWhereItJoined(e.victim)
		_, hasNewUUID := g.tablesBeforeHistory(e.victim)
		return !e.isOnlyBootstrap || endsAtJoin || hasNewUUID
	})
}

// hasLoggedSST reports whether the node's log shows an SST into its present history.
func (m *model) hasLoggedSST() bool { return m.Log.LastSST != nil && m.Log.LastSST.UUID == m.UUID }

// startAfter returns when the server started with which the node was next in a view, the zero time if its ID does not show that.
// That was the start that ended a former state. The last SST may be a later one.
func (g *comparison) startAfter(m *model, former *ondisk.Sighting) (started time.Time) {
	next := lists.First(m.Log.Views, func(v ondisk.Sighting) bool { return m.Log.Precedes(former.Source, v.Source) })
	if join := g.unloggedJoin(m, former, next.Source); join != nil {
		next = *join
	}

	own := lists.First(next.Members, m.is).UUID
	if !slices.ContainsFunc(former.Processes(), own.SameProcess) {
		started, _ = own.Time()
	}
	return started
}

// unloggedJoin returns a peer's record of the view in which a node got an SST between a view and a later line, nil if there is none.
func (g *comparison) unloggedJoin(m *model, former *ondisk.Sighting, before parse.Span) *ondisk.Sighting {
	sst := lists.First(m.Log.Bounds, func(l ondisk.LogLine) bool {
		return l.Field == string(serverlog.SSTInstalled) && m.Log.Precedes(former.Source, l.Span) && m.Log.Precedes(l.Span, before)
	})
	formerStart, isDated := lists.First(former.Members, m.is).UUID.Time()
	if sst.Field == "" || !isDated {
		return nil
	}

	return g.viewOfJoin(&sst, func(v ondisk.Sighting) bool {
		started, _ := lists.First(v.Members, m.is).UUID.Time()
		return started.After(formerStart)
	})
}

// formerView returns the last view that the node logged before it met the servers that gave it its last SST, nil if there is none.
func (m *model) formerView() *ondisk.Sighting {
	sst := m.Log.LastSST
	var joined []galera.UUID
	for _, view := range m.Log.Views {
		if view.UUID == m.UUID && m.Log.Precedes(sst.Span, view.Source) {
			joined = view.Processes()
			break
		}
	}
	for i, view := range slices.Backward(m.Log.Views) {
		if m.Log.MayPrecede(view.Source, sst.Span) && !sharesRun(view.Processes(), joined) && view.Seqno != uint64(sst.Seqno) {
			return &m.Log.Views[i]
		}
	}
	return nil
}

// hasOtherBranchWithout reports whether a usable node is on another branch than m is now, and has all that m had there.
// end is the former position of m, 0 if it is unknown.
func (g *comparison) hasOtherBranchWithout(m *model, end uint64) bool {
	return slices.ContainsFunc(g.usable(), func(o *model) bool {
		view := o.lastView()
		hasAll := end > 0 && o.Span.Floor.Reaches(end) || view != nil && g.excludes(view, m)
		return o.UUID == m.UUID && g.relation(o, m).Diverge > 0 && hasAll
	})
}

func (g *comparison) abortBeforeSST(m *model) (erasure, bool) {
	abort := m.Log.AbortedAhead
	if abort == nil || !m.hasLoggedSST() || !m.Log.MayPrecede(abort.Span, m.Log.LastSST.Span) || g.hasOtherBranchWithout(m, uint64(abort.Seqno)) {
		return erasure{}, false
	}
	if view := m.formerView(); view != nil && !m.Log.MayPrecede(view.Source, abort.Span) { // it has been a member since
		return erasure{}, false
	}
	sign := fmt.Sprintf(`aborted with "Reversing history" at %s, and then received an SST`, prose.Seqno(abort.Seqno))
	evidence := append(m.at(abort.Span, abort.Quote), m.at(m.Log.LastSST.Span, m.Log.LastSST.Quote)...)
	return erasure{victim: m, sign: sign, evidence: evidence, copied: m.Log.Copied}, true
}

func (g *comparison) viewBeforeSST(m *model) (erasure, bool) {
	if !m.hasLoggedSST() || g.hasOtherBranchWithout(m, 0) {
		return erasure{}, false
	}
	view := m.formerView()
	if view == nil || view.UUID != m.UUID {
		return erasure{}, false
	}
	isElsewhere := func(o *model) bool {
		own := o.viewAt(view.Seqno)
		isOnItsBranch := o != m && o.UUID == m.UUID && g.relation(o, m).Diverge == 0
		return isOnItsBranch && own != nil && !sharesRun(own.Processes(), view.Processes())
	}
	sign := fmt.Sprintf("was in a view at %s that is not in the present history, and then received an SST", prose.Seqno(view.Seqno))
	e := erasure{victim: m, sign: sign, evidence: witnessedView{view, m}.evidence(), copied: m.Log.Copied, began: g.startAfter(m, view)}
	return e, slices.ContainsFunc(g.usable(), isElsewhere)
}

// historyBeforeSST finds a node that joined a new history without a position. With one, LWX012 reports it.
func (g *comparison) historyBeforeSST(m *model) (erasure, bool) {
	if !m.hasLoggedSST() || m.hasOldUUID() || m.Node.Replacement(m.UUID.String()) != nil || m.Succession != nil {
		return erasure{}, false
	}
	view := m.formerView()
	if view == nil || view.UUID == m.UUID || slices.ContainsFunc(g.usable(), func(o *model) bool { return o.UUID == view.UUID }) {
		return erasure{}, false
	}
	sign := fmt.Sprintf("had cluster UUID %s, and then received an SST from a cluster with a new one", view.UUID)
	return erasure{victim: m, sign: sign, evidence: witnessedView{view, m}.evidence(), copied: m.Log.Copied, began: g.startAfter(m, view)}, true
}

func (m *model) hasOldUUID() bool {
	created, _ := m.UUID.Time()
	return analyze.PastEvent{Node: m.Node, UTC: created}.IsLongAgo()
}

// tablesBeforeHistory is historyBeforeSST for a node whose log lacks that SST. A node that is bootstrapped without its position
// starts a new history on old tables, and each joiner loses its own data and its gcache. All nodes must show such tables:
// that includes the one whose clock made the UUID. Those of a converted standalone server do not count: they are older than Galera's own.
func (g *comparison) tablesBeforeHistory(m *model) (erasure, bool) {
	created, isDated := m.UUID.Time()
	peers := lists.Where(g.usable(), func(o *model) bool { return o.UUID == m.UUID })
	isYounger := func(o *model) bool { return !o.hasTablesOfEarlierHistory() }
	if !isDated || len(peers) < 2 || slices.ContainsFunc(peers, isYounger) {
		return erasure{}, false
	}
	if m.hasLoggedSST() || slices.ContainsFunc(peers, m.foundedHistoryOf) || slices.ContainsFunc(peers, (*model).hasLongHistory) {
		return erasure{}, false
	}
	sign := fmt.Sprintf("may have been overwritten when the cluster got a new UUID at %s: a table is from an earlier cluster. "+
		"The error logs of that time would show whether any node was ahead", created.Format(time.DateTime+" UTC"))
	oldest := m.Tables.Oldest
	evidence := m.whole(m.Layout.DataFile(oldest.File), "written "+oldest.Written.Format(time.DateTime+" UTC"))
	return erasure{victim: m, sign: sign, evidence: evidence, began: created}, true
}

// foundedHistoryOf reports whether the first view of a witness's history has only m.
func (m *model) foundedHistoryOf(witness *model) bool {
	views := witness.primaryViews()
	return len(views) > 0 && views[0].Seqno <= 1 && len(views[0].Members) == 1 && m.is(views[0].Members[0])
}

// hasLongHistory reports whether a write set or a start of a member lies more than analyze.PossibleLossNotice after the cluster's UUID.
func (m *model) hasLongHistory() bool {
	created, _ := m.UUID.Time()
	_, latest := m.writeTimesAfter(0)
	isLateStart := func(process galera.UUID) bool {
		started, _ := process.Time()
		return started.Sub(created) >= analyze.PossibleLossNotice
	}
	processes := append(analyze.Gather(m.primaryViews(), (*ondisk.Sighting).Processes), m.savedProcesses()...)
	return m.hasOldUUID() || time.Unix(latest, 0).Sub(created) >= analyze.PossibleLossNotice || slices.ContainsFunc(processes, isLateStart)
}

// sstAfterBootstrap is for a node whose logs do not cover a bootstrap. Another node was bootstrapped although this one was in its last view, and so
// may have been ahead. An IST would have left the write sets before that bootstrap in its gcache.
func (g *comparison) sstAfterBootstrap(m *model) (erasure, bool) {
	if g.hasOtherBranchWithout(m, 0) {
		return erasure{}, false
	}
	for _, o := range lists.Where(g.usable(), func(o *model) bool { return o != m && o.UUID == m.UUID && g.relation(o, m).Diverge == 0 }) {
		for _, view := range g.bootstrapsWithout(m, o) {
			_, hasJoinedByIST := m.Cache.At(view.Seqno - 1)
			isLogged := m.Log.Covers(m.UUID, view.Seqno)
			if m.Span.Floor.Exceeds(view.Seqno) && !hasJoinedByIST && !isLogged && o.isRecentSeqno(view.Seqno) {
				sign := fmt.Sprintf("may have received an SST after a node was bootstrapped at %s that had not left the cluster last. "+
					"The error logs of that time would show whether any node was ahead", prose.Seqno(view.Seqno))
				return erasure{victim: m, sign: sign, evidence: witnessedView{view, o}.evidence(), began: o.startOf(view), isOnlyBootstrap: true}, true
			}
		}
	}
	return erasure{}, false
}

// startOf returns when the server of a bootstrap started, the zero time if it has kept the ID of an earlier run.
func (m *model) startOf(bootstrap *ondisk.Sighting) (started time.Time) {
	processes := bootstrap.Processes()
	hasThatRun := func(v *ondisk.Sighting) bool {
		return v.Seqno < bootstrap.Seqno && slices.ContainsFunc(v.Processes(), processes[0].SameProcess)
	}
	if len(processes) == 1 && !slices.ContainsFunc(m.primaryViews(), hasThatRun) {
		started, _ = processes[0].Time()
	}
	return started
}

// bootstrapsWithout returns the bootstraps of other nodes in a witness's history, if m may have been in the view before them.
func (g *comparison) bootstrapsWithout(m, witness *model) (bootstraps []*ondisk.Sighting) {
	views := witness.primaryViews()
	for i := 1; i < len(views); i++ {
		mayBeLeftOut := len(views[i-1].Members) > 1 && !g.excludes(views[i-1], m) && !slices.ContainsFunc(views[i].Members, m.is)
		if mayBeLeftOut && witness.isBootstrap(views[i]) {
			bootstraps = append(bootstraps, views[i])
		}
	}
	return bootstraps
}

// endsWhereItJoined is for a node that looks like a side of a fork, and whose logs do not cover its end.
// A valid state at the very view in which it met
// the other side is what an SST and a failed IST leave. An abort at that seqno and an edit of grastate.dat leave the same.
func (g *comparison) endsWhereItJoined(m *model) (erasure, bool) {
	end := m.Span.Floor.LastProven()
	if m.Log.Covers(m.UUID, end) || m.State == nil || m.State.UUID != m.UUID {
		return erasure{}, false
	}
	for _, o := range g.usable() {
		fork := g.relation(m, o).Diverge
		view := o.viewAt(end)
		isAtJoin := view != nil && view.Seqno == end && len(view.Members) > 1 && !g.excludes(view, m)
		if isAtJoin && fork > 0 && fork <= end && len(g.relation(m, o).Tables) == 0 { // different rows rule an SST out
			sign := fmt.Sprintf("may have received an SST at %s, although the gcache still shows another history. "+
				"The error logs or diff --tables would show that", prose.Seqno(end))
			return erasure{victim: m, sign: sign, evidence: witnessedView{view, o}.evidence()}, true
		}
	}
	return erasure{}, false
}

// isRecentSeqno reports whether the write sets after a seqno span less than analyze.PossibleLossNotice.
func (m *model) isRecentSeqno(first uint64) bool {
	since, until := m.writeTimesAfter(first)
	return time.Duration(until-since)*time.Second < analyze.PossibleLossNotice
}

// writeTimesAfter returns the Unix times of the first and the last cached write set after a seqno, or zeros.
func (m *model) writeTimesAfter(first uint64) (since, until int64) {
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
