package galera

import (
	"cmp"
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// admitRedoGap makes one node with a gap in its redo log usable, if it is consistent there and the cluster
// has no better way: it is the operator's choice, or it is ahead of every usable node and no replay reaches it.
// It reports whether the cluster has to be judged again.
func (g *group) admitRedoGap(ctx context.Context) (bool, error) {
	if len(g.up) > 0 {
		return false, nil
	}
	isChosen := func(m *model) bool { return m.name() == g.options.Choose }
	candidates := lists.Where(g.nodes, func(m *model) bool {
		return m.Condition == backwards && !m.stuck() && (isChosen(m) || g.needsDataOf(m))
	})
	slices.SortStableFunc(candidates, func(a, b *model) int { return cmp.Compare(b.Engine.Seqno, a.Engine.Seqno) })
	if slices.ContainsFunc(candidates, isChosen) {
		candidates = lists.Where(candidates, isChosen)
	}
	for _, m := range candidates {
		if m.Late != nil {
			if err := m.Late.ScanGap(ctx); err != nil {
				return false, err
			}
		}
		if m.Engine.IsConsistentAtGap() {
			m.continueFromGap()
			return true, nil
		}
	}
	return false, nil
}

// needsDataOf reports whether a node has transactions before its gap that no plan would get from another one.
func (g *group) needsDataOf(m *model) bool {
	if g.rollForward != nil && g.rollForward.isOffered() {
		return false
	}
	return !slices.ContainsFunc(g.usable(), func(o *model) bool {
		mayReach := !o.Span.Exact() || int64(o.Span.Floor.LastProven()) >= m.Engine.Seqno
		return o.UUID == m.UUID && !o.stuck() && mayReach
	})
}
