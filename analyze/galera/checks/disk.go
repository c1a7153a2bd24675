package checks

import (
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// checkFullDisk reports a disk that was full in the last run.
func checkFullDisk(_ *state.Comparison, m *state.Model) (found check.Problems) {
	if f := m.Log.FullDisk; f != nil {
		found = append(found, check.New("LWG062", m.Name(), m.At(f.Span, "disk full"),
			"The disk of %s was full during its last run. The next start will fail in the same way and may leave empty files, so free up or add space "+
				"first. Never delete ib_logfile0, ibdata1 or undo files, and remove binary logs only with PURGE BINARY LOGS.", m.Name()))
	}
	return found
}
