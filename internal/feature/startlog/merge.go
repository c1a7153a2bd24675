package startlog

import (
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/format/logline"
)

// MergeJournal interleaves the journal of a unit with the log file of its server, so that one attempt has both the server's
// errors and what systemd did. Times become those of the journal's zone.
func MergeJournal(journal, file []Line) []Line {
	if len(journal) == 0 || len(file) == 0 {
		return slices.Concat(journal, file)
	}
	inJournal := map[string]bool{}
	for _, line := range journal {
		_, message, _ := strings.Cut(line.Text, "]: ")
		inJournal[message] = true
	}
	local, hasLocal := zoneOffset(journal[len(journal)-1].Text)
	var merged []Line
	var shift time.Duration
	for _, line := range file {
		if zone, ok := zoneOffset(line.Text); ok && hasLocal {
			shift = local - zone
		}
		if inJournal[line.Text] {
			continue
		}
		line.Time = line.Time.Add(shift)
		for len(journal) > 0 && precedes(journal[0], line) {
			merged, journal = append(merged, journal[0]), journal[1:]
		}
		merged = append(merged, line)
	}
	return append(merged, journal...)
}

// precedes orders the lines of one second by cause and effect: systemd acts, the server reacts, systemd reports the result.
func precedes(ofJournal, ofFile Line) bool {
	if !ofJournal.Time.Equal(ofFile.Time) {
		return ofJournal.Time.Before(ofFile.Time)
	}
	if ofJournal.milestone == unitStopped && ofFile.milestone == processStarted { // a restart
		return true
	}
	return !slices.Contains([]milestone{unitStarted, unitReady, unitStopped, unitKilled, unitExited, unitFailed}, ofJournal.milestone)
}

// zoneOffset returns the zone of the timestamp that a line begins with.
func zoneOffset(line string) (time.Duration, bool) {
	stamp := logline.FirstStamp([]byte(line))
	return stamp.Zone, stamp.HasZone && stamp.Start <= len(`time="`)
}
