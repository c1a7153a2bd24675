package state

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
)

// ending returns how the server's last run ended. EXIT CLUSTER saves the seqno as a shutdown does, but searchd keeps running.
func (m *Member) ending() analyze.Ending {
	if m.Member == "no" {
		return analyze.EndingUnknown
	}

	ending := provider.Ending(m.State, m.View != nil)
	if ending != analyze.EndingSavedPosition {
		return ending
	}

	for _, t := range m.Host.Tables {
		if t.Fresh { // a shutdown flushes every table
			return analyze.EndingUnknown
		}
	}
	return analyze.EndingClean
}
