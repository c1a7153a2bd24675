package backups

import (
	"context"
	"maps"
	"time"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// An ending says how the walk over a log ended.
type ending struct {
	offset    int64     // after the last good event
	lastEvent time.Time // of the last one that has a time
	last      transaction

	state        gtidState // after the last transaction; nil unless it is a log of MariaDB
	set          gtidSet   // the same for MySQL
	hasAnonymous bool      // a transaction has no GTID

	isClosed  bool   // by a rotation or a shutdown
	rotatesTo string // the name in its rotate event, "" if it ends with none
	closedAt  uint32 // the time of that event, which may be 0

	isInUse     bool
	isEncrypted bool
	isTruncated bool
	isDamaged   bool
}

// isIntact reports whether every byte of the log was read.
func (end *ending) isIntact() bool { return !end.isDamaged && !end.isTruncated && !end.isEncrypted }

// A tracker follows the events of a log to its ending.
type tracker struct {
	grouper
	end ending
}

func (l *Log) newTracker() *tracker {
	return &tracker{end: ending{state: maps.Clone(l.before), set: l.previous.clone()}}
}

// add reports whether an event completes the current transaction.
func (t *tracker) add(e *binlog.Event) bool {
	end := &t.end
	if e.Time > 0 {
		end.lastEvent = time.Unix(int64(e.Time), 0).UTC()
	}

	end.isClosed = e.Type == binlog.RotateType || e.Type == binlog.StopType
	end.rotatesTo, end.closedAt = "", e.Time
	if e.Type == binlog.RotateType {
		end.rotatesTo, _ = binlog.ParseRotate(e) // without a name, no log continues this one
	}

	if !t.grouper.add(e) {
		return false
	}

	x := t.current
	end.last = x
	switch {
	case x.hasGTID && end.state != nil:
		end.state[x.gtid.Domain] = x.gtid
	case x.source.UUID != "" && end.set != nil:
		end.set.add(x.source.UUID, interval{x.source.Number, x.source.Number})
	default:
		end.hasAnonymous = true
	}
	return true
}

// finish returns the ending at the place where a reader has stopped.
func (t *tracker) finish(events *binlog.Reader) ending {
	end := t.end
	end.offset = events.Offset
	end.isEncrypted = events.Encrypted
	end.isInUse = events.Format != nil && events.Format.InUse
	if d := events.Damage; d != nil && !end.isEncrypted {
		end.isTruncated = d.Kind == parse.Truncated
		end.isDamaged = end.isDamaged || !end.isTruncated
	}
	return end
}

// ending reads the log to its end, unless a walk has done that.
func (l *Log) ending(ctx context.Context) *ending {
	if l.end == nil {
		end, err := l.walk(ctx, func(transaction) bool { return true })
		end.isDamaged = end.isDamaged || err != nil
		l.end = &end
	}
	return l.end
}
