package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// seqnoLimits are the positions of a server for which a plan holds. The hosts cannot compare their results, so a
// bootstrap has one seqno that its base must reach, and that no joiner may exceed. Galera would not notice a joiner that is
// ahead by one or two: the views of the new cluster take those seqnos, and no IST carries the joiner's transactions.
//
// Whatever the plan, a server also has to reach the floor of its own files: see recoveryFloor. That is the only limit of a
// joint start, whose members elect the most advanced of them.
type seqnoLimits struct {
	atLeast    uint64
	atMost     uint64
	hasCeiling bool
}

func exactlyAt(seqno uint64) seqnoLimits {
	return seqnoLimits{atLeast: seqno, atMost: seqno, hasCeiling: true}
}

// explanation returns a sentence for the step, "" without limits.
func (l seqnoLimits) explanation() string {
	switch {
	case l.hasCeiling && l.atLeast == l.atMost:
		return ". The step fails unless the server finds " + prose.Seqno(l.atLeast)
	case l.hasCeiling:
		return ". The step fails unless the server finds a seqno from " + prose.Number(l.atLeast) + " to " + prose.Number(l.atMost)
	}
	return prose.If(l.atLeast > 0, ". The step fails below %s", prose.Seqno(l.atLeast))
}

// recoveryFloor returns the lowest position that the server can find in the analyzed files. With a lower
// one it has opened other files, or lacks some. An IST from there would repeat write sets, or elect the wrong node.
func (m *model) recoveryFloor() uint64 {
	switch {
	// These servers may find less than their data has. No IST then starts from their position.
	case m.mayRecoverTooLow():
		return uint64(max(m.Engine.Settled, 0))
	case m.positionMayLag():
		return uint64(m.Engine.Seqno)

	// The error log can be ahead of a redo log that is flushed once a second.
	case m.Span.Because == "log" && m.flushesLate() && m.Engine.UUID == m.UUID:
		return uint64(max(m.Engine.Seqno, 0))
	}
	return m.Span.Floor.LastProven()
}

func (g *group) limitsOfBase(base *model) seqnoLimits {
	return seqnoLimits{atLeast: g.requiredSeqno(base)}
}

// limitsOfJoiner has no ceiling beside a running base, whose files lag behind its server.
func (g *group) limitsOfJoiner(base *model) seqnoLimits {
	if base.isUp() {
		return seqnoLimits{}
	}
	return seqnoLimits{atMost: g.requiredSeqno(base), hasCeiling: true}
}

// requiredSeqno returns the position that the server of the base has to reach.
func (g *group) requiredSeqno(base *model) uint64 {
	if base.mayRecoverTooLow() || base.positionMayLag() && base.needsRecovery() { // all other nodes then get an SST
		return base.recoveryFloor()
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
