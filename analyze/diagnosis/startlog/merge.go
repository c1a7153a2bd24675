package startlog

import (
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/parse/logs/logline"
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
	isLaunched := false // the unit has begun a start, and the file has not shown its process yet
	take := func() {
		line := journal[0]
		journal = journal[1:]
		merged = append(merged, line)
		isLaunched = line.milestone == unitStarting || isLaunched && !slices.Contains(unitEndings, line.milestone)
	}
	for _, line := range file {
		if zone, ok := zoneOffset(line.Text); ok && hasLocal {
			shift = local - zone
		}
		if inJournal[line.Text] {
			continue
		}
		line.Time = line.Time.Add(shift)
		for len(journal) > 0 && precedes(journal[0], line) {
			take()
		}
		if line.milestone == processStarted && !isLaunched {
			for range linesUntilLaunch(journal, line.Time) {
				take()
			}
			for len(journal) > 0 && precedes(journal[0], line) {
				take()
			}
		}
		isLaunched = isLaunched && line.milestone != processStarted
		merged = append(merged, line)
	}
	return append(merged, journal...)
}

var unitEndings = []milestone{unitStopped, unitKilled, unitExited, unitFailed}

// linesUntilLaunch counts the lines that end the previous run, if the unit is started again in the same second.
func linesUntilLaunch(journal []Line, second time.Time) int {
	for i := 0; i < len(journal) && journal[i].Time.Equal(second); i++ {
		if m := journal[i].milestone; m == unitStarting || m == unitStarted {
			return i
		}
	}
	return 0
}

// precedes orders the lines of one second by cause and effect: systemd acts, the server reacts, systemd reports the result.
func precedes(ofJournal, ofFile Line) bool {
	if !ofJournal.Time.Equal(ofFile.Time) {
		return ofJournal.Time.Before(ofFile.Time)
	}
	m := ofJournal.milestone
	return m != unitStarted && m != unitReady && !slices.Contains(unitEndings, m)
}

// zoneOffset returns the zone of the timestamp that a line begins with.
func zoneOffset(line string) (time.Duration, bool) {
	stamp := logline.FirstStamp([]byte(line))
	return stamp.Zone, stamp.HasZone && stamp.Start <= len(`time="`)
}
