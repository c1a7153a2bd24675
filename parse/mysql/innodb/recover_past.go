package innodb

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
)

// A log is written in a ring, so it still has much of what came before its
// checkpoint. No server looks at that, but it proves whether log and tablespaces are
// of one server and of one moment: a page has the LSN at which the last
// mini-transaction ended that changed it, and what ended before the checkpoint was
// in the files before (MariaDB storage/innobase/mtr/mtr0mtr.cc mtr_t::commit,
// log/log0log.cc log_checkpoint_low; MySQL log/log0chkp.cc log_compute_available_for_checkpoint_lsn).
// Every directory of the corpora that servers left behind keeps both rules.

const (
	// pastBytes is how much of the log before the checkpoint is looked at.
	pastBytes = 8 << 20
	// bytesPerChange is about the size of a small mini-transaction. It only sizes the list of changes.
	bytesPerChange = 16
	// maxWritten is how many pages of a tablespace are compared.
	maxWritten = 4
	// maxSkipped is how many bytes that begin nothing are tried one after the other.
	maxSkipped = 1 << 16
	// blockOverhead is the most that LSNs count between two mini-transactions: a trailer and a header.
	blockOverhead = 20
)

// overwritten is the LSN up to which the lap before the end of the log may be gone. A
// server writes whole blocks, and the rest of the last one is whatever its buffer held:
// earlier mini-transactions, whose checksums hold at any place (MariaDB
// storage/innobase/log/log0log.cc log_t::write_buf).
func (r *recovery) overwritten() uint64 {
	reach := r.Log.End + writtenBlock
	return reach - min(reach, r.ring.length)
}

// readPast reads the log before its checkpoint, and compares it with the LSNs of the
// pages that are watched.
func (r *recovery) readPast(ctx context.Context) error {
	p := r.player.past
	s := newPastScanner(r.ring, r.Log, r.windowMemory())
	if s == nil {
		return nil
	}
	if ok, err := s.sync(ctx, r.Log.Checkpoint); err != nil || !ok {
		return err
	}
	var lsns []uint64
	for _, i := range r.player.watched {
		if i != nil && !i.blind {
			lsns = append(lsns, i.base)
		}
	}
	slices.Sort(lsns)
	var read uint64 // the end of the last mini-transaction
	for begun := false; ; {
		m, ok, err := s.next()
		if err != nil || ok && m.end > r.Log.Checkpoint {
			return err
		}
		if !ok { // overwritten, or damaged where it does no harm any more
			if again, err := s.sync(ctx, r.Log.Checkpoint); err != nil || !again {
				if read+blockOverhead < r.Log.Checkpoint { // the rest may have freed any page
					p.forgetChanges()
				}
				return err
			}
			begun = false
			continue
		}
		if !begun { // of what was skipped nothing is known: it may have freed any page
			begun = true
			p.forgetChanges()
			p.changes, p.inside = slices.Grow(p.changes, int(min(r.Log.Checkpoint-m.start, pastBytes)/bytesPerChange)), nil
			known, _ := slices.BinarySearch(lsns, m.start)
			lsns = lsns[known:]
		}
		for ; len(lsns) > 0 && lsns[0] < m.end; lsns = lsns[1:] {
			if lsns[0] > m.start {
				p.inside = append(p.inside, lsns[0])
			}
		}
		r.Log.version.records.note(m, p)
		read = m.end
	}
}

// newPastScanner returns a scanner of what is looked at, nil if that is nothing.
func newPastScanner(g ring, l Log, buf []byte) pastScanner {
	lap := g.length - min(g.length, blockSize) // a scanner reads one lap from the start of a block, which has to include the checkpoint
	from := max(l.First, l.Checkpoint-min(l.Checkpoint, pastBytes, lap))
	if from < g.lsn && l.version.framing != numbered && g.lsn >= g.length {
		g.lsn -= g.length // the place of the lap before
	}
	from = max(from, g.lsn)
	if from >= l.Checkpoint {
		return nil
	}
	if l.version.framing == unframed {
		return newPhysScanner(g, l, from, buf)
	}
	return newBlockScanner(g, l, from, buf)
}

// A pastScanner can begin anywhere in a log.
type pastScanner interface {
	scanner
	// sync goes on to the next whole mini-transaction of this lap before an LSN, after
	// the place at which the log ended for next.
	sync(ctx context.Context, before uint64) (bool, error)
}

// sync implements pastScanner.
func (s *physScanner) sync(ctx context.Context, before uint64) (bool, error) {
	if s.synced == s.lsn && len(s.bytes()) > 0 {
		s.skip(1)
	}
	for skipped := 0; s.lsn < before && skipped < maxSkipped; {
		if len(s.bytes()) < maxMtr && s.lsn+uint64(len(s.bytes())) < s.limit {
			if err := ctx.Err(); err != nil {
				return false, err
			}
			if _, err := s.more(); err != nil {
				return false, err
			}
		}
		b := s.bytes()
		if len(b) == 0 {
			return false, nil
		}
		if b[0] <= 1 {
			s.skip(leading(b))
			continue
		}
		end := s.plausible(b)
		if end < 0 || !s.sumHolds(b, end) {
			s.skip(1)
			skipped++
			continue
		}
		if s.isOfLap(b[end], s.lsn+uint64(end)) {
			s.synced = s.lsn
			return true, nil
		}
		s.skip(end + 1 + s.nonce + 4) // of the next lap, which has overwritten this one
	}
	return false, nil
}

