package state

import (
	"cmp"
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// continueFromGap judges the node again, as the server will see it.
func (m *Model) continueFromGap() {
	m.WithGap = m.Engine
	atGap := *m.Engine
	atGap.Beyond = nil
	atGap.Doubts = nil
	atGap.Exact = true
	m.Engine = &atGap
	m.Judge()
}

// AdmitRedoGap makes one node with a gap in its redo log usable, if it is consistent there and the cluster
// has no better way: it is the operator's choice, or it is ahead of every usable node and no replay reaches it.
// It reports whether the cluster has to be judged again.
func (g *Group) AdmitRedoGap(ctx context.Context) (bool, error) {
	if len(g.Up) > 0 {
		return false, nil
	}
	isChosen := func(m *Model) bool { return m.Name() == g.Options.Choose }
	candidates := lists.Where(g.Nodes, func(m *Model) bool {
		return m.Condition == Backwards && !m.Stuck() && (isChosen(m) || g.needsDataOf(m))
	})
	slices.SortStableFunc(candidates, func(a, b *Model) int { return cmp.Compare(b.Engine.Seqno, a.Engine.Seqno) })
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
func (g *Group) needsDataOf(m *Model) bool {
	if g.RollForward != nil && g.RollForward.IsOffered() {
		return false
	}
	return !slices.ContainsFunc(g.Usable(), func(o *Model) bool {
		mayReach := !o.Span.Exact() || int64(o.Span.Floor.LastProven()) >= m.Engine.Seqno
		return o.UUID == m.UUID && !o.Stuck() && mayReach
	})
}
