package galera

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// continues reports whether the node has all writes of a stopped node under another UUID. One of the two may be the zero UUID.
func (m *model) continues(stopped *model) bool {
	if m.succeeds(stopped) {
		return true
	}

	isLeftBehind := stopped.Engine != nil && !stopped.isUp() && stopped.Condition.usable()
	if m.Engine == nil || !m.unnamed() || m.UUID == stopped.UUID || !isLeftBehind {
		return false
	}

	if stopped.unnamed() {
		return m.hasOutlived(stopped) || stopped.hasLeftOthers() && (m.isPrimary() || m.hasLeftAfter(stopped))
	}
	if m.Log.BeforeZero == nil {
		return m.hasOutlived(stopped)
	}
	return m.hasReceivedAllOf(stopped) && (m.hasOutlived(stopped) || stopped.hasLeftOthers())
}

// hasOutlived reports whether the node was in the last Primary Component of another one, and is in a later one without it.
// A server that restores its view keeps its ID, apart from the count of its starts.
func (m *model) hasOutlived(other *model) bool {
	if m.savedProcesses() == nil || other.savedProcesses() == nil || m.View.Seq <= other.View.Seq {
		return false
	}
	return slices.ContainsFunc(other.savedProcesses(), m.View.MyUUID.SameProcess) && !slices.ContainsFunc(m.savedProcesses(), other.View.MyUUID.SameProcess)
}

// hasLeftAfter reports whether the node was the last to leave a cluster under the zero UUID, and has the rows of another one.
// Seqnos alone do not tell: a stale node may have restored the view with the others, and each restoration counts from 0 again.
func (m *model) hasLeftAfter(other *model) bool {
	isRead := func(n *model) bool { return n.Digests != nil && n.Digests.IsComplete }
	hasSameRows := isRead(m) && isRead(other) && maps.Equal(m.Digests.Tables, other.Digests.Tables)
	return hasSameRows && m.clean() && m.saysLast() && m.Span.Floor.Covers(other.Span.Ceiling)
}

// hasReceivedAllOf reports whether the log shows that the node entered the zero UUID at or after the position of another one.
func (m *model) hasReceivedAllOf(other *model) bool {
	last := m.Log.BeforeZero
	return last != nil && last.UUID == other.UUID && other.Span.Ceiling.AtMost(uint64(last.Seqno))
}

// continuation returns the premise of continues.
func (m *model) continuation(stopped *model) analyze.Premise {
	if m.succeeds(stopped) {
		return m.commonWritesPremise(stopped)
	}

	claim := analyze.InHistory.Of(stopped.name())
	if m.hasReceivedAllOf(stopped) {
		last := m.Log.BeforeZero
		text := fmt.Sprintf("%s continued the history of %s from %s under the zero UUID", m.name(), stopped.name(), prose.Seqno(last.Seqno))
		return claim.Shown(text, append(m.at(last.Span, last.Quote), stopped.positionEvidence()...))
	}
	return claim.Standing(fmt.Sprintf("%s went on under the zero UUID after %s had left it", m.name(), stopped.name()), stopped.stateEvidence()...)
}

// withoutContinued returns the nodes that no other history continues.
func withoutContinued(nodes []*model) []*model {
	return lists.Where(nodes, func(m *model) bool {
		return !slices.ContainsFunc(nodes, func(head *model) bool { return head.replaces(m, nodes) })
	})
}

// replaces reports whether the history of a node makes that of another one needless.
func (m *model) replaces(other *model, nodes []*model) bool {
	if !m.continues(other) || other.continues(m) && !m.hasYoungerUUID(other) {
		return false
	}

	// Any member that is not shown to be behind may become the donor. Under the zero UUID no seqno shows that.
	mayBeDonor := func(o *model) bool {
		return o.UUID == m.UUID && (m.historyName().IsZero() || !m.Span.Floor.IsAbove(o.Span.Ceiling))
	}
	return !slices.ContainsFunc(nodes, func(o *model) bool { return mayBeDonor(o) && !o.continues(other) })
}

// hasYoungerUUID orders two histories with the same writes. The operator has bootstrapped the younger one last.
func (m *model) hasYoungerUUID(other *model) bool {
	began, _ := m.UUID.Time()
	otherBegan, _ := other.UUID.Time()
	return cmp.Or(began.Compare(otherBegan), bytes.Compare(m.UUID[:], other.UUID[:])) > 0
}

// equalsAllOthers reports whether the data of a node was compared with that of every other member, and is the same.
func (g *comparison) equalsAllOthers(m *model) bool {
	differs := func(o *model) bool { return o != m && !g.haveSameData(m, o) }
	return len(g.nodes) > 1 && len(g.notGiven()) == 0 && !slices.ContainsFunc(g.nodes, differs)
}
