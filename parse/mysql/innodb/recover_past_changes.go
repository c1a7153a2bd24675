package innodb

import "slices"

// maxForgotten is the number of freed pages and truncations after which dropForgotten runs. It bounds the memory for a redo log of any length.
const maxForgotten = 1 << 18

// A past is what the log says of the time before its checkpoint.
//
// The changes are a list and not a map by page: there are hundreds of thousands, and few are ever looked up.
type past struct {
	changes     []pageChange   // in the order of the log; includes forgotten pages until dropForgotten runs
	freed       map[pageID]int // the number of changes at the time when each page was last freed
	truncations []truncation   // in the order of the log
	inside      []uint64       // LSNs of pages at which no mini-transaction ends
}

// A pageChange is a page and the end of a mini-transaction that changed it.
type pageChange struct {
	id  pageID
	end uint64
}

// A truncation removes a page and all later pages of its tablespace.
type truncation struct {
	from    pageID
	changes int // the number of changes before it
}

// changed takes note of a change of a page.
func (p *past) changed(id pageID, end uint64) { p.changes = append(p.changes, pageChange{id, end}) }

// forget drops a page that a server need not have written: it was freed or made again.
func (p *past) forget(id pageID) {
	if p.freed == nil {
		p.freed = map[pageID]int{}
	}
	p.freed[id] = len(p.changes)
	if len(p.freed) >= maxForgotten {
		p.dropForgotten()
	}
}

// forgetFrom drops a page and all after it in its tablespace.
func (p *past) forgetFrom(id pageID) {
	p.truncations = append(p.truncations, truncation{id, len(p.changes)})
	if len(p.truncations) >= maxForgotten {
		p.dropForgotten()
	}
}

// forgetChanges drops all changes so far.
func (p *past) forgetChanges() { p.changes, p.freed, p.truncations = p.changes[:0], nil, nil }

// forgetUpTo drops what was read of the log up to an LSN, and the changes of all forgotten pages.
func (p *past) forgetUpTo(lsn uint64) {
	p.dropForgotten()
	p.changes = slices.DeleteFunc(p.changes, func(c pageChange) bool { return c.end <= lsn })
	p.inside = slices.DeleteFunc(p.inside, func(at uint64) bool { return at <= lsn })
}

// dropForgotten removes each change whose page was later freed or truncated.
func (p *past) dropForgotten() {
	firstRemoved := map[uint32]uint32{} // by tablespace, of the truncations after change i
	var freed pageFilter
	for id := range p.freed {
		freed.add(id)
	}
	first, pending := len(p.changes), len(p.truncations)
	for i, c := range slices.Backward(p.changes) {
		for ; pending > 0 && p.truncations[pending-1].changes > i; pending-- {
			from := p.truncations[pending-1].from
			if number, ok := firstRemoved[from.space]; !ok || from.number < number {
				firstRemoved[from.space] = from.number
			}
		}
		if number, ok := firstRemoved[c.id.space]; ok && c.id.number >= number || freed.mayHave(c.id) && i < p.freed[c.id] {
			continue
		}
		first--
		p.changes[first] = c
	}
	p.changes, p.freed, p.truncations = p.changes[first:], nil, nil
}

// lastChanges returns the LSN of the last change of each page that selected accepts.
func (p *past) lastChanges(selected func(pageID) bool) map[pageID]uint64 {
	last := map[pageID]uint64{}
	for _, c := range p.changes {
		if selected(c.id) {
			last[c.id] = c.end
		}
	}
	return last
}

// newestPages returns the maxWritten pages of each tablespace that were changed last, the newest first.
func (p *past) newestPages() map[uint32][]PageLSN {
	newest := map[uint32][]PageLSN{}
	for _, c := range slices.Backward(p.changes) {
		list, page := newest[c.id.space], PageLSN{c.id.number, c.end}
		if len(list) == maxWritten && page.LSN < list[maxWritten-1].LSN {
			continue
		}
		if slices.ContainsFunc(list, func(other PageLSN) bool { return other.Number == page.Number }) {
			continue
		}
		at, _ := slices.BinarySearchFunc(list, page, newestFirst)
		newest[c.id.space] = slices.Insert(list, at, page)[:min(len(list)+1, maxWritten)]
	}
	return newest
}
