// Package wallclock has the times that logs and dumps state. Most of them name no time zone.
package wallclock

import (
	"iter"
	"time"
)

// Every zone is a multiple of Step from UTC, and lies between these.
const (
	Step        = 15 * time.Minute
	westernmost = -12 * time.Hour
	easternmost = 14 * time.Hour
)

// Spread is how far two correct clocks can be apart.
const Spread = easternmost - westernmost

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
func (z Zone) At(reading time.Time) Time { return Time{Reading: reading, Zone: z} }

// A Time is the reading of a clock, with its zone if that is known. The zero value means that there is none.
type Time struct {
	Reading time.Time // as printed, labelled UTC
	Zone    Zone

	// These count only without a zone.
	assumed time.Duration // see Assuming
	limit   time.Time     // see NotAfter
}

// Instant returns a time that does not depend on a zone.
func Instant(t time.Time) Time { return East(0).At(t.UTC()) }

// Assuming returns the time with the zone that Estimate takes if its own is unknown. No comparison relies on that.
func (t Time) Assuming(z Zone) Time {
	t.assumed = z.east
	return t
}

// NotAfter returns the time with a last possible instant, such as that of the file that states it. It ignores one that no zone fits.
func (t Time) NotAfter(limit time.Time) Time {
	if !t.IsZero() && !t.Zone.isKnown && !limit.Before(t.Earliest()) {
		t.limit = limit.UTC()
	}
	return t
}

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
func (t Time) Latest() time.Time {
	if !t.Zone.isKnown && !t.limit.IsZero() {
		return t.limit
	}
	return t.inZoneOr(westernmost)
}

func (t Time) inZoneOr(offset time.Duration) time.Time {
	if instant, ok := t.UTC(); ok || t.IsZero() {
		return instant
	}
	return t.Reading.Add(-offset)
}

// Meanings returns the instant of the reading in each zone that it may have, the earliest first.
func (t Time) Meanings() iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		for instant := t.Earliest(); !instant.After(t.inZoneOr(westernmost)); instant = instant.Add(Step) {
			if !yield(instant) {
				return
			}
		}
	}
}

// Compare orders two times, which may be of different clocks. isKnown is false if an unknown zone decides the order.
func (t Time) Compare(other Time) (order int, isKnown bool) {
	order = t.Earliest().Compare(other.Latest())
	if order != t.Latest().Compare(other.Earliest()) {
		return 0, false
	}
	return order, true
}

// IsBefore reports whether the time precedes an instant in every zone that it may have. It is not the opposite of IsAfter.
func (t Time) IsBefore(instant time.Time) bool { return t.Latest().Before(instant) }

// IsAfter reports whether the time follows an instant in every zone that it may have.
func (t Time) IsAfter(instant time.Time) bool { return t.Earliest().After(instant) }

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

// Estimate returns the instant, for code that sorts times or looks for their rhythm. Without a zone, it takes the assumed one,
// or else UTC. It never depends on the zone of this machine.
func (t Time) Estimate() time.Time { return t.inZoneOr(t.assumed) }
