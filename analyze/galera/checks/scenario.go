package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkScenario describes the course of the outage.
func checkScenario(g *state.Group) (found check.Problems) {
	s, ok := scenarioOf(g)
	if !ok {
		return found
	}
	evidence := analyze.Gather(g.All, (*state.Model).ConditionEvidence)
	text := s.Happened
	if s.Tassta != "" && tassta(g) {
		text += fmt.Sprintf(" The TASSTA documentation for two nodes and an arbitrator calls this scenario %q.", s.Tassta)
	}
	found = append(found, check.New("LWG036", "", evidence, "%s", text))
	return found
}

// A scenario is the course of an outage. The TASSTA documentation names some of
// them for two nodes (T.Lion and T.Brother) and an arbitrator.
type scenario struct {
	Tassta   string // its heading there, "" if it has none
	Happened string // with the names of these nodes
}

// tassta reports whether the cluster has two data nodes and an arbitrator.
func tassta(g *state.Group) bool {
	arbitrators, _ := g.Arbitrators()
	return len(g.Nodes) == 2 && len(g.Missing) == 0 && (len(arbitrators) > 0 || len(g.All) > len(g.Nodes))
}

// A past sorts the usable nodes by how they ended.
type past struct {
	Clean, Crashed []*state.Model
	Newest, Older  []*state.Model
}

func pastOf(g *state.Group) past {
	var p past
	for _, m := range g.Usable() {
		if g.CopyOf(m) != nil {
			continue
		}
		if m.Clean() {
			p.Clean = append(p.Clean, m)
		} else {
			p.Crashed = append(p.Crashed, m)
		}
		if slices.Contains(g.Verdict.MostRecent, m.Name()) {
			p.Newest = append(p.Newest, m)
		} else {
			p.Older = append(p.Older, m)
		}
	}
	return p
}

// scenarioOf tells the cases apart by who stopped, who crashed, and who of them
// is ahead.
func scenarioOf(g *state.Group) (scenario, bool) {
	if s, ok := splitScenario(g); ok {
		return s, true
	}
	p := pastOf(g)
	if !g.Verdict.Decided || len(p.Clean)+len(p.Crashed) < 2 {
		return scenario{}, false
	}
	w := g.Node(g.Verdict.Recommended)
	crashed, before := prose.Join(state.Names(p.Crashed)), disappeared(g, p)
	var s scenario
	tell := func(tassta, format string, args ...any) {
		s = scenario{tassta, fmt.Sprintf(format, args...)}
	}
	switch alone := withoutQuorum(g, p); {
	case len(p.Crashed) == 0:
		s = stoppedScenario(g, w, p)
	case alone != nil:
		tell("T.Brother and Arbitrator disappear", "%s crashed. %s lost quorum, refused writes, and was stopped later.", crashed, alone.Name())
	case len(p.Clean) == 0 && len(before) == 0:
		tell("All nodes went down without proper shutdown procedures", "All analyzed nodes crashed, so no grastate.dat has a seqno.")
	case len(p.Clean) == 0 && w.View != nil && w.View.Bootstrap:
		tell("", "%s went down. %s was forced Primary (pc.bootstrap), ran alone, and then crashed too.", prose.Join(state.Names(before)), w.Name())
	case len(p.Clean) == 0:
		tell("", "%s went down first. The others kept quorum, continued, and crashed later.", prose.Join(state.Names(before)))
	case slices.Contains(p.Crashed, w):
		tell("T.Lion or T.Brother is gracefully stopped", "%s stopped cleanly. The others continued and crashed later, so the "+
			"only seqno in a grastate.dat belongs to older data.", prose.Join(state.Names(p.Clean)))
	default:
		tell("T.Lion disappears from the cluster", "%s crashed. %s kept quorum, continued, and was "+
			"stopped cleanly.", crashed, prose.Join(state.Names(p.Newest)))
	}
	return s, true
}

// disappeared returns the nodes that crashed before the others did: the
// others saw a view without them.
func disappeared(g *state.Group, p past) []*state.Model {
	return lists.Where(p.Crashed, func(m *state.Model) bool { s, _ := g.GoneOn(m); return s != nil })
}

// stoppedScenario: all stopped cleanly, at once or with work between.
func stoppedScenario(g *state.Group, w *state.Model, p past) scenario {
	apart := uint64(0)
	for _, m := range p.Older {
		if g.Reach[m].Exact() {
			apart = max(apart, g.Itemise(w, g.Reach[m].Floor.FirstUnproven(), g.Reach[w].Floor.LastProven()).Data())
		}
	}
	if apart > 0 && w.Safe() {
		return scenario{"Both T.Brother and Arbitrator are gracefully stopped", fmt.Sprintf("%s stopped cleanly. "+
			"%s continued alone and was stopped last.", prose.Join(state.Names(p.Older)), w.Name())}
	}
	happened := fmt.Sprintf("All nodes stopped cleanly, %s last.", w.Name())
	if arbitrators, last := g.Arbitrators(); last {
		happened = fmt.Sprintf("All nodes stopped cleanly, %s last. %s was still running, so no node has "+
			"safe_to_bootstrap: 1.", w.Name(), prose.Join(arbitrators))
	}
	return scenario{"All nodes are gracefully stopped", happened}
}

// splitScenario: both sides of a split were made primary.
func splitScenario(g *state.Group) (scenario, bool) {
	list := g.Usable()
	for i, a := range list {
		for _, b := range list[i+1:] {
			if g.Relation(a, b).Fork() {
				return scenario{"", fmt.Sprintf("%s and %s accepted writes in two Primary Components at the same time.", a.Name(), b.Name())}, true
			}
		}
	}
	return scenario{}, false
}

// withoutQuorum returns a newest node that stopped cleanly and whose
// last view still has a node that crashed: it lost the quorum with it.
func withoutQuorum(g *state.Group, p past) *state.Model {
	for _, m := range p.Newest {
		if !m.Clean() {
			continue
		}
		if m.Log.LostQuorum != nil {
			return m
		}
		v := m.LastView()
		if v == nil || len(v.Members) < 2 || m.Log.LeftPrimary {
			continue
		}
		for _, o := range p.Crashed {
			if slices.ContainsFunc(v.Members, o.Is) {
				return m
			}
		}
	}
	return nil
}
