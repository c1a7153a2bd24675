package galera

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// The seqnos of two cluster UUIDs cannot be compared. But two nodes can be compared in the history that they had in common,
// and what each has written under a UUID of its own is then the side of a fork.

// findBranches compares the nodes of different cluster UUIDs, and those that an SST has moved from one to another.
func (g *roster) findBranches() {
	origins := map[galera.UUID]*lineage{}
	for _, m := range g.nodes {
		if l := cmp.Or(g.lineageFromSST(m), g.withViewOfJoin(m.formerLineage())); l != nil {
			origins[m.UUID] = l
		}
	}

	for _, m := range g.nodes {
		m.Origin = cmp.Or(g.withViewOfJoin(m.lineageToZeroUUID()), origins[m.UUID])
	}

	for _, m := range g.nodes {
		m.Crossings, m.Succession = map[*model]crossing{}, nil
		for _, base := range lists.Where(g.nodes, func(o *model) bool { return o.UUID != m.UUID }) {
			m.Crossings[base] = g.cross(m, base)
		}

		if d, ok := m.overwrittenDeparture(); ok && m.Origin != nil && m.Origin.node != m && g.proveContained(m.Origin, m, d) != nil {
			m.Succession = m.Origin.node
		}
	}
}

// lineageFromSST returns the way to the present history of a node that began it after an SST, and before any other view.
// The result is nil for other nodes.
func (g *roster) lineageFromSST(m *model) *lineage {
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
	join := g.viewOfJoin(sst, hasProcess(first.Members[0].UUID))
	if join == nil || sst.UUID.IsZero() {
		return nil
	}
	return &lineage{node: m, history: sst.UUID, views: []ondisk.Sighting{*join}, end: sst.Seqno, evidence: m.at(sst.Span, sst.Quote)}
}

// withViewOfJoin adds to the logged views of a lineage, which may be nil, the one in which its node got its last SST.
func (g *roster) withViewOfJoin(l *lineage) *lineage {
	if l == nil || l.node.Log.LastSST == nil {
		return l
	}

	m, sst := l.node, l.node.Log.LastSST
	next := slices.IndexFunc(l.views, func(v ondisk.Sighting) bool { return m.Log.Precedes(sst.Span, v.Source) })
	if next < 0 || l.views[next].UUID != sst.UUID || int64(l.views[next].Seqno) <= sst.Seqno {
		return l
	}

	if join := g.viewOfJoin(sst, hasProcess(lists.First(l.views[next].Members, m.is).UUID)); join != nil {
		view := *join
		view.Source = sst.Span // the evidence of a lineage is in the files of its node
		l.views = slices.Concat(l.views[:next], []ondisk.Sighting{view}, l.views[next:])
	}
	return l
}

