package checks

import (
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// unfinishedRestoreProblem reports a data directory that has a part of a restored point. Its state file has another meaning than usual.
func unfinishedRestoreProblem(m *state.Model) check.Problems {
	return check.Problems{check.New("LWG195", m.Name(), m.Whole(m.RestoreTrace().File, ""),
		"A restore has installed a backup on %s, and has not reached its point. The directory has neither the old data nor the restored data.", m.Name()).
		With(check.BlocksStart | check.NeedsResync)}
}
