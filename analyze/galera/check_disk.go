package galera

import "github.com/lastwrite/lastwrite/analyze/internal/check"

// checkFullDisk reports a disk that was full in the last run.
func checkFullDisk(_ *comparison, m *model) (found check.Problems) {
	if f := m.Log.FullDisk; f != nil {
		found = append(found, check.New("LWG062", m.name(), m.at(f.Span, "disk full"),
			"The disk of %s was full in its last run. The next start fails in the same way, and may leave empty files behind: make room "+
				"first, by more space or by removing what belongs to no database. "+
				"Never delete ib_logfile0, ibdata1 or undo files, and binary logs only with PURGE BINARY LOGS.", m.name()))
	}
	return found
}
