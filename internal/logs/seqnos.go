package logs

import (
	"context"
	"time"
)

// rotatedFrom returns the log that the same process of the server has written before another, nil if the run lacks it.
func (r Run) rotatedFrom(ctx context.Context, l *Log) *Log {
	if l.isAfterStart {
		return nil
	}
	return r.furthest(ctx, l.number-1)
}

// CommitBefore returns the last transaction with an XID that the server's process has logged up to a place. Its log is nil if there is none.
func (r Run) CommitBefore(ctx context.Context, place Offset) (last Transaction) {
	for l := r.Named(ctx, place.Log); l != nil && last.Log == nil; l = r.rotatedFrom(ctx, l) {
		_, _ = l.walk(ctx, func(x Transaction) bool { // the replay reports what cannot be read
			isEarlier := l.Name != place.Log || x.End <= place.Bytes
			if isEarlier && x.XID > 0 {
				last = x
			}
			return isEarlier
		})
	}
	return last
}

// CommitAfter returns the start of the next transaction with an XID, or else the end of the given one.
func (r Run) CommitAfter(ctx context.Context, earlier Transaction) Offset {
	for x := range r.Transactions(ctx, earlier.Log) {
		if x.XID > 0 && earlier.EndOffset().IsBefore(x.EndOffset()) {
			return x.StartOffset()
		}
	}
	return earlier.EndOffset()
}

// LogOfSeqno goes back from a log to the last one whose first XID is not above a seqno, as far as one process of the server has written them.
func (r Run) LogOfSeqno(ctx context.Context, l *Log, seqno uint64) *Log {
	for r.firstXID(ctx, l) > seqno && r.rotatedFrom(ctx, l) != nil {
		l = r.rotatedFrom(ctx, l)
	}
	return l
}

// firstXID returns the first one from a log on, 0 if there is none.
func (r Run) firstXID(ctx context.Context, l *Log) uint64 {
	for x := range r.Transactions(ctx, l) {
		if x.XID > 0 {
			return x.XID
		}
	}
	return 0
}

// maxUnlogged bounds the seqnos in a row that views, conflicts and schema changes take. An XID further from a seqno may be the number of a
// statement that ran without Galera.
const maxUnlogged = 64

// A Crossing is the place at which the XIDs of a Galera node's logs pass a seqno.
type Crossing struct {
	seqno         uint64
	before, after Transaction // the nearest transactions with XIDs; their logs are nil if there are none
	between       []Offset    // the ends of those without, such as schema changes. More than maxUnlogged are not kept
}

// CrossingNear reads from a log on. It returns the last crossing of a seqno before a place, or else the first after it.
// isTooLate tells the times at which the seqno was certainly passed.
func (r Run) CrossingNear(ctx context.Context, seqno uint64, first *Log, place Offset, isTooLate func(time.Time) bool) Crossing {
	c := Crossing{seqno: seqno}
	for x := range r.Transactions(ctx, first) {
		isPast, isLate := !x.StartOffset().IsBefore(place), isTooLate(x.Time)
		isIncluded := x.XID <= seqno && (!isPast || x.XID > c.before.XID && !isLate)

		switch {
		case x.XID > 0 && isIncluded:
			c = Crossing{seqno: seqno, before: x}
		case c.after.Log != nil:
		case x.XID > 0:
			c.after = x
		case len(c.between) <= maxUnlogged:
			c.between = append(c.between, x.EndOffset())
		}

		if isPast && (c.after.Log != nil || isLate) {
			break
		}
	}
	return c
}

// IsAfter reports whether the seqno is known to end after a place.
func (c Crossing) IsAfter(place Offset) bool {
	return c.before.Log != nil && place.IsBefore(c.before.EndOffset()) && c.seqno-c.before.XID <= maxUnlogged
}

// Contains reports whether a place is between the two transactions.
func (c Crossing) Contains(place Offset) bool {
	isTooEarly := c.before.Log != nil && place.IsBefore(c.before.EndOffset())
	isTooLate := c.after.Log != nil && c.after.StartOffset().IsBefore(place)
	return !isTooEarly && !isTooLate
}

// Place returns where the seqno ends, zero if the logs do not show that. They have no seqnos for schema changes, so those can only be counted.
func (c Crossing) Place() Offset {
	hasBefore, hasAfter := c.before.Log != nil, c.after.Log != nil
	schemaChanges := uint64(len(c.between))

	switch {
	case hasBefore && (c.before.XID == c.seqno || schemaChanges == 0):
		return c.before.EndOffset()
	case hasAfter && c.after.XID == c.seqno+1:
		return c.after.StartOffset()
	case hasBefore && hasAfter && schemaChanges <= maxUnlogged && c.after.XID == c.before.XID+schemaChanges+1:
		return c.between[c.seqno-c.before.XID-1]
	}
	return Offset{}
}