// sync implements pastScanner.
func (s *blockScanner) sync(ctx context.Context, before uint64) (bool, error) {
	if s.synced == s.raw.lsn && len(s.raw.bytes()) >= blockSize {
		s.raw.skip(blockSize)
	}
	for ; s.raw.lsn < before; s.raw.skip(blockSize) {
		if err := ctx.Err(); err != nil {
			return false, err
		}
		s.ended, s.epoch = false, 0
		if _, err := s.block(); err != nil {
			return false, err
		}
		if !s.ended {
			s.buf, s.at, s.resync = s.buf[:0], 0, true
			s.read, s.lsn, s.synced = s.raw.lsn, s.raw.lsn+blockHeader, s.raw.lsn
			return true, nil
		}
		if len(s.raw.bytes()) < blockSize {
			return false, nil
		}
	}
	return false, nil
}

// comparePast says what the past proves about the pages that hold the position, and
// keeps what it says about others.
func (r *recovery) comparePast() {
	p := r.player.past
	if p == nil {
		return
	}
	p.forgetUpTo(r.overwritten())
	ids := slices.SortedFunc(maps.Keys(r.player.watched), pageID.compare)
	last := p.lastChanges(r.player.isWatched)
	for _, id := range ids {
		i := r.player.watched[id]
		if i == nil || !i.initial {
			continue
		}
		span := parse.Span{File: i.file, Offset: i.at, Length: int64(len(i.bytes)), Field: pageField(id.number)}
		if slices.Contains(p.inside, i.base) {
			r.reason(LogForeign, span)
		}
		if i.base != 0 && i.base < last[id] {
			r.reason(PagesOlder, span)
		}
	}
	r.Written = p.newestPages()
	r.compareLater()
	maps.DeleteFunc(r.Written, func(space uint32, _ []PageLSN) bool { return r.store.spaces[space] != nil })
}

func newestFirst(a, b PageLSN) int {
	return -cmp.Or(cmp.Compare(a.LSN, b.LSN), cmp.Compare(a.Number, b.Number))
}

// compareLater looks at the files of the system tablespace after the first one, in
// which the position is: they may be of another time.
func (r *recovery) compareLater() {
	system := r.store.system
	if len(system.files) == 1 {
		return
	}
	head := make([]byte, offData)
	last := r.player.past.lastChanges(func(id pageID) bool { return id.space == 0 })
	for _, id := range slices.SortedFunc(maps.Keys(last), pageID.compare) {
		c := PageLSN{id.number, last[id]}
		f, at, ok := system.locate(id.number)
		if !ok || f.Name == system.files[0].Name || readFull(f, head, at) != nil {
			continue
		}
		span := parse.Span{File: f.Name, Offset: at, Length: int64(system.Physical), Field: pageField(c.Number)}
		switch h, _ := ParseHeader(head); {
		case h.LSN != 0 && h.LSN < c.LSN:
			r.reason(PagesOlder, span)
		case h.LSN > max(r.Log.End, r.Log.Checkpoint):
			r.reason(PageAhead, span)
		}
	}
}

// IsSound reports whether the file is a whole tablespace that begins with its header, and has no damaged or blank page in use.
func (r *Result) IsSound() bool {
	hasHeader := !r.Guessed && r.Pages > 0
	return hasHeader && r.Damaged == 0 && len(r.Damage) == 0 && len(r.Blank) == 0
}

// HasChanges reports whether the check has seen all these changes in the pages, so that Lacks need not read them.
func (r *Result) HasChanges(changes []PageLSN) bool {
	return !slices.ContainsFunc(changes, func(c PageLSN) bool { return c.Number >= uint32(len(r.FirstLSNs)) || r.FirstLSNs[c.Number] < c.LSN })
}

// Lacks reports whether the file of a tablespace lacks a change that it had once: it
// is older than the redo log. changes are of Recovery.Written.
func Lacks(f File, space uint32, changes []PageLSN) (at parse.Span, older bool, err error) {
	start := make([]byte, min(f.Size, fspHeaderEnd))
	if err := readFull(f, start, 0); err != nil {
		return at, false, fmt.Errorf("read %s: %w", f.Name, err)
	}
	first, _ := ReadSpace(start) // a damaged header may still tell the ID and the page size
	if first.ID != space || first.Physical == 0 {
		return at, false, nil
	}

	head := make([]byte, offData)
	for _, c := range changes {
		offset := int64(c.Number) * int64(first.Physical)
		if offset+int64(first.Physical) > f.Size {
			continue
		}
		if err := readFull(f, head, offset); err != nil {
			return at, false, fmt.Errorf("read %s: %w", f.Name, err)
		}
		if h, _ := ParseHeader(head); h.LSN != 0 && h.LSN < c.LSN {
			return parse.Span{File: f.Name, Offset: offset, Length: int64(first.Physical), Field: pageField(c.Number)}, true, nil
		}
	}
	return at, false, nil
}
