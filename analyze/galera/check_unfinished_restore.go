package galera

import "github.com/lastwrite/lastwrite/analyze/internal/check"

// unfinishedRestoreProblem reports a data directory that has a part of a restored point. Its state file has another meaning than usual.
func unfinishedRestoreProblem(m *model) check.Problems {
	return check.Problems{check.New("LWG195", m.name(), m.whole(m.restoreTrace().file, ""),
		"A restore has installed a backup on %s, and has not reached its point. The directory has neither the old data nor the restored data.", m.name()).
		With(check.BlocksStart | check.NeedsResync)}
}
