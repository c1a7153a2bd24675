package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// The seqnos of two cluster UUIDs cannot be compared. But two nodes can be compared in the history that they had in common,
// and what each has written under a UUID of its own is then the side of a fork.

// FindBranches compares the nodes of different cluster UUIDs, and those that an SST has moved from one to another.
func (g *Roster) FindBranches() {
	origins := map[galera.UUID]*lineage{}
	for _, m := range g.Nodes {
		if l := cmp.Or(g.lineageFromSST(m), g.withViewOfJoin(m.formerLineage())); l != nil {
			origins[m.UUID] = l
		}
	}

	for _, m := range g.Nodes {
		m.Origin = cmp.Or(g.withViewOfJoin(m.lineageToZeroUUID()), origins[m.UUID])
	}

	for _, m := range g.Nodes {
		m.Crossings, m.Succession = map[*Model]crossing{}, nil
		for _, base := range lists.Where(g.Nodes, func(o *Model) bool { return o.UUID != m.UUID }) {
			m.Crossings[base] = g.cross(m, base)
		}

		if d, ok := m.overwrittenDeparture(); ok && m.Origin != nil && m.Origin.node != m && g.proveContained(m.Origin, m, d) != nil {
			m.Succession = m.Origin.node
		}
	}
}

// lineageFromSST returns the way to the present history of a node that began it after an SST, and before any other view.
// The result is nil for other nodes.
func (g *Roster) lineageFromSST(m *Model) *lineage {
	log, sst := &m.Log, m.Log.LastSST
	at := m.foundingView()
	if at < 0 || sst == nil || !log.Precedes(sst.Span, log.Views[at].Source) {
		return nil
	}
	first := &log.Views[at]
	if at > 0 && !log.Precedes(log.Views[at-1].Source, sst.Span) {
		return nil
	}

	// After such an abort it was in a view whose other members lack its writes.
	if log.AbortedAhead != nil && !log.Precedes(log.AbortedAhead.Span, sst.Span) {
		return nil
	}

	// The ID proves that the directory is still that of the view: a server keeps it only through gvwstate.dat.
	join := g.ViewOfJoin(sst, hasProcess(first.Members[0].UUID))
	if join == nil || sst.UUID.IsZero() {
		return nil
	}
	return &lineage{node: m, History: sst.UUID, views: []ondisk.Sighting{*join}, End: sst.Seqno, evidence: m.At(sst.Span, sst.Quote)}
}

// withViewOfJoin adds to the logged views of a lineage, which may be nil, the one in which its node got its last SST.
func (g *Roster) withViewOfJoin(l *lineage) *lineage {
	if l == nil || l.node.Log.LastSST == nil {
		return l
	}

	m, sst := l.node, l.node.Log.LastSST
	next := slices.IndexFunc(l.views, func(v ondisk.Sighting) bool { return m.Log.Precedes(sst.Span, v.Source) })
	if next < 0 || l.views[next].UUID != sst.UUID || int64(l.views[next].Seqno) <= sst.Seqno {
		return l
	}

	if join := g.ViewOfJoin(sst, hasProcess(lists.First(l.views[next].Members, m.Is).UUID)); join != nil {
		view := *join
		view.Source = sst.Span // the evidence of a lineage is in the files of its node
		l.views = slices.Concat(l.views[:next], []ondisk.Sighting{view}, l.views[next:])
	}
	return l
}

// ViewOfJoin returns a peer's record of the view in which a node got an SST, nil if no log has it. The joiner itself does not log that view.
func (g *Roster) ViewOfJoin(sst *ondisk.LogLine, hasJoiner func(ondisk.Sighting) bool) *ondisk.Sighting {
	isJoin := func(v ondisk.Sighting) bool { return v.UUID == sst.UUID && int64(v.Seqno) <= sst.Seqno && hasJoiner(v) }
	for _, peer := range g.Nodes {
		if at := slices.IndexFunc(peer.Log.Views, isJoin); at >= 0 {
			return &peer.Log.Views[at]
		}
	}
	return nil
}

