package backups

import (
	"context"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// A probe is what a log shows at one offset.
type probe struct {
	isEvent    bool // an event starts or ends there
	isBoundary bool // and that is outside of all transactions

	state     gtidState // nil unless it is a log of MariaDB
	last      time.Time // of the latest transaction before it, zero if the log has none
	hasWrites bool      // the log's own MariaDB server has committed rows before it
	end       ending    // of the log, if that is before the offset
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
		if x.end > offset {
			isInside = x.start < offset
			return false
		}
		if x.hasGTID && p.state != nil {
			p.state[x.gtid.Domain] = x.gtid
			p.hasWrites = p.hasWrites || x.xid > 0 && x.gtid.Server == l.serverID
		}
		p.last = x.time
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
