package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// withUncounted lists in each plan the discarded nodes whose caches may hold transactions that
// no loss counts, so that the plan names the command that saves them.
func (g *group) withUncounted(plans []analyze.Plan) []analyze.Plan {
	for i := range plans {
		p := &plans[i]
		w := g.node(p.Base)
		if w == nil || p.Replay != nil || !slices.Contains(p.Proof.Kept, p.Base) {
			continue
		}
		for _, m := range g.nodes {
			hadData := m.Condition.usable() || m.hadOwnData()
			if !hadData || !m.cacheFits() || !slices.Contains(p.Proof.Discarded, m.name()) {
				continue
			}
			switch end := m.Cache.received(); {
			case m.UUID != w.UUID && m.Cache.tally(1, end).data() > 0: // seqnos of two histories do not compare
				p.Uncounted = append(p.Uncounted, analyze.Loss{Node: m.name(), Select: "--from 1"})
			case m.UUID != w.UUID || !w.Span.Known:
			case m.hadOwnData() && !g.hasAllWritesOf(w, m), m.Condition.usable() && !m.Span.Exact() && m.Cache.tally(w.Span.Lower+1, end).data() > 0:
				p.Uncounted = append(p.Uncounted, analyze.Loss{Node: m.name()})
			}
		}
	}
	return plans
}