func hasProcess(id galera.UUID) func(ondisk.Sighting) bool {
	return func(v ondisk.Sighting) bool { return slices.ContainsFunc(v.Processes(), id.SameProcess) }
}

// lineageIn returns the way of a node's data through a history, nil if the files do not show it.
func (m *Model) lineageIn(history galera.UUID) *lineage {
	if m.UUID == history {
		return m.presentLineage()
	}
	if m.Origin != nil && slices.ContainsFunc(m.Origin.views, func(v ondisk.Sighting) bool { return v.UUID == history }) {
		return m.Origin
	}
	return nil
}

// cross compares a node where it is, if the base has come through that history, and otherwise where its branch began.
func (g *Roster) cross(m, base *Model) crossing {
	if ofBase := base.lineageIn(m.UUID); ofBase != nil {
		d, isAtRest := m.presentDeparture()
		return g.compareLineages(m.presentLineage(), ofBase, m, d, isAtRest)
	}
	if m.Origin == nil || m.Unnamed() { // the zero UUID counts from 0 after each crash, so its seqnos do not count its writes
		return crossing{}
	}

	ofBase := base.lineageIn(m.Origin.History)
	if ofBase == nil {
		return crossing{}
	}
	c := g.compareLineages(m.Origin, ofBase, m.Origin.node, m.Origin.departure(), true)
	c.IsBranch = true
	return c
}

// compareLineages takes that of a member, which may be nil, and its departure, which counts only if it is final.
func (g *Roster) compareLineages(own, ofBase *lineage, member *Model, d departure, isFinal bool) crossing {
	if isFinal {
		if proof := g.proveContained(ofBase, member, d); proof != nil {
			return crossing{Holder: ofBase.node, proof: proof}
		}
	}

	isCountable := own != nil && own.History == ofBase.History && own.isExact && ofBase.isExact
	if isCountable && own.End > ofBase.End && g.proveContained(own, ofBase.node, ofBase.departure()) != nil {
		return crossing{Own: own, OfBase: ofBase}
	}
	return crossing{}
}

// proveContained returns the line which shows that a lineage has all that a member had at its departure, nil if there is none.
func (g *Roster) proveContained(l *lineage, member *Model, d departure) []analyze.Evidence {
	shared := l.viewOf(member, d)
	if shared < 0 {
		return nil
	}

	for i := shared + 1; i < len(l.views); i++ {
		previous, view := &l.views[i-1], &l.views[i]
		if !isSuccessor(previous, view) { // a bootstrap, before which the member may have been ahead
			return nil
		}

		// The component went on without it. A node commits nothing after such a view, unless it is on another branch.
		isAfterItsEnd := d.seqno < 0 || view.UUID == d.history && d.seqno < int64(view.Seqno)
		if g.Excludes(view, member) && isAfterItsEnd && !l.mayRejoin(g, member, i) {
			return WitnessedView{view, l.node}.Evidence()
		}
	}

	// Both were members to the end, so their positions in that history decide.
	isAsFar := l.History == d.history && 0 <= d.seqno && d.seqno <= l.End
	if isAsFar && !g.Excludes(l.lastView(), member) {
		return l.evidence
	}
	return nil
}

// viewOf returns the index of the last view that the lineage is known to share with a member, -1 if there is none.
func (l *lineage) viewOf(member *Model, d departure) int {
	for i, view := range slices.Backward(l.views) {
		switch {
		case view.UUID != d.history:
		case d.view != nil && view.Seqno == d.view.Seqno && SharesRun(view.Processes(), d.view.Processes()):
			return i
		case d.view == nil && int64(view.Seqno) <= d.seqno && slices.ContainsFunc(view.Members, member.Is):
			return i
		}
	}
	return -1
}

