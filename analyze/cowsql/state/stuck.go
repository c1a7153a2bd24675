package state

import (
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// catchUpTime is longer than a connected follower needs to receive its first entry.
const catchUpTime = 30 * time.Second

// MarkStuckMembers finds the servers that were seen running, and whose files show that they take no part in the cluster.
func (g *Parting) MarkStuckMembers() {
	serving := lists.Where(g.Members, func(m *Member) bool { return m.Serves() && m.TakesPart() })
	for _, m := range g.Members {
		seen := &m.Node.Observed
		if !seen.Running || seen.Facts == nil || !m.IsInPlace() {
			continue
		}

		// A server that has completed its start has the list in memory.
		hasStarted := m.Serves() || seen.Last != nil && seen.Last.WasUp
		if files := m.DeadEnds(); len(files) > 0 && !hasStarted && m.Load.Starts() {
			seen.MarkStuck("its " + path.Base(files[0].File) + " " + files[0].Fault)
		}

		// A full disk explains why a log stands still, and no election would help.
		hasFullDisk := len(analyze.HealthEvidence(m.Node)[0].CheckRoom().Failed()) > 0
		if hasFullDisk || !slices.Contains(serving, m) || !g.shouldReplicate(m) {
			continue
		}
		if ahead := lists.First(serving, m.standsStillBehind); ahead != nil {
			m.ReceivesNothing = true
			seen.MarkStuck(fmt.Sprintf("its log stands still at %s, while %s is at %s", Position(m.Node.Position), ahead.Name(), Position(ahead.Node.Position)))
		}
	}
}

// shouldReplicate reports whether the leader has had to send entries to a member for a while. Forks have their own findings.
func (g *Parting) shouldReplicate(m *Member) bool {
	if m.Server == nil || m.IsSpare() || m.Wrong != "" || g.ForkReason() != "" {
		return false
	}
	return !m.hasJustStarted()
}

func (m *Member) hasJustStarted() bool {
	seen := &m.Node.Observed
	return seen.Last != nil && seen.Facts != nil && seen.Facts.Time.Sub(seen.Last.Start) < catchUpTime
}

// hasOldLogBeside is for a member whose log was not watched. It reports whether the log had not changed for long when its
// host was read, although that of a peer has changed at about that time or before.
func (m *Member) hasOldLogBeside(peer *Member) bool {
	facts, written := m.Node.Observed.Facts, m.LastWritten()
	if facts == nil || facts.RaftLog != nil || written.IsZero() {
		return false
	}

	read, theirs := facts.ReadAt(), peer.LastWritten()
	return read.Sub(written) > catchUpTime && theirs.Sub(written) > catchUpTime && theirs.Sub(read) < catchUpTime
}

// markCatchingUp finds the serving members that lag, and of which it is not known yet whether they receive entries.
func (g *Group) markCatchingUp(base *Member) {
	for _, m := range g.Serving {
		isCatchingUp := m.hasJustStarted() && m.lagsBehind(base)
		mayStandStill := m.Compare(base) < 0 && m.hasOldLogBeside(base)
		m.Node.Observed.IsFarBehind = m.Serves() && !m.IsSpare() && (isCatchingUp || mayStandStill)
	}
}

// standsStillBehind reports whether m lacks entries that a peer had before m was last looked at. A lower position
// alone shows nothing, because the members are read at different times.
func (m *Member) standsStillBehind(peer *Member) bool {
	if m.Compare(peer) >= 0 {
		return false
	}

	const delivery = time.Second
	switch own, theirs := m.Node.Observed.Facts.RaftLog, peer.Node.Observed.Facts.RaftLog; {
	case own == nil:
		// After a quiet time, a few entries can arrive between the listing of the files and the look at the host.
		wasReadLater := m.Node.Observed.Facts.ReadAt().Sub(peer.LastWritten()) > delivery
		if wasReadLater && m.hasOldLogBeside(peer) && m.lagsBehind(peer) {
			return true
		}
	case own.IdleUntil.IsZero(): // it is catching up
		return false
	case theirs != nil && own.IdleUntil.Sub(theirs.Written) > delivery:
		return true
	}

	// Terms need no clock: it knows of an election, and lacks a whole term before that one. A spare does so rightly.
	_, c := m.Configuration()
	if own := serverIn(c, m.ID); own == nil || own.Role == cowsql.Spare {
		return false
	}
	for index := max(m.Log.End+1, peer.Log.First); index <= peer.Log.End; index++ {
		entry, _, ok := peer.Log.At(index)
		if !ok || entry.Term > m.Node.Position.Term {
			return ok && entry.Term < m.Load.Term
		}
	}
	return false
}

// StuckFollowers returns the members that receive nothing from the leader of a serving cluster.
func (g *Group) StuckFollowers() []*Member {
	return lists.Where(g.Members, func(m *Member) bool { return m.ReceivesNothing && len(g.Serving) > 0 })
}
