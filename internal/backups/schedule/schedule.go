// Package schedule infers from the times of its runs how old the newest backup of a job may be.
package schedule

import (
	"cmp"
	"slices"
	"time"
)

// The units of schedules.
const (
	Day       = 24 * time.Hour
	Week      = 7 * Day
	HalfMonth = 17 * Day // from the 15th to the 1st
	Month     = 31 * Day

	// MinInterval is the least time between two runs of a job. Backups that are closer are copies or retries.
	MinInterval = 50 * time.Minute
	// DefaultLimit is the allowed age without an interval. It lets a weekly job be a day late.
	DefaultLimit = 8 * Day

	// Drift is how far the end of a run varies, also by a change of the clocks.
	Drift = 3 * time.Hour
	// longestRest is the longest pause that a job makes every week. A longer one was left by its retention.
	longestRest = 4*Day + Drift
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

// Interval returns the time between two runs, 0 if the latest ones have no regular interval. Of the last two it takes the shorter,
// because failures and retention only lengthen them.
func (s Schedule) Interval() time.Duration {
	const recentGaps = 4
	var gaps, regular []time.Duration
	for i := 1; i < len(s) && i <= recentGaps; i++ {
		gaps = append(gaps, s[i-1].Sub(s[i]))
	}

	for i, gap := range gaps {
		isAlike := func(other time.Duration) bool { return (other - gap).Abs() <= gap/10 }
		if period := calendarPeriod(gap); period > 0 {
			regular = append(regular, period)
		} else if slices.ContainsFunc(slices.Concat(gaps[:i], gaps[i+1:]), isAlike) {
			regular = append(regular, gap)
		}
	}
	if len(regular) == 0 {
		return 0
	}
	return slices.Min(regular[:min(len(regular), 2)])
}

// calendarPeriod returns the whole days of a gap that a crontab may have, and otherwise 0.
func calendarPeriod(gap time.Duration) time.Duration {
	days := gap.Round(Day)
	switch offset := (gap - days).Abs(); {
	case offset > Drift:
		return 0
	case 28*Day <= days && days <= Month:
		return Month
	case 13*Day <= days && days <= HalfMonth:
		return HalfMonth
	case days == Day, days == Week, days < HalfMonth && offset <= 15*time.Minute:
		return days
	}
	return 0
}

// longestGapOfADay is the usual pause of a job that runs several times a day, because it may rest at night.
func (s Schedule) longestGapOfADay() (longest time.Duration) {
	for i := 1; i < len(s); i++ {
		longest = max(longest, s[i-1].Sub(s[i]))
		if s[0].Sub(s[i]) > Day+Drift {
			return min(longest, Day)
		}
	}
	return Day // no night is known
}

// Allowing returns the allowed age for an interval. A run may take longer than the last one, and the clock may be set back by an hour.
func Allowing(interval time.Duration) time.Duration { return interval + max(interval/12, 2*time.Hour) }

// Limit returns how old the backup of a time may become. The job must have an interval.
func (s Schedule) Limit(newest time.Time) time.Duration {
	interval := s.Interval()
	pause := interval
	if interval < Day {
		pause = s.longestGapOfADay()
	}
	for pause < longestRest && s.skipsWeekend(newest.Add(pause)) {
		pause += Day
	}

	// A run that failed a week ago is no rest, if the week before shows that.
	rest := s.pauseAfter(newest.Add(-Week))
	rest = min(rest, cmp.Or(s.pauseAfter(newest.Add(-2*Week)), rest))
	return max(pause, rest) - interval + Allowing(interval)
}

// pauseAfter returns the time between the run of a time and the next, 0 if there is none or retention may have deleted it.
func (s Schedule) pauseAfter(run time.Time) (pause time.Duration) {
	for i := 1; i < len(s); i++ {
		isThinned := i+1 < len(s) && s[i].Sub(s[i+1]) > longestRest
		if gap := s[i-1].Sub(s[i]); s[i].Sub(run).Abs() <= Drift && gap <= longestRest && !isThinned {
			pause = max(pause, gap)
		}
	}
	return pause
}

// skipsWeekend reports whether a time is in the weekend of a job that has run from Monday to Friday or Saturday, and on no other day.
func (s Schedule) skipsWeekend(due time.Time) bool {
	var hasRun [7]bool
	for _, t := range s {
		hasRun[t.Weekday()] = true
	}
	return !hasRun[due.Weekday()] && !hasRun[time.Sunday] && !slices.Contains(hasRun[time.Monday:time.Saturday], false)
}
