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
			case m.UUID != w.UUID && slices.ContainsFunc(g.usable(), func(o *model) bool { return g.hasLongerCache(o, m) }):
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

// hasLongerCache reports whether the cache of o continues that of m, so that one command saves both.
// Of two that end at the same seqno, the first by name counts.
func (g *group) hasLongerCache(o, m *model) bool {
	if o == m || o.UUID != m.UUID || !o.cacheFits() || g.relation(o, m).Diverge > 0 {
		return false
	}
	return o.Cache.received() > m.Cache.received() || o.Cache.received() == m.Cache.received() && o.name() < m.name()
}
