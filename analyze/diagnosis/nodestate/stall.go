package nodestate

import (
	"cmp"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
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
	if s.Cause = cmp.Or(c.missingVolume(e, last), e.storageFault(), c.foreignAddress(e)); s.Cause == nil && mayHaveConnected(last) {
		s.Cause = cmp.Or(c.isolation(e), causeAmongErrors(e.Node, last))
	}
	if s.Cause == nil {
		s.stalledFor, s.mayBeCutOff, s.Differences = stalledFor.Truncate(time.Second), last.Family == "cowsql", lists.Map(c.differences(e), difference.String)
		s.Lines = lists.Map(last.Unusual, func(q startlog.Quote) string { return q.Message() })
	}
}

// causeAmongErrors returns the cause that an error of a stalled start names, if the start has not reached its cluster.
func causeAmongErrors(node string, a *startlog.Attempt) *Cause {
	q := lists.First(a.Unusual, func(q startlog.Quote) bool { return q.Answer != nil && q.Answer.Cause != "" && q.IsError() })
	if q.Answer == nil || a.Reached >= startlog.Joined {
		return nil
	}
	return fromLog(node, &startlog.Cause{Quote: q, Clause: q.Answer.Cause, Fix: q.Answer.Fix, Probable: true})
}

// IsStalled reports whether a start in progress may hang, for an unknown reason.
func (s *Status) IsStalled() bool { return s != nil && s.stalledFor > 0 }
