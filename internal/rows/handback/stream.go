package handback

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse/galera"
)

// A streamID identifies a transaction that is replicated in fragments.
type streamID struct {
	source      galera.UUID
	transaction uint64
}

// A stream is the fragments of one transaction so far.
type stream struct {
	first int64 // seqno of the fragment with the flag Begin
	parts []part
}

// streams turns write sets into records, and assembles streamed transactions.
type streams struct {
	*history
	open map[streamID]*stream
	// next is the seqno after the last write set that was taken, and unbroken the first
	// one from which none was missed. A missed one may have been a fragment.
	next, unbroken int64
}

// take sets r to what the entry e of c is. As in an IST, a write set is applied unless the
// node marked it as skipped (galera/src/ist_proto.hpp send_ordered).
func (s *streams) take(r *record, c *cache, e galera.Entry) error {
	if e.Seqno != s.next {
		s.unbroken = e.Seqno
	}
	s.next = e.Seqno + 1
	switch {
	case e.Type() != galera.WriteSetAction:
		r.kind = viewChange
		return nil
	case e.Skipped() && !s.isRejected(e.Seqno):
		r.kind = discarded
		return nil
	case s.onlyStatements && s.decoder.hasRows && c.rowsOnly != nil && c.rowsOnly[c.index.Search(e.Seqno)]:
		r.kind = unread
		return nil
	}
	ws, err := galera.ReadWriteSet(c.file, c.layout, e)
	if err != nil {
		s.unbroken = s.next
		return err
	}
	p, id := part{file: c.file, Extent: ws.Data, writeSet: &ws, entry: e}, streamID{ws.Source, ws.Transaction}
	begins, commits := ws.Flags&galera.Begin != 0, ws.Flags&galera.Commit != 0
	switch {
	case ws.Flags&galera.Rollback != 0:
		delete(s.open, id)
		r.kind = discarded
		return nil
	case begins && commits:
		r.kind, r.transaction = applied, &transaction{seqno: e.Seqno, parts: []part{p}}
		return nil
	case e.TOI():
		r.reason = "a part of a non-blocking schema change, which cannot be replayed"
		return nil
	case begins:
		s.open[id] = &stream{first: e.Seqno}
	case s.open[id] == nil:
		if s.open[id], err = s.lookBack(id, e.Seqno); err != nil {
			return err
		}
	}
	st := s.open[id]
	if st.parts = append(st.parts, p); !commits {
		r.kind = fragment
		return nil
	}
	delete(s.open, id)
	if st.first == 0 || st.first < s.unbroken {
		r.reason = "commits a streamed transaction of which fragments are missing"
		return nil
	}
	r.kind, r.transaction = applied, &transaction{seqno: e.Seqno, parts: st.parts}
	return nil
}

// lookBack collects the fragments of a transaction that began before the walk. A node that
// has only those rolls them back when it starts. first is 0 if one may be missing.
func (s *streams) lookBack(id streamID, before int64) (*stream, error) {
	st := &stream{}
	for seqno := before - 1; seqno > 0; seqno-- {
		c, e := s.find(seqno)
		if c == nil {
			break
		}
		source, _ := c.index.Source(e)
		if e.Skipped() || source != id.source || e.Flags&galera.Commit != 0 {
			continue
		}
		ws, err := galera.ReadWriteSet(c.file, c.layout, e)
		if err != nil {
			return st, err
		}
		if ws.Transaction != id.transaction {
			continue
		}
		if st.parts = append(st.parts, part{file: c.file, Extent: ws.Data, writeSet: &ws, entry: e}); ws.Flags&galera.Begin != 0 {
			st.first = seqno
			break
		}
	}
	slices.Reverse(st.parts)
	return st, nil
}
