package state

import (
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// A voteEvidence says why a node in the condition "inconsistent" has no valid saved position. The state files alone cannot tell.
type voteEvidence uint8

const (
	VotePossible voteEvidence = iota // there is no log
	VoteProven
	VoteRefuted
)

func (m *Model) VoteEvidence() voteEvidence {
	for _, f := range m.Failed {
		if m.isAtEnd(f.Seqno) {
			return VoteProven
		}
	}
	switch seen := &m.Node.Observed; {
	case m.Log.Inconsistent != nil, seen.WasVotedOut(), len(m.Rejected) > 0:
		return VoteProven
	case m.AbortedAhead(): // it still had its position then
		return VoteRefuted
	case seen.Last != nil && seen.Last.Served != nil && seen.Last.Served.Ending != analyze.OutageLeft:
		return VoteRefuted
	}
	return VotePossible
}

// isAtEnd reports whether a seqno is the node's position, or next to it.
func (m *Model) isAtEnd(seqno uint64) bool {
	return m.Engine.Exact && max(m.Engine.Seqno-int64(seqno), int64(seqno)-m.Engine.Seqno) <= 1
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

// A writer commits and answers its client without waiting for the appliers. If most of those fail, they roll the write set back,
// mark it as skipped in their gcaches, and pass its seqno. The writer is voted out and keeps the transaction
// (codership/galera galera/src/replicator_smm.cpp process_apply_error and process_vote; measured with MariaDB 10.11).

// A Rejection is a write set that a node has committed, and that the cluster has rolled back in a vote.
type Rejection struct {
	Seqno    uint64
	Evidence []analyze.Evidence // of the rollback
}

// maxVoteDelay bounds the seqnos that a node commits between a write set and the vote on it. The appliers wait for
// the result, so flow control soon stops the writers: gcs.fc_limit is 16 by default.
const maxVoteDelay = 1000

// FindRejections sets Rejected on all nodes.
func (g *Roster) FindRejections() {
	for _, m := range g.Nodes {
		m.Rejected = nil
		if !m.Condition.Usable() && m.Condition != Inconsistent { // its files may be those of a donor
			continue
		}

		rollbacks := map[uint64][]analyze.Evidence{}
		for _, witness := range lists.Where(g.Nodes, func(o *Model) bool { return o.UUID == m.UUID }) {
			witness.addRollbacks(rollbacks, m)
		}
		for _, seqno := range slices.Sorted(maps.Keys(rollbacks)) {
			if m.hasApplied(seqno) {
				m.Rejected = append(m.Rejected, Rejection{seqno, rollbacks[seqno]})
			}
		}
	}
}

// addRollbacks adds the seqnos in the history of holder that the node's files show as rolled back.
func (m *Model) addRollbacks(found map[uint64][]analyze.Evidence, holder *Model) {
	seen := map[uint64][]analyze.Evidence{}
	for _, line := range m.Log.Rollbacks {
		if line.UUID == m.UUID && line.Seqno > 0 {
			seen[uint64(line.Seqno)] = m.At(line.Span, line.Quote)
		}
	}
	if m != holder {
		for _, seqno := range m.markedRollbacks(holder) {
			seen[seqno] = append(seen[seqno], m.EventEvidence(seqno)...)
		}
		for _, f := range lists.Where(m.Failed, func(f ondisk.FailedWriteSet) bool { return m.hasOutvoted(holder, f.Seqno) }) {
			seen[f.Seqno] = append(seen[f.Seqno], m.Whole(f.File, "write set "+prose.Number(f.Seqno))...)
		}
	}
	if len(seen) == 0 {
		return
	}

	// After a split brain, a seqno is another write set on each side, unless the nodes have met again.
	fork := Compare(m, holder).Diverge
	for seqno, evidence := range seen {
		own, isCached := m.Cache.At(seqno)
		other, _ := holder.Cache.At(seqno)
		if fork == 0 || seqno < fork || isCached && own.Digest == other.Digest {
			found[seqno] = append(found[seqno], evidence...)
		}
	}
}

// markedRollbacks returns the seqnos that the node's gcache marks as skipped, if a vote can be the reason.
func (m *Model) markedRollbacks(holder *Model) []uint64 {
	if !m.CacheFits() {
		return nil
	}

	// Certification has one result on all nodes. So next to an invalid state, a mark that the holder lacks shows the vote by itself.
	seqnos := m.VotedRollbacks()
	if holder.MayBeVotedOut() && holder.CacheFits() {
		for e := range m.Cache.Index.Range(int64(holder.Cache.Received())-maxVoteDelay, int64(holder.Cache.Received())) {
			if e.Skipped() && e.Seqno > 0 {
				seqnos = append(seqnos, uint64(e.Seqno))
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(seqnos)))
}

// hasOutvoted reports whether a GRA file of the node shows a vote that holder has lost, where the node's gcache cannot.
// Such a file also remains of an earlier history, of an ignored error in a schema change, and of a vote that the node itself has lost.
func (m *Model) hasOutvoted(holder *Model, seqno uint64) bool {
	_, isCached := m.Cache.At(seqno)
	hasContinued := m.Condition == Sound && m.Span.Floor.Reaches(seqno)
	if isCached && m.CacheFits() || !hasContinued || !holder.MayBeVotedOut() {
		return false
	}

	own, _ := holder.Cache.At(seqno)
	view := holder.LastView()
	isInLastView := view == nil || view.Seqno < seqno
	hasOwnFailure := holder.Log.Unapplied != nil || slices.ContainsFunc(holder.Failed, func(f ondisk.FailedWriteSet) bool { return holder.isAtEnd(f.Seqno) })
	return isInLastView && !hasOwnFailure && !own.TOI() && seqno+maxVoteDelay >= holder.Span.Last()
}

// hasApplied reports whether the node's tables have a transaction that a vote has rolled back.
func (m *Model) hasApplied(seqno uint64) bool {
	if copied, _ := m.LastSST(); copied >= seqno || m.HasFailedOn(seqno) {
		return false
	}

	// A node votes for success only after its commit. A server that still runs after the vote may not have flushed that.
	isOwnVote := func(l ondisk.LogLine) bool {
		return l.Field == string(serverlog.Inconsistent) && l.UUID == m.UUID && uint64(l.Seqno) == seqno
	}
	isVotedOut := m.Condition == Inconsistent
	hasVoted := isVotedOut && slices.ContainsFunc(m.Log.Rollbacks, isOwnVote)
	isCommitted := hasVoted || m.Span.Floor.Reaches(seqno) || isVotedOut && !m.Span.Ceiling.AtMost(seqno-1)

	// An SST empties the gcache, so a write set in it was applied here. A fragment that commits nothing is no transaction.
	if e, isCached := m.Cache.At(seqno); isCached && m.CacheFits() {
		return isCommitted && e.Type() == galera.WriteSetAction && !e.Skipped() && e.Flags&galera.Commit != 0
	}

	// Without it, the node must have left at that seqno. Only the provider writes the zero UUID; people delete the file.
	hasLeftThere := m.State != nil && m.isAtEnd(seqno) && m.Span.Floor.Reaches(seqno)
	return hasVoted || isVotedOut && hasLeftThere
}

// HasFailedOn reports whether the node could not apply the write set of a seqno.
func (m *Model) HasFailedOn(seqno uint64) bool {
	line := m.Log.Unapplied
	return m.FailedFile(seqno) != "" || line != nil && line.UUID == m.UUID && uint64(line.Seqno) == seqno
}

// UnappliedSeqnos returns the write sets on which a voted-out node has failed. Its position counts them, and its tables lack them.
func (m *Model) UnappliedSeqnos() []uint64 {
	if m.Condition != Inconsistent {
		return nil
	}

	seqnos := lists.Map(m.Failed, func(f ondisk.FailedWriteSet) uint64 { return f.Seqno })
	if line := m.Log.Unapplied; line != nil && line.UUID == m.UUID {
		seqnos = append(seqnos, uint64(line.Seqno))
	}
	isOfLastVote := func(seqno uint64) bool { return seqno+maxVoteDelay >= m.Span.Last() }
	return lists.Where(slices.Compact(slices.Sorted(slices.Values(seqnos))), isOfLastVote)
}

// RejectedSeqnos returns the seqnos of Rejected.
func (m *Model) RejectedSeqnos() []uint64 {
	return lists.Map(m.Rejected, func(r Rejection) uint64 { return r.Seqno })
}

// RejectedOnlyOn returns the rejected write sets of m that base lacks. A vote can have several losers.
func (m *Model) RejectedOnlyOn(base *Model) []uint64 {
	return lists.Where(m.RejectedSeqnos(), func(seqno uint64) bool { return base.UUID != m.UUID || !slices.Contains(base.RejectedSeqnos(), seqno) })
}
