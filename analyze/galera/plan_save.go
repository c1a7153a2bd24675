package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
)

// uncountedWrites returns what the cache of a discarded node may hold and no loss counts, so that
// the plan names the command that saves it.
func uncountedWrites(g *group, m, base *model) []analyze.Loss {
	if !m.cacheFits() || base.continues(m) || !m.Condition.usable() && compareUnusable(g, m, base).Relation == plan.Contained {
		return nil
	}
	switch end := m.Cache.Received(); {
	case m.UUID != base.UUID && isCountedAcross(m, base):
	case m.UUID != base.UUID && slices.ContainsFunc(g.usable(), func(o *model) bool { return g.hasLongerCache(o, m) }):
	case m.UUID != base.UUID && m.Cache.Tally(1, end).Data() > 0: // seqnos of two histories do not compare
		return []analyze.Loss{{Node: m.name(), Select: "--from 1"}}
	case m.UUID != base.UUID || !base.Span.Known:
	case !m.Condition.usable(), !m.Span.Exact() && m.Cache.Tally(base.Span.Floor.FirstUnproven(), end).Data() > 0:
		return []analyze.Loss{{Node: m.name()}}
	}
	return nil
}

// hasLongerCache reports whether the cache of o continues that of m, so that one command saves both.
// Of two that end at the same seqno, the first by name counts.
func (g *group) hasLongerCache(o, m *model) bool {
	if o == m || o.UUID != m.UUID || !o.cacheFits() || g.relation(o, m).Diverge > 0 {
		return false
	}
	return o.Cache.Received() > m.Cache.Received() || o.Cache.Received() == m.Cache.Received() && o.name() < m.name()
}
