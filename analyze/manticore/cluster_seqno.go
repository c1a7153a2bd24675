package manticore

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// A proof is the difference between seqno and the sum of TIDs, which is the
// same on all undamaged nodes of a cluster: every write set but ALTER CLUSTER and
// those of withoutTID counts one transaction of one table (measured). A node that
// lost records of its log shows a larger difference.
type proof struct {
	K      int64
	OK     bool
	Voters []string // members whose files show K
	Votes  []vote   // all that was seen

	// IsEstimate replaces OK if only caches that may have lost their end show K. The real difference may then be larger.
	IsEstimate bool

	EmptyUpdates map[*member]int64 // those that matched nothing, after the position of the voters
}

// A vote is the difference that one source on one member shows.
type vote struct {
	Member   *member
	Seqno    int64
	K        int64
	Source   string // what the report calls it
	Received bool   // counts write sets that were received, applied or not
}

func (v vote) mayLag() bool { return v.Received && v.Member.mayHaveLostCacheEnd() }

// mayHaveLostCacheEnd reports whether the host may have lost power under its server. The cache is a mapped file that no commit syncs, so it
// can then end long before the binlogs. Nodes that were idle together lose the same write sets (measured with 29.2.2).
func (m *member) mayHaveLostCacheEnd() bool {
	keptPower := m.Memory != nil || m.Host.hasNewerMemory()
	return !m.clean() && !m.isUp() && !keptPower
}

// sum is the number of transactions in the member's replicated tables.
func (m *member) sum() (sum int64, ok bool) {
	if len(m.Tables) == 0 {
		return 0, false
	}
	for _, name := range m.Tables {
		tid, ok := m.tid(name)
		if !ok || m.Host.Tables[name].Refused != "" && m.Host.Tables[name].Meta == nil {
			return 0, false
		}
		sum += tid
	}
	return sum, true
}

// shape is what has to be equal for differences to be comparable.
func (m *member) shape() string {
	if m.Entry == nil {
		return ""
	}
	return fmt.Sprint(m.UUID, m.Entry.Epoch, slices.Sorted(slices.Values(m.Tables)))
}

// lacksLog reports whether the member may have transactions that neither its tables nor a binlog in the copy show.
// The sum of its TIDs then proves no seqno.
func (m *member) lacksLog() bool {
	h := m.Host
	hasNoFile := h.Meta == nil && len(h.Logs) == 0 && !h.IsBackup
	return h.BinlogAway || h.BinlogOff || hasNoFile && m.crashed()
}

// hasOutlivedCrash reports whether the host of a member still has all that its server committed. Shared memory survives the server,
// but not its host, and the page cache has each binlog record that was written.
func (m *member) hasOutlivedCrash() bool {
	return m.Memory != nil && m.Memory.UUID == m.UUID && m.writesEachCommit()
}

func (m *member) writesEachCommit() bool {
	h := m.Host
	return h.Conf != nil && h.binlogFlush() != "0" && !h.BinlogOff && len(h.tablesWhere(m.Tables, (*table).isUnlogged)) == 0
}

// votes returns what the member's own files show.
func (c *comparison) votes(m *member) []vote {
	sum, ok := m.sum()
	if !ok || m.lacksLog() {
		return nil
	}
	if position, _ := m.exact(false); m.isUp() && m.Cache != nil && m.Cache.lastOwn() != position { // it was written to while it was read
		return nil
	}
	offset := func(seqno int64) int64 { return seqno - c.withoutTID(m, seqno) - sum }
	var out []vote
	if m.clean() {
		out = append(out, vote{Member: m, Seqno: m.State.Seqno, K: offset(m.State.Seqno), Source: "grastate.dat"})
	}
	if m.Memory != nil && m.Memory.UUID == m.UUID && m.Memory.Seqno >= 0 {
		out = append(out, vote{Member: m, Seqno: m.Memory.Seqno, K: offset(m.Memory.Seqno), Source: "shared memory"})
	}
	young := m.clean() && m.State.Seqno < sum // its cache may be of the history before
	if m.Cache != nil && m.Cache.UUID == m.UUID && m.Cache.lastOwn() > 0 && !young {
		out = append(out, vote{Member: m, Seqno: m.Cache.lastOwn(), K: offset(m.Cache.lastOwn()), Source: "galera.cache", Received: true})
	}
	return out
}

