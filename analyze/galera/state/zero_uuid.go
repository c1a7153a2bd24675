package state

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Containers start without recovering their position. If they restore their Primary Component after a crash, the cluster
// keeps its rows, and counts from 0 under the zero UUID (measured with MariaDB 11.8).

// Unnamed reports whether the node served in a cluster that had restored itself
// while no member knew its position: its members count from zero, under the zero UUID.
func (m *Model) Unnamed() bool {
	e := m.Engine
	countsFromZero := e.UUID.IsZero() && e.Seqno >= 0
	if !e.Exact {
		countsFromZero = m.restoredWithoutHistory()
	}
	return countsFromZero && m.View != nil && m.View.Complete || m.StoppedUnnamed()
}

// restoredWithoutHistory reports whether the provider's own files show a restored view under the zero UUID.
// A schema change zeroes only grastate.dat, and leaves the UUID of the gcache (measured with MariaDB 11.8).
func (m *Model) restoredWithoutHistory() bool {
	if m.State == nil || m.Cache == nil || m.View == nil {
		return false
	}
	return m.View.Bootstrap && m.State.UUID.IsZero() && m.Cache.UUID.IsZero()
}

// StoppedUnnamed reports whether a node has tables of applications, and was stopped under
// the zero UUID. No saved view links it to other nodes then.
func (m *Model) StoppedUnnamed() bool {
	e := m.Engine
	// A plan writes the history key into grastate.dat, but only the bootstrap brings it to InnoDB.
	isUnnamed := m.State != nil && (m.State.UUID.IsZero() || isHistoryKey(m.State.UUID))
	withoutHistory := e.Exact && e.UUID.IsZero() && isUnnamed
	served := e.Seqno >= 0 || e.Clean && m.Log.Unfinished == nil
	return withoutHistory && served && m.View == nil && m.HasUserTables()
}

// HistoryKey tells the histories under the zero UUID apart. It is the same for the members of one saved view. Without
// a view it differs between nodes, because nothing proves that they have the same data.
//
// No file has this key, so reports show historyName instead. Only a plan that bootstraps the node makes it the new cluster UUID.
func (m *Model) HistoryKey() (u galera.UUID) {
	origin := fmt.Sprintf("%s %d", m.Name(), m.Engine.End)
	if !m.StoppedUnnamed() {
		origin = m.View.Representative.String()
	}

	sum := sha256.Sum256([]byte(origin))
	copy(u[:], sum[:])
	u[6], u[8] = u[6]&0x0f|0x80, u[8]&0x3f|0x80 // version 8 of RFC 9562, which has no timestamp
	return u
}

// isHistoryKey reports whether a plan has made a UUID. Servers make those of version 1 (galerautils/src/gu_uuid.c gu_uuid_generate).
func isHistoryKey(u galera.UUID) bool { return u[6]>>4 == 8 }

// HistoryName returns the UUID of the node's history as its files have it.
func (m *Model) HistoryName() galera.UUID {
	if m.Engine != nil && m.Unnamed() {
		return galera.UUID{}
	}
	return m.UUID
}

// Continues reports whether the node has all writes of a stopped node under another UUID. One of the two may be the zero UUID.
func (m *Model) Continues(stopped *Model) bool {
	if m.Succeeds(stopped) {
		return true
	}

	isLeftBehind := stopped.Engine != nil && !stopped.IsUp() && stopped.Condition.Usable()
	if m.Engine == nil || !m.Unnamed() || m.UUID == stopped.UUID || !isLeftBehind {
		return false
	}

	if stopped.Unnamed() {
		return m.hasOutlived(stopped) || stopped.hasLeftOthers() && (m.IsPrimary() || m.hasLeftAfter(stopped))
	}
	if m.Log.BeforeZero == nil {
		return m.hasOutlived(stopped)
	}
	return m.hasReceivedAllOf(stopped) && (m.hasOutlived(stopped) || stopped.hasLeftOthers())
}

