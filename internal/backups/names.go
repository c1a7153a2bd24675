package backups

import (
	"iter"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/memo"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

const (
	calendarWords = `(mon|tues?|wed(nes)?|thu(rs)?|fri|sat(ur)?|sun)(day)?|jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|` +
		`aug(ust)?|sep(tember)?|oct(ober)?|nov(ember)?|dec(ember)?`
	periodWords = `hourly|nightly|daily|weekly|week|monthly|yearly`
	serverWords = `node|server|host|srv|replica`
)

var (
	// isoDate matches year, month and day, and optionally the time. Other orders are ambiguous.
	isoDate = regexp.MustCompile(`(?:^|\D)((20\d\d)[-_./]?(0[1-9]|1[0-2])[-_./]?([0-3]\d)` +
		`(?:[-_T. ]{0,2}([0-2]\d)[-_:.h]?([0-5]\d)(?:[-_:.m]?([0-5]\d))?[msZ]?)?)(?:\D|$)`)
	// hashLikeClock matches a hexadecimal word that starts with the digits of a time.
	hashLikeClock    = regexp.MustCompile(`^(\d{4,6}[a-fA-F][[:xdigit:]]+)(?:[^[:alnum:]]|$)`)
	serverAfterClock = regexp.MustCompile(`(?i)^\d+db\d{0,2}$`)
	// yearLast matches a date whose year and time would be taken for an isoDate, as in 14.03.2026_02.15.
	yearLast = regexp.MustCompile(`(^|[^\d.])[0-3]\d[-._][0-3]\d[-._]20\d\d([-._]\d\d[-._:h]?\d\d([-._:m]?\d\d)?)?`)
	// isoDateBeforeYear matches the reverse, as in 2026-03-14-2030.
	isoDateBeforeYear = regexp.MustCompile(`20\d\d[-._][01]\d[-._][0-3]\d[-._]20\d\d`)
	unixTime          = regexp.MustCompile(`(?:^|[-_./])(1[6-9]\d{8})(?:[-_./]|$)`)
	// rotation matches the other ways in which jobs tell their runs apart.
	rotation = regexp.MustCompile(`(?i)\b(\d\d?[-.]\d\d?[-.]20\d\d([-.]\d\d[-.:h]?\d\d([-.:m]?\d\d)?)?|` +
		`(\d+-)*(` + calendarWords + `)(-\d+)*|(` + periodWords + `)[-.]?\d+)\b`)

	calendarOrNumber = regexp.MustCompile(`(?i)\b(` + calendarWords + `)\b|\d+`)
	// scheduleWord and chainWord describe the run. No content states a schedule, and a stream has its kind at its end.
	scheduleWord = regexp.MustCompile(`^(` + periodWords + `)\d*$`)
	chainWord    = regexp.MustCompile(`^(full|base|inc|incr|incremental|diff|differential)\d*$`)
	// randomWord matches hashes, the suffixes of pods and of mktemp, and dates with letters; not db1 or node03.
	randomWord = regexp.MustCompile(`^[[:xdigit:]]{6,}$|\d\pL|\d{4}|\p{Ll}\p{Lu}.*\p{Lu}|^[bcdfghj-np-tv-z\d]{5}$`)
	address    = regexp.MustCompile(`(^|\D)\d{1,3}(\.\d{1,3}){3}(\D|$)`)
	port       = regexp.MustCompile(`^\pL*33\d\d$`)
	// serverNumber matches a number that counts servers, although the path has no date.
	serverNumber = regexp.MustCompile(`(?i)\b(` + serverWords + `)-(\d{1,3})\b|\b(db)-(\d{1,3}/)`)
	// rotatedDump matches the names that logrotate gives to a dump.
	rotatedDump = regexp.MustCompile(`(?i)\.sql(\.\d{1,3}|-\d{8})(\.\pL\w*)?$`)
	// unfinishedSuffix is what scripts add to the name of a backup until its run has ended.
	unfinishedSuffix = regexp.MustCompile(`[._-](tmp|temp|part|partial|incomplete|in[-_]?progress)$`)
)

// A stamp is the date in a path.
type stamp struct {
	time     time.Time      // as it is written, labelled UTC; zero if there is none
	zone     wallclock.Zone // known only for a Unix time
	hasClock bool
}

// cutDates returns a path with # in place of its dates, and the latest of them.
func cutDates(name string) (masked string, latest stamp) {
	for part := range datedParts(name) {
		cut := cutPart(part)
		masked += cut.masked
		for _, date := range cut.dates {
			if found := parseStamp(date); found.time.After(latest.time) {
				latest = found
			}
		}
	}
	return masked, latest
}

// datedParts splits a path after each slash that no date can span. The paths of a folder repeat few parts.
func datedParts(name string) iter.Seq[string] {
	return func(yield func(string) bool) {
		start := 0
		for i := 1; i < len(name); i++ {
			if name[i-1] != '/' || unicode.IsDigit(rune(name[i])) {
				continue
			}
			if !yield(name[start:i]) {
				return
			}
			start = i
		}
		yield(name[start:])
	}
}

// A datedPart is a part of a path with # in place of its dates, and their numbers.
type datedPart struct {
	masked string
	dates  [][]int
}

// A folder can have ten thousand backups, and each rule reads all their names again.
var (
	cutPart       = memo.Func(findDates)
	maskRotation  = memo.Func(func(name string) string { return rotation.ReplaceAllString(name, "#") })
	maskNumbers   = memo.Func(func(element string) string { return calendarOrNumber.ReplaceAllString(element, "#") })
	cutUnfinished = memo.Func(func(end string) string { return unfinishedSuffix.ReplaceAllString(end, "") })
	wordsOfJob    = memo.Func(findJobWords)
)

func findDates(name string) (cut datedPart) {
	if !isoDateBeforeYear.MatchString(name) {
		name = yearLast.ReplaceAllString(name, "${1}#")
	}
	for _, syntax := range []*regexp.Regexp{unixTime, isoDate} {
		for at := syntax.FindStringSubmatchIndex(name); at != nil; at = syntax.FindStringSubmatchIndex(name) {
			fields := syntax.FindStringSubmatch(name)[1:]
			const dayEnd, hourStart = 9, 10
			if syntax == isoDate && at[hourStart] > at[dayEnd] && isHash(name[at[hourStart]:]) {
				clear(fields[4:])
				at[3] = at[dayEnd]
			}

			cut.dates = append(cut.dates, dateNumbers(fields))
			name = name[:at[2]] + "#" + name[at[3]:]
		}
	}
	cut.masked = name
	return cut
}

// isHash reports whether a text starts with a random word whose first digits only look like a time, as 2011e26b does and 0200db1 does not.
func isHash(text string) bool {
	m := hashLikeClock.FindStringSubmatch(text)
	return m != nil && !serverAfterClock.MatchString(m[1])
}

// dateNumbers returns a Unix time alone, or the year, month and day with those fields of a clock that are present.
func dateNumbers(fields []string) (numbers []int) {
	if len(fields) > 1 { // the first has the whole date
		fields = fields[1:]
	}
	for _, field := range fields {
		if number, err := strconv.Atoi(field); err == nil {
			numbers = append(numbers, number)
		}
	}
	return numbers
}

func parseStamp(numbers []int) stamp {
	if len(numbers) == 1 {
		return stamp{time.Unix(int64(numbers[0]), 0).UTC(), wallclock.East(0), true}
	}

	var n [6]int
	hasClock := copy(n[:], numbers) > 3
	reading := time.Date(n[0], time.Month(n[1]), n[2], n[3], n[4], n[5], 0, time.UTC)
	return stamp{time: reading, hasClock: hasClock}
}

// stampOf returns the date in the last element of a path that has one. The directories above it may be dated for other reasons.
func stampOf(name string) stamp {
	for start := len(name); start > 0; {
		start = strings.LastIndexByte(name[:start], '/')
		if _, found := cutDates(name[start+1:]); !found.time.IsZero() {
			return found
		}
	}
	return stamp{}
}

// withoutRun returns a path without suffixes, and with # in place of what a job changes from run to run.
func withoutRun(name string) string {
	masked, _ := cutDates(pathlist.Stem(withoutUnfinished(name)))
	return maskRotation(strings.ReplaceAll(masked, "_", "-"))
}

// withoutUnfinished returns a path without an unfinishedSuffix.
func withoutUnfinished(name string) string {
	const longestSuffix = len("-in-progress")
	at := max(0, len(name)-longestSuffix)
	return name[:at] + cutUnfinished(name[at:])
}

// pattern returns a path with # in place of all numbers, and of the names of days and months.
func pattern(name string) string {
	name = strings.ReplaceAll(withoutUnfinished(path.Clean(name)), "_", "-")
	return strings.Join(lists.Map(strings.Split(name, "/"), maskNumbers), "/")
}

func isSeparator(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }

func splitWords(text string) []string { return strings.FieldsFunc(strings.ToLower(text), isSeparator) }

// wordsWithout returns the words of a path that are not in the name of its database.
func wordsWithout(name, database string) []string {
	return lists.Where(pathWords(name), func(word string) bool { return !slices.Contains(splitWords(database), word) })
}

// pathWords returns the words of a path that do not change from run to run, in their order. Without a date, its numbers count the runs.
func pathWords(name string) []string { return slices.Clone(wordsOfJob(withoutRun(name))) }

func findJobWords(masked string) (words []string) {
	const shortestRandomWord, longestServerNumber = 5, 3
	numbersNameServers := strings.Contains(masked, "#") || address.MatchString(masked)
	if !numbersNameServers {
		masked = serverNumber.ReplaceAllString(masked, "$1$2$3$4")
	}

	for _, word := range strings.FieldsFunc(masked, isSeparator) {
		isKept := len(word) < shortestRandomWord || !randomWord.MatchString(word)
		if strings.Trim(word, "0123456789") == "" {
			isKept = numbersNameServers && len(word) <= longestServerNumber
		} else if slices.Contains(words, strings.ToLower(word)) {
			continue
		}
		if isKept || port.MatchString(word) {
			words = append(words, strings.ToLower(word))
		}
	}
	return words
}

// jobWords is pathWords without the schedule, and without the place in a chain.
func jobWords(name string) []string {
	isDump := isDumpPath(name)
	return slices.DeleteFunc(pathWords(name), func(word string) bool {
		return scheduleWord.MatchString(word) || !isDump && chainWord.MatchString(word)
	})
}

// scheduleOf returns the words such as "weekly" in the path of an entry.
func scheduleOf(e *pathlist.Entry) string {
	return strings.Join(lists.Where(pathWords(placeOf(e)), scheduleWord.MatchString), " ")
}

func isDumpPath(name string) bool {
	return pathlist.IsDumpName(withoutUnfinished(name)) || rotatedDump.MatchString(name)
}

// dumpSuffix tells the dumps of a job from its other backups.
func dumpSuffix(e *pathlist.Entry) string {
	return prose.If(e.Kind == pathlist.Dump && !e.IsDir || isDumpPath(e.Path), ".sql")
}

// jobOf returns a key that the paths of one backup job share, as far as names show that.
func jobOf(e *pathlist.Entry) string { return jobAt(placeOf(e), e) }

func jobAt(where string, e *pathlist.Entry) string {
	return strings.Join(jobWords(where), " ") + dumpSuffix(e)
}

// undatedPath returns a key that only paths share which differ in nothing but a date.
func undatedPath(e *pathlist.Entry) string { return withoutRun(placeOf(e)) + dumpSuffix(e) }

// outerPath returns the path of an entry, or that of its archive if that holds nothing else.
func outerPath(e *pathlist.Entry) string {
	if e.Kind != pathlist.Other && e.IsAlone() && e.In.Kind() == source.Archive {
		return filepath.ToSlash(e.In.Path())
	}
	return filepath.ToSlash(e.Path)
}

// placeOf is outerPath below the folder. All rules on names read this, so that the names above the folder change nothing.
func placeOf(e *pathlist.Entry) string {
	if e.Kind != pathlist.Other && e.IsAlone() && e.In.Kind() == source.Archive && e.In.Archive != nil {
		return e.In.Archive.Place
	}
	return e.Place
}

// relativeTo returns a path below a directory relative to it, and the base name of the directory itself.
func relativeTo(dir, name string) string {
	dir = path.Clean(filepath.ToSlash(dir))
	if rest, ok := strings.CutPrefix(name, strings.TrimSuffix(dir, "/")+"/"); ok && rest != "" {
		return rest
	} else if dir == "." {
		return name
	}
	return path.Base(name)
}
