package backups

import (
	"time"

	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// adoptZone gives the time that a dump states its zone. The file was last written at that moment, so if it has kept its time, the
// two differ by the offset of the zone.
func (b *Backup) adoptZone() {
	// A compressor or a network may finish the file a little later. A longer delay would let more copies pass for originals.
	const longestDelay = 20 * time.Second

	stated := wallclock.Of(b.Time)
	if !b.HasTime || stated.Zone.IsKnown() {
		return
	}

	middle := b.file().Modified.Add(-longestDelay / 2)
	stated.Zone = wallclock.Measure(stated.Reading, middle, longestDelay/2+clockTolerance)
	b.Time = stated.Estimate()
}

// latestTime returns the latest moment at which a backup can have ended. Without a known zone, it may be from any, but is not
// younger than its file.
func (b *Backup) latestTime() time.Time {
	stated, modified := wallclock.Of(b.Time), b.file().Modified
	switch {
	case stated.Zone.IsKnown(), !modified.Before(stated.Latest()):
		return stated.Latest()
	case modified.After(b.Time):
		return modified
	}
	return b.Time // an archive may have reset the time of the file
}

// dependsOnZone reports whether the unknown zone of a backup decides on which side of the target's time it lies.
func (t *Target) dependsOnZone(b *Backup) bool {
	if t.time.IsZero() || !b.HasTime || !b.loggedTime.IsZero() {
		return false
	}
	return t.compareTime(wallclock.Of(b.Time).Earliest()) != t.compareTime(b.latestTime())
}

// zoneDoubt names a good backup that is passed over only because of its unknown zone, "" if there is none.
func (f *Folder) zoneDoubt() string {
	for _, b := range f.Backups {
		if b.IsGood() && f.Target.dependsOnZone(b) && !f.IsUsable(b) {
			return ". " + b.Name + " states no time zone, so it may be from before or after that time"
		}
	}
	return ""
}
