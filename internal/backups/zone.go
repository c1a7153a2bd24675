package backups

import (
	"cmp"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// The time of a backup may lack its zone. What is replayed or accepted therefore rests on comparisons that hold in every zone.
// Its estimate only sorts backups, and groups them into jobs and runs.

// adoptZone gives the time that a backup states its zone. The file was last written at that moment, so if it has kept its time, the
// two differ by the offset of the zone.
func (b *Backup) adoptZone() {
	// A compressor or a network may finish the file a little later. A longer delay would let more copies pass for originals.
	const longestDelay = 20 * time.Second

	if !b.HasTime || b.Time.Zone.IsKnown() {
		return
	}

	modified := b.file().Modified
	b.Time.Zone = wallclock.Measure(b.Time.Reading, modified.Add(-longestDelay/2), longestDelay/2+logs.ClockTolerance)

	// A copy renews the time of a file, but no backup is younger than that.
	if !b.Time.IsBefore(modified) {
		b.Time = b.Time.NotAfter(modified)
	}
}

// assumeZones lets each time without a zone be estimated in that of the newest run of its job that shows one, or else in that of any job.
// Otherwise a run of which only the name was read would be hours away from its neighbours.
func (f *Folder) assumeZones() {
	var ofAnyJob wallclock.Zone
	byJob := map[string]wallclock.Zone{}
	for _, b := range slices.Backward(f.NewestFirst()) {
		if b.HasTime && b.Kind != Copy && b.Time.Zone.IsKnown() { // the time of a file says nothing about the clock of its host
			byJob[b.job], ofAnyJob = b.Time.Zone, b.Time.Zone
		}
	}

	for _, b := range slices.Concat(f.Backups, f.Unfinished) {
		zone := cmp.Or(byJob[b.job], ofAnyJob)
		b.Time, b.listedTime = b.Time.Assuming(zone), b.listedTime.Assuming(zone)
	}
}

// since estimates how much later than another a backup was made.
func (b *Backup) since(other *Backup) time.Duration {
	return b.Time.Estimate().Sub(other.Time.Estimate())
}

// endedLongBefore reports whether a backup precedes a logged time in every zone, and by more than a wrong clock explains.
func (b *Backup) endedLongBefore(logged time.Time) bool { return b.Time.IsBefore(logged.Add(-day)) }

// beganLongAfter is the counterpart of endedLongBefore.
func (b *Backup) beganLongAfter(logged time.Time) bool {
	return b.Time.IsAfter(logged.Add(day + b.longestRun()))
}

// dependsOnZone reports whether the unknown zone of a backup decides on which side of the target's time it lies.
func (b *Backup) dependsOnZone(t *logs.Target) bool {
	if t.Time.IsZero() || !b.HasTime || !b.loggedTime.IsZero() {
		return false
	}
	_, isKnown := b.Time.Compare(wallclock.Instant(t.Time))
	return !isKnown
}

// zoneDoubt names a good backup that is passed over only because of its unknown zone, "" if there is none.
func (f *Folder) zoneDoubt() string {
	for _, b := range f.Backups {
		if b.IsGood() && b.dependsOnZone(&f.Target) && !f.IsUsable(b) {
			return ". " + b.Name + " states no time zone, so it may be from before or after that time"
		}
	}
	return ""
}

// zoneNotes names the data whose absence is explained only by statements that an unknown zone may put outside of the two backups.
func (d *difference) zoneNotes(names *analyze.Names) []string {
	order, hasPositions := d.earlier.offset().Compare(d.later.offset())
	if hasPositions && order <= 0 || len(d.logged) == 0 {
		return nil
	}

	from, to := d.earlier.Time.Latest().Add(-d.earlier.longestRun()), d.later.Time.Earliest()
	proven := lists.Where(d.logged, func(x logs.Definition) bool { return !x.LastTime.Before(from) && !x.Time.After(to) })
	strict := d.comparison
	strict.logged = proven
	return lists.Map(strict.difference().lacks(names), func(l *Lack) string {
		return l.Text + "; a logged statement explains that, but no position or time zone proves that it ran between the two"
	})
}
