package ondisk

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// ownWriteSets returns the write sets of the part's cache that belong to the history of its tables.
//
// Galera 3 does not clear the cache at a start: it writes from the beginning again, and the write sets of
// earlier runs remain as a second segment (measured with 25.3.37). They are obsolete once an SST has
// replaced the tables, or if their seqnos were used again.
func (p *Part) ownWriteSets() *galera.Index {
	c := p.Cache
	if c.Preamble.Offset != -1 || len(c.Segments) != 2 {
		return &c.Index
	}
	older := c.Segments[1]

	// No later restart makes the write sets beyond a joiner's position its own.
	position, isExact := p.Exact(false)
	isObsolete := p.TookSST() || p.IsJoiner() && isExact && c.Last > position

	current := c.Index.Without(func(e galera.Entry) bool { return e.Offset() >= older.Start })
	if current.Len() > 0 {
		first := current.At(0).Seqno
		_, continues := c.Index.Find(first - 1)
		if hasWrapped := continues && older.End > c.Size/2; hasWrapped || !isObsolete {
			return c.Index.Without(func(e galera.Entry) bool { return e.Offset() >= older.Start && e.Seqno >= first })
		}
	}
	if isObsolete {
		return current
	}
	return &c.Index
}

func CreationTime(uuid string) (time.Time, bool) {
	id, _ := galera.ParseUUID(uuid)
	return id.Time()
}

// IsYounger reports whether the first history was bootstrapped after the second.
func IsYounger(uuid, other string) bool {
	created, isDated := CreationTime(uuid)
	otherCreated, isOtherDated := CreationTime(other)
	return isDated && isOtherDated && created.After(otherCreated)
}

// TookSST reports whether the server's last run received a full copy of this cluster.
func (p *Part) TookSST() bool {
	h := p.Host
	if a := p.Arrival; a != nil && p.IsJoiner() && a.Run == len(h.Runs())-1 {
		return true
	}

	return p.loggedSST() || slices.ContainsFunc(p.Stored, func(name string) bool {
		return slices.ContainsFunc(h.SupersededLogs(name), h.wasReplayed) && h.LastReplay[name].from != h.Tables[name].Meta.TID
	})
}

// loggedSST reports whether the provider has announced an SST in the last run. Silence proves nothing.
func (p *Part) loggedSST() bool {
	isOnly := p.Host.Salvage != nil && len(p.Host.Salvage.Clusters) == 1
	return !p.Zeroed() && p.Host.LastRunLogged(func(line string) bool {
		return AnnouncesSST(line) && (isOnly || p.Cache != nil && strings.Contains(line, "("+p.Cache.UUID+")"))
	})
}

// FailedToJoin reports whether the server's last run has given up on this cluster, whatever became of its others
// (src/searchdreplication.cpp ReplicationServiceStart).
func (p *Part) FailedToJoin() bool { return p.Host.LastRunLogged(p.IsJoinFailure) }

// joinFailures follow the name of the cluster (src/searchdreplication.cpp Connect, GiveUpClusterRejoin;
// src/replication/cluster_check_node.cpp CheckRemotesReachThisNode).
var joinFailures = regexp.MustCompile(`^(, no nodes available|, no replication address in nodes|: no node answered the check|` +
	`: node '[^']*' cannot reach this node|: rejoin by SST failed)`)

func (p *Part) IsJoinFailure(line string) bool {
	rest, isOfCluster := strings.CutPrefix(line, "WARNING: cluster '"+p.Name+"'")
	return isOfCluster && joinFailures.MatchString(rest) || strings.HasPrefix(line, "WARNING: remote version check failed: cluster '"+p.Name+"'")
}

// LoggedStarts returns the times of the starts that joined this cluster, and that of the first failed one after them.
func (p *Part) LoggedStarts() (joined []time.Time, closedSince time.Time) {
	if p.Host.Journal == nil {
		return nil, closedSince
	}

	hasFailed := false
	for _, l := range slices.Backward(p.Host.Journal.Lines) {
		switch {
		case !strings.HasPrefix(l.Text, "starting daemon version"):
			hasFailed = hasFailed || p.IsJoinFailure(l.Text)
			continue
		case !hasFailed:
			joined = append(joined, LoggedTime(l))
		case len(joined) == 0:
			closedSince = LoggedTime(l)
		}
		hasFailed = false
	}
	return joined, closedSince
}

