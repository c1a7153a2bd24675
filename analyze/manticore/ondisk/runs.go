package ondisk

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A ServerRun is the kept lines of searchd.log from one start to the next. The oldest run may lack its first lines.
type ServerRun []manticore.LogLine

// Runs returns the logged runs of the server, oldest first.
func (h *Host) Runs() (runs []ServerRun) {
	if h.Journal == nil {
		return nil
	}
	for _, l := range h.Journal.Lines {
		if len(runs) == 0 || strings.HasPrefix(l.Text, "starting daemon version") {
			runs = append(runs, nil)
		}
		runs[len(runs)-1] = append(runs[len(runs)-1], l)
	}
	return runs
}

func (r ServerRun) Start() time.Time { return LoggedTime(r[0]) }

func (r ServerRun) LastTime() time.Time { return LoggedTime(r[len(r)-1]) }

func (r ServerRun) Logged(matches func(line string) bool) bool {
	return slices.ContainsFunc(r, func(l manticore.LogLine) bool { return matches(l.Text) })
}

// FollowsCrash reports whether the start found binlogs, which a clean stop deletes.
func (r ServerRun) FollowsCrash() bool {
	return r.Logged(func(line string) bool { return strings.HasPrefix(line, "binlog: replaying log") })
}

func (r ServerRun) wasShutDown() bool {
	return r.Logged(func(line string) bool { return line == "shutdown complete" })
}

// ReplayedTIDs returns the highest TID that some runs have found in the binlogs, by table.
func ReplayedTIDs(runs []ServerRun) map[string]int64 {
	tids := map[string]int64{}
	for _, l := range slices.Concat(runs...) {
		if match := replayLine.FindStringSubmatch(l.Text); match != nil {
			tid, _ := strconv.ParseInt(match[3], 10, 64)
			tids[match[1]] = max(tids[match[1]], tid)
		}
	}
	return tids
}

// IsRecent reports whether a logged time was shortly before the collection, or before the end of the log.
func (h *Host) IsRecent(at time.Time) bool {
	return !analyze.PastEvent{Node: h.Node, Logged: h.InZone(at)}.IsLongAgo()
}

// InZone returns a time that searchd has logged. It names no zone.
func (h *Host) InZone(logged time.Time) wallclock.Time { return h.Node.Observed.LogZone().At(logged) }

// KeptPowerBefore reports whether the host has not been rebooted since the start of the run before the given one.
func (h *Host) KeptPowerBefore(run int) bool {
	facts := h.Node.Observed.Facts
	return facts != nil && !facts.Booted.IsZero() && run > 0 && h.Runs()[run-1].Start().After(facts.Booted)
}
