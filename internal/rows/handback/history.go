package handback

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"math"
	"slices"
	"strconv"

	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A recordKind says what became of a seqno.
type recordKind uint8

const (
	applied    recordKind = iota // a transaction or a schema change
	viewChange                   // no data
	discarded                    // failed certification, or rolled back
	fragment                     // of a streamed transaction, which counts at its commit
	notLogged                    // absent from a complete binary log: one of the three above
	gap                          // no file holds it
	unread                       // row changes that a walk for statements has skipped
)

// A record is one seqno, or a range of them without a transaction.
type record struct {
	kind        recordKind
	first, last int64
	transaction *transaction // of applied
	reason      string       // of a gap
}

// A cache is a galera.cache or a page file.
type cache struct {
	file     *file
	layout   galera.Layout
	index    *galera.Index
	last     int64                // the highest seqno for which it is known to be of the history
	rowsOnly []bool               // for each entry of index; nil for a page file or a later copy
	known    map[galera.UUID]bool // of a page file: the processes whose write sets are of the history
}

// A history is the sequence of transactions of one node, from all files that hold a part of it.
type history struct {
	node     *node.Sources
	peers    []*node.Sources // of the same cluster UUID, node included
	files    *files
	decoder  *decoder
	caches   []*cache // those of the node first
	logged   []logged // from its binary logs, once they were needed
	logsRead bool
	spool    *spool // instead of all other files
	failed   map[int64]*node.Sources
	rejected []uint64 // the seqnos that count as transactions although a vote has rolled them back
	notes    []string // about files that could not be used
	progress func(bytes int64)
	clock    clock

	onlyStatements bool // a walk need not read transactions that are known to have none
}

func newHistory(n *node.Sources, all []*node.Sources, open *files, d *decoder) (*history, error) {
	h := &history{node: n, peers: []*node.Sources{n}, files: open, decoder: d, failed: map[int64]*node.Sources{}, progress: func(int64) {}}
	h.rejected = n.Rejected
	for _, p := range all {
		if p != n && p.History == n.History {
			h.peers = append(h.peers, p)
		}
	}
	forked := false
	for i, p := range h.peers {
		for _, q := range h.peers[:i] {
			_, differs := p.Index.FirstDifference(q.Index)
			forked = forked || differs
		}
	}
	for _, p := range slices.Backward(h.peers) {
		for seqno := range p.Failed {
			h.failed[seqno] = p
		}
	}
	for _, p := range h.peers {
		last := int64(math.MaxInt64)
		if forked && p != n {
			last, _ = n.Index.LastShared(p.Index)
		}
		if err := h.addCaches(p, last); err != nil {
			return nil, err
		}
	}
	return h, nil
}

func (h *history) addCaches(n *node.Sources, last int64) error {
	if n.Cache == "" {
		if n == h.node {
			h.notes = append(h.notes, n.Name+" has no galera.cache.")
		}
		return nil
	}
	f, err := h.files.open(n, n.Cache)
	if err != nil {
		return err
	}
	index, err := indexOfCopy(n, f, n.Index)
	if err != nil {
		return err
	}
	layout, encrypted, err := galera.ReadLayout(f.r, f.size, index)
	switch {
	case err != nil:
		return err
	case encrypted:
		h.notes = append(h.notes, f.label+" is encrypted (gcache.encryption) and cannot be read. Binary logs can take its place.")
		return nil
	case n.Index.Len() == 0:
		return nil
	}

	ring := &cache{file: f, layout: layout, index: index, last: last}
	if index == n.Index {
		ring.rowsOnly = n.RowsOnly
	}
	h.caches = append(h.caches, ring)
	if len(n.Pages) == 0 {
		return nil
	}
	// A page file can be left over from an earlier history, whose processes had other UUIDs.
	known := map[galera.UUID]bool{}
	for e := range n.Index.Range(0, math.MaxInt64) {
		if source, ok := n.Index.Source(e); ok {
			known[source] = true
		}
	}
	for process := range n.Processes {
		known[process] = true
	}
	for _, name := range n.Pages {
		page := &cache{layout: layout, last: last, known: known}
		page.file, err = h.files.open(n, name)
		if errors.Is(err, fs.ErrNotExist) { // a running server has deleted it; its write sets are a gap
			continue
		} else if err != nil {
			return err
		}
		if page.index, err = galera.ReadPage(page.file.r, name, page.file.size, layout); err != nil {
			return err
		}
		h.caches = append(h.caches, page)
	}
	return nil
}

