package checks

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
)

// checkLastError reports a full disk or a lock at the end of searchd.log. Neither shows as a failed start: a shutdown only warns,
// and a second searchd exits before it logs its start (measured with 29.2.2).
func checkLastError(_ *state.Ranking, m *state.Member) check.Problems {
	h := m.Host
	if h.Journal == nil || h.Node.Observed.Running {
		return nil
	}
	line, ok := h.Journal.FinalError()
	if !ok {
		return nil
	}
	p := check.New("LWM053", h.Name, h.At(line.Span, line.Text), "Near the end of its log, searchd reports: %s.", line.Text)
	switch {
	case !strings.Contains(line.Text, "failed to lock"):
		p.Lead = fmt.Sprintf("The disk of %s was full when searchd last ran (\"No space left on device\").", h.Name)
		p.Remedy = "Check df -h and df -i for the data and binlog directories, and free space. Do not delete a binlog: it has the unsaved documents."
		p.OnlyBlocksStart = true
	case !h.Node.Observed.Stopped: // else the other process has ended too
		p.Lead = fmt.Sprintf("A start on %s ended with \"failed to lock\": another searchd was running.", h.Name)
		p.Remedy = "Look for a running searchd with ps. If there is one, do not continue: collect the files again, or analyze with --running."
	}
	return check.Problems{p}
}
