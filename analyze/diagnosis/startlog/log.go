package startlog

import (
	"bytes"
	"io"
	"regexp"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/kit/sieve"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// An Event is something that a log says, from one line or from several in a row
// that say the same.
type Event struct {
	Line   int64     // of the first, from 1
	Lines  int64     // how many
	Time   time.Time // as printed, zero if the line has none
	Text   string    // the first line, not longer than maxEvent
	Answer *catalogue.Page
	Level  Level

	isStart bool
}

// A Level says how bad a line calls what it tells.
type Level uint8

// The levels.
const (
	Note Level = iota
	Warning
	Error
)

// levelOf says how bad a line calls what it tells.
func levelOf(has sieve.Found) Level {
	switch {
	case !wrong.In(has) || told.In(has):
		return Note
	case warned.In(has):
		return Warning
	}
	return Error
}

// A Log is what a log of any server says.
type Log struct {
	Lines  int64
	Events []Event // the last ones
	Cause  *Event  // what most likely ended the server, nil if no line explains it
	Run    *Run    // since the last start

	stateLine *StateLine // of Run

	tail []byte    // the end of the log
	last time.Time // that a line had
}

const (
	maxEvent  = 1000 // bytes of a line that are looked at
	maxEvents = 2000 // that are kept
)

// noteForm matches the lines that their server calls notes. rsync continues without a name. mariadb-backup names each file without a
// level, and a table can be called anything.
const noteForm = `\[Note\]|\[System\]|l(e?ve)?l=(info|dbug|debug)|\[INFO\]|\bDEBUG\b|\b(INFO|DBUG) *\[\d|name lookup failed for |` +
	`:\d\d (Streaming|Copying|Moving|DDL tracking :) `

// lines holds what every line of a log is asked for, all in one pass.
var lines sieve.Set

var (
	// wrong is in lines that report an error, in the spellings of all servers.
	wrong = lines.Rule(`(?i)error|eror|fatal|fail|panic|crit|abort|refus|corrupt|unrecoverable|not safe|may not be safe|` +
		`killed|crashed via|got signal|assertion|no space|denied|WARNING: |Handling signal|past last snapshot|socat\[\d+\] E |` +
		`non-primary|\bOFFLINE\b|wsrep_(ready|connected)\W+OFF`)
	// grave is in lines that may tell of a loss without calling it an error.
	grave = regexp.MustCompile(`(?i)diverg|discard|dropp|los[st]|missing|mismatch|damag|invalid|inconsisten|unexpected|reject|` +
		`unable|can ?no?t|can't|could not|not found|no such|time[d ]*out|stale|truncat`)
	warned = lines.Aside(`(?i)\[warning\]|warning: |l(e?ve)?l=warn|\bwarn\b`)
	told   = lines.Aside(noteForm)
	// mayTurn selects the few lines of a large log whose milestone is looked up.
	mayTurn = lines.Rule(logline.AnyStart + `|ready for connections|Shutdown complete|accepting connections|got signal`)
)

// ReadLog reads a log of any size. The error is about reading, never about
// content.
func ReadLog(r io.Reader) (*Log, error) {
	l := &Log{}
	tail, err := inParts(logline.AsWritten(r), l.follow)
	l.tail = tail
	l.findCause()
	history, _ := Read(bytes.NewReader(l.tail), int64(len(l.tail))) // memory can be read
	l.Run = history.LastRun()
	l.stateLine = history.stateLine(l.Run)
	return l, err
}

// follow adds what the next lines say.
func (l *Log) follow(next *part) {
	for _, e := range next.Events {
		e.Line += l.Lines
		if e.Time.IsZero() {
			e.Time = l.last
		}
		l.add(e)
	}
	l.Lines += next.Lines
	if !next.last.IsZero() {
		l.last = next.last
	}
}

// line looks at one line. What ls prints is not said by a server, even if the file
// is called error.log.
func (p *part) line(line []byte, isTail bool) {
	has := lines.Look(line)
	if has.None() && !isTail || isListing(line) {
		return
	}
	turn := noMilestone
	if mayTurn.In(has) {
		turn = milestoneOf(line)
	}

	level := levelOf(has)
	isSelected := level != Note || mayTurn.In(has)
	if !isSelected && (!isTail || isCalledNote(line)) {
		return
	}

	e := Event{Line: p.Lines, Lines: 1, Text: string(line), Level: level, isStart: turn.isStart()}
	stamp := logline.DatedStamp(line)
	if found := p.known.Find(e.Text, datePrefix(e.Text, stamp)); len(found) > 0 && (!found[0].Unknown || level == Error && statesError(line, found[0])) {
		e.Answer = found[0]
	}
	if e.Answer != nil && level == Note {
		e.Level = levelWith(e.Answer, line)
	}
	if !isSelected && e.Level == Note {
		return
	}

	if stamp.IsSet() {
		p.last = stamp.Second()
	}
	e.Time = p.last
	if e.Answer != nil || e.isStart {
		p.add(e)
	}
}

// add keeps an event that a page explains, or that begins a run.
func (l *Log) add(e Event) {
	if n := len(l.Events); n > 0 && e.Answer != nil && l.Events[n-1].Answer != nil && l.Events[n-1].Answer.Title == e.Answer.Title {
		l.Events[n-1].Lines += e.Lines
		return
	}
	if len(l.Events) == maxEvents {
		l.Events = append(l.Events[:0], l.Events[maxEvents/2:]...)
	}
	l.Events = append(l.Events, e)
}

// findCause looks for the first error of the last burst: errors of the last run
// that are minutes apart have little to do with each other. A warning counts if
// there is no error, and what only passes an error on if there is nothing else.
func (l *Log) findCause() {
	const apart = 10 * time.Minute
	var latest time.Time
	most := 0
	for i := len(l.Events) - 1; i >= 0; i-- {
		e := &l.Events[i]
		if l.Cause != nil && e.isStart {
			break
		}
		if e.Answer == nil || e.Level == Note || e.Answer.Normal {
			continue
		}
		if !latest.IsZero() && !e.Time.IsZero() && latest.Sub(e.Time) > apart {
			break
		}
		latest = e.Time
		n := 1
		if !e.Answer.Consequence && !e.Answer.Unknown {
			n = 1 + int(e.Level)
		}
		// A replica logs the failed statement first, in the same words as a Galera node.
		isDetail := l.Cause != nil && l.Cause.Answer.ID == "replication-stopped" && e.Answer.ID == "statement-failed"
		if n >= most && !isDetail {
			l.Cause, most = e, n
		}
	}
}

// isListing reports whether a line starts like one of ls -l.
func isListing(line []byte) bool {
	if len(line) < 10 || bytes.IndexByte([]byte("-dlscbp"), line[0]) < 0 {
		return false
	}
	return len(bytes.Trim(line[1:10], "rwxsStT-")) == 0
}

// HasStart reports whether a text has the first line of a start. Unlike Run.Start, it needs no time, and looks beyond the tail.
func HasStart(text []byte) bool {
	for line := range bytes.Lines(text) {
		line = line[:min(len(line), maxEvent)]
		if mayTurn.In(lines.Look(line)) && milestoneOf(line).isStart() {
			return true
		}
	}
	return false
}
