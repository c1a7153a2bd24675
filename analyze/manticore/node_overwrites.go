package manticore

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// An overwrite is an SST with which a node gave up its history for another one.
type overwrite struct {
	oldUUID, newUUID string            // "" if nothing shows it
	oldSeqno         int64             // 0 if it was not logged: the new history had reached it, or the node had none
	line             manticore.LogLine // the one with oldSeqno, or else the request, or else the start

	hasLoggedUUIDs bool
	followsCrash   bool // the node had no seqno, and had replayed more than the founder is known to have had
}

// Every provider logs both seqnos if that of the group is lower (galera galera/src/certification.cpp
// assign_initial_position). Only Debian's logs the request too, with both UUIDs.
const (
	movedBackwards = "WARNING: moving position backwards: %d -> %d"
	requestsSST    = "WARNING: Failed to prepare for incremental state transfer"
)

var uuidMismatch = regexp.MustCompile(`Local state UUID \((\S+)\) does not match group state UUID \((\S+)\)`)

// abandonedSeqno returns the seqno from which a line moves the position back, 0 for other lines.
func abandonedSeqno(line string) int64 {
	var from, to int64
	if _, err := fmt.Sscanf(line, movedBackwards, &from, &to); err != nil || to < 0 {
		return 0
	}
	return from
}

func announcesSST(line string) bool {
	return strings.HasPrefix(line, requestsSST) || abandonedSeqno(line) > 0
}

// findTransfers compares the hosts to find their SSTs, and corrects what their binlogs and caches count for.
func findTransfers(hosts []*host) {
	all := analyze.Gather(hosts, func(h *host) []*part { return h.Parts })
	for _, p := range all {
		p.arrival = p.findArrival(all)
	}
	markSupersededLogs(all)

	for _, p := range lists.Where(all, func(p *part) bool { return p.Cache != nil }) {
		p.readHistory(p.Cache.WriteSets)
	}
	for _, h := range hosts {
		h.overwritten = h.findOverwrites(all)
	}
}

// overwrites returns those of all clusters of the host, oldest first.
func (h *host) overwrites() []overwrite { return h.overwritten }

func (h *host) findOverwrites(all []*part) (found []overwrite) {
	// A line names no cluster. It is about one with a new history, if the host has any.
	suspects := lists.Where(h.Parts, func(p *part) bool { return beganOnTables(p.sameHistory(all)) })
	if len(suspects) == 0 {
		suspects = h.Parts
	}

	for i, run := range h.runs() {
		for _, o := range run.overwrites() {
			if o.hasLoggedUUIDs {
				found = append(found, o)
			} else {
				found = append(found, lists.Map(suspects, func(p *part) overwrite { return p.withUUIDs(o, i, all) })...)
			}
		}
	}

	for _, p := range h.Parts {
		isLogged := slices.ContainsFunc(found, func(o overwrite) bool { return o.newUUID == p.uuid() })
		if o, ok := p.unloggedOverwrite(all); ok && !isLogged {
			found = append(found, o)
		}
	}
	return found
}

// overwrites returns those that the provider has logged in a run.
func (r serverRun) overwrites() (found []overwrite) {
	for _, l := range r {
		if seqno := abandonedSeqno(l.Text); seqno > 0 {
			found = append(found, overwrite{oldSeqno: seqno, line: l})
		}

		// A new node has no history to lose, and neither has one that a plan has reset.
		uuids := uuidMismatch.FindStringSubmatch(l.Text)
		if uuids == nil || uuids[1] == zeroUUID {
			continue
		}

		if len(found) == 0 || found[len(found)-1].hasLoggedUUIDs {
			found = append(found, overwrite{line: l})
		}
		o := &found[len(found)-1]
		o.oldUUID, o.newUUID, o.hasLoggedUUIDs = uuids[1], uuids[2], true
	}
	return found
}

// withUUIDs completes an overwrite that was logged in a run without them.
func (p *part) withUUIDs(o overwrite, run int, all []*part) overwrite {
	seqno, _ := p.exact(false)
	switch {
	case p.arrival != nil && run < p.arrival.firstTry: // it led into an earlier history
	case seqno == o.oldSeqno && !beganOnTables(p.sameHistory(all)): // the node has never received the tables
		o.oldUUID = p.uuid()
	default:
		o.oldUUID, o.newUUID = p.earlierUUID(all), p.uuid()
	}
	return o
}

// earlierUUID returns the youngest history before the node's own that a member still has, "" if there is none.
func (p *part) earlierUUID(all []*part) (uuid string) {
	for _, o := range all {
		if o.Name == p.Name && isYounger(p.uuid(), o.uuid()) && (uuid == "" || isYounger(o.uuid(), uuid)) {
			uuid = o.uuid()
		}
	}
	return uuid
}

