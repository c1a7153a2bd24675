package backups

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// A Period is a time to which a series can be restored.
type Period struct {
	From, To     time.Time
	Backups      int
	IsContinuous bool      // logs lead to each transaction in it; otherwise only the backups themselves can be restored
	Gap          *logs.Gap // ends it; nil if none does

	// These are of a continuous one.
	Reach   *Point    // its end, from its oldest backup
	Members []*Backup // the oldest first

	unmet []logs.Need
}

// A HistoryGap is a damaged or missing log anywhere among the archived ones.
type HistoryGap struct {
	*logs.Gap
	IsWarning bool // among the changes of a series
}

// ReadHistory finds the periods of each series, and the gaps in all archived logs. With Latest, it reads no further log.
func (f *Folder) ReadHistory(ctx context.Context) {
	if f.Target.IsSet() {
		return
	}

	for _, s := range f.Series {
		s.Periods = f.periodsOf(ctx, s)
		f.findReplacedFailures(s)
		f.findLostPosition(s)
	}
	for _, r := range logs.Runs(ctx, f.Logs) {
		f.findGapsIn(ctx, r)
	}
	f.findOmissions()
}

// periodsOf replays the logs from the oldest backup on, and again from the first backup after each gap.
func (f *Folder) periodsOf(ctx context.Context, s *Series) (periods []Period) {
	if s.Point == nil {
		return nil
	}

	var reached *Point // the end of the last period
	for _, b := range slices.Backward(s.Backups) {
		if !b.IsGood() || b.IsHalf() || f.Latest && b != s.Point.Backup {
			continue
		}
		if reached != nil && reached.passes(b) {
			last := &periods[len(periods)-1]
			last.Backups++
			last.Members = append(last.Members, b)
			if b == s.Point.Backup {
				last.unmet = append(last.unmet, reached.tablesMissingFrom(b)...)
			}
			last.To = laterOf(last.To, b.Time.Estimate())
			continue
		}

		reached = f.furthestFrom(ctx, b)
		isContinuous := reached.Replay.Transactions > 0

		// They end before the newest backup, because the log of its position has not been archived yet.
		f.Unused = slices.DeleteFunc(f.Unused, func(u UnusedLogs) bool {
			return isContinuous && !u.IsWarning && u.Exceed == nil && slices.Contains(reached.run, u.last)
		})

		if n := len(periods); n > 0 && !isContinuous && !periods[n-1].IsContinuous {
			periods[n-1].unmet = append(periods[n-1].unmet, reached.Replay.Unmet...)
			periods[n-1].Backups++
			periods[n-1].To = b.Time.Estimate()
			continue
		}

		period := Period{From: b.Time.Estimate(), To: reached.Time().Estimate(), Backups: 1, IsContinuous: isContinuous, unmet: reached.Replay.Unmet}
		if isContinuous {
			period.Gap, period.Reach, period.Members = reached.Gap, reached, []*Backup{b}
		}
		periods = append(periods, period)
	}

	// The later backups of a stopped replica add nothing.
	if since := s.Point.DataTime().Estimate(); since.Before(s.Point.Time().Estimate()) && len(periods) > 0 {
		last := &periods[len(periods)-1]
		last.To = since
		if last.From.After(since) {
			last.From = since
		}
	}
	return periods
}

func laterOf(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// passes reports whether the replay of a point goes through the state of a later backup.
func (p *Point) passes(b *Backup) bool {
	if p.Replay.Transactions == 0 {
		return false
	}

	// The log of its position may not be archived yet.
	if gtids := b.Position.GTIDs; gtids != "" && gtids == p.Replay.End.GTIDs && p.Gap == nil {
		return true
	}

	// The position of a dump with --flush-logs is after the last transaction, in the next log.
	if order, ok := b.offset().Compare(p.End()); ok && p.restart == nil {
		return order <= 0 || p.Gap == nil && p.run.Has(b.Position.File) && p.run.Last().HasNoTransactionBefore(b.Position.Offset)
	}
	return !b.Time.Estimate().After(p.Replay.Time)
}

func (f *Folder) furthestFrom(ctx context.Context, b *Backup) *Point {
	s := b.Series
	if b == s.Point.Backup {
		return s.Point
	}

	// Most logs are deleted long before the backups, and placing a backup reads one.
	mayContinue := func(l *logs.Log) bool { return !b.endedLongBefore(l.Created) }
	if !slices.ContainsFunc(s.logs, mayContinue) {
		return &Point{Backup: b}
	}
	return cmp.Or(f.findPoint(ctx, []*Backup{b}, s.logs), &Point{Backup: b})
}

// GapAfter returns the gap that ends the newest point of a series, nil if none does or its databases need no later point from it.
// The logs after the last backup of such a series expire like all others. findGapsIn names any that is missing among the rest.
func (f *Folder) GapAfter(s *Series) *logs.Gap {
	isCovered := (s.IsExtra() || s.Successor != nil) && s.Point != f.Point
	if s.Point == nil || isCovered || f.IsRetired(s) {
		return nil
	}
	return s.Point.Gap
}

func (f *Folder) findGapsIn(ctx context.Context, r logs.Run) {
	for _, fault := range r.Faults(ctx, !f.Latest) {
		isRetention := fault.Later != nil && f.isRetention(fault.Gap, fault.Earlier, fault.Later)
		f.addGap(r, fault.Gap, fault.IsLoss && !isRetention)
	}
}

// isRetention reports whether missing logs were deleted with their backups, as when each weekly folder keeps the logs of its day.
func (f *Folder) isRetention(g *logs.Gap, before, after *logs.Log) bool {
	isInside := func(b *Backup) bool {
		return b.Time.Estimate().Sub(g.Begins) > day && g.Resumes.Sub(b.Time.Estimate()) > day
	}
	return before.Directory() != after.Directory() && g.Resumes.Sub(g.Begins) > 3*day && !slices.ContainsFunc(f.Backups, isInside)
}

func (f *Folder) addGap(r logs.Run, g *logs.Gap, isFault bool) {
	endsPoint := func(s *Series) bool {
		end := f.GapAfter(s)
		return end != nil && end.Log == g.Log && !end.IsOmission
	}
	if len(f.Series) == 0 || slices.ContainsFunc(f.Series, endsPoint) { // that is an error already
		return
	}

	// A lost log never comes back, so the owner can accept it.
	owner := cmp.Or(lists.First(f.Series, func(s *Series) bool { return slices.Contains(s.logs, r[0]) }), f.Series[0])
	fact := accepted.Fact{Verb: accepted.MissingLog, Name: g.Log, Time: cmp.Or(g.Resumes, g.Begins)}
	over := cmp.Or(g.Resumes, g.Begins, f.NewestFirst()[0].Time.Estimate())
	isWarning := isFault && (f.Baseline.IsZero() || over.After(f.Baseline)) && !f.Accepted(owner.Backups[0]).Has(fact)
	f.LogGaps = append(f.LogGaps, HistoryGap{g, isWarning})
	if isWarning {
		owner.Changes.warn(report.Gap, g.Text+", so no restore or undo can pass it; look for another copy", fact)
	}
}
