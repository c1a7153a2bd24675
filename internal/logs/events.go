package logs

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// An EventGroup is a transaction or a schema change.
type EventGroup struct {
	Start, End Offset // End is known after its last event
	Time       time.Time
	GTID       string // "" if it has none
	XID        uint64 // known after its last event: the seqno on a Galera node; 0 for a schema change
}

// An EventVisitor reads events. What it is given is valid during the call.
type EventVisitor interface {
	Describe(f rowlog.Format)
	// Event gets all other events. g is the group that started last.
	Event(e *binlog.Event, g *EventGroup) error
	EndGroup(g *EventGroup)
}

// A LogError says why a log cannot be read to its end.
type LogError struct{ Text string }

func (e *LogError) Error() string { return e.Text }

// wholeLog is an offset after the end of any log. The end of one that is still being written is then no error.
const wholeLog = math.MaxInt64

// ReadEvents shows the events of the replay to v.
func (r *Replay) ReadEvents(ctx context.Context, v EventVisitor) error {
	for i, l := range r.Logs {
		var start, end int64 = 0, wholeLog
		if i == 0 {
			start = r.Start
		}
		if i == len(r.Logs)-1 {
			end = r.End.Offset
		}
		if err := l.readEvents(ctx, start, end, v); err != nil {
			return err
		}
	}
	return nil
}

// readEvents shows the events between two offsets to v, and the description of their format.
func (l *Log) readEvents(ctx context.Context, start, end int64, v EventVisitor) error {
	if err := l.unsupported(); err != nil {
		return err
	}

	r := &eventReading{tracker: l.newTracker(), from: start, to: end, visitor: v}
	s, err := l.events(ctx, allBodies, r.add)
	if err := cmp.Or(err, r.err); err != nil {
		return err
	}

	if start == 0 && end == wholeLog && s.err == nil { // this spares the test of continuity a second reading
		r.end.stop = s
		l.end = new(r.end)
	}
	return cmp.Or(ctx.Err(), l.whyIncomplete(s, end))
}

// An eventReading passes the events of one log to a visitor.
type eventReading struct {
	*tracker
	from, to int64
	visitor  EventVisitor

	group EventGroup
	shown binlog.Event
	err   error
}

// add reports whether the reading goes on.
func (r *eventReading) add(e *binlog.Event) bool {
	if e.Offset < r.from && e.Type != binlog.FormatDescriptionType {
		return e.End() < r.to
	}

	isLast := r.tracker.add(e)
	if x := &r.grouper.Current; e.IsGTID() {
		r.group = EventGroup{Start: Offset{r.log.Name, x.Start}, Time: x.Time, GTID: x.GTIDText()}
	}

	r.shown = *e // show changes it
	if r.err = r.log.show(&r.shown, &r.group, r.visitor); r.err != nil {
		return false
	}

	if isLast {
		r.group.End, r.group.XID = r.end.last.EndOffset(), r.end.last.XID
		r.visitor.EndGroup(&r.group)
	}
	return e.End() < r.to
}

func (l *Log) show(e *binlog.Event, group *EventGroup, v EventVisitor) error {
	err := rowlog.Uncompress(e)
	if e.Type == binlog.FormatDescriptionType {
		e.Body = append(e.Body[:len(e.Body):len(e.Body)], 0, 0, 0, 0) // the container has removed the checksum
		var format rowlog.Format
		if format, _, err = rowlog.ParseFormat(e); err == nil {
			v.Describe(format)
			return nil
		}
	}
	if err != nil {
		return &LogError{fmt.Sprintf("%s is damaged at byte %d", l.Name, e.Offset)}
	}
	return v.Event(e, group)
}

// whyIncomplete returns nil if a reading has come to the offset end, or to the end of an intact log.
func (l *Log) whyIncomplete(s stop, end int64) error {
	switch {
	case s.offset >= end:
		return nil
	case s.isEncrypted:
		return &LogError{l.Name + " is encrypted, so only a server with its key can read it"}
	case s.err != nil:
		return &LogError{fmt.Sprintf("%s cannot be read after byte %d (%s)", l.Name, s.offset, s.err)}
	case s.isDamaged, s.isTruncated && !s.isInUse, end != wholeLog:
		return &LogError{fmt.Sprintf("%s is damaged or truncated at byte %d", l.Name, s.offset)}
	}
	return nil
}
