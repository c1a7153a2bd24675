package galera

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// compareBranches counts the writes of a node that a base under another cluster UUID lacks: those of its own branch, and
// those of their common history.
func (g *group) compareBranches(m, base *model) plan.Comparison {
	if !isCountedAcross(m, base) { // uncountedWrites saves what its cache holds
		return uncountedFork(m, fmt.Sprintf("the writes in its own history %s that %s does not have", m.historyName(), base.name()))
	}

	crossing := m.Crossings[base]
	c := plan.Comparison{Relation: plan.Forked}
	if writes, _ := m.writesOfBranch(); crossing.isBranch && writes > 0 {
		c.Losses = append(c.Losses, g.cachedLoss(m, base, 1, writes))
	}

	switch {
	case crossing.hasCommonWrites():
	case crossing.isBranch:
		c.Losses = append(c.Losses, g.lossBeforeBranch(m, base))
	default:
		c.Losses = append(c.Losses, g.cachedLoss(m, base, uint64(crossing.ofBase.end)+1, crossing.missed()))
	}
	return c
}

// isCountedAcross reports whether the files show how many writes of a node a base under another UUID lacks.
func isCountedAcross(m, base *model) bool {
	c := m.Crossings[base]
	_, isCounted := m.writesOfBranch()
	return isCounted && (c.holder != nil || c.own != nil)
}

// cachedLoss returns the writes of the node's present history from a seqno on. extract compares only within one UUID, so it needs their range.
func (g *group) cachedLoss(m, base *model, first, writes uint64) analyze.Loss {
	last := m.Span.Floor.LastProven()
	loss := g.loss(m, base, first, last)
	loss.Uncounted = max(loss.Uncounted, loss.Entries-writes)
	loss.Select = seqnoFlags(first, last)
	loss.Unextractable = !m.cacheFits() || m.Cache.Tally(first, last).Data() == 0
	return loss
}

// lossBeforeBranch returns the writes that a branch has from the common history. Its founder has discarded them from its gcache.
func (g *group) lossBeforeBranch(m, base *model) analyze.Loss {
	c := m.Crossings[base]
	loss := analyze.Loss{Node: m.name(), Entries: c.missed(), Unextractable: true}
	loss.Text = fmt.Sprintf("%s from before its bootstrap, which no gcache of its history has", prose.Count(loss.Entries, "transaction"))

	// They count once: for a node that can still save them, or else for the first that has the most.
	for _, o := range g.usable() {
		other := o.Crossings[base]
		if o == m || !isCountedAcross(o, base) || other.own == nil || other.own.history != c.own.history {
			continue
		}

		isFurther := other.own.end > c.own.end || other.own.end == c.own.end && o.name() < m.name()
		isOnSameSide := o.UUID == m.UUID || m.Crossings[o].holder != nil || o.Crossings[m].holder != nil
		if isOnSameSide && (isFurther || !other.isBranch) {
			loss.Uncounted = max(loss.Uncounted, min(loss.Entries, other.missed()))
		}
	}
	return loss
}

// unsavedWarnings say what the commands that save the losses of a plan cannot save.
func (g *group) unsavedWarnings(base *model) (warnings []string) {
	others := lists.Where(g.usable(), func(m *model) bool { return m.UUID != base.UUID && !base.continues(m) })
	var counted, uncounted []string
	var transactions uint64
	for _, m := range others {
		switch c := m.Crossings[base]; {
		case c.hasCommonWrites():
		case c.isBranch && isCountedAcross(m, base):
			if loss := g.lossBeforeBranch(m, base); loss.Entries > loss.Uncounted {
				counted, transactions = append(counted, m.name()), transactions+loss.Entries-loss.Uncounted
			}
		case slices.ContainsFunc(uncountedWrites(g, m, base), func(l analyze.Loss) bool { return l.Select != "" }):
			uncounted = append(uncounted, m.name())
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
