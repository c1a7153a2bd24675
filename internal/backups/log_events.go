package backups

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"strconv"
	"time"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// An Offset is a place in a log. As a target it includes the transactions that end there or earlier.
type Offset struct {
	Log   string
	Bytes int64
}

// String returns the value for --until.
func (o Offset) String() string {
	var digits [20]byte
	return o.Log + ":" + string(strconv.AppendInt(digits[:0], o.Bytes, 10))
}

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

func (l *Log) readEvents(ctx context.Context, start, end int64, v EventVisitor) error {
	if err := l.unsupported(); err != nil {
		return err
	}

	size := l.storedSize
	if len(l.compressions) > 0 {
		size = 1 << 62 // the reader finds the end
	}
	return read(ctx, l.Entry, func(content io.Reader, _ []string) error {
		var events *binlog.Reader
		var pieces []byte // of a large event
		collect := func(piece []byte) {
			// The reader has compared the length with the rest of the file, so this is no more than it is about to read.
			if length := events.Event.Length; len(pieces) == 0 && len(l.compressions) == 0 && length > int64(cap(pieces)) {
				pieces = make([]byte, 0, length)
			}
			pieces = append(pieces, piece...)
		}
		events = binlog.NewReader(content, l.Name, size, binlog.Options{Piece: 256 << 10, Each: collect})

		g := l.newTracker()
		var group EventGroup
		var shown binlog.Event
		for ; events.Offset < end && events.Next(); pieces = pieces[:0] {
			e := &events.Event
			if !e.Whole() {
				e.Body, e.Omitted = pieces, 0
			}
			if e.Offset < start && e.Type != binlog.FormatDescriptionType {
				continue
			}
			isLast := g.add(e)
			if x := &g.grouper.Current; x.Start == e.Offset {
				group = EventGroup{Start: Offset{l.Name, e.Offset}, Time: x.Time, GTID: x.GTIDText()}
			}
			shown = *e // show changes it
			if err := l.show(&shown, &group, v); err != nil {
				return err
			}
			if isLast {
				group.End, group.XID = Offset{l.Name, e.End()}, g.end.last.XID
				v.EndGroup(&group)
			}
		}

		if start == 0 && end == wholeLog && events.Err() == nil { // this spares the test of continuity a second reading
			whole := g.finish(events)
			l.end = &whole
		}
		return cmp.Or(ctx.Err(), l.whyIncomplete(events, end))
	})
}

func (l *Log) show(e *binlog.Event, group *EventGroup, v EventVisitor) error {
	err := rowlog.Uncompress(e)
	if e.Type == binlog.FormatDescriptionType {
		e.Body = append(e.Body[:len(e.Body):len(e.Body)], 0, 0, 0, 0) // the reader has removed the checksum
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

// whyIncomplete returns nil if the reader has come to the offset end, or to the end of an intact log.
func (l *Log) whyIncomplete(events *binlog.Reader, end int64) error {
	isGrowing := events.Damage != nil && events.Damage.Kind == parse.Truncated && events.Format != nil && events.Format.InUse
	switch {
	case events.Offset >= end:
		return nil
	case events.Encrypted:
		return &LogError{l.Name + " is encrypted, so only a server with its key can read it"}
	case events.Err() != nil:
		return &LogError{fmt.Sprintf("%s cannot be read after byte %d (%s)", l.Name, events.Offset, events.Err())}
	case events.Damage != nil && !isGrowing, end != wholeLog:
		return &LogError{fmt.Sprintf("%s is damaged or truncated at byte %d", l.Name, events.Offset)}
	}
	return nil
}
