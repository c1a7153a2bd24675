package innodb

// A player applies mini-transactions on the pages that are watched, and
// notes the files that the log speaks of.
type player struct {
	*pages
	files *fileRecords
	// malformed is the LSN at which a server would stop because of a record, 0
	// if there is none.
	malformed  uint64
	records    language
	opaque     bool                       // the records are encrypted
	made       func(space, number uint32) // Options.Made
	past       *past                      // before the checkpoint
	dictionary map[uint32]*image          // pages of SYS_TABLES, see watchDictionary
}

// makes notes that the log makes a page again or frees it.
func (p *player) makes(id pageID) {
	p.past.forget(id)
	if p.made != nil {
		p.made(id.space, id.number)
	}
}

// play applies one mini-transaction.
func (p *player) play(m *mtr) {
	if p.opaque {
		return
	}
	for again := false; ; again = true {
		p.records.pass(p, m, again)
		if !p.settle() {
			return
		}
	}
}

// pass implements language.
func (physical) pass(p *player, m *mtr, again bool) {
	rs := records{rest: m.records}
	var t target
	last := uint32(0) // space of the record before
	for rs.next() {
		r := &rs.record
		switch {
		case r.file:
			if !again {
				p.files.operation(*r)
			}
			continue
		case r.id.isBinlog():
			continue
		case r.same:
			if t.image == nil {
				continue
			}
		default:
			if r.id.space != last && !again {
				last = r.id.space
				p.files.modified(r.id, m.end)
			}
			if r.trims() && !again {
				p.trim(r.id.space, r.id.number)
				p.past.forgetFrom(r.id)
			}
			if r.kind == recInit || r.kind == recFree {
				p.makes(r.id)
			}
			if r.kind == recInit {
				p.files.inits(r.id)
			}
			if p.sealed && r.takesUndo() && !p.taken[r.id] && p.store.spaces[r.id.space] != nil {
				p.taken[r.id] = true
				p.late = append(p.late, r.id)
			}
			if t = p.target(r.id, m, again); t.image == nil {
				continue
			}
		}
		p.carried(&t, m, t.apply(*r))
	}
	if rs.err && p.malformed == 0 {
		p.malformed = m.end
	}
}

// carried notes that a record was applied.
func (p *player) carried(t *target, m *mtr, ok bool) {
	if !ok && p.malformed == 0 {
		p.malformed = m.end
	}
	if t.dirty && !t.listed {
		t.listed = true
		p.changed = append(p.changed, t.image)
	}
	if !t.skip {
		t.lsn, t.within = m.end, m.end
	}
}

// target returns the page that a record is about, without a page if it does
// not matter.
func (p *player) target(id pageID, m *mtr, again bool) target {
	watched := p.isWatched(id)
	if !watched && !again {
		return p.dictionaryTarget(id, m)
	}
	if !watched || again && !p.added[id] {
		return target{}
	}
	i := p.image(id)
	i.current = m.end
	i.met = i.met || i.base == m.end
	return target{image: i, skip: !i.fresh && !i.blind && i.lsn > m.start && i.within != m.end}
}
