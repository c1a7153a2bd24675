package state

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// hasLoggedSince reports whether the node's logs have all that it did from a seqno up to its position.
func (m *Model) hasLoggedSince(seqno uint64) bool {
	return m.Log.Spans(m.UUID, int64(seqno), int64(m.Span.Floor.LastProven()))
}

// hasLoggedItsEnd reports whether the logs of a node that shut down cleanly have its last view and that shutdown.
// A position before its last one shows that they do not begin with a later start.
func (m *Model) hasLoggedItsEnd() bool {
	last := m.Span.Floor.LastProven()
	hasLastView := len(m.Log.Views) > 0 && m.Log.Views[len(m.Log.Views)-1].Seqno == last
	return m.Log.Covers(m.UUID, last) || hasLastView && m.hasLoggedSince(last)
}

// HasLoggedRunsWithoutGalera reports whether the logs show such a run, or begin before the node last left its cluster.
func (m *Model) HasLoggedRunsWithoutGalera() bool {
	last := m.Span.Floor.LastProven()
	isLogged := m.Log.Unreplicated != nil || m.Log.Upgraded != nil

	// The log of a crashed server does not state its last position.
	mustReach := int64(0)
	if m.Clean() {
		mustReach = int64(last)
	}
	return isLogged || m.Log.Spans(m.UUID, int64(last), mustReach)
}

// ending returns how the server's last run ended. One sign of a crash is not enough: a failed start
// resets the seqno, a damaged redo log is not clean, and gvwstate.dat may have been put back.
func (m *Model) ending() analyze.Ending {
	if m.Arbitrator || m.Backup != nil || m.Engine == nil || !m.Condition.Usable() {
		return analyze.EndingUnknown
	}

	signs := lists.Where([]bool{m.View != nil, !m.Engine.Clean, provider.LacksSeqno(m.State)}, func(isPresent bool) bool { return isPresent })
	switch {
	case len(signs) > 1:
		return analyze.EndingUnclean
	case len(signs) == 0 && provider.HasPosition(m.State) && !m.Contradicted():
		return analyze.EndingClean
	}
	return analyze.EndingUnknown
}
