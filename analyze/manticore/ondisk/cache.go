package ondisk

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A cache is galera.cache: the write sets that a node received, applied or
// not.
type cache struct {
	*galera.Cache
	UUID        string // of the history, "" if the file does not tell
	First, Last int64  // usable gapless range that ends with the highest seqno received; 0, 0 without one

	Own        *galera.Index        // without what remains of a history that the node has left
	WriteSets  *manticore.WriteSets // nil in older bundles
	WithoutTID []int64              // the seqnos of Own that advanced no TID: truncations, and failed certifications
}

// received makes a cache of a galera.cache, nil of none.
func received(file *galera.Cache) *cache {
	if file == nil {
		return nil
	}
	c := &cache{Cache: file}
	if id := c.Preamble.GID; !id.IsZero() {
		c.UUID = id.String()
	}
	// With Galera 3 the provider drops the cache after a crash: what counts
	// here is what was received, not what it would recover.
	c.First, c.Last = lastRun(&c.Index)
	return c
}

// OwnRun is First and Last without what remains of a history that the node has left.
func (c *cache) OwnRun() (first, last int64) { return lastRun(c.Own) }

// lastRun returns the usable gapless range that ends with the highest seqno.
func lastRun(x *galera.Index) (first, last int64) {
	for i := x.Len() - 1; i >= 0; i-- {
		e := x.At(i)
		switch {
		case e.Damaged() || e.Seqno <= 0:
			if last > 0 {
				return first, last
			}
		case last == 0:
			first, last = e.Seqno, e.Seqno
		case e.Seqno == first-1:
			first = e.Seqno
		default:
			return first, last
		}
	}
	return first, last
}

func (c *cache) Place(seqno int64) parse.Span {
	span := parse.Span{File: c.File, Field: "seqno"}
	if e, ok := c.Index.Find(seqno); ok {
		span.Offset, span.Length = e.Offset(), 8
	}
	return span
}

// IsAlter reports whether a write set is an ALTER CLUSTER. A bulk import is isolated too, but only writes documents.
func (c *cache) IsAlter(e galera.Entry) bool {
	if c.WriteSets == nil {
		return e.TOI()
	}
	_, isImport := slices.BinarySearch(c.WriteSets.Imports, e.Seqno)
	return e.TOI() && !isImport
}

// Holding returns the last seqno of the cache that tables hold which count so
// many transactions: every write set is one, except schema changes and WithoutTID.
func (c *cache) Holding(transactions int64) (seqno int64) {
	changes := int64(0)
	for e := range c.Index.Range(c.First, c.Last) {
		if _, withoutTID := slices.BinarySearch(c.WithoutTID, e.Seqno); withoutTID || e.TOI() {
			changes++
		}
		if e.Seqno-changes > transactions {
			break
		}
		seqno = e.Seqno
	}
	return seqno
}
