package cowsql

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
)

// ending returns how the last run of a member ended. A shutdown closes or removes every open segment. So do a reconfiguration,
// a failed start and a person who deletes them: their absence counts only if several members agree, and have no fault.
func ending(g *state.Group, m *state.Member) analyze.Ending {
	switch {
	case len(m.Open) > 0:
		return analyze.EndingUnclean
	case len(g.Members) > 1 && g.Reported.Has(checks.ClosedLogs):
		return analyze.EndingClosedLog
	}
	return analyze.EndingUnknown
}
