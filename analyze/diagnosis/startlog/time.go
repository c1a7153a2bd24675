package startlog

import (
	"cmp"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// datePrefix returns how many leading bytes of a line are a numeric timestamp. Other forms tell the catalogue which program wrote the line.
func datePrefix(line string, stamp logline.Stamp) int {
	if stamp.IsSet() && stamp.Start == 0 && line[0] <= '9' {
		return stamp.End
	}
	return 0
}

// setTimes gives every line a time. Lines of syslog take their year from a line that has the server's own time too.
func setTimes(lines []Line) {
	year := 0
	for _, line := range slices.Backward(lines) {
		if t := logline.DatedStamp([]byte(line.Text)).Clock; t.Year() > 1 {
			year = t.Year()
			break
		}
	}
	var later time.Time
	for i := range slices.Backward(lines) {
		t := logline.FirstStamp([]byte(lines[i].Text)).Second()
		if t.Year() == 0 {
			if t.Month() == time.December && !later.IsZero() && later.Month() == time.January && year > 0 {
				year--
			}
			t = t.AddDate(year, 0, 0)
		}
		lines[i].Time, later = t, cmp.Or(t, later)
	}
	for i := 1; i < len(lines); i++ {
		lines[i].Time = cmp.Or(lines[i].Time, lines[i-1].Time)
	}
}
