package backups

import (
	"cmp"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A kinship is what the files show about the servers of two backups. A primary and its replicas count as one.
type kinship int

const (
	unknownServers kinship = iota
	sameServer
	differentServers
)

// ofOneServer returns the candidates of the only server that fits the request, in their order.
func (r *resolver) ofOneServer(furthestFirst []*candidate) ([]*candidate, *Refusal) {
	fitting := furthestFirst
	if r.Target.IsSet() && r.Target.Time.IsZero() { // a time names no server
		fitting = preferring(fitting, func(c *candidate) bool {
			return c.Reached || c.Replay.Transactions > 0 || c.Gap != nil && c.sequence != nil
		})
		fitting = preferring(fitting, func(c *candidate) bool { return c.Reached })
	}

	// By passing a data directory, the user has named its server.
	fitting = preferring(fitting, func(c *candidate) bool { return c.sequence != nil && c.sequence.LastRun().IsLive() })

	serverOf := r.groupByServer(furthestFirst)
	options := lists.Map(lists.Distinct(fitting, func(c *candidate) int { return serverOf[c] }), func(server int) *candidate {
		return lists.First(fitting, func(c *candidate) bool { return serverOf[c] == server })
	})
	if len(options) > 1 && !r.isChosen(options[0].Backup) {
		return nil, refuse(options, "the backups may be of several servers, and the files do not show which one is meant")
	}
	return lists.Where(furthestFirst, func(c *candidate) bool { return serverOf[c] == serverOf[options[0]] }), nil
}

// groupByServer numbers the servers. When in doubt, backups stay apart.
func (r *resolver) groupByServer(all []*candidate) map[*candidate]int {
	// A dump by hand may fit any job, so it must not connect two of them.
	byHand := lists.Where(all, func(c *candidate) bool { return c.Backup.Series.IsExtra() })
	ofJobs := lists.Where(all, func(c *candidate) bool { return !c.Backup.Series.IsExtra() })

	var servers [][]*candidate
	serverOf := map[*candidate]int{}
	for _, c := range slices.Concat(ofJobs, byHand) {
		at := slices.IndexFunc(servers, func(members []*candidate) bool {
			found := lists.Map(members, func(member *candidate) kinship { return r.kinshipOf(c, member) })
			return slices.Contains(found, sameServer) && !slices.Contains(found, differentServers)
		})
		if at < 0 {
			at, servers = len(servers), append(servers, nil)
		}
		servers[at] = append(servers[at], c)
		serverOf[c] = at
	}
	return serverOf
}

// kinshipOf weighs the evidence, the strongest first. Names decide only where the contents do not.
func (r *resolver) kinshipOf(a, b *candidate) kinship {
	if known := r.provenKinship(a, b); known != unknownServers {
		return known
	}

	switch {
	case a.Backup.Series == b.Backup.Series: // only their turns join them
		return differentServers
	case a.Backup.isOfOtherServer(b.Backup):
		return differentServers
	case a.isOutdatedBeside(b.Point), b.isOutdatedBeside(a.Point), a.Backup.isPartial(), b.Backup.isPartial():
		return sameServer // that one is not chosen, so it needs no proof
	case a.Backup.contradicts(b.Backup), b.Backup.contradicts(a.Backup), areTwins(a.Backup, b.Backup):
		return differentServers
	case a.Backup.resembles(b.Backup):
		return sameServer
	}
	return unknownServers
}

func (r *resolver) provenKinship(a, b *candidate) kinship {
	// By stating its schedule, the owner has confirmed a job.
	if s := a.Backup.Series; s == b.Backup.Series && (a.Backup.slot == b.Backup.slot || r.Accepted(a.Backup).Interval(s.Name) > 0) {
		return sameServer
	}
	return cmp.Or(kinshipByUUID(a.Backup, b.Backup), kinshipByLogs(a, b))
}

// isOutdatedBeside reports whether a point is of a dump by hand, or of a job that has been replaced, and too old to be another
// server's last night.
func (p *Point) isOutdatedBeside(other *Point) bool {
	s := p.Backup.Series
	isSpare := s.IsExtra() || s.isJob() && s.isContinuedBy(other.Backup.Series)
	return isSpare && other.Backup.Time.Estimate().Sub(p.Time().Estimate()) > day+oneNight
}

// warnOfAssumedServer says if a backup in a folder of its own has won against one that nothing connects with it.
func (r *resolver) warnOfAssumedServer(chosen *candidate, ofServer []*candidate) {
	for _, other := range ofServer {
		isRival := !other.Backup.Series.IsExtra() && !other.Backup.isPartial() && chosen.Backup.hasOwnFolder(other.Backup)
		if isRival && r.provenKinship(chosen, other) == unknownServers {
			text := chosen.Backup.Name + " is taken for a backup of the same server as " + other.Backup.Name + ", but no position proves that"
			r.result.Warnings = append(r.result.Warnings, text)
			return
		}
	}
}

func kinshipByUUID(a, b *Backup) kinship {
	if a.cluster() != "" && b.cluster() != "" && a.cluster() != b.cluster() { // backups with the same one are one series
		return differentServers
	}

	// A server that was cloned from another has that one's UUID in its set too, and so has a promoted replica.
	ofA, ofB := slices.Sorted(maps.Keys(binlog.ParseGTIDSet(a.origin.set))), slices.Sorted(maps.Keys(binlog.ParseGTIDSet(b.origin.set)))
	switch {
	case len(ofA) == 0 || len(ofB) == 0:
		return unknownServers
	case slices.Equal(ofA, ofB):
		return sameServer
	case !slices.ContainsFunc(ofA, func(uuid string) bool { return slices.Contains(ofB, uuid) }):
		return differentServers
	}
	return unknownServers
}

func (b *Backup) cluster() string {
	if b.Verdict == nil {
		return ""
	}
	return b.Verdict.History
}

func kinshipByLogs(a, b *candidate) kinship {
	if a.sequence == nil {
		a, b = b, a
	}
	claimsLogs := func(c *candidate) bool { return c.Backup.isStated(c.Backup.Position) && !c.Backup.origin.isOfSource }

	switch {
	case a.sequence == nil:
		return unknownServers
	case b.sequence == nil && b.Doubt() == "" && len(a.sequence.Runs) == 1 && b.Backup.wouldBeIn(a.ownRun()):
		return differentServers
	case b.sequence == nil:
		return unknownServers
	case a.sequence != b.sequence && (a.replays(b.Point) || b.replays(a.Point)):
		return sameServer
	case a.sequence != b.sequence:
		return differentServers
	case !a.ownRun().Last().IsOfSeries(b.ownRun().Last()): // a second server with the same ID may have begun later
		return unknownServers
	case claimsLogs(a) && claimsLogs(b) && areTwins(a.Backup, b.Backup) && kinshipByRows(a.Backup, b.Backup) != sameServer:
		// Equal workloads give equal offsets.
		return differentServers
	case a.Backup.placement.isUnproven || b.Backup.placement.isUnproven:
		return unknownServers
	}
	return sameServer
}

// wouldBeIn reports whether the logs would have the position of a backup if they were its own. The last one may have grown since
// it was copied, and an older backup may be from before a reset.
func (b *Backup) wouldBeIn(r logs.Run) bool {
	isOlder := b.HasTime && b.endedLongBefore(r[0].Created)
	return r.Encloses(b.offset()) && !isOlder
}

// replays reports whether the logs of a replica end with the same transaction as those of another point.
func (p *Point) replays(other *Point) bool {
	last, otherLast := p.Replay.Last, other.Replay.Last
	isReplicated := last.HasGTID && last.GTID.Server != p.Replay.Logs[0].ServerID
	return isReplicated && last.GTID == otherLast.GTID && last.Time.Equal(otherLast.Time)
}
