package innodb

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
)

// rsegPosition reads the XID of a rollback segment header page.
func rsegPosition(page []byte) (Position, bool) {
	if binary.BigEndian.Uint32(page[rsegFormat:]) != 0 {
		return undefined(), false // from before MariaDB 10.3.5, or of MySQL
	}
	return parseXID(page[rsegXID(len(page)):])
}

// judge takes the position out of the pages as the log left them (MariaDB
// storage/innobase/trx/trx0rseg.cc trx_rseg_array_init).
func (r *recovery) judge() {
	pages := r.player.pages
	sys := pages.image(trxSysID)
	r.look(sys)
	if p, at, ok := trxSysXID(sys.bytes); ok && !sys.blind {
		r.offer(p, sys, at)
	}
	var blind []*image
	hasPosition := map[uint32]bool{} // by tablespace; an unreadable page may have one
	for _, id := range pages.rsegs {
		if id.number == noPage {
			continue
		}
		i := pages.image(id)
		r.look(i)
		_, stored := rsegPosition(i.bytes)
		hasPosition[id.space] = hasPosition[id.space] || stored || i.blind
		if i.blind {
			blind = append(blind, i)
			continue
		}
		if p, ok := rsegPosition(i.bytes); ok {
			r.offer(p, i, rsegXID(len(i.bytes)))
			r.newest = max(r.newest, i.marked)
		}
	}
	inSegments := slices.Contains(slices.Collect(maps.Values(hasPosition)), true) // MySQL keeps it in TRX_SYS
	for space, has := range hasPosition {
		r.UndoErased = r.UndoErased || space != 0 && !has && inSegments
	}
	r.logged(blind)
	r.comparePast()
	r.Settled = r.Position
	r.readCommits()
	r.undoLogs()
	if pages.lost {
		r.reason(TooManyUndoPages, parse.Span{File: r.files.System[0].Name})
	}
	r.Bound = Exact
	if len(r.Reasons) > 0 {
		r.Bound = AtLeast
		if r.Position.IsUndefined() {
			r.Bound = None
		}
	}
}

// stored returns the position that the pages hold as they are in the files.
func (r *recovery) stored() Position {
	pages := r.player.pages
	best, _, _ := trxSysXID(pages.image(trxSysID).bytes)
	for _, id := range pages.rsegs {
		if id.number == noPage {
			continue
		}
		if i := pages.image(id); !i.blind {
			if p, ok := rsegPosition(i.bytes); ok && p.Seqno > best.Seqno {
				best = p
			}
		}
	}
	return best
}

// mayBeOnlyInLog reports whether a page of undo log was never written, and a redo log that cannot be applied here may create it.
// The header of a rollback segment can reach the disk before the new page that it names (seen after a power cut of MariaDB 11.8).
func (r *recovery) mayBeOnlyInLog(i *image) bool {
	_, isDamaged := r.player.damage[i.id]
	isUnapplied := func(x Reason) bool { return x.Cause == LogEncrypted || x.Cause == LogNotApplied }
	return !i.slots && !isDamaged && slices.ContainsFunc(r.Reasons, isUnapplied)
}

// look notes how a page came about.
func (r *recovery) look(i *image) {
	span := parse.Span{File: i.file, Offset: i.at, Length: int64(len(i.bytes)), Field: pageField(i.id.number)}
	if i.from == FromDoublewrite && !i.fresh {
		r.Mended++
	}
	end := r.Log.End
	switch {
	case i.blind && r.store.spaces[i.id.space] == nil:
		r.reason(SpaceMissing, parse.Span{Field: pageField(i.id.number)})
		name := fmt.Sprintf("undo%03d", i.id.space-r.undoStart+1)
		r.refuse(name, "InnoDB: Failed to open the undo tablespace "+name)
		r.lacksUndo(i.id.space)
	case i.sealed && i.blind: // see logged
	case i.blind && r.mayBeOnlyInLog(i):
	case i.blind:
		r.reason(PageUnreadable, span)
		d, damaged := r.player.damage[i.id]
		if damaged && len(r.Damage) < MaxDamage {
			r.Damage = append(r.Damage, d)
		}
		switch {
		case i.touched:
			r.refuse(i.file, fmt.Sprintf("InnoDB: Unable to apply log to corrupted page %d in file ./%s", i.id.number, r.shownName(i)))
		case damaged:
			r.refuse(i.file, fmt.Sprintf("InnoDB: Failed to read page %d from file './%s': Page read from tablespace is corrupted.", i.id.number, r.shownName(i)))
		}
	case end != 0 && i.lsn > end:
		r.reason(PageAhead, span)
		if slices.Contains([]Format{Format108, Format11Encrypted, FormatArchive}, r.Log.Format) { // older releases say it and go on
			r.refuse(i.file, fmt.Sprintf("InnoDB: Page [page id: space=%d, page number=%d] log sequence number %d is in the future! Current system log sequence number %d.",
				i.id.space, i.id.number, i.lsn, end))
		}
	case end != 0 && !r.player.opaque && !r.Log.Clean && r.unexplained(i):
		r.reason(LogForeign, span)
	}
}

// lacksUndo notes that an undo tablespace is not there. They are numbered like their
// tablespaces, from some number on.
func (r *recovery) lacksUndo(space uint32) {
	before := uint32(0)
	for _, id := range slices.Sorted(maps.Keys(r.store.spaces)) {
		if n, ok := undoNumber(r.store.spaces[id].files[0].Name); ok && id > uint32(n) {
			before = id - uint32(n)
		}
	}
	if name := fmt.Sprintf("undo%03d", space-before); space > before && space-before <= rsegCount && !slices.Contains(r.Absent, name) {
		r.Absent = append(r.Absent, name)
	}
}

