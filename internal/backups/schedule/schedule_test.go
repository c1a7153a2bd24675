package schedule

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// at returns an hour of March 2026, whose second day is a Monday.
func at(day, hour int) time.Time { return time.Date(2026, 3, day, hour, 0, 0, 0, time.Local) }

// runs returns the times of a job that runs in some hours of some days.
func runs(days []int, firstHour, lastHour, step int) (times []time.Time) {
	for _, day := range days {
		for hour := firstHour; hour <= lastHour; hour += step {
			times = append(times, at(day, hour))
		}
	}
	return times
}

func TestDue(t *testing.T) {
	nightly := func(days ...int) []time.Time { return runs(days, 2, 2, 1) }
	for name, tt := range map[string]struct {
		times           []time.Time
		lastWrite, want time.Time
	}{
		"one run":                       {times: nightly(2)},
		"nightly":                       {times: nightly(2, 3, 4), want: at(5, 4)},
		"weekly":                        {times: nightly(1, 8), want: at(15, 16)},
		"working days":                  {times: nightly(5, 6, 9, 10, 11, 12, 13), lastWrite: at(14, 12), want: at(16, 4)},
		"a working week":                {times: nightly(2, 3, 4, 5, 6), lastWrite: at(6, 18), want: at(9, 4)},
		"a working week, and more work": {times: nightly(2, 3, 4, 5, 6), lastWrite: at(7, 12), want: at(7, 4)},
		"every six hours":               {times: runs([]int{2, 3}, 0, 18, 6), want: at(4, 2)},
		"office hours":                  {times: runs([]int{2, 3}, 8, 18, 1), want: at(4, 10)},
		"hourly, without a night":       {times: runs([]int{2}, 8, 18, 1), want: at(3, 20)},
		"office hours of working days":  {times: runs([]int{2, 3, 4, 5, 6, 9, 10, 11, 12, 13}, 8, 18, 1), want: at(16, 10)},
	} {
		s := New(tt.times)
		due := s.Due(s[0], tt.lastWrite)
		assert.WithinDuration(t, tt.want, due, time.Hour, name)
	}
}
