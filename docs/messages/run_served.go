package messages

import (
	"io"
	"time"
)

// maxFailedStarts is how many later runs LastServedRun skips.
const maxFailedStarts = 200

// LastServedRun returns the last run of a log in which the server was up, and the time at which
// it last changed its state. Lines after that may belong to the next start. The run is nil if
// the log has none.
func LastServedRun(r io.ReaderAt, size int64) (run *Run, changed time.Time, err error) {
	for range maxFailedStarts {
		t, err := trackRun(r, size)
		if err != nil || len(t.lines) == 0 {
			return nil, changed, err
		}
		if t.WasUp {
			return &t.Run, lastMilestoneTime(t.lines), nil
		}
		size = t.lines[0].offset
	}
	return nil, changed, nil
}

func lastMilestoneTime(lines []logLine) (last time.Time) {
	var now time.Time
	for _, line := range lines {
		if at, _ := timeOf(line.text); !at.IsZero() {
			now = at
		}
		if line.milestone != noMilestone {
			last = now
		}
	}
	return last
}
