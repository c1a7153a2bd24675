package cowsql

import "github.com/lastwrite/lastwrite/analyze"

// ending returns how the last run of a member ended. A shutdown closes or removes every open segment. So do a reconfiguration,
// a failed start and a person who deletes them: their absence counts only if several members agree, and have no fault.
func (g *group) ending(m *member) analyze.Ending {
	switch {
	case len(m.open) > 0:
		return analyze.EndingUnclean
	case len(g.members) > 1 && g.reported.Has(closedLogs):
		return analyze.EndingClosedLog
	}
	return analyze.EndingUnknown
}
