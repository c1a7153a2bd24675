// Package schedule infers from the times of its runs when a job is due.
package schedule

import (
	"slices"
	"time"
)

// The units of schedules.
const (
	Day   = 24 * time.Hour
	Week  = 7 * Day
	Month = 31 * Day

	// MinInterval is the least time between two runs of a job. Backups that are closer are copies or retries.
	MinInterval = 50 * time.Minute
)

// A Schedule is the times of the runs of a job, the newest first. Weekdays are those in the location of each time.
type Schedule []time.Time

// New takes the times of all backups, good or not.
func New(times []time.Time) (s Schedule) {
	for _, t := range slices.SortedFunc(slices.Values(times), func(a, b time.Time) int { return b.Compare(a) }) {
		if !t.IsZero() && (len(s) == 0 || s[len(s)-1].Sub(t) >= MinInterval) {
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
	days := interval.Round(Day)
	offset := (interval - days).Abs()
	isMonth := 28*Day <= days && days <= Month

	// The end of a run varies, and so does the clock twice a year.
	const usualOffset, exactOffset = 3 * time.Hour, 15 * time.Minute
	switch {
	case isMonth && offset <= usualOffset:
		return Month
	case (days == Day || days == Week) && offset <= usualOffset, days <= 14*Day && offset <= exactOffset:
		return days
	}
	return 0
}

// Due returns the time by which the job should have made the backup after the one of a time. It is zero without a rhythm.
// lastWrite is the latest known transaction of the server.
func (s Schedule) Due(newest, lastWrite time.Time) time.Time {
	if s.Rhythm() == 0 {
		return time.Time{}
	}

	// A run may take longer than the last one, and the clock may be set back by an hour.
	pause := s.usualPause()
	grace := max(pause/12, 2*time.Hour)
	next := newest.Add(pause)
	for next.Sub(newest) < Week && s.restsAt(next, lastWrite) {
		next = next.Add(min(s.Rhythm(), Day))
	}
	return next.Add(grace)
}

// usualPause returns the longest time between two runs on a working day. A job with a shorter rhythm may rest at night.
func (s Schedule) usualPause() (longest time.Duration) {
	if rhythm := s.Rhythm(); rhythm >= Day {
		return rhythm
	}

	for i := 1; i < len(s); i++ {
		longest = max(longest, s[i-1].Sub(s[i]))
		if s[0].Sub(s[i]) >= Day {
			return min(longest, Day)
		}
	}
	return Day // no night is known
}

// restsAt reports whether the job skips the run of a time, as one for working days does.
func (s Schedule) restsAt(due, lastWrite time.Time) bool {
	tolerance := min(3*time.Hour, s.Rhythm())
	oldest := s[len(s)-1]
	if earlier := due.Add(-Week); oldest.Before(earlier.Add(tolerance)) {
		return !slices.ContainsFunc(s, func(t time.Time) bool { return t.Sub(earlier).Abs() <= tolerance }) && s.skipsWeekdayOf(due)
	}

	// The runs of one working week do not show what the job does on a weekend. It may rest if its server does.
	const mondayToFriday = 4 * Day
	isWorkingWeek := s[0].Sub(oldest) >= mondayToFriday-tolerance && !slices.ContainsFunc(s, isWeekend)
	return isWorkingWeek && isWeekend(due) && lastWrite.Before(due)
}

// skipsWeekdayOf tells a day of rest from one whose run has failed once.
func (s Schedule) skipsWeekdayOf(due time.Time) bool {
	if s.Rhythm() < Day && s.usualPause() > s.Rhythm()*2 { // it has hours of rest too
		return true
	}
	return !slices.ContainsFunc(s, func(t time.Time) bool { return t.Weekday() == due.Weekday() })
}

func isWeekend(t time.Time) bool {
	weekday := t.Weekday()
	return weekday == time.Saturday || weekday == time.Sunday
}
