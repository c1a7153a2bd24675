package galera

// hasLoggedSince reports whether the node's logs have all that it did from a seqno up to its position.
func (m *model) hasLoggedSince(seqno uint64) bool {
	return m.Log.Spans(m.UUID, int64(seqno), int64(m.Span.Floor.LastProven()))
}

// hasLoggedItsEnd reports whether the logs of a node that shut down cleanly have its last view and that shutdown.
// A position before its last one shows that they do not begin with a later start.
func (m *model) hasLoggedItsEnd() bool {
	last := m.Span.Floor.LastProven()
	hasLastView := len(m.Log.Views) > 0 && m.Log.Views[len(m.Log.Views)-1].Seqno == last
	return m.Log.Covers(m.UUID, last) || hasLastView && m.hasLoggedSince(last)
}

// hasLoggedRunsWithoutGalera reports whether the logs show such a run, or begin before the node last left its cluster.
func (m *model) hasLoggedRunsWithoutGalera() bool {
	last := m.Span.Floor.LastProven()
	isLogged := m.Log.Unreplicated != nil || m.Log.Upgraded != nil

	// The log of a crashed server does not state its last position.
	mustReach := int64(0)
	if m.clean() {
		mustReach = int64(last)
	}
	return isLogged || m.Log.Spans(m.UUID, int64(last), mustReach)
}
