package checks

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// checkQuorum reports a forced bootstrap and a shutdown without quorum.
func checkQuorum(g *state.Group) (found check.Problems) {
	for _, m := range g.All {
		v, logged := m.View, m.Log.Bootstrapped
		marked := v != nil && v.Bootstrap
		switch {
		case marked && (wasRestored(g, v) || leftNobody(g, v)): // members that restore what they had saved leave the same mark
		case marked:
			found = append(found, unlessReunited(g, m, check.New("LWG033", m.Name(), m.At(v.BootstrapField.Span, "1"),
				"According to gvwstate.dat, this Primary Component (%s) was forced with pc.bootstrap, or restored after a crash of all members. "+
					"If the other members were running at that time, there are two clusters with different data; "+
					"see the findings on diverged write sets.", prose.Count(len(v.Members), "member"))))
		case logged != nil:
			found = append(found, unlessReunited(g, m, check.New("LWG033", m.Name(), m.At(logged.Span, logged.Quote),
				"According to the error log, a Primary Component was forced with pc.bootstrap.")))
		}
		if s := m.Log.LostQuorum; s != nil && m.Clean() && m.Condition != state.Inconsistent && !m.Arbitrator {
			found = append(found, check.New("LWG043", m.Name(), m.At(s.Span, s.Quote),
				"The node lost quorum, refused writes, and was then shut down cleanly. "+
					"grastate.dat has its position, and safe_to_bootstrap is 0 although no node ran after it."))
		}
	}
	return found
}

// unlessReunited settles a forced Primary Component if the node's log has a later view with all members. No second cluster remained then.
func unlessReunited(g *state.Group, m *state.Model, p check.Problem) check.Problem {
	hasAll := func(v ondisk.Sighting) bool {
		isAbsent := func(o *state.Model) bool { return !slices.ContainsFunc(v.Members, o.Is) }
		return m.Log.Precedes(m.Log.Bootstrapped.Span, v.Source) && !slices.ContainsFunc(g.All, isAbsent)
	}

	isReunited := m.Log.Bootstrapped != nil && len(g.Missing) == 0 && len(g.All) > 1 && slices.ContainsFunc(m.Log.Views, hasAll)
	p.Settle(analyze.PastEvent{Kind: analyze.Trouble, Node: m.Node, EndedBy: prose.If(isReunited, "All members have joined it since.")})
	return p
}

// wasRestored reports whether the error log or the journal of any member of a view shows that it formed by itself.
func wasRestored(g *state.Group, v *galera.ViewFile) bool {
	return slices.ContainsFunc(g.All, func(m *state.Model) bool {
		isMember := m.View != nil && m.View.Seq == v.Seq && m.View.Representative == v.Representative
		return isMember && (m.Log.Restored || m.Node.Observed.HasRestoredView())
	})
}

// leftNobody reports whether a view of several has every node that is known: nobody
// was left out when it became primary.
func leftNobody(g *state.Group, v *galera.ViewFile) bool {
	if slices.ContainsFunc(g.Missing, func(p ondisk.Peer) bool { return !v.Has(p.UUID) }) {
		return false
	}
	return len(v.Members) > 1 && !slices.ContainsFunc(g.All, func(m *state.Model) bool {
		own, _ := m.Self()
		return !slices.ContainsFunc(v.Members, func(p galera.ViewMember) bool { return own.SameProcess(p.UUID) })
	})
}

// checkSavedView reports whether the cluster would restore its Primary Component by itself.
func checkSavedView(g *state.Group) (found check.Problems) {
	r, ok := g.Restorable()
	absent := g.WaitsFor(r)
	if !ok && len(absent) == 0 {
		return found
	}
	text := prose.Join(state.Names(r.Nodes)) + " crashed as members of the same Primary Component. "
	at := r.Nodes[0].At(r.View.ViewIDField.Span, r.View.ViewIDField.Raw)
	if !ok {
		found = append(found, check.New("LWG031", "", at,
			"%s%s was a member too, but its gvwstate.dat was not provided. A packaged arbitrator cannot save that file and returns with a new identity, "+
				"so the nodes would wait for the old one indefinitely. Bootstrap instead, as in the plan.", text, prose.Join(absent)))
		return found
	}
	if slices.ContainsFunc(r.Nodes, state.Unnumbered) {
		found = append(found, check.New("LWG031", "", at,
			"%sIf these containers are started unchanged, they restore the cluster without knowing their positions. "+
				"Their data is not compared, and a node that is behind never catches up. Start them as in the plan.", text))
		return found
	}
	text += "If all of them are started normally, without a bootstrap, they restore it. If one is missing, the others wait indefinitely."
	if slices.ContainsFunc(r.Nodes, func(m *state.Model) bool { return !m.Arbitrator && provider.LacksSeqno(m.State) }) {
		text += " Follow the plan: some services, such as Red Hat's, do not recover the position from InnoDB, and a node without a position never catches up."
	}
	found = append(found, check.New("LWG031", "", at, "%s", text))
	return found
}
