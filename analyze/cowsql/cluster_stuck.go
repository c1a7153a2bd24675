package cowsql

import (
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// catchUpTime is longer than a connected follower needs to receive its first entry.
const catchUpTime = 30 * time.Second

// markStuckMembers finds the servers that were seen running, and whose files show that they take no part in the cluster.
func (g *parting) markStuckMembers() {
	serving := lists.Where(g.members, func(m *member) bool { return m.serves() && m.takesPart() })
	for _, m := range g.members {
		seen := &m.Node.Observed
		if !seen.Running || seen.Facts == nil || !m.isInPlace() {
			continue
		}

		// A server that has completed its start has the list in memory.
		hasStarted := m.serves() || seen.Last != nil && seen.Last.WasUp
		if blank := m.Layout.Blank(); len(blank) > 0 && !hasStarted && m.Load.starts() {
			seen.MarkStuck("its " + path.Base(blank[0]) + " is empty")
		}

		// A full disk explains why a log stands still, and no election would help.
		hasFullDisk := len(analyze.HealthEvidence(m.Node)[0].CheckRoom().Failed()) > 0
		if hasFullDisk || !slices.Contains(serving, m) || !g.shouldReplicate(m) {
			continue
		}
		if ahead := lists.First(serving, m.standsStillBehind); ahead != nil {
			m.ReceivesNothing = true
			seen.MarkStuck(fmt.Sprintf("its log stands still at %s, while %s is at %s", position(m.Node.Position), ahead.name(), position(ahead.Node.Position)))
		}
	}
}

// shouldReplicate reports whether the leader has had to send entries to a member for a while. Forks have their own findings.
func (g *parting) shouldReplicate(m *member) bool {
	if m.Server == nil || m.isSpare() || m.Wrong != "" || g.forkReason() != "" {
		return false
	}
	return !m.hasJustStarted()
}

func (m *member) hasJustStarted() bool {
	seen := &m.Node.Observed
	return seen.Last != nil && seen.Facts != nil && seen.Facts.Time.Sub(seen.Last.Start) < catchUpTime
}

// markCatchingUp finds the serving members that lag, and have not run long enough to show whether they receive entries.
func (g *group) markCatchingUp(base *member) {
	for _, m := range g.serving {
		m.Node.Observed.IsFarBehind = m.serves() && !m.isSpare() && m.hasJustStarted() && m.lagsBehind(base)
	}
}

// standsStillBehind reports whether m lacks entries that a peer had before m was last looked at. A lower position
// alone shows nothing, because the members are read at different times.
func (m *member) standsStillBehind(peer *member) bool {
	if m.compare(peer) >= 0 {
		return false
	}

	const delivery = time.Second
	switch own, theirs := m.Node.Observed.Facts.RaftLog, peer.Node.Observed.Facts.RaftLog; {
	case own == nil:
	case own.IdleUntil.IsZero(): // it is catching up
		return false
	case theirs != nil && own.IdleUntil.Sub(theirs.Written) > delivery:
		return true
	}

	// Terms need no clock: it knows of an election, and lacks a whole term before that one. A spare does so rightly.
	_, c := m.configuration()
	if own := serverIn(c, m.ID); own == nil || own.Role == cowsql.Spare {
		return false
	}
	for index := max(m.Log.End+1, peer.Log.First); index <= peer.Log.End; index++ {
		entry, _, ok := peer.Log.at(index)
		if !ok || entry.Term > m.Node.Position.Term {
			return ok && entry.Term < m.Load.Term
		}
	}
	return false
}

// stuckFollowers returns the members that receive nothing from the leader of a serving cluster.
func (g *group) stuckFollowers() []*member {
	return lists.Where(g.members, func(m *member) bool { return m.ReceivesNothing && len(g.serving) > 0 })
}
