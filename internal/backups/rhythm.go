package backups

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/kit/lists"
)

const day = 24 * time.Hour

// A Schedule is the times of the runs of a series, the newest first.
type Schedule []time.Time

// NewSchedule takes the times of all backups, good or not. A copy or a retry is no run of its own.
func NewSchedule(times []time.Time) (s Schedule) {
	for _, t := range slices.SortedFunc(slices.Values(times), func(a, b time.Time) int { return b.Compare(a) }) {
		if !t.IsZero() && (len(s) == 0 || !areConcurrent(s[len(s)-1], t)) {
			s = append(s, t)
		}
	}
	return s
}

// Rhythm returns the time between two runs, 0 if the latest ones have no regular interval. Of several it takes the shortest,
// because failures and retention only lengthen them.
func (s Schedule) Rhythm() time.Duration {
	const recentIntervals = 4
	var intervals []time.Duration
	for i := 1; i < len(s) && i <= recentIntervals; i++ {
		intervals = append(intervals, s[i-1].Sub(s[i]))
	}
	slices.Sort(intervals)

	for i, interval := range intervals {
		if period := calendarPeriod(interval); period > 0 {
			return period
		}
		if i+1 < len(intervals) && intervals[i+1]-interval <= interval/10 {
			return intervals[i+1]
		}
	}
	return 0
}

// calendarPeriod returns the whole days of an interval that a crontab may have, and otherwise 0.
func calendarPeriod(interval time.Duration) time.Duration {
	days := interval.Round(day)
	offset := (interval - days).Abs()
	isMonth := 28*day <= days && days <= 31*day

	// The end of a run varies, and so does the clock twice a year.
	const usualOffset, exactOffset = 3 * time.Hour, 15 * time.Minute
	switch {
	case isMonth && offset <= usualOffset:
		return 31 * day
	case (days == day || days == 7*day) && offset <= usualOffset, days <= 14*day && offset <= exactOffset:
		return days
	}
	return 0
}

// IsOverdue reports whether the job should have made another backup than the one of a time by now. It needs a rhythm.
func (s Schedule) IsOverdue(newest, now time.Time) bool {
	// A job with a shorter rhythm may rest at night.
	allowed := max(s.Rhythm(), day)
	allowed += allowed / 12
	if now.Sub(newest) <= allowed {
		return false
	}

	// A job that skips some weekdays made the same pause a week earlier.
	const week, tolerance = 7 * day, 3 * time.Hour
	from, to := newest.Add(tolerance-week), now.Add(-tolerance-week)
	isKnown := s[len(s)-1].Before(from)
	hasRun := slices.ContainsFunc(s, func(t time.Time) bool { return t.After(from) && t.Before(to) })
	return !isKnown || hasRun || now.Sub(newest) > week
}

func (s *Series) schedule() Schedule {
	return NewSchedule(lists.Map(s.Backups, func(b *Backup) time.Time { return b.Time }))
}

// isJob reports whether the backups of a series are made regularly.
func (s *Series) isJob() bool { return s.rhythm > 0 }
