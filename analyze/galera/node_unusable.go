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

// lastPossibleSeqno returns an upper bound of what an unusable node has committed.
func (m *model) lastPossibleSeqno() (seqno uint64, known bool) {
	switch _, stated, ok := m.claims(); {
	case m.Condition == inconsistent && m.Span.Exact():
		return m.Span.Lower, true
	case ok && m.View == nil:
		return uint64(stated), true
	case m.cacheFits() && m.Cache.received() > 0:
		return m.Cache.received(), true
	}
	return 0, false
}
