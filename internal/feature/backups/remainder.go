package backups

import (
	"cmp"
	"context"
	"math"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/binlog"
)

// A Remainder is what the logs have after a point, up to the first one that is missing.
type Remainder struct {
	logs  []*Log
	start Offset
}

// End returns the position in the logs after the last transaction.
func (p *Point) End() Offset {
	end := cmp.Or(p.Replay.End, p.Backup.Position)
	return Offset{end.File, end.Offset}
}

// Remainder returns the logs after the point.
func (p *Point) Remainder(ctx context.Context) *Remainder {
	r := &Remainder{start: p.End()}
	if n := len(p.Replay.Logs); n > 0 { // the copy that is replayed
		r.logs = append(r.logs, p.Replay.Logs[n-1])
	}

	series, number := binlog.SplitName(r.start.Log)
	for _, l := range sortedCopies(lists.Where(p.logs, func(l *Log) bool { return l.series == series && l.number >= number }), p.Backup) {
		if n := len(r.logs); n == 0 || l.number == r.logs[n-1].number+1 && !l.isFromBeforeReset(ctx, r.logs[n-1]) {
			r.logs = append(r.logs, l)
		}
	}
	return r
}

// ContinuedTo returns the point that the same backup and logs reach at a later place.
func (p *Point) ContinuedTo(ctx context.Context, end Offset) *Point {
	target := targetAt(end)
	return follow(ctx, p.Backup, p.logs, &target).point(p.logs)
}

// ReadEvents shows the events to v.
func (r *Remainder) ReadEvents(ctx context.Context, v EventVisitor) error {
	for _, l := range r.logs {
		var start int64
		if l.Name == r.start.Log {
			start = r.start.Bytes
		}
		if err := l.readEvents(ctx, start, math.MaxInt64, v); err != nil {
			return err
		}
	}
	return nil
}
