package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
)

// uncountedWrites returns what the cache of a discarded node may hold and no loss counts, so that
// the plan names the command that saves it.
func uncountedWrites(g *state.Group, m, base *state.Model) []analyze.Loss {
	if !m.CacheFits() || base.Continues(m) || !m.Condition.Usable() && compareUnusable(g, m, base).Relation == plan.Contained {
		return nil
	}
	switch end := m.Cache.Received(); {
	case m.UUID != base.UUID && isCountedAcross(m, base):
	case m.UUID != base.UUID && slices.ContainsFunc(g.Usable(), func(o *state.Model) bool { return hasLongerCache(g, o, m) }):
	case m.UUID != base.UUID && m.Cache.Tally(1, end).Data() > 0: // seqnos of two histories do not compare
		return []analyze.Loss{{Node: m.Name(), Select: "--from 1"}}
	case m.UUID != base.UUID || !base.Span.Known:
	case !m.Condition.Usable(), !m.Span.Exact() && m.Cache.Tally(base.Span.Floor.FirstUnproven(), end).Data() > 0:
		return []analyze.Loss{{Node: m.Name()}}
	}
	return nil
}

// hasLongerCache reports whether the cache of o continues that of m, so that one command saves both.
// Of two that end at the same seqno, the first by name counts.
func hasLongerCache(g *state.Group, o, m *state.Model) bool {
	if o == m || o.UUID != m.UUID || !o.CacheFits() || g.Relation(o, m).Diverge > 0 {
		return false
	}
	return o.Cache.Received() > m.Cache.Received() || o.Cache.Received() == m.Cache.Received() && o.Name() < m.Name()
}