// holds reports whether e is a part of the history.
func (c *cache) holds(e galera.Entry) bool {
	source, _ := c.index.Source(e)
	return e.Seqno <= c.last && !e.Damaged() && (c.known == nil || c.known[source])
}

// find returns the first intact copy of a seqno, nil if there is none.
func (h *history) find(seqno int64) (*cache, galera.Entry) {
	for _, c := range h.caches {
		// An IST sends a skipped write set without its content, and so without its flags.
		e, ok := c.index.Find(seqno)
		if ok && c.holds(e) && (e.Flags != 0 || !h.isRejected(seqno)) {
			return c, e
		}
	}
	return nil, galera.Entry{}
}

func (h *history) isRejected(seqno int64) bool { return slices.Contains(h.rejected, uint64(seqno)) }

// nextCached returns the first seqno from seqno on that a cache has an entry for.
func (h *history) nextCached(seqno int64) int64 {
	next := int64(math.MaxInt64)
	for _, c := range h.caches {
		if i := c.index.Search(seqno); i < c.index.Len() && c.index.At(i).Seqno <= c.last {
			next = min(next, c.index.At(i).Seqno)
		}
	}
	return next
}

// received returns the highest seqno that the node has committed or received.
func (h *history) received() int64 {
	if n := h.node.Index.Len(); n > 0 {
		return max(h.node.Upper, h.node.Index.At(n-1).Seqno)
	}
	return h.node.Upper
}

// bytes returns about how much a walk reads.
func (h *history) bytes(first, last int64) int64 { return h.node.Index.Bytes(first, last) }

// walk visits all seqnos from first to last, in order. Transactions are inspected. The record is valid during the call.
func (h *history) walk(ctx context.Context, first, last int64, visit func(*record) error) error {
	streams := &streams{history: h, open: map[streamID]*stream{}, next: first}
	var r record
	for seqno := first; seqno <= last; {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}

		var err error
		r, err = h.read(ctx, streams, seqno, first, last)
		if err == nil && r.transaction != nil && h.spool == nil { // a spool inspects what it copies
			err = h.decoder.inspect(r.transaction)
		}
		if isDamage(err) {
			r, err = record{kind: gap, first: seqno, last: seqno, reason: damageReason(err)}, nil
		}
		if err == nil {
			err = visit(&r)
		}
		if err != nil || r.last == math.MaxInt64 {
			return err
		}
		seqno = r.last + 1
	}
	return nil
}

func damageReason(err error) string { return "damaged: " + err.Error() }

// read returns the record that starts at seqno, in a walk from first to last.
func (h *history) read(ctx context.Context, streams *streams, seqno, first, last int64) (record, error) {
	if h.spool != nil {
		return h.spool.record(seqno), nil
	}

	r := record{kind: gap, first: seqno, last: seqno, reason: "in no file"}
	c, e := h.find(seqno)
	if c != nil {
		h.progress(int64(e.Size))
		if err := streams.take(&r, c, e); err != nil || r.kind != gap {
			return r, err
		}
	} else if h.nextCached(seqno) == seqno {
		r.reason = "damaged in the cache"
	} else {
		r.last = min(last, h.nextCached(seqno)-1)
	}
	if err := h.fromBinlogs(ctx, &r, first); err != nil || r.kind != gap {
		return r, err
	}
	for _, failed := range slices.Sorted(maps.Keys(h.failed)) {
		if failed == seqno {
			return h.fromFailed(seqno)
		}
		if failed > seqno {
			r.last = min(r.last, failed-1)
		}
	}
	return r, nil
}

// fromFailed reads a GRA file. That of version 2 starts like a binary log.
func (h *history) fromFailed(seqno int64) (record, error) {
	n := h.failed[seqno]
	f, err := h.files.open(n, n.Failed[seqno])
	if err != nil {
		return record{}, err
	}
	p := part{file: f, Extent: galera.Extent{Length: f.size}}
	magic, err := f.bytes(0, 4)
	if string(magic) == "\xfebin" {
		p.Offset, p.Length = 4, f.size-4
	}
	return record{kind: applied, first: seqno, last: seqno, transaction: &transaction{seqno: seqno, parts: []part{p}, failedOn: n.Name}}, err
}

// origin returns the node that the client of a transaction was connected to.
func (h *history) origin(t *transaction) string {
	ws := t.parts[0].writeSet
	if ws == nil {
		return "server_id " + strconv.FormatUint(uint64(t.serverID), 10)
	}
	for _, p := range h.peers {
		if name, ok := p.Processes[ws.Source]; ok {
			return name
		}
	}
	return ws.Source.String()
}
