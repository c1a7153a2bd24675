package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
)

// HadOwnData reports whether an unusable node was a member with a database. A joiner whose
// SST failed has only received write sets, and its grastate.dat names no history.
func (m *Model) HadOwnData() bool {
	if m.Condition == Incomplete {
		return m.SST == "" && provider.HasHistory(m.State)
	}
	return m.Condition == Inconsistent || m.Condition == Backwards
}

// LastShownSeqno returns the highest seqno that the files of an unusable node show, also after a gap in its redo log.
func (m *Model) LastShownSeqno() (seqno uint64, known bool) {
	switch _, stated, ok := m.SavedPosition(); {
	case m.Condition == Inconsistent && m.Span.Exact():
		return m.Span.Floor.LastProven(), true
	case ok && m.View == nil:
		return uint64(stated), true
	case m.CacheFits() && m.Cache.Received() > 0:
		return max(m.Cache.Received(), m.LastLoggedSeqno()), true
	}
	return m.LastLoggedSeqno(), false
}

// LastLoggedSeqno returns the highest seqno that InnoDB's files show as committed, 0 if they show none.
func (m *Model) LastLoggedSeqno() uint64 {
	var seqno int64
	if m.Engine.UUID == m.UUID {
		seqno = max(seqno, m.Engine.Seqno)
	}
	if m.Engine.Beyond != nil {
		seqno = max(seqno, m.Engine.Beyond.Seqno)
	}
	return uint64(seqno)
}

// HasProvenEnd reports whether a node cannot have committed more than lastShownSeqno.
func (m *Model) HasProvenEnd() bool { return m.Span.Ceiling.IsProven() || m.hasCompleteCache() }

// IsUnable reports whether the server of a node is known not to start, for a cause that no recovery removes.
func (g *Comparison) IsUnable(m *Model) bool {
	// A node in another condition may have failed on what the steps repair.
	failsOnHost := m.Condition == Sound && slices.Contains(g.Failing, m.Name())
	return g.IsLost(m) || m.hasFullDisk() || failsOnHost
}

// IsLost reports whether the operator has declared the host of a provided node lost. A server that was seen running refutes that.
func (g *Comparison) IsLost(m *Model) bool {
	if len(g.Options.Lost) == 0 || !m.IsDown() || m.Host().Together() {
		return false
	}
	if slices.Contains(g.Options.Lost, m.Name()) {
		return true
	}

	view := g.NewestView()
	return view != nil && slices.ContainsFunc(view.Members, func(p ondisk.Peer) bool { return m.Is(p) && g.declaredLost(p) })
}
