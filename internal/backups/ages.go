package backups

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/backups/schedule"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// A Deadline says when a series needs its next backup. It does not depend on the clock, so a bundle can store it.
type Deadline struct {
	Interval time.Duration // 0 if neither its runs nor its owner state one
	Limit    time.Duration // the allowed age; 0 for a backup that is named directly
	Due      time.Time     // zero without a limit
}

var periods = map[string]time.Duration{"weekly": schedule.Week, "monthly": schedule.Month, "yearly": 366 * day}

// PeriodLength takes a result of Series.Period.
func PeriodLength(period string) time.Duration { return periods[period] }

// FindLateJobs sets the deadlines of each series, and raises the alarms about freshness that need no clock.
func (f *Folder) FindLateJobs(ctx context.Context) {
	if f.Target.IsSet() {
		return
	}

	for _, s := range f.Series {
		s.limitLastRun()
		s.Deadline = f.deadlineOf(s)
	}
	for _, running := range f.running {
		for _, s := range f.seriesOfLeftover(running) {
			if !s.Deadline.Due.IsZero() { // a run that hangs must not excuse its job for ever
				s.Deadline.Due = laterOf(s.Deadline.Due, running.file().Modified.Add(day))
			}
		}
	}

	f.FindStandstills(ctx)
	f.findDiedRuns()
	f.findLogDeadlines(ctx)
}

// limitLastRun keeps a copy or touch from making the last run younger. If its file no longer shows its zone, the other runs limit that:
// they are of the same clock. The allowed age has room for the hour of summer time.
func (s *Series) limitLastRun() {
	last := s.LastRun()
	if last == nil || !last.HasTime {
		return
	}

	for _, b := range s.Backups {
		limit := last.Time.Reading.Add(b.Time.Latest().Sub(b.Time.Reading))
		if b.HasTime && b.Kind == last.Kind && limit.Before(last.Time.Latest()) {
			last.Time = last.Time.NotAfter(limit)
		}
	}
}

func (f *Folder) deadlineOf(s *Series) (d Deadline) {
	last := s.LastRun()
	if last == nil || last.Time.IsZero() {
		return d
	}

	// The copies of one dump all have its time, so only their names and files show how often the job runs.
	runs := scheduleBy(s.Backups, func(b *Backup) wallclock.Time { return b.Time })
	if runs.Interval() == 0 {
		runs = scheduleBy(s.Backups, func(b *Backup) wallclock.Time { return cmp.Or(b.listedTime, b.Time) })
	}

	switch stated := f.Accepted(last).Interval(s.Name); {
	case stated > 0:
		d.Interval, d.Limit = stated, schedule.Allowing(stated)
	case runs.Interval() > 0:
		d.Interval, d.Limit = runs.Interval(), runs.Limit(onItsClock(last.Time))
	case last.isNamedDirectly():
		return d
	default:
		d.Limit = max(schedule.DefaultLimit, periods[s.Period()]+day, f.MaxAge)
	}

	// It has to be late in every zone that it may have. Of several copies, the first may show its zone.
	copies := lists.Where(s.Backups, func(b *Backup) bool { return b.Time.Reading.Equal(last.Time.Reading) })
	d.Due = slices.MinFunc(lists.Map(copies, func(b *Backup) time.Time { return b.Time.Latest() }), time.Time.Compare).Add(d.Limit)
	return d
}

func scheduleBy(runs []*Backup, timeOf func(*Backup) wallclock.Time) schedule.Schedule {
	return schedule.New(lists.Map(runs, func(b *Backup) time.Time { return onItsClock(timeOf(b)) }))
}

// onItsClock returns the estimate of a time with the weekday that its job has seen.
func onItsClock(t wallclock.Time) time.Time {
	east := t.Reading.Sub(t.Estimate())
	return t.Estimate().In(time.FixedZone("", int(east/time.Second)))
}

// isNamedDirectly reports whether the backup, or an archive around it, is a path of the command line.
func (b *Backup) isNamedDirectly() bool {
	e := b.Entry
	for e.In != nil && e.In.Archive != nil {
		e = e.In.Archive
	}
	return e.IsArgument()
}

// LastRun returns the newest backup that is good or encrypted, nil if there is none.
func (s *Series) LastRun() *Backup {
	return lists.First(s.Backups, func(b *Backup) bool { return b.IsGood() || b.IsSealed() })
}

// Retirement returns the fact that the job has ended with its last run.
func (s *Series) Retirement() accepted.Fact {
	return accepted.Fact{Verb: accepted.Retired, Name: s.Name, Time: cmp.Or(s.LastRun(), s.Backups[0]).Time.Reading}
}

// IsRetired reports whether the logs or the owner say that a series needs no further backup.
func (f *Folder) IsRetired(s *Series) bool {
	return s.IsDropped || f.Accepted(s.Backups[0]).Has(s.Retirement())
}

// hasOutlivedItsBase reports whether an increment without a base is older than every full backup of its series. Retention by age
// leaves those behind.
func (b *Backup) hasOutlivedItsBase() bool {
	if b.Kind != Incremental || b.Chain() != nil || b.Series == nil {
		return false
	}
	older := b.Series.Backups[slices.Index(b.Series.Backups, b)+1:]
	return !slices.ContainsFunc(older, func(other *Backup) bool { return other.Kind != Incremental })
}
