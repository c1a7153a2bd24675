package state

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A voteEvidence says why a node in the condition "inconsistent" has no valid saved position. The state files alone cannot tell.
type voteEvidence uint8

const (
	VotePossible voteEvidence = iota // there is no log
	VoteProven
	VoteRefuted
)

func (m *Model) VoteEvidence() voteEvidence {
	isAtEnd := func(seqno uint64) bool {
		return m.Engine.Exact && max(m.Engine.Seqno-int64(seqno), int64(seqno)-m.Engine.Seqno) <= 1
	}
	for _, f := range m.Failed {
		if isAtEnd(f.Seqno) {
			return VoteProven
		}
	}
	switch seen := &m.Node.Observed; {
	case m.Log.Inconsistent != nil, seen.WasVotedOut():
		return VoteProven
	case m.AbortedAhead(): // it still had its position then
		return VoteRefuted
	case seen.Last != nil && seen.Last.Served != nil && seen.Last.Served.Ending != analyze.OutageLeft:
		return VoteRefuted
	}
	return VotePossible
}

// AbortedAhead reports whether the log shows that the node met a cluster that was bootstrapped behind it, and still has the data of that moment.
// The abort writes the zero UUID and removes gvwstate.dat, as a lost vote does (measured with MariaDB 10.11).
func (m *Model) AbortedAhead() bool {
	if e := m.Engine; e.Exact {
		return m.Node.Observed.AbortedAhead(fmt.Sprintf("%s:%d", e.UUID, e.Seqno))
	}
	return m.Node.Observed.AbortedAhead(m.UUID.String())
}

// reinstate makes a node with an invalidated position a candidate. Its state file says nothing about its tables.
func (m *Model) reinstate() {
	m.Condition = StateLost
	m.IsReinstated = true
}

// MayBeVotedOut reports whether the rows of the node may differ from those of its peers at the same seqno.
func (m *Model) MayBeVotedOut() bool {
	return (m.Condition == Inconsistent || m.IsReinstated) && m.VoteEvidence() != VoteRefuted
}

// label is for the node's row.
func (v voteEvidence) label() string {
	return prose.Either(v == VoteProven, "voted out", "position invalidated")
}

func (v voteEvidence) Clause() string {
	switch v {
	case VoteProven:
		return "it was voted out as inconsistent"
	case VotePossible:
		return "it may have been voted out as inconsistent"
	}
	return "its saved position was invalidated"
}

// MarkVotedOutServers finds the servers that still run after they have left the cluster. They accept connections, so they look alive.
func MarkVotedOutServers(models []*Model) {
	// A schema change writes the zero UUID too, but keeps gvwstate.dat. Without pc.recovery no node has that file.
	savesViews := slices.ContainsFunc(models, func(m *Model) bool { return m.View != nil })

	for _, m := range models {
		hasLeft := m.Condition == Inconsistent && m.View == nil && savesViews
		if hasLeft && m.VoteEvidence() != VoteRefuted && m.Node.Observed.Service() == nodestate.NotAsked {
			m.Node.Observed.MarkStuck(m.VoteEvidence().Clause())
		}
	}
}