// HasOutlasted reports whether p was still a member when o had stopped being one for the last time.
func (p *Part) HasOutlasted(o *Part) bool {
	own, other := p.lastRunAsMember(), o.lastRunAsMember()
	offset := p.Host.UtcOffset() - o.Host.UtcOffset()
	if other.wasShutDown() {
		end := other.LastTime().Add(offset)

		// The log of p need not have a later line. But a shutdown deletes gvwstate.dat, so o is none of the nodes that have its view.
		hasSeenItLeave := p.isViewAccountedFor && !p.View.Bootstrap && o.View == nil && !o.LedAlone()
		return own != nil && own.Start().Before(end) && (own.LastTime().After(end) || hasSeenItLeave)
	}

	// The log of a crashed server does not show when it ended, but gvwstate.dat has its last Primary Component.
	if o.View == nil || o.LedAlone() || o.IsUp() {
		return false
	}
	if p.View != nil {
		return p.hasViewWithout(o)
	}

	// The crashed node never saw p leave. The times exclude a copy of p from before that run.
	hasSeenAll := p.Entry != nil && o.Entry != nil && len(o.View.Members) >= max(len(p.Entry.Nodes), len(o.Entry.Nodes), 2)
	wasStoppedLater := other != nil && own.wasShutDown() && own.LastTime().After(other.LastTime().Add(offset))
	return p.Clean() && hasSeenAll && wasStoppedLater
}

// hasViewWithout reports whether the last Primary Component of p follows that of o, and lacks o.
func (p *Part) hasViewWithout(o *Part) bool {
	isInView := func(m galera.ViewMember) bool {
		return slices.ContainsFunc(p.View.Members, func(own galera.ViewMember) bool { return own.UUID == m.UUID })
	}

	// A bootstrap counts its views from the beginning, so only a server that was in both makes their numbers comparable.
	areComparable := slices.ContainsFunc(o.View.Members, isInView)
	return areComparable && p.View.Seq > o.View.Seq && !isInView(galera.ViewMember{UUID: o.View.MyUUID})
}

func (p *Part) lastRunAsMember() ServerRun {
	for _, run := range slices.Backward(p.Host.Runs()) {
		if !run.Logged(p.IsJoinFailure) {
			return run
		}
	}
	return nil
}

func (h *Host) LastRunLogged(matches func(line string) bool) bool {
	if h.Journal == nil {
		return false
	}
	for _, l := range slices.Backward(h.Journal.Lines) {
		switch line := l.Text; {
		case strings.HasPrefix(line, "starting daemon version"):
			return false
		case matches(line):
			return true
		}
	}
	return false
}

// LastOwn returns the highest seqno that the node received of its own history, 0 if its cache has none.
func (c *cache) LastOwn() int64 {
	for i := c.Own.Len() - 1; i >= 0; i-- {
		if e := c.Own.At(i); !e.Damaged() {
			return max(e.Seqno, 0)
		}
	}
	return 0
}

// LastSeqno returns how far the node's history goes at most, as far as Galera's files and shared memory tell.
func (p *Part) LastSeqno() (seqno int64, ok bool) {
	seqno, ok = p.Exact(false)
	if p.Clean() || p.Cache == nil || p.Cache.UUID != p.HistoryUUID() {
		return seqno, ok
	}
	if _, continues := p.Cache.Own.Find(seqno + 1); ok && !continues {
		return seqno, true
	}
	return p.Cache.LastOwn(), p.Cache.LastOwn() > 0
}

// LedAlone reports whether the node's last Primary Component needed no majority: the node was its
// only member, or pc.bootstrap had made it.
func (p *Part) LedAlone() bool {
	if p.View != nil && p.View.Bootstrap {
		return true
	}
	return provider.IsMarkedSafe(p.State) && !p.IsErased() // a new grastate.dat has that flag too
}

// DiedAlone reports whether a start could restore such a Primary Component from gvwstate.dat.
func (p *Part) DiedAlone() bool { return p.View != nil && p.LedAlone() }

// IsUp reports whether searchd was running and had joined this cluster.
func (p *Part) IsUp() bool {
	hasNoCluster := p.Dir == "" && len(p.Host.Parts) == 0
	return p.Host.Node.Observed.IsUp() && (hasNoCluster || p.Entry != nil && p.whyClosed() == "")
}

