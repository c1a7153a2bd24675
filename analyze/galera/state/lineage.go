package state

import (
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A server that forms a cluster without its position gives it a new UUID, whatever rows it has. The new history is a branch
// of the old one: it has what its founder had there, and its own writes.

// A lineage is the way of a node through a history: up to its present position, or up to where it founded the next one.
type lineage struct {
	node     *Model
	History  galera.UUID
	views    []ondisk.Sighting // may begin in a still earlier history
	End      int64             // the node had committed this seqno; -1 if only its views show how far it came
	isExact  bool              // and no later one
	evidence []analyze.Evidence
}

func (l *lineage) lastView() *ondisk.Sighting {
	if len(l.views) == 0 {
		return nil
	}
	return &l.views[len(l.views)-1]
}

// A crossing compares a node with a base under another UUID, in their common history.
type crossing struct {
	IsBranch bool // the node's present history began after the common one

	Holder *Model             // whose files show that the base has all that the node had there; nil if none do
	proof  []analyze.Evidence // of that

	Own, OfBase *lineage // set if instead the node is shown to have come further than the base
}

// A departure is where a node has left a history.
type departure struct {
	view    *ondisk.Sighting // its last one, nil if no file has it
	history galera.UUID
	seqno   int64 // it had no later one; -1 if it is unknown
}

func (l *lineage) departure() departure {
	d := departure{view: l.lastView(), history: l.History, seqno: -1}
	if l.isExact {
		d.seqno = l.End
	}
	return d
}

// presentLineage returns nil unless the node's files show its position.
func (m *Model) presentLineage() *lineage {
	// The members of the zero UUID may differ in their rows, whatever their seqnos are.
	if !m.Condition.Usable() || !m.Span.Known || m.Engine != nil && m.Unnamed() {
		return nil
	}

	end := min(m.Span.Floor.LastProven(), math.MaxInt64)
	reached := lists.Where(m.PrimaryViews(), func(v *ondisk.Sighting) bool { return v.Seqno <= end })
	return &lineage{
		node: m, History: m.UUID, views: lists.Map(reached, func(v *ondisk.Sighting) ondisk.Sighting { return *v }),
		End: int64(end), isExact: m.Span.Exact() && m.IsOutsideCluster(), evidence: m.PositionEvidence(),
	}
}

// foundingView returns the index of the logged view with which the node has begun its history alone, -1 if there is none.
func (m *Model) foundingView() int {
	at := slices.IndexFunc(m.Log.Views, func(v ondisk.Sighting) bool { return v.UUID == m.UUID })
	if at < 0 || m.UUID.IsZero() || !m.Condition.Usable() {
		return -1
	}

	first := &m.Log.Views[at]
	if first.Seqno != 1 || len(first.Members) != 1 || !m.Is(first.Members[0]) {
		return -1
	}
	return at
}

// formerLineage returns the way to the present history, nil unless the log shows that this node began it with the data of its last view.
func (m *Model) formerLineage() *lineage {
	views, at := m.Log.Views, m.foundingView()
	if at <= 0 {
		return nil
	}
	first, last := &views[at], &views[at-1]

	// The log outlives a directory that was emptied, or restored from a backup.
	recovered := m.lastBoundBetween(last, first)
	if recovered != nil && (recovered.UUID != last.UUID || uint64(recovered.Seqno) < last.Seqno) {
		return nil
	}
	if !m.hasKeptID(last, first) && !m.hasKeptProviderFiles(last) && (recovered == nil || !m.HasTablesOfEarlierHistory()) {
		return nil
	}

	l := &lineage{node: m, History: last.UUID, views: views[:at], End: -1}
	line := recovered
	if saved := m.savedBeforeFounding(last); saved != nil && (line == nil || line.Seqno <= saved.Seqno) {
		line = saved
	}
	if line != nil {
		l.End, l.evidence = line.Seqno, m.At(line.Span, line.Quote)
		l.isExact = line != recovered || line.IsRecovery()
	}
	return l
}

// lineageToZeroUUID returns the way of a node that has restored its view under the zero UUID, nil unless its log shows that.
// Such a server has not recovered its position, so only its views show how far it came. The lineage holds for this node alone:
// members that restore a view exchange no data.
func (m *Model) lineageToZeroUUID() *lineage {
	before := m.Log.BeforeZero // nil after an SST
	if before == nil || !m.Condition.Usable() || m.Engine == nil || !m.Unnamed() {
		return nil
	}

	views, at := m.Log.Views, len(m.Log.Views)
	for at > 0 && views[at-1].UUID.IsZero() {
		at--
	}
	if at == 0 || at == len(views) || views[at-1].UUID != before.UUID {
		return nil
	}

	// The log outlives a directory. A server keeps its ID only through gvwstate.dat.
	own := lists.First(views[at].Members, m.Is).UUID
	if !slices.ContainsFunc(views[at-1].Processes(), own.SameProcess) {
		return nil
	}
	return &lineage{node: m, History: before.UUID, views: views[:at], End: -1}
}

// lastBoundBetween returns the last position that the node logged between two views of different histories, nil if there is none.
func (m *Model) lastBoundBetween(last, first *ondisk.Sighting) *ondisk.LogLine {
	log := &m.Log
	for i, line := range slices.Backward(log.Bounds) {
		if line.UUID != first.UUID && log.Precedes(last.Source, line.Span) && log.Precedes(line.Span, first.Source) {
			return &log.Bounds[i]
		}
	}
	return nil
}

// hasKeptID reports whether two views show the same directory. A server keeps its ID only through gvwstate.dat. Only a plan's
// edit of grastate.dat gives a UUID without a time: see historyKey.
func (m *Model) hasKeptID(last, first *ondisk.Sighting) bool {
	_, isDated := first.UUID.Time()
	isFromPlan := !isDated && last.UUID.IsZero()
	return isFromPlan || slices.ContainsFunc(last.Processes(), first.Members[0].UUID.SameProcess)
}

// hasKeptProviderFiles reports whether the node began its history with the grastate.dat and the gcache of a view. It takes
// both: gcache.dir can be outside of an emptied directory, and an old snapshot has that grastate.dat too.
func (m *Model) hasKeptProviderFiles(last *ondisk.Sighting) bool {
	f := m.Log.Founding
	if f == nil || f.History != m.UUID || f.State == nil || f.Cache == nil {
		return false
	}
	return f.State.UUID == last.UUID && f.Cache.UUID == last.UUID && f.Cache.Seqno >= int64(last.Seqno)
}

// savedBeforeFounding returns the position of a clean stop after a view, if the gcache ended there when the node began its history.
func (m *Model) savedBeforeFounding(last *ondisk.Sighting) *ondisk.LogLine {
	if !m.hasKeptProviderFiles(last) {
		return nil
	}

	f := m.Log.Founding
	if f.Saved == nil || f.Saved.UUID != last.UUID || f.Saved.Seqno != f.Cache.Seqno || !m.Log.Precedes(last.Source, f.Saved.Span) {
		return nil
	}
	return f.Saved
}

// HasTablesOfEarlierHistory reports whether a table of an application is older than the cluster UUID.
func (m *Model) HasTablesOfEarlierHistory() bool {
	created, isDated := m.UUID.Time()
	return isDated && m.Tables.Oldest != nil && m.Tables.Oldest.Written.Before(created)
}

// presentDeparture returns the end of a node that is at rest in its history.
func (m *Model) presentDeparture() (departure, bool) {
	end, isProven := m.Span.Ceiling.Index()
	isAtRest := m.Condition.Usable() && m.IsOutsideCluster() && m.Log.Unreplicated == nil
	return departure{view: m.LastView(), history: m.UUID, seqno: int64(min(end, math.MaxInt64))}, isProven && isAtRest
}

// overwrittenDeparture returns where the node was before an SST gave it its present history.
func (m *Model) overwrittenDeparture() (departure, bool) {
	d := departure{seqno: -1}
	for i, view := range m.Log.Views {
		if view.UUID != m.UUID {
			d.view, d.history = &m.Log.Views[i], view.UUID
		}
	}

	// A node does not log the view in which it joins by SST, so its last logged one can be of a still earlier history.
	if r := m.Node.Replacement(m.UUID.String()); r != nil {
		old, _ := galera.ParseUUID(r.OldUUID)
		if old != d.history {
			d.view = nil
		}
		d.history, d.seqno = old, r.OldSeqno
	}
	return d, d.view != nil || d.seqno >= 0
}

// WritesOfBranch counts the transactions under the node's own UUID. ok is false unless it is at rest at a known position.
func (m *Model) WritesOfBranch() (count uint64, ok bool) {
	if _, isAtRest := m.presentDeparture(); !isAtRest || !m.Span.Exact() {
		return 0, false
	}

	end := m.Span.Floor.LastProven()
	views := lists.Distinct(lists.Where(m.PrimaryViews(), func(v *ondisk.Sighting) bool { return v.Seqno <= end }),
		func(v *ondisk.Sighting) uint64 { return v.Seqno })
	count = end - min(end, uint64(len(views)))
	if m.CacheFits() {
		t := m.Cache.Tally(1, end)
		count = min(count, t.Data()+t.Unknown)
	}
	return count, true
}

// A node that joins a new cluster UUID can keep write sets of the old one in its gcache. Only the preamble and the views name a
// history, so a scan takes them for the newest write sets of the new one (measured with MariaDB 11.8).

// ForgetEarlierHistory removes them from the cache. The checks for overwritten nodes decide whether any of them was lost.
func (m *Model) ForgetEarlierHistory() {
	first, isFound := EarlierHistoryStart(m.Cache)
	if !isFound {
		return
	}

	kept := *m.Cache
	kept.Index = kept.Index.Without(func(e galera.Entry) bool { return e.Seqno >= first })
	kept.Answers = lists.Where(kept.Answers, func(a galera.Answer) bool { return a.Seqno < first })
	kept.First, kept.Last = 0, 0 // the provider recovers only the last range
	if kept.Index.Len() == 0 {
		kept.Activity = nil
	}

	m.WholeCache, m.Cache = m.Cache, &kept
}

// EarlierHistoryStart returns the start of the last gapless range of a cache, if that range is of another history.
func EarlierHistoryStart(c *ondisk.Cache) (seqno int64, ok bool) {
	if c == nil || c.Last == 0 || c.UUID.IsZero() {
		return 0, false
	}

	first := int64(c.First)
	isPresent := func(view galera.Change) bool { return view.Group == c.UUID }
	views := lists.Where(c.Changes, func(view galera.Change) bool { return view.Seqno >= first })
	before := lists.Where(c.Changes, func(view galera.Change) bool { return view.Seqno < first && isPresent(view) })

	switch {
	case slices.ContainsFunc(views, isPresent):
		return first, false
	case len(before) == 0: // a plan can name a history that had the zero UUID, and keeps its seqnos
		return first, len(views) > 0 && !slices.ContainsFunc(views, func(view galera.Change) bool { return view.Group.IsZero() })
	}

	// No history goes on under another UUID. Without a view, it takes two witnesses: a gap can hide the view that new members began with.
	return first, len(views) > 0 || c.HasRivalBuffers() && !hasWriteOfMember(c, before)
}

// hasWriteOfMember reports whether a member of some views may have made a write set in the last gapless range of a cache.
func hasWriteOfMember(c *ondisk.Cache, views []galera.Change) bool {
	var members []galera.UUID
	for _, view := range views {
		for _, member := range view.Members {
			members = append(members, member.UUID)
		}
	}

	for e := range c.Index.Range(int64(c.First), int64(c.Last)) {
		if source, ok := c.Index.Source(e); ok && slices.ContainsFunc(members, source.SameProcess) {
			return true
		}
	}
	return false
}
