// Package accepted reads and writes the lines in which the owner of a backup folder states what no backup shows: that a change was intended.
package accepted

import (
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// FileName is the name of the file, which applies to the backups in and below its directory.
const FileName = "lastwrite-accepted.txt"

// A Verb is the first word of a line.
type Verb string

// The verbs, with their arguments.
const (
	Retired    Verb = "retired"     // JOB TIME of its last backup
	Schedule   Verb = "schedule"    // JOB INTERVAL
	Idle       Verb = "idle"        // JOB TIME of a backup with the position that stands still
	Dropped    Verb = "dropped"     // KIND NAME TIME of the last backup that has it
	Purged     Verb = "purged"      // TABLE TIME of the last backup that has the rows
	Shrunk     Verb = "shrunk"      // JOB TIME of the last large backup
	MayEmpty   Verb = "may-empty"   // TABLE
	LeftOut    Verb = "left-out"    // TABLE or DATABASE
	Charset    Verb = "charset"     // JOB, whose question marks are real
	Unusable   Verb = "unusable"    // JOB TIME of the backup
	MissingLog Verb = "missing-log" // LOG TIME at which the gap ends
)

// TimeLayout is the form of a time in a line. It is the reading of the backup's own clock, which no change of the zone moves.
const TimeLayout = "2006-01-02T15:04"

// A Fact is one line.
type Fact struct {
	Verb     Verb
	Kind     string // of what was dropped
	Name     string
	Time     time.Time
	Interval time.Duration

	isPattern bool // Name was written without quotes
}

// String returns the line that accepts exactly this fact.
func (f Fact) String() string {
	words := []string{string(f.Verb)}
	for _, argument := range grammar[f.Verb] {
		switch argument {
		case kindArgument:
			words = append(words, f.Kind)
		case nameArgument:
			words = append(words, quote(f.Name))
		case timeArgument:
			words = append(words, f.Time.UTC().Format(TimeLayout))
		case intervalArgument:
			words = append(words, formatInterval(f.Interval))
		}
	}
	return strings.Join(words, " ")
}

// quote keeps a name one word, and keeps it from being read as a pattern or a comment.
func quote(name string) string {
	quoted := strconv.Quote(name)
	isPlain := name != "" && quoted[1:len(quoted)-1] == name && !strings.ContainsAny(name, " *?[`'“")
	return prose.Either(isPlain && name[0] != '#', name, quoted)
}

// formatInterval rounds up, so that the line allows the interval.
func formatInterval(d time.Duration) string {
	hours := int64((d + time.Hour - 1) / time.Hour)
	if hours%24 == 0 {
		return strconv.FormatInt(hours/24, 10) + "d"
	}
	return strconv.FormatInt(hours, 10) + "h"
}

func (f Fact) isAbout(verb Verb, kind, name string) bool {
	if f.Verb != verb || f.Kind != kind {
		return false
	}
	matches, _ := path.Match(f.Name, name) // a name that is no valid pattern matches only itself
	return f.Name == name || f.isPattern && matches
}

// Facts are the lines that apply to a backup.
type Facts []Fact

// Has reports whether a line accepts a fact. One with a time accepts nothing later, so it cannot hide the next fault.
func (all Facts) Has(wanted Fact) bool {
	minute := wanted.Time.Truncate(time.Minute)
	return slices.ContainsFunc(all, func(f Fact) bool {
		isInTime := !minute.After(f.Time)
		if wanted.Verb == Unusable || wanted.Verb == MissingLog { // each is a fault of its own
			isInTime = minute.Equal(f.Time)
		}
		return isInTime && f.isAbout(wanted.Verb, wanted.Kind, wanted.Name)
	})
}

// Interval returns the longest time between two runs of a job, as the last line about it states, and otherwise 0.
func (all Facts) Interval(job string) time.Duration {
	for _, f := range slices.Backward(all) {
		if f.isAbout(Schedule, "", job) {
			return f.Interval
		}
	}
	return 0
}
