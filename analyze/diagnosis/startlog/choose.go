package startlog

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/kit/secret"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// ReadLatest returns the end of the latest log in a history that shows a state, merged with that of the journal.
func ReadLatest(history *loghistory.History, secrets *secret.Set) []Line {
	var files [][]Line
	var journal []Line
	isInUTC := false
	for _, log := range history.Logs {
		lines := ReadEnd(history, log)
		Conceal(lines, secrets)
		switch {
		case len(lines) == 0:
		case !log.IsJournal:
			files = append(files, lines)
		case journal == nil || !lastTime(lines).Before(lastTime(journal)):
			journal, isInUTC = lines, log.IsInUTC
		}
	}

	latest := latestWithState(files)
	if !isInUTC || sharesClock(journal, latest) {
		return MergeJournal(journal, latest)
	}

	// Lines that are hours apart must not become one attempt. What systemd alone logged explains less than the file.
	if !lastMilestone(journal, processStarted).IsZero() {
		files = append(files, journal)
	}
	return latestWithState(files)
}

func lastTime(lines []Line) time.Time { return lines[len(lines)-1].Time }

func latestWithState(logs [][]Line) []Line {
	if len(logs) == 0 {
		return nil
	}
	slices.SortStableFunc(logs, func(a, b []Line) int { return lastTime(b).Compare(lastTime(a)) })
	return logs[max(0, slices.IndexFunc(logs, HasMilestone))]
}

// sharesClock reports whether the times of a file can be compared with those of a journal in UTC: they name their
// zone, or the file's last start follows the unit's within minutes.
func sharesClock(journal, file []Line) bool {
	const longestPreparation = 10 * time.Minute // less than any two zones differ
	if !HasMilestone(file) {
		return true
	}
	if _, hasZone := zoneOffset(file[len(file)-1].Text); hasZone {
		return true
	}

	launched, started := lastMilestone(journal, unitStarting), lastMilestone(file, processStarted)
	return !launched.IsZero() && started.Sub(launched).Abs() < longestPreparation
}

// lastMilestone returns the time of the last line of a kind, zero if there is none.
func lastMilestone(lines []Line, m milestone) time.Time {
	for _, line := range slices.Backward(lines) {
		if line.milestone == m {
			return line.Time
		}
	}
	return time.Time{}
}
