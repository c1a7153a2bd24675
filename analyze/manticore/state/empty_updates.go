package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// An UPDATE is replicated as a statement, and gets a seqno before it runs (src/replication/commit_monitor.cpp UpdateTOI). If it matches
// nothing, it advances no TID (src/sphinxrt.cpp CheckThenUpdateAttributes). Its write set does not show that, so a member that
// has applied one after its peers ended looks as if it had lost a transaction.

// discountEmptyUpdates takes such UPDATEs out of the votes of the members that cannot have lost one.
func (p *proof) discountEmptyUpdates() {
	p.EmptyUpdates = map[*Member]int64{}
	for _, own := range p.Votes {
		explains := func(peer Vote) bool { return peer.K == p.K && differByEmptyUpdates(own, peer) }
		if own.K > p.K && slices.ContainsFunc(p.Votes, explains) {
			p.EmptyUpdates[own.Member] = own.K - p.K
		}
	}

	for i, v := range p.Votes {
		p.Votes[i].K -= p.EmptyUpdates[v.Member]
	}
}

// HasWholeLogs reports whether a start replays every binlog to its end.
func HasWholeLogs(h *ondisk.Host) bool {
	hasFlaw := func(l *ondisk.LogFile) bool { return l.Missing || l.Damage != nil || !l.Listed }
	return h.Replay.Outcome == analyze.Clean && len(h.Replay.Silent) == 0 && !slices.ContainsFunc(h.Logs, hasFlaw)
}

func differByEmptyUpdates(own, peer Vote) bool {
	m, o := own.Member, peer.Member
	h := m.Host
	if own.Received || m.Cache == nil || m.Cache.UUID != m.UUID || m.Cache.WriteSets == nil {
		return false
	}

	// In the same view it has not restarted since the position of the peer, so its binlogs have each commit after that.
	if !m.HasOutlivedCrash() || !ondisk.SameView(m.Part, o.Part) || !HasWholeLogs(h) {
		return false
	}

	// Up to that position it must have the peer's transactions. Else an UPDATE that did match could hide an earlier loss.
	mayLackEarlier := slices.ContainsFunc(m.Tables, func(name string) bool {
		if m.Cache.WriteSets.LastWrite[name] <= peer.Seqno {
			return h.Held(name) != o.Host.Held(name)
		}
		logs := CompareLogs(o.Host, h, name)
		return logs.At != 0 || int64(logs.Last) < o.Host.Held(name)
	})

	updates := lists.Where(m.Cache.WriteSets.LastUpdates, func(seqno int64) bool {
		_, isOwn := m.Cache.Own.Find(seqno)
		return isOwn && peer.Seqno < seqno && seqno <= own.Seqno
	})
	return !mayLackEarlier && int64(len(updates)) >= own.K-peer.K
}