// mayRejoin reports whether a view after the one at an index may contain a member again, or is of another lineage.
func (l *lineage) mayRejoin(g *Roster, member *Model, index int) bool {
	for i := index + 1; i < len(l.views); i++ {
		previous, view := &l.views[i-1], &l.views[i]
		isRestart := len(previous.Members) == 1 && view.UUID == previous.UUID && view.Seqno > previous.Seqno
		if !g.Excludes(view, member) || !isSuccessor(previous, view) && !isRestart {
			return true
		}
	}
	return false
}

// isSuccessor reports whether a view follows another one without a bootstrap. Under the zero UUID, that includes the
// restoration of a view by all its members, which keep their IDs.
func isSuccessor(previous, view *ondisk.Sighting) bool {
	hasKeptID := func(u galera.UUID) bool { return slices.ContainsFunc(previous.Processes(), u.SameProcess) }
	return SharesRun(previous.Processes(), view.Processes()) || view.UUID.IsZero() && slices.ContainsFunc(view.Processes(), hasKeptID)
}

// Missed counts the transactions of the common history that the base lacks. The logs show the views among its seqnos.
func (c crossing) Missed() uint64 {
	isMissed := func(v ondisk.Sighting) bool { return v.UUID == c.Own.History && int64(v.Seqno) > c.OfBase.End }
	views := lists.Distinct(lists.Where(c.Own.views, isMissed), func(v ondisk.Sighting) uint64 { return v.Seqno })
	seqnos := uint64(c.Own.End - c.OfBase.End)
	return seqnos - min(seqnos, uint64(len(views)))
}

// HasCommonWrites reports whether the base has all transactions that the node had in their common history.
func (c crossing) HasCommonWrites() bool { return c.Holder != nil || c.Own != nil && c.Missed() == 0 }

// Succeeds reports whether the node has all writes of one under another UUID. A branch without writes is only behind.
func (m *Model) Succeeds(other *Model) bool {
	c := other.Crossings[m]
	if !c.IsBranch {
		return c.HasCommonWrites()
	}
	writes, isCounted := other.WritesOfBranch()
	return c.HasCommonWrites() && isCounted && writes == 0
}

// AbsentFromCommonHistory names the members that were with the base before its branch began, and were not provided.
// The views of a branch do not have them. A base that is compared with no other UUID rests on its own views.
func (g *Roster) AbsentFromCommonHistory(base *Model) []string {
	hasOtherUUID := slices.ContainsFunc(g.Nodes, func(m *Model) bool { return m.UUID != base.UUID && base.Succeeds(m) })
	if base.Origin == nil || !hasOtherUUID {
		return nil
	}

	return PeerNames(lists.Where(base.Origin.lastView().Members, func(p ondisk.Peer) bool {
		return !slices.ContainsFunc(g.All, func(m *Model) bool { return m.Is(p) })
	}))
}

// commonWritesPremise is that of hasCommonWrites.
func (m *Model) commonWritesPremise(other *Model) analyze.Premise {
	c := other.Crossings[m]
	text := fmt.Sprintf("%s has all writes that %s had before their cluster UUIDs differed", m.Name(), other.Name())
	if c.Holder == nil {
		return analyze.InHistory.Of(other.Name()).Shown(text, slices.Concat(c.Own.evidence, c.OfBase.evidence))
	}
	return analyze.InHistory.Of(other.Name()).Shown(text, c.proof)
}

// FormerHistory implements analyze.HistoryWitness.
func (m *Model) FormerHistory() (former analyze.FormerHistory) {
	if m.Succession != nil {
		former.ContinuedBy = m.Succession.Name()
	}
	former.HasOldTables = m.HasTablesOfEarlierHistory()

	d, _ := m.overwrittenDeparture()
	views := lists.Where(m.Log.Views, func(v ondisk.Sighting) bool { return v.UUID == d.history })
	former.HadNoWrites = 0 <= d.seqno && d.seqno <= int64(len(lists.Distinct(views, func(v ondisk.Sighting) uint64 { return v.Seqno })))

	began, isDated := d.history.Time()
	presentBegan, isPresentDated := m.UUID.Time()
	former.IsYounger = isDated && isPresentDated && began.After(presentBegan)
	return former
}
