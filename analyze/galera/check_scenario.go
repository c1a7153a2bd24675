package galera

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkScenario describes the course of the outage.
func checkScenario(g *group) (found check.Problems) {
	s, ok := g.scenario()
	if !ok {
		return found
	}
	evidence := analyze.Gather(g.all, (*model).conditionEvidence)
	text := s.Happened
	if s.Tassta != "" && g.tassta() {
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
func (g *group) tassta() bool {
	arbitrators, _ := g.arbitrators()
	return len(g.nodes) == 2 && len(g.missing) == 0 && (len(arbitrators) > 0 || len(g.all) > len(g.nodes))
}

// A past sorts the usable nodes by how they ended.
type past struct {
	Clean, Crashed []*model
	Newest, Older  []*model
}

func (g *group) past() past {
	var p past
	for _, m := range g.usable() {
		if g.copyOf(m) != nil {
			continue
		}
		if m.clean() {
			p.Clean = append(p.Clean, m)
		} else {
			p.Crashed = append(p.Crashed, m)
		}
		if slices.Contains(g.verdict.MostRecent, m.name()) {
			p.Newest = append(p.Newest, m)
		} else {
			p.Older = append(p.Older, m)
		}
	}
	return p
}

// scenario tells the cases apart by who stopped, who crashed, and who of them
// is ahead.
func (g *group) scenario() (scenario, bool) {
	if s, ok := g.splitScenario(); ok {
		return s, true
	}
	p := g.past()
	if !g.verdict.Decided || len(p.Clean)+len(p.Crashed) < 2 {
		return scenario{}, false
	}
	w := g.node(g.verdict.Recommended)
	crashed, before := prose.Join(names(p.Crashed)), g.disappeared(p)
	var s scenario
	tell := func(tassta, format string, args ...any) {
		s = scenario{tassta, fmt.Sprintf(format, args...)}
	}
	switch alone := g.withoutQuorum(p); {
	case len(p.Crashed) == 0:
		s = g.stoppedScenario(w, p)
	case alone != nil:
		tell("T.Brother and Arbitrator disappear", "%s crashed. %s lost quorum, refused writes, and was stopped later.", crashed, alone.name())
	case len(p.Clean) == 0 && len(before) == 0:
		tell("All nodes went down without proper shutdown procedures", "All analyzed nodes crashed, so no grastate.dat has a seqno.")
	case len(p.Clean) == 0 && w.View != nil && w.View.Bootstrap:
		tell("", "%s went down. %s was forced Primary (pc.bootstrap), ran alone, and then crashed too.", prose.Join(names(before)), w.name())
	case len(p.Clean) == 0:
		tell("", "%s went down first. The others kept quorum, continued, and crashed later.", prose.Join(names(before)))
	case slices.Contains(p.Crashed, w):
		tell("T.Lion or T.Brother is gracefully stopped", "%s stopped cleanly. The others continued and crashed later, so the "+
			"only seqno in a grastate.dat belongs to older data.", prose.Join(names(p.Clean)))
	default:
		tell("T.Lion disappears from the cluster", "%s crashed. %s kept quorum, continued, and was "+
			"stopped cleanly.", crashed, prose.Join(names(p.Newest)))
	}
	return s, true
}

// disappeared returns the nodes that crashed before the others did: the
// others saw a view without them.
func (g *group) disappeared(p past) []*model {
	return lists.Where(p.Crashed, func(m *model) bool { s, _ := g.goneOn(m); return s != nil })
}

// stoppedScenario: all stopped cleanly, at once or with work between.
func (g *group) stoppedScenario(w *model, p past) scenario {
	apart := uint64(0)
	for _, m := range p.Older {
		if g.reach[m].Exact() {
			apart = max(apart, g.itemise(w, g.reach[m].Floor.FirstUnproven(), g.reach[w].Floor.LastProven()).Data())
		}
	}
	if apart > 0 && w.safe() {
		return scenario{"Both T.Brother and Arbitrator are gracefully stopped", fmt.Sprintf("%s stopped cleanly. "+
			"%s continued alone and was stopped last.", prose.Join(names(p.Older)), w.name())}
	}
	happened := fmt.Sprintf("All nodes stopped cleanly, %s last.", w.name())
	if arbitrators, last := g.arbitrators(); last {
		happened = fmt.Sprintf("All nodes stopped cleanly, %s last. %s was still running, so no node has "+
			"safe_to_bootstrap: 1.", w.name(), prose.Join(arbitrators))
	}
	return scenario{"All nodes are gracefully stopped", happened}
}

// splitScenario: both sides of a split were made primary.
func (g *group) splitScenario() (scenario, bool) {
	list := g.usable()
	for i, a := range list {
		for _, b := range list[i+1:] {
			if g.relation(a, b).fork() {
				return scenario{"", fmt.Sprintf("%s and %s accepted writes in two Primary Components at the same time.", a.name(), b.name())}, true
			}
		}
	}
	return scenario{}, false
}

// withoutQuorum returns a newest node that stopped cleanly and whose
// last view still has a node that crashed: it lost the quorum with it.
func (g *group) withoutQuorum(p past) *model {
	for _, m := range p.Newest {
		if !m.clean() {
			continue
		}
		if m.Log.LostQuorum != nil {
			return m
		}
		v := m.lastView()
		if v == nil || len(v.Members) < 2 || m.Log.LeftPrimary {
			continue
		}
		for _, o := range p.Crashed {
			if slices.ContainsFunc(v.Members, o.is) {
				return m
			}
		}
	}
	return nil
}
