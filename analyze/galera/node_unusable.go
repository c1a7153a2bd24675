package galera

import "github.com/lastwrite/lastwrite/analyze/internal/provider"

// hadOwnData reports whether an unusable node was a member with a database. A joiner whose
// SST failed has only received write sets, and its grastate.dat names no history.
func (m *model) hadOwnData() bool {
	if m.Condition == incomplete {
		return m.SST == "" && provider.HasHistory(m.State)
	}
	return m.Condition == inconsistent || m.Condition == backwards
}

// lastShownSeqno returns the highest seqno that the files of an unusable node show, also after a gap in its redo log.
func (m *model) lastShownSeqno() (seqno uint64, known bool) {
	switch _, stated, ok := m.SavedPosition(); {
	case m.Condition == inconsistent && m.Span.Exact():
		return m.Span.Floor.LastProven(), true
	case ok && m.View == nil:
		return uint64(stated), true
	case m.cacheFits() && m.Cache.Received() > 0:
		return max(m.Cache.Received(), m.lastLoggedSeqno()), true
	}
	return m.lastLoggedSeqno(), false
}

// lastLoggedSeqno returns the highest seqno that InnoDB's files show as committed, 0 if they show none.
func (m *model) lastLoggedSeqno() uint64 {
	var seqno int64
	if m.Engine.UUID == m.UUID {
		seqno = max(seqno, m.Engine.Seqno)
	}
	if m.Engine.Beyond != nil {
		seqno = max(seqno, m.Engine.Beyond.Seqno)
	}
	return uint64(seqno)
}

// hasProvenEnd reports whether a node cannot have committed more than lastShownSeqno.
func (m *model) hasProvenEnd() bool { return m.Span.Ceiling.IsProven() || m.hasCompleteCache() }
