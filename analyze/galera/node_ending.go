package galera

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// ending returns how the server's last run ended. One sign of a crash is not enough: a failed start
// resets the seqno, a damaged redo log is not clean, and gvwstate.dat may have been put back.
func (m *model) ending() analyze.Ending {
	if m.Arbitrator || m.Backup != nil || m.Engine == nil || !m.Condition.usable() {
		return analyze.EndingUnknown
	}

	signs := lists.Where([]bool{m.View != nil, !m.Engine.Clean, provider.LacksSeqno(m.State)}, func(isPresent bool) bool { return isPresent })
	switch {
	case len(signs) > 1:
		return analyze.EndingUnclean
	case len(signs) == 0 && provider.HasPosition(m.State) && !m.contradicted():
		return analyze.EndingClean
	}
	return analyze.EndingUnknown
}