// hasOutlived reports whether the node was in the last Primary Component of another one, and is in a later one without it.
// A server that restores its view keeps its ID, apart from the count of its starts.
func (m *Model) hasOutlived(other *Model) bool {
	if m.SavedProcesses() == nil || other.SavedProcesses() == nil || m.View.Seq <= other.View.Seq {
		return false
	}
	return slices.ContainsFunc(other.SavedProcesses(), m.View.MyUUID.SameProcess) && !slices.ContainsFunc(m.SavedProcesses(), other.View.MyUUID.SameProcess)
}

// hasLeftAfter reports whether the node was the last to leave a cluster under the zero UUID, and has the rows of another one.
// Seqnos alone do not tell: a stale node may have restored the view with the others, and each restoration counts from 0 again.
func (m *Model) hasLeftAfter(other *Model) bool {
	isRead := func(n *Model) bool { return n.Digests != nil && n.Digests.IsComplete }
	hasSameRows := isRead(m) && isRead(other) && maps.Equal(m.Digests.Tables, other.Digests.Tables)
	return hasSameRows && m.Clean() && m.SaysLast() && m.Span.Floor.Covers(other.Span.Ceiling)
}

// hasReceivedAllOf reports whether the log shows that the node entered the zero UUID at or after the position of another one.
func (m *Model) hasReceivedAllOf(other *Model) bool {
	last := m.Log.BeforeZero
	return last != nil && last.UUID == other.UUID && other.Span.Ceiling.AtMost(uint64(last.Seqno))
}

// Continuation returns the premise of continues.
func (m *Model) Continuation(stopped *Model) analyze.Premise {
	if m.Succeeds(stopped) {
		return m.commonWritesPremise(stopped)
	}

	claim := analyze.InHistory.Of(stopped.Name())
	if m.hasReceivedAllOf(stopped) {
		last := m.Log.BeforeZero
		text := fmt.Sprintf("%s continued the history of %s from %s under the zero UUID", m.Name(), stopped.Name(), prose.Seqno(last.Seqno))
		return claim.Shown(text, append(m.At(last.Span, last.Quote), stopped.PositionEvidence()...))
	}
	return claim.Standing(fmt.Sprintf("%s went on under the zero UUID after %s had left it", m.Name(), stopped.Name()), stopped.StateEvidence()...)
}

// WithoutContinued returns the nodes that no other history continues.
func WithoutContinued(nodes []*Model) []*Model {
	return lists.Where(nodes, func(m *Model) bool {
		return !slices.ContainsFunc(nodes, func(head *Model) bool { return head.replaces(m, nodes) })
	})
}

// replaces reports whether the history of a node makes that of another one needless.
func (m *Model) replaces(other *Model, nodes []*Model) bool {
	if !m.Continues(other) || other.Continues(m) && !m.hasYoungerUUID(other) {
		return false
	}

	// Any member that is not shown to be behind may become the donor. Under the zero UUID no seqno shows that.
	mayBeDonor := func(o *Model) bool {
		return o.UUID == m.UUID && (m.HistoryName().IsZero() || !m.Span.Floor.IsAbove(o.Span.Ceiling))
	}
	return !slices.ContainsFunc(nodes, func(o *Model) bool { return mayBeDonor(o) && !o.Continues(other) })
}

// hasYoungerUUID orders two histories with the same writes. The operator has bootstrapped the younger one last.
func (m *Model) hasYoungerUUID(other *Model) bool {
	began, _ := m.UUID.Time()
	otherBegan, _ := other.UUID.Time()
	return cmp.Or(began.Compare(otherBegan), bytes.Compare(m.UUID[:], other.UUID[:])) > 0
}

// EqualsAllOthers reports whether the data of a node was compared with that of every other member, and is the same.
func (g *Comparison) EqualsAllOthers(m *Model) bool {
	differs := func(o *Model) bool { return o != m && !g.HaveSameData(m, o) }
	return len(g.Nodes) > 1 && len(g.NotGiven()) == 0 && !slices.ContainsFunc(g.Nodes, differs)
}
