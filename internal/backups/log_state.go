package backups

import (
	"context"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// A probe is what a log shows at one offset.
type probe struct {
	isEvent    bool // an event starts or ends there
	isBoundary bool // and that is outside of all transactions

	state     binlog.GTIDState // nil unless it is a log of MariaDB
	last      time.Time        // of the latest transaction before it, zero if the log has none
	hasWrites bool             // the log's own MariaDB server has committed rows before it
	end       ending           // of the log, if that is before the offset
}

// probe reads a log up to an offset, once.
func (l *Log) probe(ctx context.Context, offset int64) *probe {
	if known := l.probes[offset]; known != nil {
		return known
	}

	p := &probe{state: maps.Clone(l.before)}
	isInside := false
	p.end, _ = l.walkEvents(ctx, func(e *binlog.Event) { // the replay reports what cannot be read
		p.isEvent = p.isEvent || e.Offset == offset || e.End() == offset
	}, func(x transaction) bool {
		if x.End > offset {
			isInside = x.Start < offset
			return false
		}
		if x.HasGTID && p.state != nil {
			p.state[x.GTID.Domain] = x.GTID
			p.hasWrites = p.hasWrites || x.XID > 0 && x.GTID.Server == l.serverID
		}
		p.last = x.Time
		return true
	})
	p.isBoundary = p.isEvent && !isInside

	if l.probes == nil {
		l.probes = map[int64]*probe{}
	}
	l.probes[offset] = p
	return p
}

// changesOnlyOthers reports whether logs change databases of an application, but none that a backup has.
func changesOnlyOthers(ctx context.Context, logs iter.Seq[*Log], b *Backup) bool {
	own := b.databases()
	hasOwn, hasOther := len(own) == 0, false
	for l := range logs {
		if hasOwn {
			break
		}

		var d digest
		_, _ = l.walkEvents(ctx, d.add, func(transaction) bool { // the replay reports what cannot be read
			for _, c := range d.changes {
				hasOwn = hasOwn || d.hasMore || slices.Contains(own, c.database) || slices.Contains(own, frm.FileName(c.database))
				hasOther = hasOther || c.database != "" && isApplicationDatabase(c.database)
			}
			return !hasOwn
		})
	}
	return hasOther && !hasOwn
}

// An ending says how the walk over a log ended.
type ending struct {
	offset    int64     // after the last good event
	lastEvent time.Time // of the last one that has a time
	last      transaction

	state        binlog.GTIDState // after the last transaction; nil unless it is a log of MariaDB
	set          binlog.GTIDSet   // the same for MySQL
	hasAnonymous bool             // a transaction has no GTID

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
	grouper binlog.Grouper
	end     ending
}

func (l *Log) newTracker() *tracker {
	return &tracker{end: ending{state: maps.Clone(l.before), set: l.previous.Clone()}}
}

// add reports whether an event completes a transaction, which is then the last of the ending.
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

	if !t.grouper.Add(e) {
		return false
	}

	x := transaction{Transaction: t.grouper.Current}
	if x.IsStatement {
		x.database, x.announced = databaseChangeOf(e), announcedBy(e)
	}
	end.last = x
	switch {
	case x.HasGTID && end.state != nil:
		end.state[x.GTID.Domain] = x.GTID
	case x.Source.UUID != "" && end.set != nil:
		end.set.Add(x.Source)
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
