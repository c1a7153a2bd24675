package galera

import (
	"fmt"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
)

// An Outcome says what the provider does with a cache when it starts with
// gcache.recover=yes, which is the default of Galera 4. With "no", the default
// of Galera 3, it drops the cache.
type Outcome uint8

// The outcomes.
const (
	Recovered  Outcome = iota // "found gapless sequence First-Last"
	Reset                     // "Recovery failed, need to do full reset."
	NoHistory                 // "Skipped GCache ring buffer recovery: could not determine history UUID."
	Unreadable                // the GID does not parse: the provider does not load
)

// String returns what the provider prints, without the numbers.
func (o Outcome) String() string {
	return [...]string{
		Recovered: "found gapless sequence", Reset: "Recovery failed, need to do full reset.",
		NoHistory:  "Skipped GCache ring buffer recovery: could not determine history UUID.",
		Unreadable: "the history UUID cannot be read",
	}[o]
}

// A Segment is a chain of buffers that was walked.
type Segment struct {
	Start, End int64 // offsets of the first buffer and of what is after the last
	Buffers    int
}

// A Cache is what galera.cache holds (galera gcache/src/gcache_rb_store.cpp
// RingBuffer).
type Cache struct {
	File     string
	Size     int64 // of the file in bytes
	Preamble Preamble
	Layout   Layout

	// Outcome is what becomes of the cache, with the first and the last seqno
	// that the provider can give to others if it is Recovered. The start
	// position cuts it further, or drops it (GCache_seqno.cpp seqno_reset).
	Outcome     Outcome
	First, Last int64

	Index   Index    // the ordered buffers, whether they can be used or not
	Changes []Change // configuration changes as they were met, of very many at least the last 1024
	Answers []Answer `json:",omitempty"` // what clients were told for certain, of each node the last
	// CreateSelects are the sorted seqnos of CREATE TABLE ... SELECT, the schema change that is replicated as a
	// transaction. Its sender commits it without storing the seqno in InnoDB (measured with MariaDB 10.11.19).
	CreateSelects []int64       `json:",omitempty"`
	Activity      Activity      `json:"-"` // empty unless the write sets hold binary log events
	AddedColumns  []AddedColumn `json:"-"`
	Segments      []Segment
	Buffers       int            // all buffers that were walked
	Damage        []parse.Damage // at most maxDamage

	// Stored evidence of Manticore names these; nobody fills or reads them.
	Ordered, DamageTotal int     `json:",omitempty"`
	Duplicate            []int64 `json:",omitempty"`
}

// Limits of what is kept of a cache, whatever is in it.
const (
	maxChanges = 1024
	maxDamage  = 256
)

func (c *Cache) damage(d parse.Damage) {
	if len(c.Damage) < maxDamage {
		c.Damage = append(c.Damage, d)
	}
}

func (c *Cache) damageAt(kind parse.Kind, at, n int64, field, want, got string) {
	at = min(at, c.Size)
	c.damage(parse.Damage{Span: parse.Span{File: c.File, Offset: at, Length: min(n, c.Size-at), Field: field}, Kind: kind, Want: want, Got: got})
}

// ReadCache reads a galera.cache of size bytes in one pass, in the order in
// which the provider scans it, which is that of the file but for the turn of
// the ring. Memory stays at some MiB and 32 bytes for each ordered buffer.
func ReadCache(r io.ReaderAt, file string, size int64) (*Cache, error) {
	c := &Cache{File: file, Size: size}
	s := newScanner(c, r)
	head := s.peek(0, int(min(size, preambleSize)))
	if s.err != nil {
		return c, s.err
	}
	var damage []parse.Damage
	c.Preamble, damage = parsePreamble(file, head, size)
	for _, d := range damage {
		c.damage(d)
	}
	if size < ringStart {
		if size >= preambleSize {
			c.damageAt(parse.Truncated, 0, size, "size", fmt.Sprintf("at least %d bytes", ringStart), fmt.Sprintf("%d bytes", size))
		}
		s.judge()
		return c, nil
	}
	s.scanRing()
	s.judge()
	c.Index, c.Answers = s.index.Index, s.index.answers()
	slices.Sort(c.CreateSelects)
	parse.SortDamage(c.Damage)
	return c, s.err
}
