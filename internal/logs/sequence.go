package logs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A Sequence is the binary logs of one server. Every command gets its logs from here: in the order of their writing, each in the
// copy that reaches furthest, and with the gaps between them.
type Sequence struct {
	Runs []Run // a rename, a reset and a restore each begin one
}

// Sequences sorts logs by the server that has written them.
func Sequences(ctx context.Context, logs []*Log) (all []*Sequence) {
	for _, r := range Runs(ctx, logs) {
		s := lists.First(all, func(s *Sequence) bool { return r.isRestartOf(ctx, s.LastRun()) })
		if s == nil {
			s = &Sequence{}
			all = append(all, s)
		}
		s.Runs = append(s.Runs, r)
	}
	return all
}

// LastRun returns the newest one.
func (s *Sequence) LastRun() Run { return s.Runs[len(s.Runs)-1] }

// First returns any copy of the oldest log.
func (s *Sequence) First() *Log { return s.Runs[0][0] }

// Last returns any copy of the newest log.
func (s *Sequence) Last() *Log { return s.LastRun().Last() }

// Files returns all copies of all logs, in their order.
func (s *Sequence) Files() []*Log { return slices.Concat(s.Runs...) }

// NewestTime returns the time of the last transaction in some logs, zero if there is none.
func NewestTime(ctx context.Context, logs []*Log) (newest time.Time) {
	for _, r := range Runs(ctx, logs) {
		if last := r.End(ctx).Time; last.After(newest) {
			newest = last
		}
	}
	return newest
}

// RestartAfter returns the gap at the end of a run, nil unless a later one has a transaction.
func (s *Sequence) RestartAfter(ctx context.Context, run int) *Gap {
	if !slices.ContainsFunc(s.Runs[run+1:], func(r Run) bool { return len(r.Written()) > 0 }) {
		return nil
	}
	return s.Runs[run].gapBefore(ctx, s.Runs[run+1])
}

// StartingWith returns the part of the sequence from one of its logs on.
func (s *Sequence) StartingWith(l *Log) *Sequence { return s.startingWith(s.IndexOfRun(l), l.number) }

// Unconnected returns two logs in the folders of different jobs with only missing logs between them, or nil.
func (s *Sequence) Unconnected() (earlier, later *Log) {
	for _, r := range s.Runs {
		for i := 1; i < len(r); i++ {
			if previous, l := r[i-1], r[i]; l.number > previous.number+1 && l.IsArchived && l.job != previous.job {
				return previous, l
			}
		}
	}
	return nil, nil
}

// startingWith returns the part of the sequence from a log of one of its runs on.
func (s *Sequence) startingWith(run int, number int64) *Sequence {
	first := lists.Where(s.Runs[run], func(l *Log) bool { return l.number >= number })
	return &Sequence{Runs: append([]Run{first}, s.Runs[run+1:]...)}
}

// IndexOfRun returns the index of the run of a log, -1 if that is not in the sequence.
func (s *Sequence) IndexOfRun(l *Log) int {
	return slices.IndexFunc(s.Runs, func(r Run) bool { return slices.Contains(r, l) })
}

// CompareRuns orders two logs by their runs. Each run can use the same positions again. A log of another server is before all.
func (s *Sequence) CompareRuns(a, b *Log) int { return cmp.Compare(s.IndexOfRun(a), s.IndexOfRun(b)) }

// FromRunOf leaves out the runs before that of a log. For nil, it leaves out none.
func (s *Sequence) FromRunOf(l *Log) *Sequence {
	return &Sequence{Runs: s.Runs[max(0, s.IndexOfRun(l)):]}
}

// Since leaves out the first logs, as long as all their events are before a time. It has to read the recent ones: the header of the next log has
// the start of the statement that rotated it (measured with MariaDB 10.11 and MySQL 8.4), and such a statement can outlast several logs.
// It keeps the last log that was begun before the time, so that a gap after it is reported.
func (s *Sequence) Since(ctx context.Context, start time.Time) *Sequence {
	lastRun, lastNumber := s.lastBegunBefore(start)
	for i, r := range s.Runs[:lastRun+1] {
		for l := range r.All(ctx) {
			if i == lastRun && l.number >= lastNumber || !r.hasEndedLongBefore(l, start) && l.hasEventSince(ctx, start) {
				return s.startingWith(i, l.number)
			}
		}
	}
	return s
}

// AtPosition leaves out the logs before a position, except the last one: a DROP DATABASE can begin there, and a gap can follow it.
func (s *Sequence) AtPosition(start Offset) *Sequence {
	series, number := splitName(start.Log)
	for i, r := range s.Runs {
		if at := slices.IndexFunc(r, func(l *Log) bool { return l.series == series && l.number >= number }); at >= 0 {
			return s.startingWith(i, r[max(0, at-1)].number)
		}
	}
	return s
}

