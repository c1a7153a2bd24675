package nodestate

import (
	"cmp"
	"time"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/startlog"
)

// explainStall adds what is known about a start that shows no progress. Without a cause it is not stopped:
// a crash recovery, or the start of many instances, can be silent too.
func (c *cluster) explainStall(s *Status, e *Evidence) {
	const usualSilence = 20 * time.Second
	last := e.Log.Last()
	progress := last.End
	if last.Family == "cowsql" { // it logs only warnings
		progress = last.Changed
	}
	stalledFor := e.facts().Time.Sub(progress)
	if progress.Year() <= 1 || stalledFor < usualSilence {
		return
	}
	if s.Cause = cmp.Or(e.missingVolume(), e.storageFault()); s.Cause == nil && mayHaveConnected(last) {
		s.Cause = c.missingRoute(e)
	}
	if s.Cause == nil {
		s.stalledFor, s.mayBeCutOff, s.Differences = stalledFor.Truncate(time.Second), last.Family == "cowsql", c.differences(e)
		s.Lines = lists.Map(last.Unusual, func(q startlog.Quote) string { return q.Message() })
	}
}

// IsStalled reports whether a start in progress may hang, for an unknown reason.
func (s *Status) IsStalled() bool { return s != nil && s.stalledFor > 0 }
