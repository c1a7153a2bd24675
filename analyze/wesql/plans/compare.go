package plans

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// compareLogs compares the log of m with that of base, which the plan keeps up to entry last.
func compareLogs(g *state.Group, m, base *ondisk.Model, last uint64) plan.Comparison {
	lost := func(first uint64, why string) []analyze.Loss {
		end := m.Log.Index
		return []analyze.Loss{{Node: m.Name, Entries: end - first + 1, From: first, To: end, Text: prose.Range("entry", first, end) + why}}
	}
	switch f := g.Fork(m, base); {
	case g.MayHaveForked(m, base):
		text := "any entries of a separate leader, which cannot be counted because the logs do not overlap"
		return plan.Comparison{Relation: plan.Forked, Losses: []analyze.Loss{{Node: m.Name, Text: text}}}
	case f == nil && m.Log.Index > last && (!base.Node.Observed.Serves() || m.Forced()): // the end of a log that still grows is a lower bound
		return plan.Comparison{Relation: plan.Ahead, Losses: lost(last+1, ", which only this node has")}
	case f == nil, g.Loser(m, base, f) == m, f.Index > m.Log.Index: // entries that lose an election were never committed
		return plan.Ancestor(sharedHistory(g, m, base))
	default:
		return plan.Comparison{Relation: plan.Forked, Losses: lost(f.Index, ", written by a separate leader; they remain in the original directory")}
	}
}

// compareArchive is compareLogs for an object store.
func compareArchive(g *state.Group, store, base *ondisk.Model, last uint64) plan.Comparison {
	switch {
	case g.Fork(store, base) != nil:
		return plan.Comparison{Relation: plan.Forked}
	case store.Position().Index > last:
		return plan.Comparison{Relation: plan.Ahead}
	}
	return plan.Ancestor(sharedHistory(g, store, base))
}

// missingLog returns the doubt about a server without a log, "" if it has one.
func missingLog(m *ondisk.Model) string {
	return prose.If(len(m.Chain) == 0, "the log of %s is missing", m.Name)
}