// whyClosed returns what shows that a running searchd is outside this cluster, "" if nothing does. It keeps running after a failed join.
func (p *Part) whyClosed() string {
	switch status := p.Replied("status"); {
	case status == StatusPrimary, status == StatusNonPrimary:
	case status == StatusClosed, p.FailedToJoin():
		return "its start has failed to join"
	case p.IsLeftBehind:
		return "its peers have begun a new history without it"
	case p.View == nil && !p.Crashed(): // with pc.recovery off there is no gvwstate.dat
		return "it has not joined since its last shutdown"
	}
	return ""
}

// RunTogether reports whether two nodes are running, and no file puts them into different components.
func RunTogether(a, b *Part) bool {
	withoutViews := a.View == nil && b.View == nil && a.HistoryUUID() == b.HistoryUUID()
	return a.IsUp() && b.IsUp() && (withoutViews || SameView(a, b))
}

// OutlastedCopyOf reports whether p was in a Primary Component with the running server of o after the files of o were read.
// The position of o is then a lower bound: it has received all that p has.
func (p *Part) OutlastedCopyOf(o *Part) bool {
	hasLaterView := p.View != nil && o.View != nil && p.View.Seq > o.View.Seq
	return o.IsUp() && hasLaterView && p.HistoryUUID() == o.HistoryUUID() &&
		slices.ContainsFunc(p.View.Members, func(m galera.ViewMember) bool { return m.UUID == o.View.MyUUID })
}

// SameView reports whether two nodes were last in the same Primary Component.
func SameView(a, b *Part) bool {
	return provider.IsSameView(a.View, b.View) && len(a.View.Members) > 1
}

// HasSameNodeList reports whether two members list the same addresses. That outlasts a clean stop, which deletes gvwstate.dat.
func HasSameNodeList(a, b *Part) bool {
	sorted := func(p *Part) []string { return slices.Sorted(slices.Values(p.Entry.Nodes)) }
	return a.Entry != nil && b.Entry != nil && len(a.Entry.Nodes) > 1 && slices.Equal(sorted(a), sorted(b))
}

// readHistory derives what the part's cache says about the history of its tables.
func (p *Part) readHistory(commands *manticore.WriteSets) {
	c := p.Cache
	c.Own, c.WriteSets = p.ownWriteSets(), commands
	c.WithoutTID = c.seqnosWithoutTID(c.Own)
}

// CachedWithoutTID counts the write sets of all histories in the cache that advanced no TID.
func (p *Part) CachedWithoutTID() int64 {
	if p.Cache == nil {
		return 0
	}
	return int64(len(p.Cache.seqnosWithoutTID(&p.Cache.Index)))
}

// seqnosWithoutTID returns the truncations and the failed certifications among some write sets of the cache.
func (c *cache) seqnosWithoutTID(writeSets *galera.Index) (seqnos []int64) {
	for e := range writeSets.Range(1, math.MaxInt64) {
		isTruncation := false
		if c.WriteSets != nil {
			_, isTruncation = slices.BinarySearch(c.WriteSets.Truncations, e.Seqno)
		}
		if isTruncation || e.Skipped() {
			seqnos = append(seqnos, e.Seqno)
		}
	}
	return seqnos
}

// StartedAfterCrash reports whether the last start found binlogs, which a clean stop deletes.
func (h *Host) StartedAfterCrash() bool {
	runs := h.Runs()
	return len(runs) > 0 && runs[len(runs)-1].FollowsCrash()
}

// ReplayGap returns the warning with which the last start skipped over missing transactions, "" if it logged none
// (src/binlog.cpp ReplayTxn).
func (h *Host) ReplayGap() (warning string) {
	isLogged := h.LastRunLogged(func(line string) bool {
		warning = line
		return strings.HasPrefix(line, "WARNING: binlog: ") && strings.Contains(line, ": unexpected tid (")
	})
	return prose.Either(isLogged, warning, "")
}

// Refusal returns the message with which the last start refused to serve a table, "" if it logged none.
func (h *Host) Refusal(table string) (message string) {
	isRefused := h.LastRunLogged(func(line string) bool {
		message = strings.TrimPrefix(line, "WARNING: ")
		return strings.HasPrefix(message, "table '"+table+"': ") && strings.HasSuffix(message, "NOT SERVING")
	})
	return prose.Either(isRefused, message, "")
}
