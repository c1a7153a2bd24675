package galera

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// seqnoLimits are the positions of a server for which a plan holds. The hosts cannot compare their results, so a
// bootstrap has one seqno that its base must reach, and that no joiner may exceed. Galera would not notice a joiner that is
// ahead by one or two: the views of the new cluster take those seqnos, and no IST carries the joiner's transactions.
type seqnoLimits struct {
	atLeast    uint64
	atMost     uint64
	hasCeiling bool

	// needsServer says that only our numbers support the plan. The server must then confirm
	// them before the first start, even where that start would recover the position.
	needsServer bool

	// expectation is what the operator can compare the result with, where no limit applies.
	expectation string
}

func exactlyAt(seqno uint64) seqnoLimits {
	return seqnoLimits{atLeast: seqno, atMost: seqno, hasCeiling: true, needsServer: true}
}

// explanation returns a sentence for the step, "" without limits.
func (l seqnoLimits) explanation() string {
	switch {
	case l.expectation != "":
		return ". " + l.expectation
	case l.hasCeiling && l.atLeast > 0:
		return ". The step fails unless the server finds " + prose.Seqno(l.atLeast)
	case l.hasCeiling:
		return ". The step fails above " + prose.Seqno(l.atMost) + ", where this node could be the most advanced"
	}
	return prose.If(l.atLeast > 0, ". The step fails below %s, which this plan needs", prose.Seqno(l.atLeast))
}

// limitsOfJointStart has none: the members elect the most advanced of them by their own positions, so no result of a
// recovery changes the plan. If their positions differ, it names those that are exact.
func limitsOfJointStart(members []*model) seqnoLimits {
	exact := lists.Where(members, func(m *model) bool { return m.Span.Exact() })
	seqnos := lists.Distinct(exact, func(m *model) uint64 { return m.Span.Last() })
	if len(seqnos) < 2 {
		return seqnoLimits{}
	}

	results := lists.Map(seqnos, func(seqno uint64) string {
		nodes := lists.Where(exact, func(m *model) bool { return m.Span.Last() == seqno })
		return prose.Seqno(seqno) + " on " + prose.Join(names(nodes))
	})
	return seqnoLimits{expectation: "Expect " + strings.Join(results, "; ")}
}

func (g *group) limitsOfBase(base *model) seqnoLimits {
	hasRival := slices.ContainsFunc(g.usable(), func(m *model) bool { return g.isRival(m, base) })
	return seqnoLimits{atLeast: g.requiredSeqno(base), needsServer: hasRival}
}

// limitsOfJoiner has none beside a running base, whose files lag behind its server.
func (g *group) limitsOfJoiner(m, base *model) seqnoLimits {
	if base.isUp() {
		return seqnoLimits{}
	}
	return seqnoLimits{atMost: g.requiredSeqno(base), hasCeiling: true, needsServer: g.isRival(m, base)}
}

// isRival reports whether only positions show that a node is not ahead of the base.
func (g *group) isRival(m, base *model) bool {
	if m == base || m.UUID != base.UUID || g.conflict(m, base) {
		return false
	}

	// The provider's own files are a second witness if they show that the base outlived the node.
	if base.clean() {
		return !base.saysLast()
	}
	view := base.View
	if view == nil || !view.Complete {
		return true
	}
	hasOutlived := !g.inView(m, &view.View) && (m.View == nil || m.View.Seq < view.Seq)
	return !hasOutlived
}

// requiredSeqno returns the position that the server of the base has to reach.
func (g *group) requiredSeqno(base *model) uint64 {
	// These servers may find less than their data has. All other nodes then get an SST.
	switch {
	case base.mayRecoverTooLow():
		return uint64(max(base.Engine.Settled, 0))
	case base.positionMayLag() && base.needsRecovery():
		return uint64(base.Engine.Seqno)
	}

	seqno := base.Span.Floor.LastProven()
	for _, m := range g.usable() {
		if g.isConfirmedBehind(m, base) {
			seqno = max(seqno, m.Span.Last())
		}
	}
	return seqno
}

// isConfirmedBehind reports whether the range of the base overlaps the position of a node, and a step settles
// their order: it stops unless the server of the base commits enough of its prepared transactions.
func (g *group) isConfirmedBehind(m, base *model) bool {
	isComparable := m != base && m.Condition.usable() && m.hasKnownEnd()
	if !isComparable || !base.hasUndecidedCommits() || base.mayRecoverTooLow() {
		return false
	}

	// Members of one view have the same write set under each seqno.
	crashedTogether := m.UUID == base.UUID && provider.IsSameView(m.View, base.View) && g.relation(m, base).Diverge == 0
	overlaps := !base.Span.Floor.Covers(m.Span.Ceiling) && m.Span.Last() <= base.Span.Last()
	canConfirm := base.isOutsideCluster() && m.isOutsideCluster() && base.needsRecovery() && base.host().CanRunRecovery()
	return crashedTogether && overlaps && canConfirm
}

func (g *group) confirmationPremise(m, base *model) analyze.Premise {
	text := fmt.Sprintf("%s is not ahead: a step stops unless the server of %s recovers %s", m.name(), base.name(), prose.Seqno(g.requiredSeqno(base)))
	return analyze.InHistory.Of(m.name()).Standing(text, m.positionEvidence()...)
}
