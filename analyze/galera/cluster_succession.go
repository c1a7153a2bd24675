package galera

import (
	"fmt"
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A server that forms a cluster without its position gives it a new UUID, whatever rows it has. The seqnos of the two
// histories cannot be compared. But the log of that founder can show that it had all writes of another member.

// A departure is where a node has left a history.
type departure struct {
	view    *ondisk.Sighting // its last one, nil if no file has it
	history galera.UUID
	seqno   int64 // -1 if it is unknown
}

// A founding is the start of a history by a node that was a member of another one.
type founding struct {
	founder *model
	before  []ondisk.Sighting // the views in its log until then
	first   *ondisk.Sighting
}

// findSuccessions marks the nodes whose earlier history is continued by another one, before or after their SST.
func (g *roster) findSuccessions() {
	for _, founder := range g.nodes {
		f, ok := founder.founding()
		if !ok || !f.hasKeptData() {
			continue
		}

		for _, m := range lists.Where(g.nodes, func(m *model) bool { return m != founder }) {
			if evidence := g.proofOfSuccession(f, m); evidence != nil {
				m.Succession = &succession{founder, evidence}
			}
		}
	}
}

// founding returns the start of the node's present history, if its log shows that this node began it.
func (m *model) founding() (founding, bool) {
	views := m.Log.Views
	at := slices.IndexFunc(views, func(v ondisk.Sighting) bool { return v.UUID == m.UUID })
	if at <= 0 || m.UUID.IsZero() || !m.Condition.usable() {
		return founding{}, false
	}

	first := &views[at]
	isAlone := first.Seqno == 1 && len(first.Members) == 1 && m.is(first.Members[0])
	return founding{founder: m, before: views[:at], first: first}, isAlone
}

func (f founding) lastView() *ondisk.Sighting { return &f.before[len(f.before)-1] }

// recovered returns the last position that the founder logged between its two histories, nil if there is none.
func (f founding) recovered() *ondisk.LogLine {
	log := &f.founder.Log
	for i, line := range slices.Backward(log.Bounds) {
		if line.UUID != f.first.UUID && log.Precedes(f.lastView().Source, line.Span) && log.Precedes(line.Span, f.first.Source) {
			return &log.Bounds[i]
		}
	}
	return nil
}

// hasKeptData reports whether the founder began the history on the directory of its last view. The log
// outlives a directory that was emptied, or restored from a backup.
func (f founding) hasKeptData() bool {
	last, line := f.lastView(), f.recovered()
	if line != nil && (line.UUID != last.UUID || uint64(line.Seqno) < last.Seqno) {
		return false
	}

	// A server keeps its ID only through gvwstate.dat. Only a plan's edit of grastate.dat gives a UUID without a time: see historyKey.
	hasKeptID := slices.ContainsFunc(last.Processes(), f.first.Members[0].UUID.SameProcess)
	_, isDated := f.first.UUID.Time()
	isFromPlan := !isDated && last.UUID.IsZero()

	// The directory can still have been emptied after a recovery of its position.
	return hasKeptID || isFromPlan || line != nil && f.founder.hasTablesOfEarlierHistory()
}

// hasTablesOfEarlierHistory reports whether a table of an application is older than the cluster UUID.
func (m *model) hasTablesOfEarlierHistory() bool {
	created, isDated := m.UUID.Time()
	return isDated && m.Tables.Oldest != nil && m.Tables.Oldest.Written.Before(created)
}

// departureTo returns where the node was before it joined a history, or is if it has not joined yet.
func (m *model) departureTo(history galera.UUID) (departure, bool) {
	if m.UUID != history {
		end, isProven := m.Span.Ceiling.Index()
		isAtRest := m.Condition.usable() && m.isOutsideCluster() && m.Log.Unreplicated == nil
		return departure{view: m.lastView(), history: m.UUID, seqno: int64(min(end, math.MaxInt64))}, isProven && isAtRest
	}

	d := departure{seqno: -1}
	for i, view := range m.Log.Views {
		if view.UUID != history {
			d.view, d.history = &m.Log.Views[i], view.UUID
		}
	}

	// A node does not log the view in which it joins by SST, so its last logged one can be of a still earlier history.
	if r := m.Node.Replacement(history.String()); r != nil {
		old, _ := galera.ParseUUID(r.OldUUID)
		if old != d.history {
			d.view = nil
		}
		d.history, d.seqno = old, r.OldSeqno
	}
	return d, d.view != nil || d.seqno >= 0
}

// proofOfSuccession returns the line of the founder's log which shows that it had all writes of m, nil if there is none.
func (g *roster) proofOfSuccession(f founding, m *model) []analyze.Evidence {
	d, ok := m.departureTo(f.founder.UUID)
	shared := f.viewOf(m, d)
	if !ok || shared < 0 {
		return nil
	}

	for i := shared + 1; i < len(f.before); i++ {
		previous, view := &f.before[i-1], &f.before[i]
		if !isSuccessor(previous, view) { // a bootstrap, before which m may have been ahead
			return nil
		}

		// The component went on without m. A node commits nothing after such a view, unless it is on another branch.
		isAfterItsEnd := d.seqno < 0 || view.UUID == d.history && d.seqno < int64(view.Seqno)
		if g.excludes(view, m) && isAfterItsEnd && !f.mayRejoin(g, m, i) {
			return witnessedView{view, f.founder}.evidence()
		}
	}

	// Both were members to the end, so their positions in that history decide.
	line := f.recovered()
	isAsFar := line != nil && line.UUID == d.history && 0 <= d.seqno && d.seqno <= line.Seqno
	if isAsFar && !g.excludes(f.lastView(), m) {
		return f.founder.at(line.Span, line.Quote)
	}
	return nil
}

// viewOf returns the index of the last view that the founder is known to share with m, -1 if there is none.
func (f founding) viewOf(m *model, d departure) int {
	for i, view := range slices.Backward(f.before) {
		switch {
		case view.UUID != d.history:
		case d.view != nil && view.Seqno == d.view.Seqno && sharesRun(view.Processes(), d.view.Processes()):
			return i
		case d.view == nil && int64(view.Seqno) <= d.seqno && slices.ContainsFunc(view.Members, m.is):
			return i
		}
	}
	return -1
}

// mayRejoin reports whether a view after the one at an index may contain m again, or is of another lineage.
func (f founding) mayRejoin(g *roster, m *model, index int) bool {
	for i := index + 1; i < len(f.before); i++ {
		previous, view := &f.before[i-1], &f.before[i]
		isRestart := len(previous.Members) == 1 && view.UUID == previous.UUID && view.Seqno > previous.Seqno
		if !g.excludes(view, m) || !isSuccessor(previous, view) && !isRestart {
			return true
		}
	}
	return false
}

// isSuccessor reports whether a view follows another one without a bootstrap. Under the zero UUID, that includes the
// restoration of a view by all its members, which keep their IDs.
func isSuccessor(previous, view *ondisk.Sighting) bool {
	hasKeptID := func(u galera.UUID) bool { return slices.ContainsFunc(previous.Processes(), u.SameProcess) }
	return sharesRun(previous.Processes(), view.Processes()) || view.UUID.IsZero() && slices.ContainsFunc(view.Processes(), hasKeptID)
}

// succeeds reports whether the node's history began with all writes of a node that has not joined it yet.
func (m *model) succeeds(stopped *model) bool {
	return stopped.Succession != nil && stopped.Succession.founder.UUID == m.UUID && stopped.UUID != m.UUID
}

func (s *succession) premise(m *model) analyze.Premise {
	text := fmt.Sprintf("%s had all writes of %s when it began a new history", s.founder.name(), m.name())
	return analyze.InHistory.Of(m.name()).Shown(text, s.evidence)
}

// FormerHistory implements analyze.HistoryWitness.
func (m *model) FormerHistory() (former analyze.FormerHistory) {
	if s := m.Succession; s != nil && s.founder.UUID == m.UUID {
		former.ContinuedBy = s.founder.name()
	}
	former.HasOldTables = m.hasTablesOfEarlierHistory()

	d, _ := m.departureTo(m.UUID)
	views := lists.Where(m.Log.Views, func(v ondisk.Sighting) bool { return v.UUID == d.history })
	former.HadNoWrites = 0 <= d.seqno && d.seqno <= int64(len(lists.Distinct(views, func(v ondisk.Sighting) uint64 { return v.Seqno })))

	began, isDated := d.history.Time()
	presentBegan, isPresentDated := m.UUID.Time()
	former.IsYounger = isDated && isPresentDated && began.After(presentBegan)
	return former
}
