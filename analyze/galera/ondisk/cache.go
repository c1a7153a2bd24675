package ondisk

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A Cache is galera.cache: the write sets that the provider finds in it.
type Cache struct {
	File        string
	UUID        galera.UUID
	First, Last uint64 // usable gapless range; 0, 0 if there is none
	Index       *galera.Index
	Changes     []galera.Change
	Answers     []galera.Answer  `json:",omitempty"`
	Activity    *galera.Activity `json:",omitempty"`
	Damage      []parse.Damage

	CreateSelects []int64 `json:",omitempty"` // see galera.Cache
	// AddedColumns only guide the reading of rows, so a bundle does not need them.
	AddedColumns []galera.AddedColumn `json:"-"`
	// HasPagedEnd says that the ring ends before the node's position because the last write sets went to a gcache.page file.
	HasPagedEnd bool `json:",omitempty"`
	// HasUnrecordedEnd says that write sets follow InnoDB's position, and that the commit of none would have advanced it.
	HasUnrecordedEnd bool `json:",omitempty"`
	// IsOpen says that the provider has not closed the file: it runs, or has crashed. Bundles before 0.17.0 do not record it.
	IsOpen bool `json:",omitempty"`
}

// ReadCache reads a galera.cache. It is read in the order in which the
// provider scans it, which is not that of the file.
func ReadCache(at io.ReaderAt, name string, size int64) (*Cache, error) {
	c, err := galera.ReadCache(at, name, size)
	if c == nil {
		return nil, err
	}
	out := &Cache{File: name, UUID: c.Preamble.GID, Index: &c.Index, Changes: c.Changes, Answers: c.Answers, CreateSelects: c.CreateSelects, Damage: c.Damage}
	out.AddedColumns = c.AddedColumns
	out.IsOpen = !c.Preamble.Synced
	if len(c.Activity.Base64) > 0 {
		out.Activity = &c.Activity
	}
	if c.Outcome == galera.Recovered && c.First > 0 {
		out.First, out.Last = uint64(c.First), uint64(c.Last)
	}
	return out, err
}

// At returns the buffer of a seqno.
func (c *Cache) At(seqno uint64) (galera.Entry, bool) {
	if c == nil || seqno > MaxSeqno {
		return galera.Entry{}, false
	}
	return c.Index.Find(int64(seqno))
}

// HasRivalBuffers reports whether the file has two different buffers of one seqno, which one history never writes.
func (c *Cache) HasRivalBuffers() bool {
	return slices.ContainsFunc(c.Damage, func(d parse.Damage) bool { return d.Kind == parse.Mismatch && d.Want == galera.OneBuffer })
}

// IsCreateSelect reports whether the sender of a write set may have committed it without advancing its position.
func (c *Cache) IsCreateSelect(seqno int64) bool {
	_, found := slices.BinarySearch(c.CreateSelects, seqno)
	return found
}

// HasOnlyCreateSelects reports whether no commit in a range of seqnos had to advance the position.
func (c *Cache) HasOnlyCreateSelects(first, last int64) bool {
	for seqno := first; seqno <= last; seqno++ {
		if !c.IsCreateSelect(seqno) {
			return false
		}
	}
	return true
}

// MaxSeqno is the highest seqno that the provider can count.
const MaxSeqno = 1<<63 - 1

// A Tally itemises a run of the write-set cache.
type Tally struct {
	First, Last  uint64
	Transactions uint64 // write sets with data
	Schema       uint64 // schema changes
	Views        uint64 // changes of the configuration
	Skipped      uint64 // write sets that failed certification
	Unknown      uint64 // seqnos that the cache does not hold
	Bytes        uint64
}

// Data reports whether a run changed anything.
func (t Tally) Data() uint64 { return t.Transactions + t.Schema }

// MayHold reports whether a run may have changed anything: nobody knows what a
// seqno was that no cache holds.
func (t Tally) MayHold() bool { return t.Data()+t.Unknown > 0 }

// Tally itemises the seqnos from first to last.
func (c *Cache) Tally(first, last uint64) Tally {
	t := Tally{First: first, Last: last}
	if first > last || last > MaxSeqno {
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

// Received is the highest seqno in the cache, usable or not.
func (c *Cache) Received() uint64 {
	if n := c.Index.Len(); n > 0 {
		return uint64(max(0, c.Index.At(n-1).Seqno))
	}
	return 0
}

// String itemises a run of write sets.
func (t Tally) String() string {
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

// Answered returns the last write set that a client knows to be stored, and the process
// that told it. Everything before it was committed there too. No node can have lost that
// in a crash, unless its options say that InnoDB may write its log later: else somebody
// has put back older data.
func (c *Cache) Answered() (by galera.UUID, seqno uint64) {
	if n := len(c.Answers); n > 0 && c.Answers[n-1].Seqno > 0 {
		return c.Answers[n-1].Source, uint64(c.Answers[n-1].Seqno)
	}
	return by, 0
}

// IntactUntil returns the end of the gapless range of undamaged seqnos that starts at first,
// or the seqno before first.
func (c *Cache) IntactUntil(first uint64) uint64 {
	last := first - 1
	for e := range c.Index.Range(int64(first), MaxSeqno) {
		if uint64(e.Seqno) != last+1 || e.Damaged() {
			break
		}
		last++
	}
	return last
}

// PlainTransactions counts the write sets in a range that are entire transactions of row
// changes. Replayed on the state before them, these cannot fail.
func (c *Cache) PlainTransactions(first, last uint64) (n uint64) {
	if c.Activity == nil {
		return 0
	}
	for i, rowsOnly := range c.Activity.RowsOnly(c.Index) {
		if seqno := uint64(c.Index.At(i).Seqno); rowsOnly && first <= seqno && seqno <= last {
			n++
		}
	}
	return n
}
