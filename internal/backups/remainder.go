package backups

import (
	"cmp"
	"context"
	"errors"
	"iter"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A Remainder is what the logs have after a point, up to their first gap.
type Remainder struct {
	run     logRun
	start   Offset
	restart *Gap // at the end of the run
}

// End returns the position in the logs after the last transaction.
func (p *Point) End() Offset {
	end := cmp.Or(p.Replay.End, p.Backup.Position)
	return Offset{end.File, end.Offset}
}

// Remainder returns the logs after the point.
func (p *Point) Remainder() *Remainder {
	return &Remainder{run: p.run, start: p.End(), restart: p.restart}
}

// ContinuedTo returns the point that the same backup and logs reach at a later place.
func (p *Point) ContinuedTo(ctx context.Context, end Offset) *Point {
	target := targetAt(end)
	continued := follow(ctx, p.Backup, p.run, &target).point()
	continued.restart = p.restart
	return continued
}

// logs yields each log and each gap.
func (r *Remainder) logs(ctx context.Context) iter.Seq2[*Log, *Gap] {
	return func(yield func(*Log, *Gap) bool) {
		_, number := binlog.SplitName(r.start.Log)
		var previous *Log
		for l := range r.run.from(ctx, number) {
			if previous != nil {
				if g := previous.gapBefore(ctx, l); g != nil && !yield(nil, g) {
					return
				}
			}
			if !yield(l, nil) {
				return
			}
			previous = l
		}

		if r.restart != nil {
			yield(nil, r.restart)
		}
	}
}

// ReadEvents shows the events to v. A gap is a LogError.
func (r *Remainder) ReadEvents(ctx context.Context, v EventVisitor) error {
	for l, gap := range r.logs(ctx) {
		if gap != nil {
			return &LogError{gap.Text}
		}

		if err := r.read(ctx, l, v); err != nil {
			return err
		}
	}
	return nil
}

// ReadPastGaps is ReadEvents, but passes each gap to note, and continues with the next log.
func (r *Remainder) ReadPastGaps(ctx context.Context, v EventVisitor, note func(*LogError)) error {
	for l, gap := range r.logs(ctx) {
		if gap != nil {
			note(&LogError{gap.Text})
			continue
		}

		err := r.read(ctx, l, v)
		if damage, isDamage := errors.AsType[*LogError](err); isDamage {
			note(damage)
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (r *Remainder) read(ctx context.Context, l *Log, v EventVisitor) error {
	var start int64
	if l.Name == r.start.Log {
		start = r.start.Bytes
	}
	return l.readEvents(ctx, start, wholeLog, v)
}