// viewOfJoin returns a peer's record of the view in which a node got an SST, nil if no log has it. The joiner itself does not log that view.
func (g *roster) viewOfJoin(sst *ondisk.LogLine, hasJoiner func(ondisk.Sighting) bool) *ondisk.Sighting {
	isJoin := func(v ondisk.Sighting) bool { return v.UUID == sst.UUID && int64(v.Seqno) <= sst.Seqno && hasJoiner(v) }
	for _, peer := range g.nodes {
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
func (m *model) lineageIn(history galera.UUID) *lineage {
	if m.UUID == history {
		return m.presentLineage()
	}
	if m.Origin != nil && slices.ContainsFunc(m.Origin.views, func(v ondisk.Sighting) bool { return v.UUID == history }) {
		return m.Origin
	}
	return nil
}

// cross compares a node where it is, if the base has come through that history, and otherwise where its branch began.
func (g *roster) cross(m, base *model) crossing {
	if ofBase := base.lineageIn(m.UUID); ofBase != nil {
		d, isAtRest := m.presentDeparture()
		return g.compareLineages(m.presentLineage(), ofBase, m, d, isAtRest)
	}
	if m.Origin == nil || m.unnamed() { // the zero UUID counts from 0 after each crash, so its seqnos do not count its writes
		return crossing{}
	}

	ofBase := base.lineageIn(m.Origin.history)
	if ofBase == nil {
		return crossing{}
	}
	c := g.compareLineages(m.Origin, ofBase, m.Origin.node, m.Origin.departure(), true)
	c.isBranch = true
	return c
}

// compareLineages takes that of a member, which may be nil, and its departure, which counts only if it is final.
func (g *roster) compareLineages(own, ofBase *lineage, member *model, d departure, isFinal bool) crossing {
	if isFinal {
		if proof := g.proveContained(ofBase, member, d); proof != nil {
			return crossing{holder: ofBase.node, proof: proof}
		}
	}

	isCountable := own != nil && own.history == ofBase.history && own.isExact && ofBase.isExact
	if isCountable && own.end > ofBase.end && g.proveContained(own, ofBase.node, ofBase.departure()) != nil {
		return crossing{own: own, ofBase: ofBase}
	}
	return crossing{}
}

// proveContained returns the line which shows that a lineage has all that a member had at its departure, nil if there is none.
func (g *roster) proveContained(l *lineage, member *model, d departure) []analyze.Evidence {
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
		if g.excludes(view, member) && isAfterItsEnd && !l.mayRejoin(g, member, i) {
			return witnessedView{view, l.node}.evidence()
		}
	}

	// Both were members to the end, so their positions in that history decide.
	isAsFar := l.history == d.history && 0 <= d.seqno && d.seqno <= l.end
	if isAsFar && !g.excludes(l.lastView(), member) {
		return l.evidence
	}
	return nil
}

// viewOf returns the index of the last view that the lineage is known to share with a member, -1 if there is none.
func (l *lineage) viewOf(member *model, d departure) int {
	for i, view := range slices.Backward(l.views) {
		switch {
		case view.UUID != d.history:
		case d.view != nil && view.Seqno == d.view.Seqno && sharesRun(view.Processes(), d.view.Processes()):
			return i
		case d.view == nil && int64(view.Seqno) <= d.seqno && slices.ContainsFunc(view.Members, member.is):
			return i
		}
	}
	return -1
}

// mayRejoin reports whether a view after the one at an index may contain a member again, or is of another lineage.
func (l *lineage) mayRejoin(g *roster, member *model, index int) bool {
	for i := index + 1; i < len(l.views); i++ {
		previous, view := &l.views[i-1], &l.views[i]
		isRestart := len(previous.Members) == 1 && view.UUID == previous.UUID && view.Seqno > previous.Seqno
		if !g.excludes(view, member) || !isSuccessor(previous, view) && !isRestart {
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

// missed counts the transactions of the common history that the base lacks. The logs show the views among its seqnos.
func (c crossing) missed() uint64 {
	isMissed := func(v ondisk.Sighting) bool { return v.UUID == c.own.history && int64(v.Seqno) > c.ofBase.end }
	views := lists.Distinct(lists.Where(c.own.views, isMissed), func(v ondisk.Sighting) uint64 { return v.Seqno })
	seqnos := uint64(c.own.end - c.ofBase.end)
	return seqnos - min(seqnos, uint64(len(views)))
}

// hasCommonWrites reports whether the base has all transactions that the node had in their common history.
func (c crossing) hasCommonWrites() bool { return c.holder != nil || c.own != nil && c.missed() == 0 }

// succeeds reports whether the node has all writes of one under another UUID. A branch without writes is only behind.
func (m *model) succeeds(other *model) bool {
	c := other.Crossings[m]
	if !c.isBranch {
		return c.hasCommonWrites()
	}
	writes, isCounted := other.writesOfBranch()
	return c.hasCommonWrites() && isCounted && writes == 0
}

// absentFromCommonHistory names the members that were with the base before its branch began, and were not provided.
// The views of a branch do not have them. A base that is compared with no other UUID rests on its own views.
func (g *roster) absentFromCommonHistory(base *model) []string {
	hasOtherUUID := slices.ContainsFunc(g.nodes, func(m *model) bool { return m.UUID != base.UUID && base.succeeds(m) })
	if base.Origin == nil || !hasOtherUUID {
		return nil
	}

	return peerNames(lists.Where(base.Origin.lastView().Members, func(p ondisk.Peer) bool {
		return !slices.ContainsFunc(g.all, func(m *model) bool { return m.is(p) })
	}))
}

// commonWritesPremise is that of hasCommonWrites.
func (m *model) commonWritesPremise(other *model) analyze.Premise {
	c := other.Crossings[m]
	text := fmt.Sprintf("%s has all writes that %s had before their cluster UUIDs differed", m.name(), other.name())
	if c.holder == nil {
		return analyze.InHistory.Of(other.name()).Shown(text, slices.Concat(c.own.evidence, c.ofBase.evidence))
	}
	return analyze.InHistory.Of(other.name()).Shown(text, c.proof)
}

// FormerHistory implements analyze.HistoryWitness.
func (m *model) FormerHistory() (former analyze.FormerHistory) {
	if m.Succession != nil {
		former.ContinuedBy = m.Succession.name()
	}
	former.HasOldTables = m.hasTablesOfEarlierHistory()

	d, _ := m.overwrittenDeparture()
	views := lists.Where(m.Log.Views, func(v ondisk.Sighting) bool { return v.UUID == d.history })
	former.HadNoWrites = 0 <= d.seqno && d.seqno <= int64(len(lists.Distinct(views, func(v ondisk.Sighting) uint64 { return v.Seqno })))

	began, isDated := d.history.Time()
	presentBegan, isPresentDated := m.UUID.Time()
	former.IsYounger = isDated && isPresentDated && began.After(presentBegan)
	return former
}
