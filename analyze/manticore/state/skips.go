package state

import (
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A server that has lost commits in a crash rejoins from the position in its shared memory, so its IST skips them. It then gives
// every later transaction a lower TID than its peers do (measured with 29.2.2). Its binlog differs from theirs, but has no write of its own.

// A Skip is a table of a member whose binlog is that of a peer without some transactions.
type Skip struct {
	Table string
	Peer  *Member // it has skipped nothing in this table
	At    uint64  // the first TID that differs
	Count int64   // of the missing transactions, as far as the binlogs show
}

// findSkips sets the Skips of all members.
func (c *comparison) findSkips() {
	counted := c.Counted()
	candidates := map[*Member][]Skip{}
	for _, m := range counted {
		for _, peer := range counted {
			candidates[m] = append(candidates[m], c.skipsAgainst(m, peer)...)
		}
	}

	for _, m := range counted {
		m.Skips = lists.Where(candidates[m], func(s Skip) bool {
			return !slices.ContainsFunc(candidates[s.Peer], func(other Skip) bool { return other.Table == s.Table })
		})
	}
}

func (c *comparison) skipsAgainst(m, peer *Member) (skips []Skip) {
	if m == peer || m.UUID != peer.UUID {
		return nil
	}

	// Different write sets prove two Primary Components, even if clients have sent the same rows to both.
	caches := c.overlap(m, peer)
	if caches.difference > 0 || caches.shared == 0 && !ondisk.SameView(m.Part, peer.Part) {
		return nil
	}

	for _, name := range m.Tables {
		at, differs := ForkAt(m.Host, peer.Host, name)
		if !differs || !peer.Replicates(name) {
			continue
		}
		if count := countSkipped(m.Host.Digests(name), peer.Host.Digests(name), at, ondisk.RunTogether(m.Part, peer.Part)); count > 0 {
			skips = append(skips, Skip{Table: name, Peer: peer, At: at, Count: count})
		}
	}
	return skips
}

// countSkipped returns by how many TIDs a binlog is short, or 0 unless the peer has all its transactions from a TID on, in their order.
// A peer that still replicates may have been read earlier. The binlog may then go on after the peer's last transaction.
func countSkipped(own, peer map[uint64]manticore.Digest, from uint64, isReplicating bool) int64 {
	ownEnd := slices.Max(slices.Collect(maps.Keys(own)))
	peerEnd := slices.Max(slices.Collect(maps.Keys(peer)))

	var count int64
	next := from
	for tid := from; tid <= ownEnd; tid++ {
		if next > peerEnd && isReplicating {
			break
		}
		digest, isLogged := own[tid]
		for next <= peerEnd && peer[next] != digest {
			if _, isLogged := peer[next]; !isLogged { // a gap proves nothing, and can be long
				return 0
			}
			next++
		}
		if !isLogged || next > peerEnd {
			return 0
		}
		count = int64(next - tid)
		next++
	}
	return count
}

func (m *Member) IsShort() bool { return len(m.Skips) > 0 }

// inFull returns the member whose binlog has the history of a table of m under the right TIDs.
func (m *Member) inFull(table string) *Member {
	if s := lists.First(m.Skips, func(s Skip) bool { return s.Table == table }); s.Peer != nil {
		return s.Peer
	}
	return m
}

// HasSkipped reports whether the binlog of a table is that of a peer without some transactions.
func (m *Member) HasSkipped(table string, peer *Member) bool {
	return slices.ContainsFunc(m.Skips, func(s Skip) bool { return s.Table == table && s.Peer.Part == peer.Part })
}