// unloggedOverwrite returns the arrival of a joiner that had run before its present history began.
func (p *part) unloggedOverwrite(all []*part) (o overwrite, ok bool) {
	a := p.arrival
	runs := p.Host.runs()
	if a == nil || !a.isJoiner || !runs[0].start().Before(a.began) || len(p.Host.staleLogs(p.Stored)) > 0 {
		return o, false // LWM052 reports a stale binlog
	}

	o = overwrite{oldUUID: p.earlierUUID(all), newUUID: p.uuid(), line: runs[a.run][0]}
	replayed := replayedTIDs(p.arrivalRuns())
	o.followsCrash = slices.ContainsFunc(p.Stored, func(name string) bool { return replayed[name] > p.inheritedTID(name, all) })
	return o, o.followsCrash || len(replayed) == 0
}

// inheritedTID returns a lower bound of the TID that a table had when the node's history began.
func (p *part) inheritedTID(name string, all []*part) (tid int64) {
	for _, o := range p.sameHistory(all) {
		if !o.isJoiner() {
			tid = max(tid, replayedTIDs(o.arrivalRuns())[name])
		}
		if seqno, isExact := o.exact(false); isExact {
			tid = max(tid, o.Host.held(name)-seqno)
		}
	}
	return tid
}

// isLogged reports whether the provider has logged the position or the history that the node gave up.
func (o overwrite) isLogged() bool { return o.hasLoggedUUIDs || o.oldSeqno > 0 }

// leadsToYoungerHistory reports whether the new history was bootstrapped after the old one, or may have been.
func (o overwrite) leadsToYoungerHistory() bool {
	return o.oldUUID == "" || isYounger(o.newUUID, o.oldUUID)
}

// hasRequestedSST reports whether the log shows that the host came into a history from outside.
func (h *host) hasRequestedSST(uuid string) bool {
	return h.Journal != nil && slices.ContainsFunc(h.Journal.Lines, func(l manticore.LogLine) bool {
		return strings.Contains(l.Text, "does not match group state UUID ("+uuid+")")
	})
}

// loggedTime returns the time of a line in the server's zone, the zero time if it has none.
func loggedTime(l manticore.LogLine) time.Time {
	at, _ := time.Parse(logTime, l.Time)
	return at
}

// bootstrapDelay is the longest time between the edits of a plan and its bootstrap.
const bootstrapDelay = time.Hour

// wasBootstrappedByPlan reports whether the steps of a recovery began the new history of o on this node. They back up
// the files that they edit, and empty the node list, which a node that bootstraps by accident still has.
func (p *part) wasBootstrappedByPlan(o overwrite) bool {
	created, isDated := creationTime(o.newUUID)
	if !isDated || p.Host.Journal == nil {
		return false
	}

	hadEmptyList := false
	for _, l := range p.Host.Journal.Lines {
		switch {
		case loggedTime(l).After(loggedTime(o.line)):
		case strings.HasPrefix(l.Text, "starting daemon version"):
			hadEmptyList = false
		case strings.HasPrefix(l.Text, "WARNING: no nodes found, created new cluster '"+p.Name+"'"):
			hadEmptyList = true
		}
	}

	for name := range p.Host.Sizes {
		_, stamp, _ := strings.Cut(name, analyze.Aside+"-")
		seconds, err := strconv.ParseInt(stamp, 10, 64)
		if delay := created.Sub(time.Unix(seconds, 0)); err == nil && 0 <= delay && delay < bootstrapDelay {
			return hadEmptyList
		}
	}
	return false
}

// wasResetAfter reports whether a plan has reset this node after an overwrite, whose log has that offset from UTC.
func (p *part) wasResetAfter(o overwrite, utcOffset time.Duration) bool {
	created, _ := creationTime(o.newUUID)
	return slices.ContainsFunc(p.resetTimes(), func(at time.Time) bool { return at.After(created) && at.Add(utcOffset).After(loggedTime(o.line)) })
}

// wasResetFor reports whether an overwrite is the SST that a plan has caused: the node has been in no cluster between a reset and it.
func (p *part) wasResetFor(o overwrite) bool {
	if p.arrival == nil || o.isLogged() { // a reset leaves no position to log
		return false
	}

	start := loggedTime(o.line)
	return slices.ContainsFunc(p.resetTimes(), func(at time.Time) bool {
		reset := at.Add(p.arrival.utcOffset)
		hasJoinedBetween := func(r serverRun) bool {
			return r.start().After(reset) && r.start().Before(start) && !r.logged(p.isJoinFailure)
		}
		return !reset.After(start) && p.Host.runs()[0].start().Before(reset) && !slices.ContainsFunc(p.Host.runs(), hasJoinedBetween)
	})
}

// resetTimes returns when plans have reset the node. They set its cache aside under a name with that time.
func (p *part) resetTimes() (times []time.Time) {
	for name := range p.Host.Sizes {
		stamp, isCache := strings.CutPrefix(name, path.Join(p.Dir, "galera.cache")+analyze.Aside+"-")
		if seconds, err := strconv.ParseInt(stamp, 10, 64); isCache && err == nil {
			times = append(times, time.Unix(seconds, 0))
		}
	}
	return times
}
