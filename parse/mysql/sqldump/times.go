package sqldump

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/wallclock"
)

const monthNames = "jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec"

var (
	// dateAndClock splits a time into its date, hour, minute, second, and what follows them.
	dateAndClock = regexp.MustCompile(`^(.*\S) +(\d\d?)[:.](\d\d)(?::(\d\d))?\b(.*)$`)
	number       = regexp.MustCompile(`\b\d{1,4}\b`)
	// englishMonth matches the name of a month where no language has a weekday: "Mar" may also be Tuesday.
	englishMonth = regexp.MustCompile(`(?i)^(` + monthNames + `)[a-z]* \d\d?,? \d{4}|\d[-. ]+(?:de )?(` + monthNames + `)`)
)

// readTimes returns every time that a text may mean, the earliest first. There are several if the name of the month or of
// the half of the day is translated (phpMyAdmin's Util::localisedDate, with the formats of its catalogues).
func readTimes(text string, zone wallclock.Zone) (times []wallclock.Time) {
	for _, layout := range []string{time.DateTime + " -0700", time.RFC1123Z} {
		if t, err := time.Parse(layout, text); err == nil {
			_, seconds := t.Zone()
			east := time.Duration(seconds) * time.Second
			return []wallclock.Time{wallclock.East(east).At(t.UTC().Add(east))}
		}
	}

	m := dateAndClock.FindStringSubmatch(text)
	if m == nil {
		return nil
	}
	suffix := strings.ToUpper(strings.TrimSpace(m[5]))
	for _, date := range readDates(m[1], suffix != "") {
		for _, hour := range readHours(toInt(m[2]), suffix) {
			t := time.Date(date.year, time.Month(date.month), date.day, hour, toInt(m[3]), toInt(m[4]), 0, time.UTC)
			if int(t.Month()) == date.month && t.Day() == date.day { // otherwise there is no such day
				times = append(times, zone.At(t))
			}
		}
	}

	slices.SortFunc(times, func(a, b wallclock.Time) int { return a.Reading.Compare(b.Reading) })
	return slices.Compact(times)
}

type date struct{ year, month, day int }

// readDates takes the first of two numbers before the year for the day. With a clock of 12 hours, it may be the month.
func readDates(text string, hasHalfDays bool) (dates []date) {
	const century = 2000
	var n []int
	for _, digits := range number.FindAllString(text, -1) {
		n = append(n, toInt(digits))
	}
	yearAt := slices.IndexFunc(n, func(value int) bool { return value > 1900 })

	switch {
	case len(n) == 3 && yearAt == 0:
		return []date{{n[0], n[1], n[2]}}
	case len(n) == 3 && yearAt < 0: // Korean
		return []date{{century + n[0], n[1], n[2]}}
	case len(n) == 3 && yearAt == 2 && hasHalfDays:
		return []date{{n[2], n[1], n[0]}, {n[2], n[0], n[1]}}
	case len(n) == 3 && yearAt == 2:
		return []date{{n[2], n[1], n[0]}}
	case len(n) != 2 || yearAt < 0:
		return nil
	}

	name := englishMonth.FindStringSubmatch(text)
	for i, month := range strings.Split(monthNames, "|") {
		if name == nil || strings.EqualFold(name[1]+name[2], month) {
			dates = append(dates, date{n[yearAt], i + 1, n[1-yearAt]})
		}
	}
	return dates
}

func readHours(hour int, suffix string) []int {
	const noon = 12
	switch {
	case suffix == "" || hour > noon:
		return []int{hour}
	case strings.HasPrefix(suffix, "AM"):
		return []int{hour % noon}
	case strings.HasPrefix(suffix, "PM"):
		return []int{hour%noon + noon}
	}
	return []int{hour % noon, hour%noon + noon}
}

func toInt(digits string) int {
	n, _ := strconv.Atoi(digits) // 0 for a field that is absent
	return n
}

// Times returns what a closing line states, nil if that is no time.
func (e *Ending) Times(line []byte) []wallclock.Time {
	var zone wallclock.Zone
	if e.isUTC {
		zone = wallclock.East(0)
	}
	return readTimes(submatch(e.Line, line), zone)
}
