package galera

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A cache is galera.cache: the write sets that the provider finds in it.
type cache struct {
	File        string
	UUID        galera.UUID
	First, Last uint64 // usable gapless range; 0, 0 if there is none
	Index       *galera.Index
	Changes     []galera.Change
	Answers     []galera.Answer  `json:",omitempty"`
	Activity    *galera.Activity `json:",omitempty"`
	Damage      []parse.Damage

	CreateSelects []int64 `json:",omitempty"` // see galera.Cache
}

// readCache reads a galera.cache. It is read in the order in which the
// provider scans it, which is not that of the file.
func readCache(at io.ReaderAt, name string, size int64) (*cache, error) {
	c, err := galera.ReadCache(at, name, size)
	if c == nil {
		return nil, err
	}
	out := &cache{File: name, UUID: c.Preamble.GID, Index: &c.Index, Changes: c.Changes, Answers: c.Answers, CreateSelects: c.CreateSelects, Damage: c.Damage}
	if len(c.Activity.Base64) > 0 {
		out.Activity = &c.Activity
	}
	if c.Outcome == galera.Recovered && c.First > 0 {
		out.First, out.Last = uint64(c.First), uint64(c.Last)
	}
	return out, err
}

// at returns the buffer of a seqno.
func (c *cache) at(seqno uint64) (galera.Entry, bool) {
	if c == nil || seqno > maxSeqno {
		return galera.Entry{}, false
	}
	return c.Index.Find(int64(seqno))
}

// isCreateSelect reports whether the sender of a write set may have committed it without advancing its position.
func (c *cache) isCreateSelect(seqno int64) bool {
	_, found := slices.BinarySearch(c.CreateSelects, seqno)
	return found
}

// hasOnlyCreateSelects reports whether no commit in a range of seqnos had to advance the position.
func (c *cache) hasOnlyCreateSelects(first, last int64) bool {
	for seqno := first; seqno <= last; seqno++ {
		if !c.isCreateSelect(seqno) {
			return false
		}
	}
	return true
}

// addFinalCreateSelects advances the position of a cleanly stopped node to that of grastate.dat,
// if only commits that InnoDB does not record lie between the two.
func (m *model) addFinalCreateSelects(e *engine) {
	u, seqno, ok := m.claims()
	isStopped := ok && e.Exact && e.Clean && m.View == nil
	isOneHistory := m.Cache != nil && m.Cache.UUID == u && e.UUID == u
	if isStopped && isOneHistory && seqno > e.Seqno && m.Cache.hasOnlyCreateSelects(e.Seqno+1, seqno) {
		e.Seqno, e.Settled = seqno, seqno
	}
}

const maxSeqno = 1<<63 - 1

// A tally itemises a run of the write-set cache.
type tally struct {
	First, Last  uint64
	Transactions uint64 // write sets with data
	Schema       uint64 // schema changes
	Views        uint64 // changes of the configuration
	Skipped      uint64 // write sets that failed certification
	Unknown      uint64 // seqnos that the cache does not hold
	Bytes        uint64
}

// data reports whether a run changed anything.
func (t tally) data() uint64 { return t.Transactions + t.Schema }

// mayHold reports whether a run may have changed anything: nobody knows what a
// seqno was that no cache holds.
func (t tally) mayHold() bool { return t.data()+t.Unknown > 0 }

// tally itemises the seqnos from first to last.
func (c *cache) tally(first, last uint64) tally {
	t := tally{First: first, Last: last}
	if first > last || last > maxSeqno {
		return t
	}
	t.Unknown = last - first + 1
	if c == nil {
		return t
	}
	for e := range c.Index.Range(int64(first), int64(last)) {
		t.Unknown--
		t.Bytes += uint64(e.Size)
		switch {
		case e.Type() != galera.WriteSetAction:
			t.Views++
		case e.Skipped():
			t.Skipped++
		case e.TOI():
			t.Schema++
		default:
			t.Transactions++
		}
	}
	return t
}

// received is the highest seqno in the cache, usable or not.
func (c *cache) received() uint64 {
	if n := c.Index.Len(); n > 0 {
		return uint64(max(0, c.Index.At(n-1).Seqno))
	}
	return 0
}

// serves returns the lowest seqno that the node's cache can send after a start
// with its position: the provider cuts off what lies beyond the position, and
// drops the whole cache when that ends before it (gcache/src/GCache_seqno.cpp
// seqno_reset).
func (m *model) serves(position uint64) uint64 {
	c := m.Cache
	if m.cacheFits() && c.First > 0 && c.First <= position && position <= c.Last {
		return c.First
	}
	return position + 1
}

// cacheFits reports whether the node has a cache that is of the same history as
// its data.
func (m *model) cacheFits() bool { return m.Cache != nil && m.Cache.UUID == m.UUID }

// String itemises a run of write sets.
func (t tally) String() string {
	counts := analyze.Counts(analyze.Count{Noun: "transaction", N: t.Transactions}, analyze.Count{Noun: "schema change", N: t.Schema}, analyze.Count{Noun: "view change", N: t.Views})
	parts := lists.Map(counts, func(c analyze.Count) string { return prose.Count(c.N, c.Noun) })
	if t.Skipped > 0 {
		parts = append(parts, fmt.Sprintf("%d that failed certification", t.Skipped))
	}
	if t.Unknown > 0 {
		parts = append(parts, prose.Count(t.Unknown, "seqno")+" no longer in any gcache")
	}
	return cmp.Or(prose.Join(parts), "nothing")
}

// seqnoFlags returns the flags with which extract selects a range of seqnos.
func seqnoFlags(first, last uint64) string { return fmt.Sprintf("--from %d --to %d", first, last) }
