package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkSeparateViews looks for a split brain that the write-set caches cannot show, because
// one is missing or they do not overlap. A node commits a seqno only as a member of the view
// that ordered it, so two nodes that passed the same seqno in separate views have diverged.
func checkSeparateViews(g *group) (found check.Problems) {
	w := g.node(g.verdict.Recommended)
	for _, m := range g.usable() {
		if w == nil || m == w || g.relation(m, w).Overlap || !g.areMembersOfOneHistory(m, w) {
			continue
		}
		seqno := min(m.Span.Lower, w.Span.Lower)
		witness, absent, view := w, m, g.viewWithout(w, m, seqno)
		if view == nil {
			witness, absent, view = m, w, g.viewWithout(m, w, seqno)
			if view == nil || g.admittedOthersAfter(view) {
				continue
			}
		}
		members := prose.Join(peerNames(view.Members))
		found = append(found, check.New("LWG016", "", analyze.Quote(witness.name(), view.Source, "members: "+members),
			"%s and %s have both committed %s, but the view in which %s did so consisted of %s, without %s. Their gcaches cannot be compared. "+
				"Compare the tables before %s joins.",
			m.name(), w.name(), prose.Seqno(seqno), witness.name(), members, absent.name(), m.name()).
			LossUnknown(m.name()+" and "+w.name()+" may have committed different transactions"))
	}
	return found
}

func (g *group) areMembersOfOneHistory(m, w *model) bool {
	positioned := m.UUID == w.UUID && m.Span.Known && w.Span.Known
	copied := m.Backup != nil || w.Backup != nil || g.copyOf(m) != nil || sameProcess(m, w)
	return positioned && !copied
}

// viewWithout returns the view in which witness committed a seqno, if that view provably did not contain m.
func (g *group) viewWithout(witness, m *model, seqno uint64) *sighting {
	views := lists.Where(witness.Sightings, func(s sighting) bool { return s.Primary && s.UUID == witness.UUID && s.Seqno <= seqno })
	if len(views) == 0 {
		return nil
	}
	view := &views[len(views)-1]
	if view.Seqno == seqno || slices.ContainsFunc(view.Members, m.is) {
		return nil
	}
	_, name := m.self()
	couldBeIt := func(p peer) bool {
		return name == "" && !p.isArbitrator() && !slices.ContainsFunc(g.nodes, func(o *model) bool { return o.is(p) })
	}
	if slices.ContainsFunc(view.Members, couldBeIt) {
		return nil
	}
	return view
}

// admittedOthersAfter reports whether members of a view later shared one with another node.
func (g *group) admittedOthersAfter(view *sighting) bool {
	isOld := func(p peer) bool { return slices.Contains(peerNames(view.Members), p.Name) }
	isNew := func(p peer) bool { return !isOld(p) && !p.isArbitrator() }
	return slices.ContainsFunc(analyze.Gather(g.nodes, func(m *model) []sighting { return m.Sightings }), func(s sighting) bool {
		return s.UUID == view.UUID && s.Seqno > view.Seqno && slices.ContainsFunc(s.Members, isOld) && slices.ContainsFunc(s.Members, isNew)
	})
}