// lastBegunBefore returns the first log if there is no such one.
func (s *Sequence) lastBegunBefore(start time.Time) (run int, number int64) {
	for i, r := range slices.Backward(s.Runs) {
		for _, l := range slices.Backward(r) {
			if !l.Created.IsZero() && l.Created.Before(start) {
				return i, l.number
			}
		}
	}
	return 0, s.First().number
}

// hasEndedLongBefore needs two signs. The head of the next log can be too old: a replay from mariadb-binlog, and a replica, rotate with the time
// of the original statement. The time of the file can be too old as well, because any tool may set it.
func (r Run) hasEndedLongBefore(l *Log, start time.Time) bool {
	isLongBefore := func(t time.Time) bool {
		return !t.Before(l.Created) && start.Sub(t) > wallclock.Spread // a time before the beginning of the log is not that of its end
	}

	next := r.after(l.number)
	return next != nil && !l.Created.IsZero() && isLongBefore(next.Created) && isLongBefore(l.Modified)
}

// after returns any copy of the first log with a higher number, nil if there is none.
func (r Run) after(number int64) *Log {
	if at, _ := slices.BinarySearchFunc(r, number+1, compareNumber); at < len(r) {
		return r[at]
	}
	return nil
}

// AroundGTID leaves out the first logs of each run, as long as the later heads show that the server had not reached a GTID. A replay of older
// logs repeats GTIDs out of their order. So all later logs stay, and one earlier log, whose end may be in the middle of such a replay.
func (s *Sequence) AroundGTID(gtid Moment) *Sequence {
	around := &Sequence{}
	for _, r := range s.Runs {
		earlier, last := r[0], r[0]
		for next := r.after(last.number); next != nil && next.beginsBefore(gtid) && next.beginsAfter(last); next = r.after(last.number) {
			earlier, last = last, next
		}
		around.Runs = append(around.Runs, r[slices.Index(r, earlier):])
	}
	return around
}

// beginsBefore reports whether the head of a log lacks a GTID. It is false if the head has no GTIDs that can be read.
func (l *Log) beginsBefore(gtid Moment) bool {
	if g := gtid.GTID; g != nil {
		return l.State != nil && l.State[g.Domain].Sequence < g.Sequence
	}
	return l.Set != nil && !l.Set.Has(binlog.SourceGTID{UUID: gtid.UUID, Number: int64(gtid.Number)})
}

// beginsAfter reports whether the head of a log has all GTIDs of an earlier one. Otherwise they are out of order, and the heads show nothing.
func (l *Log) beginsAfter(earlier *Log) bool {
	for domain, g := range earlier.State {
		if l.State[domain].Sequence < g.Sequence {
			return false
		}
	}
	return l.Set.Includes(earlier.Set)
}

// hasEventSince considers the readable part of a log.
func (l *Log) hasEventSince(ctx context.Context, start time.Time) (has bool) {
	see := func(e *binlog.Event) { has = has || int64(e.Time) >= start.Unix() }
	_, _ = l.walkEvents(ctx, see, func(Transaction) bool { return !has })
	return has
}

// A SequenceVisitor reads the events of a sequence.
type SequenceVisitor interface {
	EventVisitor
	BeginLog(l *Log)
	// Gap is called wherever transactions may be missing. isDamage says that the rest of the current log cannot be read.
	Gap(g *Gap, isDamage bool)
}

// ReadEvents shows all events and gaps to v. The end of a log that is still being written is no gap.
func (s *Sequence) ReadEvents(ctx context.Context, v SequenceVisitor) error {
	for i, r := range s.Runs {
		if i > 0 {
			v.Gap(s.Runs[i-1].gapBefore(ctx, r), false)
		}

		var previous *Log
		wasDamaged := false
		for l := range r.All(ctx) {
			// The damage of a log is the whole gap, unless the next one is missing too.
			switch {
			case previous == nil:
			case wasDamaged && l.number > previous.number+1:
				v.Gap(gapFrom(previous.number+1, l), false)
			case !wasDamaged && l.HasHeader:
				if g := previous.gapBefore(ctx, l); g != nil {
					v.Gap(g, false)
				}
			}

			v.BeginLog(l)
			err := l.readEvents(ctx, 0, wholeLog, v)
			damage, isDamage := errors.AsType[*LogError](err)
			if isDamage {
				v.Gap(&Gap{Log: l.Name, Text: damage.Text}, true)
			} else if err != nil {
				return fmt.Errorf("%s: %w", l.Path, err)
			}
			previous, wasDamaged = l, isDamage
		}
	}
	return nil
}
