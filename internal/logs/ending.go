package logs

import (
	"context"
	"maps"
	"time"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A Probe is what a log shows at one offset.
type Probe struct {
	IsEvent    bool // an event starts or ends there
	IsBoundary bool // and that is outside of all transactions

	State     binlog.GTIDState // nil unless it is a log of MariaDB
	Last      time.Time        // of the latest transaction before it, zero if the log has none
	HasWrites bool             // the log's own MariaDB server has committed rows before it
	end       ending           // of the log, if that is before the offset
}

// Probe reads a log up to an offset, once.
func (l *Log) Probe(ctx context.Context, offset int64) *Probe {
	if known := l.probes[offset]; known != nil {
		return known
	}

	p := &Probe{State: maps.Clone(l.State)}
	isInside := false
	p.end, _ = l.walkEvents(ctx, func(e *binlog.Event) { // the replay reports what cannot be read
		p.IsEvent = p.IsEvent || e.Offset == offset || e.End() == offset
	}, func(x Transaction) bool {
		if x.End > offset {
			isInside = x.Start < offset
			return false
		}
		if x.HasGTID && p.State != nil {
			p.State[x.GTID.Domain] = x.GTID
			p.HasWrites = p.HasWrites || x.XID > 0 && x.GTID.Server == l.ServerID
		}
		p.Last = x.Time
		return true
	})
	p.IsBoundary = p.IsEvent && !isInside

	if l.probes == nil {
		l.probes = map[int64]*Probe{}
	}
	l.probes[offset] = p
	return p
}

// An ending says how the walk over a log ended.
type ending struct {
	stop
	lastEvent time.Time // of the last one that has a time
	last      Transaction

	state        binlog.GTIDState // after the last transaction; nil unless it is a log of MariaDB
	set          binlog.GTIDSet   // the same for MySQL
	hasAnonymous bool             // a transaction has no GTID

	isClosed  bool   // by a rotation or a shutdown
	rotatesTo string // the name in its rotate event, "" if it ends with none
	closedAt  uint32 // the time of that event, which may be 0
}

// A tracker follows the events of a log to its ending.
type tracker struct {
	log     *Log
	grouper binlog.Grouper
	end     ending
}

func (l *Log) newTracker() *tracker {
	return &tracker{log: l, end: ending{state: maps.Clone(l.State), set: l.Set.Clone()}}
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

	x := Transaction{Transaction: t.grouper.Current, Log: t.log}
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

// ending reads the log to its end, unless a walk has done that.
func (l *Log) ending(ctx context.Context) *ending {
	if l.end == nil {
		end, err := l.walk(ctx, func(Transaction) bool { return true })
		end.isDamaged = end.isDamaged || err != nil
		l.end = &end
	}
	return l.end
}
