package plans

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/prose"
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
func recoveryFloor(m *state.Model) uint64 {
	switch {
	// These servers may find less than their data has. No IST then starts from their position.
	case m.MayRecoverTooLow():
		return uint64(max(m.Engine.Settled, 0))
	case m.PositionMayLag():
		return uint64(m.Engine.Seqno)

	// The error log can be ahead of a redo log that is flushed once a second.
	case m.Span.Because == "log" && m.FlushesLate() && m.Engine.UUID == m.UUID:
		return uint64(max(m.Engine.Seqno, 0))
	}
	return m.Span.Floor.LastProven()
}

func limitsOfBase(g *state.Group, base *state.Model) seqnoLimits {
	return seqnoLimits{atLeast: requiredSeqno(g, base)}
}

// limitsOfJoiner has no ceiling beside a running base, whose files lag behind its server.
func limitsOfJoiner(g *state.Group, base *state.Model) seqnoLimits {
	if base.IsUp() {
		return seqnoLimits{}
	}
	return seqnoLimits{atMost: requiredSeqno(g, base), hasCeiling: true}
}

// requiredSeqno returns the position that the server of the base has to reach.
func requiredSeqno(g *state.Group, base *state.Model) uint64 {
	if base.MayRecoverTooLow() || base.PositionMayLag() && needsRecovery(base) { // all other nodes then get an SST
		return recoveryFloor(base)
	}

	seqno := base.Span.Floor.LastProven()
	for _, m := range g.Usable() {
		if isConfirmedBehind(g, m, base) {
			seqno = max(seqno, m.Span.Last())
		}
	}
	return seqno
}

// isConfirmedBehind reports whether the range of the base overlaps the position of a node, and a step settles
// their order: it stops unless the server of the base commits enough of its prepared transactions.
func isConfirmedBehind(g *state.Group, m, base *state.Model) bool {
	isComparable := m != base && m.Condition.Usable() && m.HasKnownEnd()
	if !isComparable || !base.HasUndecidedCommits() || base.MayRecoverTooLow() {
		return false
	}

	// Members of one view have the same write set under each seqno.
	crashedTogether := m.UUID == base.UUID && provider.IsSameView(m.View, base.View) && g.Relation(m, base).Diverge == 0
	overlaps := !base.Span.Floor.Covers(m.Span.Ceiling) && m.Span.Last() <= base.Span.Last()
	canConfirm := base.IsOutsideCluster() && m.IsOutsideCluster() && needsRecovery(base) && base.Host().CanRunRecovery()
	return crashedTogether && overlaps && canConfirm
}

func confirmationPremise(g *state.Group, m, base *state.Model) analyze.Premise {
	text := fmt.Sprintf("%s is not ahead: a step stops unless the server of %s recovers %s", m.Name(), base.Name(), prose.Seqno(requiredSeqno(g, base)))
	return analyze.InHistory.Of(m.Name()).Standing(text, m.PositionEvidence()...)
}
