package checks

import (
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// checkUnfinishedReplay reports the table that replay.sh has on the server from its start to its end.
func checkUnfinishedReplay(_ *state.Comparison, m *state.Model) check.Problems {
	file := m.ReplayMarker()
	if file == "" {
		return nil
	}
	return check.Problems{check.New("LWG131", m.Name(), m.Whole(file, ""),
		"replay.sh was started on %s and has not finished, so the node lacks transactions of the old history. Run it again while the node is up.", m.Name()).
		With(state.RunningServer).LossUnknown("a replay on " + m.Name() + " has not finished")}
}

// unfinishedRestoreProblem reports a data directory that has a part of a restored point. Its state file has another meaning than usual.
func unfinishedRestoreProblem(m *state.Model) check.Problems {
	return check.Problems{check.New("LWG195", m.Name(), m.Whole(m.RestoreTrace().File, ""),
		"A restore has installed a backup on %s, and has not reached its point. The directory has neither the old data nor the restored data.", m.Name()).
		With(check.BlocksStart | check.NeedsResync)}
}
