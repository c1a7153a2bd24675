// Package startlog cuts the log of a server of any family into attempts to start it, and finds how far each
// got, who ended it and why.
package startlog

import (
	"cmp"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
)

// A History is the attempts since a server last served, oldest first. The first is the one that served, if the log has it.
type History struct {
	Attempts []*Attempt
	Skipped  *Line // a later start that a condition of the unit prevented

	replacement *Replacement
	corruptions []Corruption
	refilled    time.Time
}

// diagnosedAttempts is how many of the last attempts get a cause.
const diagnosedAttempts = 4

// NewHistory returns the attempts in the lines of a log. family may be "" if it is not known.
func NewHistory(family string, lines []Line) *History {
	if family == "" {
		family = familyOfLines(lines)
	}
	all := splitAttempts(family, lines)
	from := max(0, len(all)-1)
	for from > 0 && !all[from].mayHaveServed() {
		from--
	}
	h := &History{Attempts: all[from:], Skipped: lastSkippedStart(lines), replacement: lastReplacement(all), corruptions: corruptionsOf(all)}
	h.refilled = lastRefill(all)
	cache, routine := &catalogue.Cache{Family: family}, h.routineMessages()
	for _, a := range h.diagnosed() {
		a.diagnose(cache, routine)
	}
	return h
}

func (h *History) diagnosed() []*Attempt {
	return h.Attempts[max(0, len(h.Attempts)-diagnosedAttempts):]
}

// Last returns the latest attempt, which is empty if there is none.
func (h *History) Last() *Attempt {
	if h == nil || len(h.Attempts) == 0 {
		return &Attempt{}
	}
	return h.Attempts[len(h.Attempts)-1]
}

// Served returns the last attempt in which the server was up, or nil.
func (h *History) Served() *Attempt {
	if h == nil || len(h.Attempts) == 0 || !h.Attempts[0].WasUp {
		return nil
	}
	return h.Attempts[0]
}

// WasVotedOut reports whether the server has left its cluster as inconsistent since it last served.
func (h *History) WasVotedOut() bool {
	return h != nil && slices.ContainsFunc(h.Attempts, func(a *Attempt) bool { return a.seen[votedOut] })
}

// FailedStarts returns the attempts that failed since the server last served.
func (h *History) FailedStarts() []*Attempt {
	if h == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(h.Attempts), func(a *Attempt) bool { return !a.HasFailed() })
}

// Failure returns the failed start whose cause may still exist, or nil. A supervisor restarts a failing server at once, so that is often not
// the last attempt. A later attempt that got further shows that the cause is gone, unless that cause can strike at any point.
func (h *History) Failure() *Attempt {
	if h == nil {
		return nil
	}
	furthest := Launched
	for i, a := range slices.Backward(h.diagnosed()) {
		if a.HasFailed() {
			if a.Reached < furthest && a.EndedBy == Server {
				return nil
			}
			return cmp.Or(interruptedTransfer(h.diagnosed()[:i+1]), a)
		}
		furthest = max(furthest, a.Reached)
	}
	return nil
}

// interruptedTransfer returns the attempt that failed during its SST, if all later ones failed on the files that it left; or nil.
func interruptedTransfer(attempts []*Attempt) *Attempt {
	for _, a := range slices.Backward(attempts) {
		switch {
		case !a.HasFailed():
			return nil
		case a.Reached == Transferring, a.Reached == Streaming:
			return a
		case a.Reached > Launched, a.Cause != nil, a.Error == nil, !strings.Contains(a.Error.Text, "InnoDB: "):
			return nil
		}
	}
	return nil
}

// restartGap is the longest pause before an automatic restart, apart from the back-off of Kubernetes.
const restartGap = time.Minute

// IsRestarting reports whether the last attempt is in progress, and directly follows a failure that it may repeat.
func (h *History) IsRestarting() bool {
	last, failure := h.Last(), h.Failure()
	return failure != nil && last.State == Starting && last.Start.Sub(failure.End) < restartGap
}

// LastRun returns the run that shows best how the server is doing: the last, or the failed one that it repeats.
func (h *History) LastRun() *Run {
	last := h.Last()
	if !h.IsRestarting() || last.Error != nil || last.IsBackup {
		return &last.Run
	}

	// A start that has joined may succeed. It shows nothing new until it has outlasted the failed one.
	failure := h.Failure()
	isAsYoung := failure.HasStartLine() && last.End.Sub(last.Start) <= failure.End.Sub(failure.Start)+warningGap
	if last.Reached < Joined || isAsYoung {
		return &failure.Run
	}
	return &last.Run
}

// Read returns the history at the end of a log. The error is about reading, never about content.
func Read(r io.ReaderAt, size int64) (*History, error) {
	lines, err := ReadLines("", r, size)
	if err != nil {
		return nil, err
	}
	return NewHistory("", lines), nil
}

// ReadLastRun returns how the last start in a log went. It reads from the end.
func ReadLastRun(r io.ReaderAt, size int64) (*Run, error) {
	history, err := Read(r, size)
	if err != nil {
		return nil, err
	}
	return history.LastRun(), nil
}

// familyOfLines returns the family that the last lines name. Manticore and WeSQL print
// lines of Galera and MySQL too.
func familyOfLines(lines []Line) string {
	const sampled = 200
	count := map[string]int{}
	for i, line := range lines {
		if i < sampled || i >= len(lines)-sampled {
			count[catalogue.Family(line.Text)]++
		}
	}
	best := ""
	count[""] = 0
	for _, family := range []string{"manticore", "wesql", "cowsql", "galera"} {
		if count[family] > count[best] && (family != "galera" || best == "" || best == "cowsql") {
			best = family
		}
	}
	return best
}
