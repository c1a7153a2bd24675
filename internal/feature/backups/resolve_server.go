package backups

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/format/mariabackup"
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
	if r.Target.IsSet() {
		// A time names no server, so one whose logs end too early may still be meant.
		fitting = preferring(fitting, func(c *candidate) bool { return c.Reached || c.Replay.Transactions > 0 || c.Gap != nil && c.writer > 0 })
		fitting = preferring(fitting, func(c *candidate) bool { return c.Reached || !r.Target.time.IsZero() })
	}

	// By passing a data directory, the user has named its server.
	fitting = preferring(fitting, func(c *candidate) bool {
		return c.writer > 0 && slices.ContainsFunc(r.writers[c.writer-1], func(l *Log) bool { return !l.isArchived })
	})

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
	// The name of a dump by hand fits any job, so it must not connect two of them.
	byHand := lists.Where(all, func(c *candidate) bool { return c.Backup.isManual() })
	ofJobs := lists.Where(all, func(c *candidate) bool { return !c.Backup.isManual() })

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
	if a.Backup.Series == b.Backup.Series {
		return sameServer
	}
	if known := cmp.Or(kinshipByUUID(a.Backup, b.Backup), r.kinshipByLogs(a, b)); known != unknownServers {
		return known
	}

	switch {
	case a.Backup.contradicts(b.Backup), b.Backup.contradicts(a.Backup), areTwins(a.Backup, b.Backup):
		return differentServers
	case areNamedAlike(a.Backup, b.Backup):
		return sameServer
	}
	return unknownServers
}

func kinshipByUUID(a, b *Backup) kinship {
	if a.cluster() != "" && b.cluster() != "" && a.cluster() != b.cluster() { // backups with the same one are one series
		return differentServers
	}

	// A server that was cloned from another has that one's UUID in its set too, and so has a promoted replica.
	ofA, ofB := slices.Sorted(maps.Keys(parseGTIDSet(a.origin.set))), slices.Sorted(maps.Keys(parseGTIDSet(b.origin.set)))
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

func (r *resolver) kinshipByLogs(a, b *candidate) kinship {
	if a.writer == 0 {
		a, b = b, a
	}
	claimsLogs := func(c *candidate) bool { return c.Backup.isStated(c.Backup.Position) && !c.Backup.origin.isOfSource }

	switch {
	case a.writer == 0:
		return unknownServers
	case b.writer == 0 && b.Doubt() == "" && r.writers[a.writer-1].encloses(b.Backup.Position):
		return differentServers
	case b.writer == 0:
		return unknownServers
	case a.writer != b.writer && a.replays(b.Point), a.writer != b.writer && b.replays(a.Point):
		return sameServer
	case a.writer != b.writer:
		return differentServers
	case claimsLogs(a) && claimsLogs(b) && areTwins(a.Backup, b.Backup): // equal workloads give equal offsets
		return differentServers
	case a.Backup.placement.isUnproven || b.Backup.placement.isUnproven:
		return unknownServers
	}
	return sameServer
}

// encloses reports whether the logs would have a position if it were theirs. The last one may have grown since it was copied.
func (w writer) encloses(p mariabackup.LogPosition) bool {
	return w.has(p.File) && (w.last().Name != p.File || p.Offset <= w.last().storedSize)
}

// replays reports whether the logs of a replica end with the same transaction as those of another point.
func (p *Point) replays(other *Point) bool {
	last, otherLast := p.Replay.last, other.Replay.last
	isReplicated := last.hasGTID && last.gtid.Server != p.Replay.Logs[0].serverID
	return isReplicated && last.gtid == otherLast.gtid && last.time.Equal(otherLast.time)
}

var localHost = regexp.MustCompile(`^(|localhost|127\.0\.0\.1|::1)(:3306)?$`)

// contradicts reports whether a backup cannot be a later one of the same server than another.
func (b *Backup) contradicts(other *Backup) bool {
	if b.head.Host != other.head.Host && !localHost.MatchString(b.head.Host) && !localHost.MatchString(other.head.Host) {
		return true
	}
	if b.Server != "" && other.Server != "" && strings.Contains(b.Server, "MariaDB") != strings.Contains(other.Server, "MariaDB") {
		return true
	}
	if b.Position.File == "" || other.Position.File == "" {
		return false
	}

	margin := b.longestRun()
	if (b.Kind == Dump) != (other.Kind == Dump) { // only one of them has a zone
		margin += maxZoneOffset
	}
	order, isComparable := compareOffsets(b.offset(), other.offset())
	isLater := b.HasTime && other.HasTime && b.Time.Sub(other.Time) > margin
	return !isComparable || isLater && order < 0
}
