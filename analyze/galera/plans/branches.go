package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// compareBranches counts the writes of a node that a base under another cluster UUID lacks: those of its own branch, and
// those of their common history.
func compareBranches(g *state.Group, m, base *state.Model) plan.Comparison {
	if !isCountedAcross(m, base) { // uncountedWrites saves what its cache holds
		return uncountedFork(m, fmt.Sprintf("the writes in its own history %s that %s does not have", m.HistoryName(), base.Name()))
	}

	crossing := m.Crossings[base]
	c := plan.Comparison{Relation: plan.Forked}
	if writes, _ := m.WritesOfBranch(); crossing.IsBranch && writes > 0 {
		c.Losses = append(c.Losses, cachedLoss(g, m, base, 1, writes))
	}

	switch {
	case crossing.HasCommonWrites():
	case crossing.IsBranch:
		c.Losses = append(c.Losses, lossBeforeBranch(g, m, base))
	default:
		c.Losses = append(c.Losses, cachedLoss(g, m, base, uint64(crossing.OfBase.End)+1, crossing.Missed()))
	}
	return c
}

// isCountedAcross reports whether the files show how many writes of a node a base under another UUID lacks.
func isCountedAcross(m, base *state.Model) bool {
	c := m.Crossings[base]
	_, isCounted := m.WritesOfBranch()
	return isCounted && (c.Holder != nil || c.Own != nil)
}

// cachedLoss returns the writes of the node's present history from a seqno on. extract compares only within one UUID, so it needs their range.
func cachedLoss(g *state.Group, m, base *state.Model, first, writes uint64) analyze.Loss {
	last := m.Span.Floor.LastProven()
	loss := loss(g, m, base, first, last)
	loss.Uncounted = max(loss.Uncounted, loss.Entries-writes)
	loss.Select = state.SeqnoFlags(first, last)
	loss.Unextractable = !m.CacheFits() || m.Cache.Tally(first, last).Data() == 0
	return loss
}

// lossBeforeBranch returns the writes that a branch has from the common history. Its founder has discarded them from its gcache.
func lossBeforeBranch(g *state.Group, m, base *state.Model) analyze.Loss {
	c := m.Crossings[base]
	loss := analyze.Loss{Node: m.Name(), Entries: c.Missed(), Unextractable: true}
	loss.Text = fmt.Sprintf("%s from before its bootstrap, which no gcache of its history has", prose.Count(loss.Entries, "transaction"))

	// They count once: for a node that can still save them, or else for the first that has the most.
	for _, o := range g.Usable() {
		other := o.Crossings[base]
		if o == m || !isCountedAcross(o, base) || other.Own == nil || other.Own.History != c.Own.History {
			continue
		}

		isFurther := other.Own.End > c.Own.End || other.Own.End == c.Own.End && o.Name() < m.Name()
		isOnSameSide := o.UUID == m.UUID || m.Crossings[o].Holder != nil || o.Crossings[m].Holder != nil
		if isOnSameSide && (isFurther || !other.IsBranch) {
			loss.Uncounted = max(loss.Uncounted, min(loss.Entries, other.Missed()))
		}
	}
	return loss
}

// unsavedWarnings say what the commands that save the losses of a plan cannot save.
func unsavedWarnings(g *state.Group, base *state.Model) (warnings []string) {
	others := lists.Where(g.Usable(), func(m *state.Model) bool { return m.UUID != base.UUID && !base.Continues(m) })
	var counted, uncounted []string
	var transactions uint64
	for _, m := range others {
		switch c := m.Crossings[base]; {
		case c.HasCommonWrites():
		case c.IsBranch && isCountedAcross(m, base):
			if loss := lossBeforeBranch(g, m, base); loss.Entries > loss.Uncounted {
				counted, transactions = append(counted, m.Name()), transactions+loss.Entries-loss.Uncounted
			}
		case slices.ContainsFunc(uncountedWrites(g, m, base), func(l analyze.Loss) bool { return l.Select != "" }):
			uncounted = append(uncounted, m.Name())
		}
	}

	const remedy = "Only the tables have them: save those with lastwrite dump."
	if len(counted) > 0 {
		warnings = append(warnings, fmt.Sprintf("extract cannot save %s of %s from before the bootstrap. %s",
			prose.Count(transactions, "transaction"), prose.Join(counted), remedy))
	}
	if len(uncounted) > 0 {
		warnings = append(warnings, fmt.Sprintf("extract saves only what the gcache of %s has, and no writes from an earlier cluster UUID. %s",
			prose.Join(uncounted), remedy))
	}
	return warnings
}
