package ondisk

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// An Overwrite is an SST with which a node gave up its history for another one.
type Overwrite struct {
	OldUUID, NewUUID string            // "" if nothing shows it
	OldSeqno         int64             // 0 if it was not logged: the new history had reached it, or the node had none
	Line             manticore.LogLine // the one with oldSeqno, or else the request, or else the start

	HasLoggedUUIDs bool
	FollowsCrash   bool // the node had no seqno, and had replayed more than the founder is known to have had
}

// Every provider logs both seqnos if that of the group is lower (galera galera/src/certification.cpp
// assign_initial_position). Only Debian's logs the request too, with both UUIDs.
const (
	movedBackwards = "WARNING: moving position backwards: %d -> %d"
	RequestsSST    = "WARNING: Failed to prepare for incremental state transfer"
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

func AnnouncesSST(line string) bool {
	return strings.HasPrefix(line, RequestsSST) || abandonedSeqno(line) > 0
}

// FindTransfers compares the hosts to find their SSTs, and corrects what their binlogs and caches count for.
func FindTransfers(hosts []*Host) {
	all := analyze.Gather(hosts, func(h *Host) []*Part { return h.Parts })
	for _, p := range all {
		p.Arrival = p.findArrival(all)
		p.isViewAccountedFor = p.View != nil && len(lists.Where(all, func(o *Part) bool { return o == p || SameView(p, o) })) == len(p.View.Members)
	}
	markSupersededLogs(all)

	for _, p := range lists.Where(all, func(p *Part) bool { return p.Cache != nil }) {
		p.readHistory(p.Cache.WriteSets)
	}
	for _, h := range hosts {
		h.overwritten = h.findOverwrites(all)
	}
}

// Overwrites returns those of all clusters of the host, oldest first.
func (h *Host) Overwrites() []Overwrite { return h.overwritten }

func (h *Host) findOverwrites(all []*Part) (found []Overwrite) {
	// A line names no cluster. It is about one with a new history, if the host has any.
	suspects := lists.Where(h.Parts, func(p *Part) bool { return beganOnTables(p.sameHistory(all)) })
	if len(suspects) == 0 {
		suspects = h.Parts
	}

	for i, run := range h.Runs() {
		for _, o := range run.overwrites() {
			if o.HasLoggedUUIDs {
				found = append(found, o)
			} else {
				found = append(found, lists.Map(suspects, func(p *Part) Overwrite { return p.withUUIDs(o, i, all) })...)
			}
		}
	}

	for _, p := range h.Parts {
		isLogged := slices.ContainsFunc(found, func(o Overwrite) bool { return o.NewUUID == p.HistoryUUID() })
		if o, ok := p.unloggedOverwrite(all); ok && !isLogged {
			found = append(found, o)
		}
	}
	return found
}

// overwrites returns those that the provider has logged in a run.
func (r ServerRun) overwrites() (found []Overwrite) {
	for _, l := range r {
		if seqno := abandonedSeqno(l.Text); seqno > 0 {
			found = append(found, Overwrite{OldSeqno: seqno, Line: l})
		}

		// A new node has no history to lose, and neither has one that a plan has reset.
		uuids := uuidMismatch.FindStringSubmatch(l.Text)
		if uuids == nil || uuids[1] == zeroUUID {
			continue
		}

		if len(found) == 0 || found[len(found)-1].HasLoggedUUIDs {
			found = append(found, Overwrite{Line: l})
		}
		o := &found[len(found)-1]
		o.OldUUID, o.NewUUID, o.HasLoggedUUIDs = uuids[1], uuids[2], true
	}
	return found
}

// withUUIDs completes an overwrite that was logged in a run without them.
func (p *Part) withUUIDs(o Overwrite, run int, all []*Part) Overwrite {
	seqno, _ := p.Exact(false)
	switch {
	case p.Arrival != nil && run < p.Arrival.FirstTry: // it led into an earlier history
	case seqno == o.OldSeqno && !beganOnTables(p.sameHistory(all)): // the node has never received the tables
		o.OldUUID = p.HistoryUUID()
	default:
		o.OldUUID, o.NewUUID = p.earlierUUID(all), p.HistoryUUID()
	}
	return o
}

// earlierUUID returns the youngest history before the node's own that a member still has, "" if there is none.
func (p *Part) earlierUUID(all []*Part) (uuid string) {
	for _, o := range all {
		if o.Name == p.Name && IsYounger(p.HistoryUUID(), o.HistoryUUID()) && (uuid == "" || IsYounger(o.HistoryUUID(), uuid)) {
			uuid = o.HistoryUUID()
		}
	}
	return uuid
}

// unloggedOverwrite returns the arrival of a joiner that had run before its present history began.
func (p *Part) unloggedOverwrite(all []*Part) (o Overwrite, ok bool) {
	a := p.Arrival
	runs := p.Host.Runs()
	if a == nil || !a.isJoiner || !runs[0].Start().Before(a.Began) || len(p.Host.StaleLogs(p.Stored)) > 0 {
		return o, false // LWM052 reports a stale binlog
	}

	o = Overwrite{OldUUID: p.earlierUUID(all), NewUUID: p.HistoryUUID(), Line: runs[a.Run][0]}
	replayed := ReplayedTIDs(p.ArrivalRuns())
	o.FollowsCrash = slices.ContainsFunc(p.Stored, func(name string) bool { return replayed[name] > p.InheritedTID(name, all) })
	return o, o.FollowsCrash || len(replayed) == 0
}

// InheritedTID returns a lower bound of the TID that a table had when the node's history began.
func (p *Part) InheritedTID(name string, all []*Part) (tid int64) {
	for _, o := range p.sameHistory(all) {
		if !o.IsJoiner() {
			tid = max(tid, ReplayedTIDs(o.ArrivalRuns())[name])
		}
		if seqno, isExact := o.Exact(false); isExact {
			tid = max(tid, o.Host.Held(name)-seqno)
		}
	}
	return tid
}

// IsLogged reports whether the provider has logged the position or the history that the node gave up.
func (o Overwrite) IsLogged() bool { return o.HasLoggedUUIDs || o.OldSeqno > 0 }

// LeadsToYoungerHistory reports whether the new history was bootstrapped after the old one, or may have been.
func (o Overwrite) LeadsToYoungerHistory() bool {
	return o.OldUUID == "" || IsYounger(o.NewUUID, o.OldUUID)
}

// HasRequestedSST reports whether the log shows that the host came into a history from outside.
func (h *Host) HasRequestedSST(uuid string) bool {
	return h.Journal != nil && slices.ContainsFunc(h.Journal.Lines, func(l manticore.LogLine) bool {
		return strings.Contains(l.Text, "does not match group state UUID ("+uuid+")")
	})
}

// LoggedTime returns the time of a line in the server's zone, the zero time if it has none.
func LoggedTime(l manticore.LogLine) time.Time {
	at, _ := time.Parse(LogTime, l.Time)
	return at
}

// bootstrapDelay is the longest time between the edits of a plan and its bootstrap.
const bootstrapDelay = time.Hour

// WasBootstrappedByPlan reports whether the steps of a recovery began the new history of o on this node. They back up
// the files that they edit, and empty the node list, which a node that bootstraps by accident still has.
func (p *Part) WasBootstrappedByPlan(o Overwrite) bool {
	created, isDated := CreationTime(o.NewUUID)
	if !isDated || p.Host.Journal == nil {
		return false
	}

	hadEmptyList := false
	for _, l := range p.Host.Journal.Lines {
		switch {
		case LoggedTime(l).After(LoggedTime(o.Line)):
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

// WasResetAfter reports whether a plan has reset this node after an overwrite, whose log has that offset from UTC.
func (p *Part) WasResetAfter(o Overwrite, utcOffset time.Duration) bool {
	created, _ := CreationTime(o.NewUUID)
	return slices.ContainsFunc(p.resetTimes(), func(at time.Time) bool { return at.After(created) && at.Add(utcOffset).After(LoggedTime(o.Line)) })
}

// WasResetFor reports whether an overwrite is the SST that a plan has caused: the node has been in no cluster between a reset and it.
func (p *Part) WasResetFor(o Overwrite) bool {
	if p.Arrival == nil || o.IsLogged() { // a reset leaves no position to log
		return false
	}

	start := LoggedTime(o.Line)
	return slices.ContainsFunc(p.resetTimes(), func(at time.Time) bool {
		reset := at.Add(p.Arrival.UtcOffset)
		hasJoinedBetween := func(r ServerRun) bool {
			return r.Start().After(reset) && r.Start().Before(start) && !r.Logged(p.IsJoinFailure)
		}
		return !reset.After(start) && p.Host.Runs()[0].Start().Before(reset) && !slices.ContainsFunc(p.Host.Runs(), hasJoinedBetween)
	})
}

// resetTimes returns when plans have reset the node. They set its cache aside under a name with that time.
func (p *Part) resetTimes() (times []time.Time) {
	for name := range p.Host.Sizes {
		stamp, isCache := strings.CutPrefix(name, path.Join(p.Dir, "galera.cache")+analyze.Aside+"-")
		if seconds, err := strconv.ParseInt(stamp, 10, 64); isCache && err == nil {
			times = append(times, time.Unix(seconds, 0))
		}
	}
	return times
}
