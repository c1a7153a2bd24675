package backups

import (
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

// Remainder returns the logs after the point. It reads none of them.
func (p *Point) Remainder() *Remainder {
	end := p.Backup.Position
	if p.Replay.Transactions > 0 {
		end = p.Replay.End
	}
	r := &Remainder{start: Offset{end.File, end.Offset}}
	series, number := binlog.SplitName(end.File)
	for _, l := range sortedCopies(lists.Where(p.logs, func(l *Log) bool { return l.series == series && l.number >= number }), p.Backup) {
		if len(r.logs) == 0 || l.number == r.logs[len(r.logs)-1].number+1 {
			r.logs = append(r.logs, l)
		}
	}
	return r
}

// ContinuedTo returns the point that the same backup and logs reach at a later place.
func (p *Point) ContinuedTo(ctx context.Context, end Offset) *Point {
	target := Target{Text: end.String(), offset: end.Bytes}
	target.series, target.number = binlog.SplitName(end.Log)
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
