package ondisk

import (
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A start that finds no running cluster can begin a new history on the tables that it has. Every other member then
// gets these tables by SST. With its makers' provider, searchd logs neither event: the request for the SST is below
// its log level (manticoresoftware/galera galera/src/replicator_str.cpp prepare_state_request).
// The state UUID contains the time at which the history began, which locates both events among the logged starts.

// An arrival is how a node came into a history that a start has begun on existing tables.
type arrival struct {
	Began     time.Time     // the history, by the clock of the node's log
	UtcOffset time.Duration // of that clock
	Run       int           // the index of the node's first run in the history
	FirstTry  int           // that of the first of the failed starts before it, or else run
	isJoiner  bool          // else the node may be the founder
}

const (
	longestStart = 30 * time.Minute // from the first line of a run to its bootstrap
	quickStart   = time.Minute      // the same, where it has to show the time zone too
	zoneStep     = 15 * time.Minute
	widestZone   = 14 * time.Hour
)

// sameHistory returns the parts whose grastate.dat has the state UUID of p. A joiner gets it when its SST has ended.
func (p *Part) sameHistory(all []*Part) []*Part {
	return lists.Where(all, func(o *Part) bool { return o.Entry != nil && !o.Zeroed() && o.HistoryUUID() == p.HistoryUUID() })
}

// beganOnTables reports whether the tables of a history have more transactions than it has write sets. The history of
// CREATE CLUSTER can have that too, but its first write set adds a table.
func beganOnTables(history []*Part) bool {
	hasSurplus := false
	for _, p := range history {
		seqno, isExact := p.Exact(false)
		if c := p.Cache; c != nil && c.UUID == p.HistoryUUID() {
			if first, ok := c.Index.Find(1); ok && c.IsAlter(first) && len(c.Segments) == 1 {
				return false
			}
			if !isExact {
				seqno = c.LastOwn()
			}
		} else if !isExact {
			continue
		}

		var sum int64
		for _, name := range p.Stored {
			sum += p.Host.Held(name)
		}
		hasSurplus = hasSurplus || sum > seqno
	}
	return hasSurplus
}

// StartsWithWrite reports whether the first write set of the node's history changed tables that were there.
func (p *Part) StartsWithWrite() bool {
	if p.Cache == nil || p.Cache.UUID != p.HistoryUUID() {
		return false
	}
	first, ok := p.Cache.Own.Find(1)
	return ok && !p.Cache.IsAlter(first)
}

// findArrival returns nil unless the logs show the start that began the node's history, and the node's own.
func (p *Part) findArrival(all []*Part) *arrival {
	history := p.sameHistory(all)
	created, isDated := CreationTime(p.HistoryUUID())
	if !isDated || p.Zeroed() || !beganOnTables(history) {
		return nil
	}
	founder, offset := findFounder(history, created)
	if founder == nil || isOnlyShortOfCaches(history, all, created.Add(offset-founder.Host.UtcOffset())) {
		return nil
	}

	offset += p.Host.UtcOffset() - founder.Host.UtcOffset()
	a := &arrival{Began: created.Add(offset), UtcOffset: offset}
	runs := p.Host.Runs()
	a.Run = p.runAt(a.Began)

	// A crash leaves no line, so a run that seems to last into the history may have ended before it.
	later := slices.IndexFunc(runs, func(r ServerRun) bool { return r.Start().After(a.Began) && !r.Logged(p.IsJoinFailure) })
	if p != founder && later >= 0 && (a.Run < 0 || runs[a.Run].LastTime().Before(a.Began)) {
		a.Run, a.isJoiner = later, true
	}
	if a.Run < 0 {
		return nil
	}

	a.FirstTry = a.Run
	for a.FirstTry > 0 && runs[a.FirstTry-1].Logged(p.IsJoinFailure) {
		a.FirstTry--
	}
	return a
}

// isOnlyShortOfCaches reports whether nothing but the ends of caches suggests that a history began on existing tables. A power cut
// shortens those in any history. began is its creation by the clock of the logs, less the known offset of their host.
func isOnlyShortOfCaches(history, all []*Part, began time.Time) bool {
	hasSurplus := func(p *Part) bool { _, isExact := p.Exact(false); return isExact && beganOnTables([]*Part{p}) }
	if slices.ContainsFunc(history, hasSurplus) || slices.ContainsFunc(history, (*Part).StartsWithWrite) {
		return false
	}

	// A start begins a history after a crash, or beside a peer that has failed to join. Only the logs of all members rule both out.
	members := lists.Where(all, func(p *Part) bool { return p.Name == history[0].Name })
	mayShowOutage := func(p *Part) bool {
		return p.Host.Journal == nil || len(p.Entry.Nodes) > len(members) || slices.ContainsFunc(p.Host.Runs(), func(r ServerRun) bool {
			return r.Start().Before(began.Add(p.Host.UtcOffset())) && (r.FollowsCrash() || r.Logged(p.IsJoinFailure))
		})
	}
	return len(members) == len(history) && !slices.ContainsFunc(members, mayShowOutage)
}

// findFounder returns the node with the last start before a history was created, and the offset of its log from UTC.
func findFounder(history []*Part, created time.Time) (founder *Part, utcOffset time.Duration) {
	shortest := longestStart
	try := func(p *Part, offset time.Duration) {
		if run := p.runAt(created.Add(offset)); run >= 0 {
			if delay := created.Add(offset).Sub(p.Host.Runs()[run].Start()); delay < shortest {
				founder, utcOffset, shortest = p, offset, delay
			}
		}
	}

	for _, p := range history {
		try(p, p.Host.UtcOffset())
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
func (p *Part) runAt(at time.Time) int {
	for i, r := range slices.Backward(p.Host.Runs()) {
		switch {
		case r.Start().After(at):
			continue
		case r.Logged(p.IsJoinFailure), r.wasShutDown() && r.LastTime().Before(at):
			return -1
		}
		return i
	}
	return -1
}

// UtcOffset is 0 if the zone of the log is unknown. findFounder then measures it by the time in a UUID.
func (h *Host) UtcOffset() time.Duration { return h.Node.Observed.LogZone().Offset() }

// ArrivalRuns returns the runs from the end of the node's earlier history to its arrival in the present one.
func (p *Part) ArrivalRuns() []ServerRun {
	if p.Arrival == nil {
		return nil
	}
	return p.Host.Runs()[p.Arrival.FirstTry : p.Arrival.Run+1]
}

// A cleanRun has the times of a run that ended with a shutdown, in UTC.
type cleanRun struct{ Started, Stopping, Stopped time.Time }

// RunBeforeArrival returns the node's last run in its earlier history. ok is false unless the log shows its shutdown.
func (p *Part) RunBeforeArrival() (times cleanRun, ok bool) {
	if p.Arrival == nil || p.Arrival.FirstTry == 0 {
		return times, false
	}

	run := p.Host.Runs()[p.Arrival.FirstTry-1]
	signal := lists.First(run, func(l manticore.LogLine) bool { return strings.HasPrefix(l.Text, "caught SIGTERM") })
	inUTC := func(at time.Time) time.Time { return at.Add(-p.Arrival.UtcOffset) }
	return cleanRun{inUTC(run.Start()), inUTC(LoggedTime(signal)), inUTC(run.LastTime())}, signal.Text != "" && run.wasShutDown()
}

// IsJoiner reports whether the node is known to have received the tables of its present history from another one.
func (p *Part) IsJoiner() bool {
	return p.Arrival != nil && p.Arrival.isJoiner || p.HasSupersededLogs()
}
