package manticore

import (
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A start that finds no running cluster can begin a new history on the tables that it has. Every other member then
// gets these tables by SST. With its makers' provider, searchd logs neither event: the request for the SST is below
// its log level (manticoresoftware/galera galera/src/replicator_str.cpp prepare_state_request).
// The state UUID contains the time at which the history began, which locates both events among the logged starts.

// An arrival is how a node came into a history that a start has begun on existing tables.
type arrival struct {
	began     time.Time     // the history, by the clock of the node's log
	utcOffset time.Duration // of that clock
	run       int           // the index of the node's first run in the history
	firstTry  int           // that of the first of the failed starts before it, or else run
	isJoiner  bool          // else the node may be the founder
}

const (
	longestStart = 30 * time.Minute // from the first line of a run to its bootstrap
	quickStart   = time.Minute      // the same, where it has to show the time zone too
	zoneStep     = 15 * time.Minute
	widestZone   = 14 * time.Hour
)

// sameHistory returns the parts whose grastate.dat has the state UUID of p. A joiner gets it when its SST has ended.
func (p *part) sameHistory(all []*part) []*part {
	return lists.Where(all, func(o *part) bool { return o.Entry != nil && !o.zeroed() && o.uuid() == p.uuid() })
}

// beganOnTables reports whether the tables of a history have more transactions than it has write sets. The history of
// CREATE CLUSTER can have that too, but its first write set adds a table.
func beganOnTables(history []*part) bool {
	hasSurplus := false
	for _, p := range history {
		seqno, isExact := p.exact(false)
		if c := p.Cache; c != nil && c.UUID == p.uuid() {
			if first, ok := c.Index.Find(1); ok && first.TOI() && len(c.Segments) == 1 {
				return false
			}
			if !isExact {
				seqno = c.lastOwn()
			}
		} else if !isExact {
			continue
		}

		var sum int64
		for _, name := range p.Stored {
			sum += p.Host.held(name)
		}
		hasSurplus = hasSurplus || sum > seqno
	}
	return hasSurplus
}

// startsWithWrite reports whether the first write set of the node's history changed tables that were there.
func (p *part) startsWithWrite() bool {
	if p.Cache == nil || p.Cache.UUID != p.uuid() {
		return false
	}
	first, ok := p.Cache.Own.Find(1)
	return ok && !first.TOI()
}

// findArrival returns nil unless the logs show the start that began the node's history, and the node's own.
func (p *part) findArrival(all []*part) *arrival {
	history := p.sameHistory(all)
	created, isDated := creationTime(p.uuid())
	if !isDated || p.zeroed() || !beganOnTables(history) {
		return nil
	}
	founder, offset := findFounder(history, created)
	if founder == nil || isOnlyShortOfCaches(history, all, created.Add(offset-founder.Host.utcOffset())) {
		return nil
	}

	offset += p.Host.utcOffset() - founder.Host.utcOffset()
	a := &arrival{began: created.Add(offset), utcOffset: offset}
	runs := p.Host.runs()
	a.run = p.runAt(a.began)

	// A crash leaves no line, so a run that seems to last into the history may have ended before it.
	later := slices.IndexFunc(runs, func(r serverRun) bool { return r.start().After(a.began) && !r.logged(p.isJoinFailure) })
	if p != founder && later >= 0 && (a.run < 0 || runs[a.run].lastTime().Before(a.began)) {
		a.run, a.isJoiner = later, true
	}
	if a.run < 0 {
		return nil
	}

	a.firstTry = a.run
	for a.firstTry > 0 && runs[a.firstTry-1].logged(p.isJoinFailure) {
		a.firstTry--
	}
	return a
}

// isOnlyShortOfCaches reports whether nothing but the ends of caches suggests that a history began on existing tables. A power cut
// shortens those in any history. began is its creation by the clock of the logs, less the known offset of their host.
func isOnlyShortOfCaches(history, all []*part, began time.Time) bool {
	hasSurplus := func(p *part) bool { _, isExact := p.exact(false); return isExact && beganOnTables([]*part{p}) }
	if slices.ContainsFunc(history, hasSurplus) || slices.ContainsFunc(history, (*part).startsWithWrite) {
		return false
	}

	// A start begins a history after a crash, or beside a peer that has failed to join. Only the logs of all members rule both out.
	members := lists.Where(all, func(p *part) bool { return p.Name == history[0].Name })
	mayShowOutage := func(p *part) bool {
		return p.Host.Journal == nil || len(p.Entry.Nodes) > len(members) || slices.ContainsFunc(p.Host.runs(), func(r serverRun) bool {
			return r.start().Before(began.Add(p.Host.utcOffset())) && (r.followsCrash() || r.logged(p.isJoinFailure))
		})
	}
	return len(members) == len(history) && !slices.ContainsFunc(members, mayShowOutage)
}

// findFounder returns the node with the last start before a history was created, and the offset of its log from UTC.
func findFounder(history []*part, created time.Time) (founder *part, utcOffset time.Duration) {
	shortest := longestStart
	try := func(p *part, offset time.Duration) {
		if run := p.runAt(created.Add(offset)); run >= 0 {
			if delay := created.Add(offset).Sub(p.Host.runs()[run].start()); delay < shortest {
				founder, utcOffset, shortest = p, offset, delay
			}
		}
	}

	for _, p := range history {
		try(p, p.Host.utcOffset())
	}
	if founder != nil {
		return founder, utcOffset
	}

	// A copy does not name its time zone, and a container need not have that of its host.
	shortest = quickStart
	for _, p := range history {
		for offset := -widestZone; offset <= widestZone; offset += zoneStep {
			try(p, offset)
		}
	}
	return founder, utcOffset
}

// runAt returns the index of the run that may have been in the cluster at a time, -1 if there is none.
func (p *part) runAt(at time.Time) int {
	for i, r := range slices.Backward(p.Host.runs()) {
		switch {
		case r.start().After(at):
			continue
		case r.logged(p.isJoinFailure), r.wasShutDown() && r.lastTime().Before(at):
			return -1
		}
		return i
	}
	return -1
}

// utcOffset is 0 for a host that was not collected.
func (h *host) utcOffset() time.Duration {
	if facts := h.Node.Observed.Facts; facts != nil {
		return time.Duration(facts.UTCOffset) * time.Second
	}
	return 0
}

// arrivalRuns returns the runs from the end of the node's earlier history to its arrival in the present one.
func (p *part) arrivalRuns() []serverRun {
	if p.arrival == nil {
		return nil
	}
	return p.Host.runs()[p.arrival.firstTry : p.arrival.run+1]
}

// A cleanRun has the times of a run that ended with a shutdown, in UTC.
type cleanRun struct{ started, stopping, stopped time.Time }

// runBeforeArrival returns the node's last run in its earlier history. ok is false unless the log shows its shutdown.
func (p *part) runBeforeArrival() (times cleanRun, ok bool) {
	if p.arrival == nil || p.arrival.firstTry == 0 {
		return times, false
	}

	run := p.Host.runs()[p.arrival.firstTry-1]
	signal := lists.First(run, func(l manticore.LogLine) bool { return strings.HasPrefix(l.Text, "caught SIGTERM") })
	inUTC := func(at time.Time) time.Time { return at.Add(-p.arrival.utcOffset) }
	return cleanRun{inUTC(run.start()), inUTC(loggedTime(signal)), inUTC(run.lastTime())}, signal.Text != "" && run.wasShutDown()
}

// isJoiner reports whether the node is known to have received the tables of its present history from another one.
func (p *part) isJoiner() bool {
	return p.arrival != nil && p.arrival.isJoiner || p.hasSupersededLogs()
}