// unexplained reports whether a page with rollback slots was written after the
// checkpoint, and no record of the log is about it.
func (r *recovery) unexplained(i *image) bool {
	return i.slots && i.initial && i.base > r.Log.Checkpoint && !i.met
}

// offer takes a position if it is further than those before.
func (r *recovery) offer(p Position, i *image, at int) {
	if p.Seqno <= r.Position.Seqno {
		return
	}
	r.Position, r.From = p, i.from
	if i.touched {
		r.From = FromRedo
	}
	if i.id != trxSysID && !i.blind {
		r.last = rsegBinlog(i.bytes)
	}
	file, offset := i.file, i.at
	if t := r.store.spaces[i.id.space]; t != nil {
		f, page, _ := t.locate(i.id.number)
		file, offset = f.Name, page
	}
	r.At = parse.Span{File: file, Offset: offset + int64(at), Length: xidEnd, Field: pageField(i.id.number) + ".wsrep-xid"}
}

// undoLogs looks for prepared transactions.
func (r *recovery) undoLogs() {
	pages := r.player.pages
	undo := maps.Clone(pages.taken)
	segmentOf := map[pageID]pageID{}
	for _, rseg := range pages.rsegs {
		if rseg.number == noPage {
			continue
		}
		i := pages.image(rseg)
		if i.blind {
			continue
		}
		for _, n := range undoPages(i.bytes) {
			undo[pageID{rseg.space, n}], segmentOf[pageID{rseg.space, n}] = true, rseg
		}
	}

	lastInSegment := map[pageID]int{} // an index of r.Prepared
	for _, id := range slices.SortedFunc(maps.Keys(undo), pageID.compare) {
		if !pages.has(id) {
			continue
		}
		u := pages.peek(id)
		taken := pages.taken[id] // after the checkpoint, so that the file does not matter
		if !taken {
			r.look(u)
		}
		if u.blind && !u.sealed && !taken || !undoIsPrepared(u.bytes) {
			continue
		}
		p, at, ok := preparedXID(u.bytes)
		span := parse.Span{File: u.file, Offset: u.at + int64(at), Length: xidEnd, Field: pageField(id.number) + ".undo.xid"}
		if ok {
			prepared := Prepared{Position: p, At: span}
			if segment, isListed := segmentOf[id]; isListed {
				if other, isShared := lastInSegment[segment]; isShared {
					prepared.SharesSegment, r.Prepared[other].SharesSegment = true, true
				}
				lastInSegment[segment] = len(r.Prepared)
			}
			r.Prepared = append(r.Prepared, prepared)
		} else if u.blind && bytes.Contains(u.bytes, []byte(xidPrefix)) {
			r.reason(PreparedUnknown, span)
		} else if !u.blind {
			r.Commits.countPrepared(u.bytes, at)
		}
	}
	if len(r.Prepared) == 0 {
		return
	}
	slices.SortStableFunc(r.Prepared, func(a, b Prepared) int { return cmp.Compare(a.Seqno, b.Seqno) })
	var committed []bool
	known := false
	if r.options.Resolve != nil {
		committed, known = r.options.Resolve(r.last, slices.Clone(r.Prepared))
	}
	if !known || len(committed) != len(r.Prepared) {
		r.reason(PreparedUnknown, r.Prepared[0].At)
		return
	}
	// The highest commit is the position of the data. --wsrep-recover can print a lower one: it commits in
	// the order of a hash table (MariaDB sql/handler.cc ha_recover_complete), and a rollback segment
	// keeps the position of its last commit.
	for i := range r.Prepared {
		p := &r.Prepared[i]
		if p.Committed = committed[i]; p.Committed && p.Seqno > r.Position.Seqno {
			r.Position, r.From, r.At = p.Position, FromUndo, p.At
		}
	}
}

// Continuation tells which prepared transactions a server commits that has no
// binary log: those that continue the history at seqno without a gap and have a
// server GTID (MariaDB sql/handler.cc xarecover_handlerton). prepared is in the
// order of seqnos, as Options.Resolve gets it.
func Continuation(seqno int64, prepared []Prepared) []bool {
	out := make([]bool, len(prepared))
	for i, p := range prepared {
		if p.Seqno != seqno+1 {
			break
		}
		seqno = p.Seqno
		out[i] = !p.GTID.IsZero()
	}
	return out
}

// lookBeyond looks for records after the end of the log, and how far they go.
func (r *recovery) lookBeyond(ctx context.Context) error {
	s := r.scan
	found, err := s.beyond(ctx)
	if err != nil || !found {
		return err
	}
	p := r.player
	p.made = nil // a start does not come here
	for _, i := range p.watched {
		if i != nil {
			i.known = 0
		}
	}
	b := &Beyond{Seqno: -1}
	for n := 0; ; n++ {
		if n&0xfff == 0 {
			if err := ctx.Err(); err != nil {
				return err
			}
		}
		m, ok, err := s.next()
		if err != nil {
			return err
		}
		if !ok {
			break
		}
		if b.Mtrs == 0 {
			b.First = m.start
		}
		b.Mtrs++
		b.Last = m.end
		p.play(m)
	}
	if b.Mtrs == 0 {
		return nil
	}
	for _, id := range p.rsegs {
		if i := p.watched[id]; i != nil && i.known&knownSeqno == knownSeqno {
			b.Seqno = max(b.Seqno, xidPosition(i.bytes[rsegXID(len(i.bytes)):]).Seqno)
		}
	}
	r.Recovery.Beyond = b
	r.reason(LogDamaged, r.logSpan(r.Log.End))
	r.Bound = min(r.Bound, AtLeast)
	return p.err
}
