package analyze

import (
	"cmp"
	"time"

	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// This file gives the times of a node's logs their zone. Evidence stores them as they were read, so no other code may take them for UTC.

// LogZone returns the zone of the times that the server writes without one.
func (o *Observation) LogZone() wallclock.Zone {
	// A server can have another zone than its host, so what its log shows comes first.
	if o.Log != nil {
		if zone := o.Log.ServerZone(); zone.IsKnown() {
			return zone
		}
	}
	return cmp.Or(o.Facts.Zone(), o.zoneByUptime())
}

// zoneByUptime is for a container with a zone of its own. Its log has the start that its server dates by its uptime.
func (o *Observation) zoneByUptime() wallclock.Zone {
	const longestPreparation = 2 * time.Minute // the search for the position precedes the server
	if o.Facts == nil || o.Last == nil || o.namedZone(o.Last.File).IsKnown() {
		return wallclock.Zone{}
	}
	return wallclock.Measure(o.Last.Start, o.Facts.ServerStarted(), longestPreparation)
}

func (o *Observation) namedZone(file string) wallclock.Zone {
	if o.Log == nil {
		return wallclock.Zone{}
	}
	return o.Log.NamedZone(file)
}

// LineTime returns a time that startlog has read in a file, such as those of Log and History.
func (o *Observation) LineTime(file string, reading time.Time) wallclock.Time {
	return cmp.Or(o.namedZone(file), o.LogZone()).At(reading)
}

// RunZone is the zone of LineTime for the file of the last run, which has the times of Last.
func (o *Observation) RunZone() wallclock.Zone {
	return o.LineTime(cmp.Or(o.Last, &LastRun{}).File, time.Time{}).Zone
}

// RunTime returns a time of Last.
func (o *Observation) RunTime(reading time.Time) wallclock.Time { return o.RunZone().At(reading) }

// EventTime returns the time of a serverlog.Event in a file. That is in UTC already if its line names a zone.
func (o *Observation) EventTime(file string, reading time.Time) wallclock.Time {
	if file == JournalLog || o.Log != nil && o.Log.HasEventsInUTC(file) {
		return wallclock.Instant(reading)
	}
	return o.LogZone().At(reading)
}

// ShowsZone reports whether the log itself shows the zone of EventTime. Otherwise that of the host stands for it.
func (o *Observation) ShowsZone(file string) bool {
	return file == JournalLog || o.Log != nil && (o.Log.HasEventsInUTC(file) || o.Log.ServerZone().IsKnown())
}

// Age returns how long before the end of the node's log, or the collection, something has happened at least.
func (o *Observation) Age(at wallclock.Time) (age time.Duration) {
	ends := []wallclock.Time{o.RunTime(o.History.Last().End), wallclock.Instant(o.Facts.ReadAt())}
	if o.Last != nil {
		ends = append(ends, o.RunTime(o.Last.End))
	}

	for _, end := range ends {
		if !end.IsZero() && !at.IsZero() {
			age = max(age, end.Since(at))
		}
	}
	return age
}
