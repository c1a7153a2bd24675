package innodb

import (
	"encoding/binary"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
)

// The most pages that are kept: what a sound log names is far below.
const (
	maxWatched = 1 << 18 // names
	maxImages  = 4096    // pages in memory
)

// pages holds the few pages that the position depends on, and applies what
// the log does to them: TRX_SYS, the headers of the rollback segments, and the
// first pages of undo logs. Which they are may change with the log; a page that
// becomes one of them is made again by the mini-transaction that names it, which
// is why only that one has to be looked at again.
type pages struct {
	store   *storage
	watched map[pageID]*image // nil: not in memory yet
	filter  pageFilter        // of the watched pages
	rsegs   []pageID          // the headers of the rollback segments; a number may be noPage
	listed  []pageID          // those that undo tablespaces of MySQL list themselves
	added   map[pageID]bool   // since the records of this mini-transaction began
	changed []*image          // with other slots than before
	images  int
	lost    bool // more pages than can be kept
	damage  map[pageID]parse.Damage
	err     error

	sealed bool            // headers of rollback segments are encrypted, so that their slots are not known
	taken  map[pageID]bool // pages that transactions took for undo logs meanwhile
	late   []pageID        // those that are not watched yet
}

var trxSysID = pageID{0, trxSysPage}

func newPages(s *storage) (*pages, error) {
	p := &pages{store: s, watched: map[pageID]*image{}, added: map[pageID]bool{}, damage: map[pageID]parse.Damage{}, taken: map[pageID]bool{}}
	if err := p.list(); err != nil {
		return nil, err
	}
	p.watch(trxSysID)
	p.slotsChanged(p.image(trxSysID))
	for id, i := range p.watched {
		if i != nil {
			p.sealed = p.sealed || i.sealed
			i.initial = id == trxSysID || !i.blind && PageType(binary.BigEndian.Uint16(i.bytes[offType:])) == TypeSystem
		}
	}
	return p, p.err
}

// list reads which rollback segments the undo tablespaces of MySQL 8 have.
func (p *pages) list() error {
	page := make([]byte, p.store.pageSize)
	for _, id := range slices.Sorted(maps.Keys(p.store.spaces)) {
		t := p.store.spaces[id]
		if _, _, err := t.read(rsegArrayPage, page); err != nil {
			return err
		}
		if v := t.Check(page, rsegArrayPage); id != 0 && v.Good() && v.Header.Type == TypeMySQLRsegArray {
			for i := range rsegCount {
				p.listed = append(p.listed, pageID{id, binary.BigEndian.Uint32(page[rsegArraySlots+4*i:])})
			}
		}
	}
	slices.SortFunc(p.listed, pageID.compare)
	return nil
}

func (p *pages) watch(id pageID) {
	if _, ok := p.watched[id]; ok || id.number == noPage {
		return
	}
	if len(p.watched) >= maxWatched {
		p.prune()
		if len(p.watched) >= maxWatched {
			p.lost = true
			return
		}
	}
	p.watched[id] = nil
	p.filter.add(id)
	p.added[id] = true
}

// isWatched reports whether the records of a page matter.
func (p *pages) isWatched(id pageID) bool {
	if !p.filter.mayHave(id) {
		return false
	}
	_, ok := p.watched[id]
	return ok
}

// image returns a watched page, which is read when it is needed for the first
// time.
func (p *pages) image(id pageID) *image {
	if i := p.watched[id]; i != nil {
		return i
	}
	if p.images >= maxImages {
		p.prune()
		p.lost = p.lost || p.images >= maxImages
	}
	i := p.peek(id)
	if _, ok := p.watched[id]; ok && i != nil && p.images < maxImages {
		p.watched[id] = i
		p.images++
	}
	return i
}

// peek reads a page without keeping it.
func (p *pages) peek(id pageID) *image {
	if i := p.watched[id]; i != nil {
		return i
	}
	i, damage, err := p.store.load(id)
	if err != nil {
		p.err = err
		return &image{id: id, bytes: make([]byte, p.store.pageSize), blind: true}
	}
	if damage != nil {
		p.damage[id] = *damage
	}
	return i
}

// has reports whether there is such a page, in memory or in a file.
func (p *pages) has(id pageID) bool {
	if p.watched[id] != nil {
		return true
	}
	t := p.store.spaces[id.space]
	if t == nil {
		return false
	}
	_, _, ok := t.locate(id.number)
	return ok
}

// slotsChanged goes through the slots of TRX_SYS or of a rollback segment and
// watches what they name.
func (p *pages) slotsChanged(i *image) {
	i.slots, i.dirty, i.listed = true, false, false
	if i.id != trxSysID {
		if i.blind {
			return
		}
		for _, n := range undoPages(i.bytes) {
			p.watch(pageID{i.id.space, n})
		}
		return
	}
	p.rsegs = append(rsegPages(i.bytes), p.listed...)
	for n, id := range p.rsegs {
		if id.number == noPage {
			continue
		}
		if i.blind && !p.looksLikeSegment(id) {
			p.rsegs[n].number = noPage
			continue
		}
		p.watch(id)
		if seg := p.image(id); !seg.slots {
			p.slotsChanged(seg)
		}
	}
}

// looksLikeSegment reports whether a page that a damaged TRX_SYS names may be
// the header of a rollback segment.
func (p *pages) looksLikeSegment(id pageID) bool {
	if id.number == 0 || !p.has(id) {
		return false
	}
	i := p.peek(id)
	return !i.blind && PageType(binary.BigEndian.Uint16(i.bytes[offType:])) == TypeSystem
}

// prune forgets pages that no slot names any more.
func (p *pages) prune() {
	keep := maps.Clone(p.taken)
	keep[trxSysID] = true
	for _, id := range p.rsegs {
		keep[id] = true
		if i := p.watched[id]; i != nil && !i.blind {
			for _, n := range undoPages(i.bytes) {
				keep[pageID{id.space, n}] = true
			}
		}
	}
	p.images = 0
	for id, i := range p.watched {
		if !keep[id] {
			delete(p.watched, id)
			continue
		}
		if i != nil {
			p.images++
		}
	}
}

// trim forgets what is known of an undo tablespace that the log cuts short
// (TRIM_PAGES): everything in it is made again.
func (p *pages) trim(space, from uint32) {
	for id, i := range p.watched {
		if i != nil && id.space == space && (space != 0 || id.number >= from) {
			i.blind = true
			clear(i.bytes)
		}
	}
}

// settle is called after each mini-transaction; it reports whether its
// records have to be looked at again for pages that are watched since.
func (p *pages) settle() bool {
	if len(p.changed)+len(p.late) == 0 {
		return false
	}
	clear(p.added)
	for _, id := range p.late {
		p.watch(id)
	}
	p.late = p.late[:0]
	changed := p.changed
	p.changed = p.changed[:0]
	for _, i := range changed {
		p.slotsChanged(i)
	}
	return len(p.added) > 0
}
