package state

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A proof is the difference between seqno and the sum of TIDs, which is the
// same on all undamaged nodes of a cluster: every write set but ALTER CLUSTER, a bulk import and
// those of withoutTID counts one transaction of one table (measured). A node that
// lost records of its log shows a larger difference.
type proof struct {
	K      int64
	OK     bool
	Voters []string // members whose files show K
	Votes  []Vote   // all that was seen

	// IsEstimate replaces OK if only caches that may have lost their end show K. The real difference may then be larger.
	IsEstimate bool

	EmptyUpdates map[*Member]int64 // those that matched nothing, after the position of the voters
}

// A Vote is the difference that one source on one member shows.
type Vote struct {
	Member   *Member
	Seqno    int64
	K        int64
	Source   string // what the report calls it
	Received bool   // counts write sets that were received, applied or not
}

func (v Vote) mayLag() bool { return v.Received && v.Member.MayHaveLostCacheEnd() }

// MayHaveLostCacheEnd reports whether the host may have lost power under its server. The cache is a mapped file that no commit syncs, so it
// can then end long before the binlogs. Nodes that were idle together lose the same write sets (measured with 29.2.2).
func (m *Member) MayHaveLostCacheEnd() bool {
	keptPower := m.Memory != nil || m.Host.HasNewerMemory()
	return !m.Clean() && !m.IsUp() && !keptPower
}

// Sum is the number of transactions in the member's replicated tables.
func (m *Member) Sum() (sum int64, ok bool) {
	if len(m.Tables) == 0 {
		return 0, false
	}
	for _, name := range m.Tables {
		tid, ok := m.TID(name)
		if !ok || m.Host.Tables[name].Refused != "" && m.Host.Tables[name].Meta == nil {
			return 0, false
		}
		sum += tid
	}
	return sum, true
}

// shape is what has to be equal for differences to be comparable.
func (m *Member) shape() string {
	if m.Entry == nil {
		return ""
	}
	return fmt.Sprint(m.UUID, m.Revision(), slices.Sorted(slices.Values(m.Tables)))
}

// LacksLog reports whether the member may have transactions that neither its tables nor a binlog in the copy show.
// The sum of its TIDs then proves no seqno.
func (m *Member) LacksLog() bool {
	h := m.Host
	hasNoFile := h.Meta == nil && len(h.Logs) == 0 && !h.IsBackup
	return h.BinlogAway || h.BinlogOff || hasNoFile && m.Crashed()
}

// HasOutlivedCrash reports whether the host of a member still has all that its server committed. Shared memory survives the server,
// but not its host, and the page cache has each binlog record that was written.
func (m *Member) HasOutlivedCrash() bool {
	return m.Memory != nil && m.Memory.UUID == m.UUID && m.WritesEachCommit()
}

func (m *Member) WritesEachCommit() bool {
	h := m.Host
	return h.Conf != nil && h.BinlogFlush() != "0" && !h.BinlogOff && len(h.TablesWhere(m.Tables, (*ondisk.Table).IsUnlogged)) == 0
}

// votes returns what the member's own files show.
func (c *comparison) votes(m *Member) []Vote {
	sum, ok := m.Sum()
	if !ok || m.LacksLog() {
		return nil
	}
	if position, _ := m.Exact(false); m.IsUp() && m.Cache != nil && m.Cache.LastOwn() != position { // it was written to while it was read
		return nil
	}
	offset := func(seqno int64) int64 { return seqno - c.WithoutTID(m, seqno) - sum }
	var out []Vote
	if m.Clean() {
		out = append(out, Vote{Member: m, Seqno: m.State.Seqno, K: offset(m.State.Seqno), Source: "grastate.dat"})
	}
	if m.Memory != nil && m.Memory.UUID == m.UUID && m.Memory.Seqno >= 0 {
		out = append(out, Vote{Member: m, Seqno: m.Memory.Seqno, K: offset(m.Memory.Seqno), Source: "shared memory"})
	}
	young := m.Clean() && m.State.Seqno < sum // its cache may be of the history before
	if m.Cache != nil && m.Cache.UUID == m.UUID && m.Cache.LastOwn() > 0 && !young {
		out = append(out, Vote{Member: m, Seqno: m.Cache.LastOwn(), K: offset(m.Cache.LastOwn()), Source: "galera.cache", Received: true})
	}
	return out
}