// proveSeqnos looks for the smallest difference that at least two members with the
// same list of tables show, and no other member a smaller one. Records that
// are lost, and write sets that were received and never applied, only make it
// larger. A cache that has lost its end makes it smaller, so such caches can only confirm another source.
func (c *comparison) proveSeqnos(members, maxima []*member) proof {
	var p proof
	shape := maxima[0].shape()
	alike := lists.Where(members, func(m *member) bool { return shape != "" && m.shape() == shape })
	if p.Votes = analyze.Gather(alike, c.votes); len(p.Votes) == 0 {
		return p
	}
	values := map[int64][]string{}
	for _, v := range p.Votes {
		if name := v.Member.name(); !slices.Contains(values[v.K], name) {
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
			firm := lists.Where(p.Votes, func(v vote) bool { return !v.mayLag() })
			if !slices.ContainsFunc(firm, func(v vote) bool { return v.K == k }) {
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

// seqno returns the position that the member's tables prove, and whether it
// may be written into its grastate.dat: the tables must then hold exactly the
// write sets up to it, which is certain with one table, or if nothing is
// missing.
func (k *ranking) seqno(m *member) (seqno int64, proven, writable bool) {
	return k.seqnoBy(k.seqnos, m)
}

// reachedSeqno is seqno for comparisons with caches, and also accepts an estimate. One that is too low only makes them report too much.
func (k *ranking) reachedSeqno(m *member) (seqno int64, ok bool) {
	p := k.seqnos
	p.OK = p.OK || p.IsEstimate
	seqno, ok, _ = k.seqnoBy(p, m)
	return seqno, ok
}

func (k *ranking) seqnoBy(p proof, m *member) (seqno int64, proven, writable bool) {
	sum, ok := m.sum()
	same := len(k.maxima) > 0 && m.shape() != "" && m.shape() == k.maxima[0].shape()
	if !p.OK || !ok || !same || m.lacksLog() {
		if m.clean() && k.lost(m) == 0 {
			return m.State.Seqno, true, true
		}
		return -1, false, false
	}
	last, known := m.lastSeqno()
	if !known && k.withoutTID(m, math.MaxInt64) > 0 { // its TIDs do not show which of these it has applied
		return -1, false, false
	}
	seqno = sum + p.K + k.withoutTID(m, last) + p.EmptyUpdates[m]
	return seqno, true, k.ahead(m) == 0 && (len(m.Tables) == 1 || k.lost(m) == 0) && len(m.Host.Replay.Silent) == 0
}

// ahead is how many write sets the shared memory, or the grastate.dat of a
// clean stop, counts that the tables do not hold.
func (k *ranking) ahead(m *member) int64 {
	return k.beyond(m, func(v vote) bool { return !v.Received })
}

// lost is the same with write sets that the node only received.
func (k *ranking) lost(m *member) int64 { return k.beyond(m, func(vote) bool { return true }) }

func (k *ranking) beyond(m *member, counts func(vote) bool) (out int64) {
	for _, v := range k.seqnos.Votes {
		if v.Member == m && k.seqnos.OK && counts(v) && !m.isUp() {
			out = max(out, v.K-k.seqnos.K)
		}
	}
	return out
}

func (g *group) position(m *member) analyze.Position {
	p := analyze.Position{History: m.UUID, Bound: analyze.None}
	seqno, proven, _ := g.seqno(m)
	if at, ok := g.within(m); ok {
		return analyze.Position{History: g.maxima[0].UUID, Index: uint64(at), Bound: analyze.Exact}
	}
	switch {
	case proven:
		p.Index, p.Bound = uint64(max(seqno, 0)), analyze.Exact
	case m.clean():
		p.Index, p.Bound = uint64(m.State.Seqno), analyze.Exact
	case !m.isUp() && m.Host.Conf != nil && m.Host.binlogFlush() == "0": // shared memory counts commits that no binlog has
	case m.Memory != nil && m.Memory.UUID == m.UUID && m.Memory.Seqno >= 0:
		p.Index, p.Bound = uint64(m.Memory.Seqno), analyze.Exact
	}
	if m.Host.BinlogAway && p.Bound == analyze.Exact {
		p.Bound = analyze.AtLeast
	}
	return p
}
