package startlog

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// writeDelay is the most that a line's own time may differ from that of its file or its journal entry.
const writeDelay = 3 * time.Second

// MeasureZone sets UTCOffset if the server's times name no zone, and their file has kept the time of its last line.
func (e *Excerpt) MeasureZone(logs *loghistory.History, lines []Line) {
	for _, log := range logs.Logs {
		part := log.Parts[len(log.Parts)-1]
		stamp := lastStamp(lines, part.Name)
		if stamp.HasZone || log.IsJournal {
			continue
		}
		if zone := wallclock.Measure(stamp.Clock, part.Modified, writeDelay); zone.IsKnown() {
			e.UTCOffset = new(int(zone.Offset() / time.Second))
		}
	}
}

func lastStamp(lines []Line, file string) logline.Stamp {
	for _, line := range slices.Backward(lines) {
		if line.File != file {
			continue
		}
		if stamp := logline.FirstStamp([]byte(line.Text)); stamp.IsSet() {
			return stamp
		}
	}
	return logline.Stamp{}
}

// ServerZone returns the zone of the times that the server writes without one, as far as the log shows it.
func (e *Excerpt) ServerZone() wallclock.Zone {
	if e.UTCOffset != nil {
		return wallclock.East(time.Duration(*e.UTCOffset) * time.Second)
	}

	// The journal and a container runtime put a time with a zone before the server's own.
	for _, line := range slices.Backward(e.Lines) {
		outer := logline.FirstStamp([]byte(line.Text))
		if !outer.HasZone {
			continue
		}
		inner := logline.DatedStamp([]byte(line.Text[outer.End:]))
		if zone := wallclock.Measure(inner.Clock, outer.UTC(), writeDelay); zone.IsKnown() && !inner.HasZone {
			return zone
		}
	}
	return wallclock.Zone{}
}

// NamedZone returns the zone of Line.Time in a file whose lines name one. MergeJournal may have moved them into that of the journal.
func (e *Excerpt) NamedZone(file string) wallclock.Zone {
	line := e.lastDatedLine(file)
	if _, hasZone := zoneOffset(line.Text); !hasZone {
		return wallclock.Zone{}
	}
	return wallclock.Measure(line.Time, logline.FirstStamp([]byte(line.Text)).UTC(), writeDelay)
}

// HasEventsInUTC reports whether the times of a file name their zone, so that serverlog has converted them.
func (e *Excerpt) HasEventsInUTC(file string) bool {
	header, _ := logline.Split([]byte(e.lastDatedLine(file).Text))
	return header.Stamp.HasZone
}

// lastDatedLine returns the last line of a file that has a time. An older file of the log has no line here. The
// server's latest file stands for it, and otherwise any other log.
func (e *Excerpt) lastDatedLine(file string) Line {
	var ofServer, other Line
	for _, line := range slices.Backward(e.Lines) {
		stamp := logline.FirstStamp([]byte(line.Text))
		switch {
		case !stamp.IsSet():
		case line.File == file:
			return line
		case ofServer.Text == "" && line.File != JournalFile:
			ofServer = line
		case other.Text == "":
			other = line
		}
	}

	if ofServer.Text == "" {
		return other
	}
	return ofServer
}

// JournalFile is the name of the systemd journal of a collected host.
const JournalFile = "journal"
