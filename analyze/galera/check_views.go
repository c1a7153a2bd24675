package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// checkQuorum reports a forced bootstrap and a shutdown without quorum.
func checkQuorum(g *group) (found check.Problems) {
	for _, m := range g.all {
		v, logged := m.View, m.Log.Bootstrapped
		marked := v != nil && v.Bootstrap
		switch {
		case marked && (m.Log.Restored || g.leftNobody(v)): // members that restore what they had saved leave the same mark
		case marked:
			found = append(found, check.New("LWG033", m.name(), m.at(v.BootstrapField.Span, "1"),
				"gvwstate.dat says that this primary component was made by hand (pc.bootstrap): %s. "+
					"If the other members were alive at that moment, there are two clusters with different data; the write sets decide, see the "+
					"findings on histories.", prose.Count(len(v.Members), "member")))
		case logged != nil:
			found = append(found, check.New("LWG033", m.name(), m.at(logged.Span, logged.Quote),
				"The error log says that a primary component was made by hand (pc.bootstrap)."))
		}
		if s := m.Log.LostQuorum; s != nil && m.clean() && m.Condition != inconsistent && !m.Arbitrator {
			found = append(found, check.New("LWG043", m.name(), m.at(s.Span, s.Quote),
				"The node lost quorum, refused writes, and was then shut down cleanly: grastate.dat has its position, and safe_to_bootstrap 0 "+
					"although nobody came after it."))
		}
	}
	return found
}

// leftNobody reports whether a view of several has every node that is known: nobody
// was left out when it became primary.
func (g *group) leftNobody(v *galera.ViewFile) bool {
	if slices.ContainsFunc(g.missing, func(p peer) bool { return !v.Has(p.UUID) }) {
		return false
	}
	return len(v.Members) > 1 && !slices.ContainsFunc(g.all, func(m *model) bool {
		own, _ := m.self()
		return !slices.ContainsFunc(v.Members, func(p galera.ViewMember) bool { return own.SameProcess(p.UUID) })
	})
}

// checkSavedView reports whether the cluster would restore its Primary Component by itself.
func checkSavedView(g *group) (found check.Problems) {
	r, ok := g.restorable()
	absent := g.waitsFor(r)
	if !ok && len(absent) == 0 {
		return found
	}
	text := prose.Join(names(r.Nodes)) + " died in one view and saved it. "
	at := r.Nodes[0].at(r.View.ViewIDField.Span, r.View.ViewIDField.Raw)
	if !ok {
		found = append(found, check.New("LWG031", "", at,
			"%s%s belongs to it too, and its own gvwstate.dat was not given. "+
				"As packages run it, an arbitrator cannot save that file and comes back as another member: started all together, the nodes "+
				"would wait for the old one for ever. Bootstrap instead, as the plan says.", text, prose.Join(absent)))
		return found
	}
	if slices.ContainsFunc(r.Nodes, unnumbered) {
		found = append(found, check.New("LWG031", "", at,
			"%sStarted all together as they are, these containers find each other and go on, but they do not know their positions: nobody "+
				"compares their data, and what one of them lacks it never gets. Start them as the plan says.", text))
		return found
	}
	text += "Started with the ordinary command, all of them, without any bootstrap, they find each other and restore the primary component. It takes every one of these members; with one missing they wait for ever."
	if slices.ContainsFunc(r.Nodes, func(m *model) bool { return !m.Arbitrator && m.State != nil && m.State.Seqno < 0 }) {
		text += " Give them their positions first, as the plan does: not every service asks InnoDB for them (Red Hat's own packages do not), and nodes that do not know them never repair what differs."
	}
	found = append(found, check.New("LWG031", "", at, "%s", text))
	return found
}
