package state

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// IsOldRestart reports whether a start in the node's log is too long ago for a warning about the crash before it.
func (m *Model) IsOldRestart(at wallclock.Time) bool {
	return analyze.PastEvent{Kind: analyze.UnflushedLoss, Node: m.Node, Logged: at}.IsLongAgo()
}

// A downtime lies between a node's last sign of life as a member and its next start.
type downtime struct {
	from, to wallclock.Time
	isCrash  bool

	isZoneShown bool // by the log that has the line of from
}

// downtimes returns those in the node's log, whatever runs have followed them.
func (m *Model) downtimes() (found []downtime) {
	var open *downtime
	for _, moment := range m.Log.Moments {
		isZoneShown := m.Node.Observed.ShowsZone(m.FileOf(moment))
		switch at := m.TimeOf(moment); {
		case at.IsZero():
		case moment.Event == "view":
			open = &downtime{from: at, isCrash: true, isZoneShown: isZoneShown}
		case open == nil:
		case moment.Event == "stopped":
			open.from, open.isCrash, open.isZoneShown = at, false, isZoneShown
		case moment.Event == "started":
			open.to = at
			found, open = append(found, *open), nil
		}
	}
	return found
}

// LastTotalCrash returns the first start after the last members of the cluster had crashed, the zero time if no log shows that.
// A node that outlives another one logs a view, so the downtimes of a rolling restart have no moment in common.
func (g *Group) LastTotalCrash() (restart wallclock.Time) {
	if len(g.Missing) > 0 { // they may have served meanwhile
		return restart
	}

	byNode := lists.Map(g.Nodes, (*Model).downtimes)
	for _, crash := range lists.Where(slices.Concat(byNode...), func(d downtime) bool { return d.isCrash }) {
		wasDownToo := func(d downtime) bool { return !isLater(d.from, crash.from) && isLater(d.to, crash.from) }
		wasUp := func(own []downtime) bool { return !slices.ContainsFunc(own, wasDownToo) }
		if !slices.ContainsFunc(byNode, wasUp) && isLater(crash.to, restart) {
			restart = crash.to
		}
	}
	return restart
}

// isLater compares the times of two nodes. If a zone is unknown, it takes both for the same: the members of a cluster
// usually share one, and without an order no crash would be warned of.
func isLater(a, b wallclock.Time) bool {
	if a.Zone.IsKnown() && b.Zone.IsKnown() {
		return a.Since(b) > 0
	}
	return a.Reading.After(b.Reading)
}

// HasKeptPowerSinceCrash reports whether a node's host has been up since before the last crash of all members. Its page cache has then
// outlived the server, with every write that was not flushed yet.
func (g *Group) HasKeptPowerSinceCrash(m *Model) bool {
	// A log that begins after the crash, as a volatile journal does after a power cut, proves nothing.
	facts := m.Node.Observed.Facts
	if facts == nil || facts.Booted.IsZero() || g.LastTotalCrash().IsZero() {
		return false
	}

	// A later kill must not hide a power cut of the same incident.
	recent := lists.Where(m.downtimes(), func(d downtime) bool { return !m.IsOldRestart(d.to) })

	// A server can have another zone than its host, and this would deny a loss.
	booted := facts.Zone().At(facts.Booted)
	mayHaveBooted := func(d downtime) bool { return !d.isZoneShown || !booted.Latest().Before(d.from.Earliest()) }
	return len(recent) > 0 && !slices.ContainsFunc(recent, mayHaveBooted)
}

// HasScriptEndedSinceCrash reports whether a recover.sh has finished after the last crash of all members. Restarts of single servers do not change that.
func (g *Group) HasScriptEndedSinceCrash() bool {
	var finished time.Time
	for _, run := range analyze.RecoveriesSince(NodesOf(g.Nodes), time.Time{}) {
		if run.Finished.After(finished) {
			finished = run.Finished
		}
	}
	if finished.IsZero() {
		return false
	}

	// One server that has run ever since rules a later crash out.
	if slices.ContainsFunc(g.Nodes, func(m *Model) bool { return m.isStartDated() && m.Node.Observed.HasServedSince(finished) }) {
		return true
	}

	// After a rolling restart, only the logs can. That of a node which is down does not show its last downtime.
	restart := g.LastTotalCrash()
	return !restart.IsZero() && !restart.Latest().After(finished) && !slices.ContainsFunc(g.Nodes, func(m *Model) bool {
		return !m.IsUp() || !m.isLogDated()
	})
}

// isLogDated reports whether the log can rule a crash out. On a host in another zone, a server may still write its own file in UTC.
func (m *Model) isLogDated() bool {
	seen := &m.Node.Observed
	return seen.Last != nil && (seen.ShowsZone(seen.Last.File) || seen.Facts.Zone() == wallclock.East(0))
}

// isStartDated reports whether the last start of the node's server can be compared with a record. The start of its container is not enough.
func (m *Model) isStartDated() bool {
	seen := &m.Node.Observed
	if seen.Facts == nil {
		return false
	}

	isInLog := seen.Last != nil && !seen.Last.Start.IsZero() && seen.RunTime(seen.Last.Start).Zone.IsKnown()
	return isInLog || !seen.Facts.ServerStarted().IsZero()
}