// ProveSeqnos looks for the smallest difference that at least two members with the
// same list of tables show, and no other member a smaller one. Records that
// are lost, and write sets that were received and never applied, only make it
// larger. A cache that has lost its end makes it smaller, so such caches can only confirm another source.
func (c *comparison) ProveSeqnos(members, maxima []*Member) proof {
	var p proof
	shape := maxima[0].shape()
	alike := lists.Where(members, func(m *Member) bool { return shape != "" && m.shape() == shape })
	if p.Votes = analyze.Gather(alike, c.votes); len(p.Votes) == 0 {
		return p
	}
	values := map[int64][]string{}
	for _, v := range p.Votes {
		if name := v.Member.NodeName(); !slices.Contains(values[v.K], name) {
			values[v.K] = append(values[v.K], name)
		}
	}
	smaller := []string{} // members that show a smaller difference
	for _, k := range slices.Sorted(maps.Keys(values)) {
		if len(values[k]) >= 2 {
			p.K, p.Voters = k, values[k]
			// Shared memory lags by a moment, and write sets in page
			// files are not seen: it does not count if the same member has
			// another source for the number.
			p.OK = !slices.ContainsFunc(smaller, func(name string) bool { return !slices.Contains(values[k], name) })
			firm := lists.Where(p.Votes, func(v Vote) bool { return !v.mayLag() })
			if !slices.ContainsFunc(firm, func(v Vote) bool { return v.K == k }) {
				p.OK, p.IsEstimate = false, p.OK && len(firm) == 0
			}

			if p.OK {
				p.discountEmptyUpdates()
			}
			return p
		}
		smaller = append(smaller, values[k]...)
	}
	return p
}

// Seqno returns the position that the member's tables prove, and whether it
// may be written into its grastate.dat: the tables must then hold exactly the
// write sets up to it, which is certain with one table, or if nothing is
// missing.
func (k *Ranking) Seqno(m *Member) (seqno int64, proven, writable bool) {
	return k.seqnoBy(k.Seqnos, m)
}

// ReachedSeqno is seqno for comparisons with caches, and also accepts an estimate. One that is too low only makes them report too much.
func (k *Ranking) ReachedSeqno(m *Member) (seqno int64, ok bool) {
	p := k.Seqnos
	p.OK = p.OK || p.IsEstimate
	seqno, ok, _ = k.seqnoBy(p, m)
	return seqno, ok
}

func (k *Ranking) seqnoBy(p proof, m *Member) (seqno int64, proven, writable bool) {
	sum, ok := m.Sum()
	same := len(k.Maxima) > 0 && m.shape() != "" && m.shape() == k.Maxima[0].shape()
	if !p.OK || !ok || !same || m.LacksLog() {
		if m.Clean() && k.Lost(m) == 0 {
			return m.State.Seqno, true, true
		}
		return -1, false, false
	}
	last, known := m.LastSeqno()
	if !known && k.WithoutTID(m, math.MaxInt64) > 0 { // its TIDs do not show which of these it has applied
		return -1, false, false
	}
	seqno = sum + p.K + k.WithoutTID(m, last) + p.EmptyUpdates[m]
	return seqno, true, k.Ahead(m) == 0 && (len(m.Tables) == 1 || k.Lost(m) == 0) && len(m.Host.Replay.Silent) == 0
}

// Ahead is how many write sets the shared memory, or the grastate.dat of a
// clean stop, counts that the tables do not hold.
func (k *Ranking) Ahead(m *Member) int64 {
	return k.beyond(m, func(v Vote) bool { return !v.Received })
}

// Lost is the same with write sets that the node only received.
func (k *Ranking) Lost(m *Member) int64 { return k.beyond(m, func(Vote) bool { return true }) }

func (k *Ranking) beyond(m *Member, counts func(Vote) bool) (out int64) {
	for _, v := range k.Seqnos.Votes {
		if v.Member == m && k.Seqnos.OK && counts(v) && !m.IsUp() {
			out = max(out, v.K-k.Seqnos.K)
		}
	}
	return out
}

func (g *Group) Position(m *Member) analyze.Position {
	p := analyze.Position{History: m.UUID, Bound: analyze.None}
	seqno, proven, _ := g.Seqno(m)
	if at, ok := g.within(m); ok {
		return analyze.Position{History: g.Maxima[0].UUID, Index: uint64(at), Bound: analyze.Exact}
	}
	switch {
	case proven:
		p.Index, p.Bound = uint64(max(seqno, 0)), analyze.Exact
	case m.Clean():
		p.Index, p.Bound = uint64(m.State.Seqno), analyze.Exact
	case !m.IsUp() && m.Host.Conf != nil && m.Host.BinlogFlush() == "0": // shared memory counts commits that no binlog has
	case m.Memory != nil && m.Memory.UUID == m.UUID && m.Memory.Seqno >= 0:
		p.Index, p.Bound = uint64(m.Memory.Seqno), analyze.Exact
	}
	if m.Host.BinlogAway && p.Bound == analyze.Exact {
		p.Bound = analyze.AtLeast
	}
	return p
}
