package logs

import (
	"context"
	"errors"
	"iter"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A Remainder is what the logs have after a point, up to their first gap.
type Remainder struct {
	Run     Run
	Start   Offset
	Restart *Gap // at the end of the run
}

// logs yields each log and each gap.
func (r *Remainder) logs(ctx context.Context) iter.Seq2[*Log, *Gap] {
	return func(yield func(*Log, *Gap) bool) {
		_, number := splitName(r.Start.Log)
		var previous *Log
		for l := range r.Run.from(ctx, number) {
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

		if r.Restart != nil {
			yield(nil, r.Restart)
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
	if l.Name == r.Start.Log {
		start = r.Start.Bytes
	}
	return l.readEvents(ctx, start, wholeLog, v)
}

// A Boundary describes the transactions on both sides of a point.
type Boundary struct {
	LastIn, LeftOut string // "" if there is none
	LeftOutCount    uint64 // up to the first gap
	Names           analyze.Names
}

// Boundary reads until it has counted limit transactions. last is the one that ends at the start of the remainder, or zero.
func (r *Remainder) Boundary(ctx context.Context, last Transaction, limit uint64) (b Boundary) {
	isFirst := true
	for l, gap := range r.logs(ctx) {
		if gap != nil || isFirst && l.Name != r.Start.Log {
			break
		}

		var d digest
		see := func(e *binlog.Event) {
			if b.LeftOut == "" && (!isFirst || e.Offset >= last.Start) {
				d.add(e)
			}
		}
		_, _ = l.walkEvents(ctx, see, func(x Transaction) bool { // the walk to the point has reported what cannot be read
			switch {
			case isFirst && x.End < r.Start.Bytes:
				return true
			case isFirst && x.End == r.Start.Bytes:
				b.LastIn = d.describe(x, &b.Names)
			case limit > 0:
				if b.LeftOutCount++; b.LeftOut == "" {
					b.LeftOut = d.describe(x, &b.Names)
				}
			}
			return b.LeftOutCount < limit
		})

		if isFirst = false; b.LeftOutCount == limit {
			break
		}
	}
	return b
}
