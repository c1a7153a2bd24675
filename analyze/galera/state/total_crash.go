package state

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// IsOldRestart reports whether a start in the node's log is too long ago for a warning about the crash before it.
func (m *Model) IsOldRestart(at time.Time) bool {
	return analyze.PastEvent{Kind: analyze.UnflushedLoss, Node: m.Node, Logged: at}.IsLongAgo()
}

// A downtime lies between a node's last sign of life as a member and its next start.
type downtime struct {
	from, to time.Time
	isCrash  bool

	isInJournal bool // the line of from, which then has the clock of the host
}

// downtimes returns those in the node's log, whatever runs have followed them.
func (m *Model) downtimes() (found []downtime) {
	var open *downtime
	for _, moment := range m.Log.Moments {
		at, err := time.Parse(time.RFC3339, moment.Time)
		isInJournal := slices.ContainsFunc(moment.Evidence, func(e analyze.Evidence) bool { return e.File == analyze.JournalLog })
		switch {
		case err != nil:
		case moment.Event == "view":
			open = &downtime{from: at, isCrash: true, isInJournal: isInJournal}
		case open == nil:
		case moment.Event == "stopped":
			open.from, open.isCrash, open.isInJournal = at, false, isInJournal
		case moment.Event == "started":
			open.to = at
			found, open = append(found, *open), nil
		}
	}
	return found
}

// LastTotalCrash returns the first start after the last members of the cluster had crashed, the zero time if no log shows that.
// A node that outlives another one logs a view, so the downtimes of a rolling restart have no moment in common.
func (g *Group) LastTotalCrash() (restart time.Time) {
	if len(g.Missing) > 0 { // they may have served meanwhile
		return restart
	}

	byNode := lists.Map(g.Nodes, (*Model).downtimes)
	for _, crash := range lists.Where(slices.Concat(byNode...), func(d downtime) bool { return d.isCrash }) {
		wasDownToo := func(d downtime) bool { return !d.from.After(crash.from) && d.to.After(crash.from) }
		wasUp := func(own []downtime) bool { return !slices.ContainsFunc(own, wasDownToo) }
		if !slices.ContainsFunc(byNode, wasUp) && crash.to.After(restart) {
			restart = crash.to
		}
	}
	return restart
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

	// Another log may have another time zone than the boot time.
	mayHaveBooted := func(d downtime) bool { return !d.isInJournal || !facts.Booted.Before(d.from) }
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
	return !restart.IsZero() && !slices.ContainsFunc(g.Nodes, func(m *Model) bool {
		offset, isKnown := m.logOffset()
		return !m.IsUp() || !isKnown || restart.Add(-offset).After(finished)
	})
}

// isStartDated reports whether the last start of the node's server can be compared with a record. The start of its container is not enough.
func (m *Model) isStartDated() bool {
	seen := &m.Node.Observed
	if seen.Facts == nil {
		return false
	}

	isInLog := seen.Last != nil && !seen.Last.Start.IsZero() && !seen.Facts.Time.IsZero()
	return isInLog || !seen.Facts.ServerStarted().IsZero()
}

// logOffset returns how far the times of the node's log are ahead of UTC. A server can write its own file in UTC on a host of any zone.
func (m *Model) logOffset() (offset time.Duration, isKnown bool) {
	seen := &m.Node.Observed
	if seen.Facts == nil || seen.Facts.Time.IsZero() || seen.Last == nil {
		return 0, false
	}
	return time.Duration(seen.Facts.UTCOffset) * time.Second, seen.Facts.UTCOffset == 0 || seen.Last.File == analyze.JournalLog
}
