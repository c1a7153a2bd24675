// Package wallclock has the times that logs and dumps state. Most of them name no time zone.
package wallclock

import (
	"time"

	"github.com/lastwrite/lastwrite/kit/memo"
)

// Every zone is a multiple of Step from UTC, and lies between these.
const (
	Step        = 15 * time.Minute
	westernmost = -12 * time.Hour
	easternmost = 14 * time.Hour
)

// A Zone is the distance of a clock from UTC. The zero value is unknown.
type Zone struct {
	east    time.Duration
	isKnown bool
}

// East returns the zone of a clock that is ahead of UTC by an offset.
func East(offset time.Duration) Zone { return Zone{offset, true} }

// Measure returns the zone of a clock from its reading at a known instant. It is unknown if no zone fits within the tolerance.
func Measure(reading, instant time.Time, tolerance time.Duration) Zone {
	difference := reading.Sub(instant)
	offset := difference.Round(Step)
	isZone := westernmost <= offset && offset <= easternmost && (difference-offset).Abs() <= tolerance
	if reading.IsZero() || instant.IsZero() || !isZone {
		return Zone{}
	}
	return East(offset)
}

// IsKnown reports whether evidence has shown the zone.
func (z Zone) IsKnown() bool { return z.isKnown }

// Offset returns how far the clock is ahead of UTC, 0 if that is unknown.
func (z Zone) Offset() time.Duration { return z.east }

// At returns the time at which a clock in this zone had a reading.
func (z Zone) At(reading time.Time) Time { return Time{reading, z} }

// A Time is the reading of a clock, with its zone if that is known. The zero value means that there is none.
type Time struct {
	Reading time.Time // as printed, labelled UTC
	Zone    Zone
}

// Instant returns a time that does not depend on a zone.
func Instant(t time.Time) Time { return East(0).At(t.UTC()) }

// IsZero reports whether there is no time.
func (t Time) IsZero() bool { return t.Reading.IsZero() }

// UTC returns the instant. ok is false without a time or a zone.
func (t Time) UTC() (instant time.Time, ok bool) {
	if t.IsZero() || !t.Zone.isKnown {
		return time.Time{}, false
	}
	return t.Reading.Add(-t.Zone.east), true
}

// Earliest returns the first instant that the time can mean.
func (t Time) Earliest() time.Time { return t.inZoneOr(easternmost) }

// Latest returns the last instant that the time can mean.
func (t Time) Latest() time.Time { return t.inZoneOr(westernmost) }

func (t Time) inZoneOr(offset time.Duration) time.Time {
	if instant, ok := t.UTC(); ok || t.IsZero() {
		return instant
	}
	return t.Reading.Add(-offset)
}

// Since returns the least time that can have passed since an earlier one of the same host. Two times without a zone are of one clock.
func (t Time) Since(earlier Time) time.Duration {
	if !t.Zone.isKnown && !earlier.Zone.isKnown {
		return t.Reading.Sub(earlier.Reading)
	}
	return t.Earliest().Sub(earlier.Latest())
}

// Local follows a time whose zone is unknown, in place of "UTC".
const Local = "local time"

// String returns the time in UTC, or as it was read if its zone is unknown. It says which of the two it is.
func (t Time) String() string {
	if t.Reading.Year() == 0 { // syslog writes none
		return t.Reading.Format(time.Stamp) + " " + Local
	}
	if instant, ok := t.UTC(); ok {
		return instant.Format(time.DateTime) + " UTC"
	}
	return t.Reading.Format(time.DateTime) + " " + Local
}

// Estimate returns the instant, for code that sorts or measures ages. Without a zone, it assumes that of this machine.
// The result then remembers that it is a guess: see Of.
func (t Time) Estimate() time.Time {
	if instant, ok := t.UTC(); ok || t.IsZero() {
		return instant
	}

	r := t.Reading
	guess := time.Date(r.Year(), r.Month(), r.Day(), r.Hour(), r.Minute(), r.Second(), r.Nanosecond(), time.Local)
	_, offset := guess.Zone()
	return guess.In(guessedZone(offset))
}

// guessedZone returns one location for each offset, so that equal estimates are equal values.
var guessedZone = memo.Func(func(offset int) *time.Location { return time.FixedZone(Local, offset) })

// Of is the inverse of Estimate. Any other time is an instant.
func Of(t time.Time) Time {
	if name, offset := t.Zone(); name == Local {
		return Time{Reading: t.UTC().Add(time.Duration(offset) * time.Second)}
	}
	return Instant(t)
}
