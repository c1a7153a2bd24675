package schedule

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// at returns an hour of March 2026, whose second day is a Monday.
func at(day, hour int) time.Time { return time.Date(2026, 3, day, hour, 0, 0, 0, time.UTC) }

// runs returns the times of a job that runs in some hours of some days.
func runs(days []int, firstHour, lastHour, step int) (times []time.Time) {
	for _, day := range days {
		for hour := firstHour; hour <= lastHour; hour += step {
			times = append(times, at(day, hour))
		}
	}
	return times
}

func TestLimit(t *testing.T) {
	nightly := func(days ...int) []time.Time { return runs(days, 2, 2, 1) }
	for name, tt := range map[string]struct {
		times []time.Time
		hours int
	}{
		"nightly":                       {nightly(2, 3, 4), 26},
		"after an outage":               {nightly(2, 3, 4, 9), 26},
		"a week after a failure":        {nightly(2, 3, 4, 5, 6, 7, 8, 9, 11, 12, 13, 14, 15, 16), 26},
		"three nights beside weeks":     {nightly(1, 8, 15, 21, 22, 23), 26},
		"four nights beside weeks":      {nightly(1, 8, 15, 19, 20, 21, 22), 26},
		"a change of the clocks":        {[]time.Time{at(2, 2), at(3, 2), at(4, 1)}, 26},
		"a run by hand between nights":  {append(nightly(2, 3, 4), at(3, 14)), 26},
		"weekly":                        {nightly(1, 8), 182},
		"weekly since two weeks":        {nightly(1, 2, 3, 10, 17), 182},
		"the 1st and the 15th":          {nightly(1, 15), 442},
		"monthly":                       {nightly(-27, 1), 806},
		"working days":                  {nightly(5, 6, 9, 10, 11, 12, 13), 74},
		"working days, on a Thursday":   {nightly(5, 6, 9, 10, 11, 12), 26},
		"one working week":              {nightly(2, 3, 4, 5, 6), 74},
		"Monday to Saturday":            {nightly(2, 3, 4, 5, 6, 7), 50},
		"the nights after working days": {nightly(6, 7, 10, 11, 12, 13, 14), 74},
		"three times a week":            {nightly(4, 6, 9, 11, 13), 76},
		"every six hours":               {runs([]int{2, 3}, 0, 18, 6), 8},
		"office hours":                  {runs([]int{2, 3}, 8, 18, 1), 16},
		"hourly, without a night":       {runs([]int{2}, 8, 18, 1), 26},
		"office hours of working days":  {runs([]int{2, 3, 4, 5, 6, 9, 10, 11, 12, 13}, 8, 18, 1), 64},
	} {
		s := New(tt.times)
		assert.Equal(t, time.Duration(tt.hours)*time.Hour, s.Limit(s[0]), name)
	}
}

func TestRunsByHandHaveNoInterval(t *testing.T) {
	assert.Zero(t, New([]time.Time{at(2, 2)}).Interval())
	assert.Zero(t, New([]time.Time{at(2, 9), at(3, 16), at(4, 10)}).Interval())
}
