package innodb

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/undolog"
)

// More of an undo log's header (MariaDB storage/innobase/include/trx0undo.h).
const (
	undoActive   = 1
	undoLogStart = 18 // u16, offset of its first record
)

// Uncommitted returns how many transactions a recovery rolls back or leaves prepared.
func (s *Snapshot) Uncommitted() int { return len(s.uncommitted) }

// IsUncommitted reports whether a recovered server hides the changes of a transaction.
func (s *Snapshot) IsUncommitted(transaction uint64) bool { return s.uncommitted[transaction] }

// IsEmptied reports whether an uncommitted transaction loads rows into a table that was empty. It logs
// one undo record for all of them (row/row0uins.cc row_undo_ins, TRX_UNDO_EMPTY).
func (s *Snapshot) IsEmptied(tableID uint64) bool { return s.emptied[tableID] }

// UndoPage returns a page of the tablespace that holds a rollback segment of MariaDB.
func (s *Snapshot) UndoPage(segment int, number uint32) ([]byte, error) {
	if segment >= len(s.segments) {
		return nil, errors.New("its rollback segment does not exist")
	}
	return s.page(pageID{s.segments[segment].space, number})
}

func (s *Snapshot) page(id pageID) ([]byte, error) {
	space := s.spaces[id.space]
	if space == nil {
		return nil, fmt.Errorf("undo tablespace %d is missing", id.space)
	}
	page := make([]byte, space.Physical)
	if err := space.Read(id.number, page); err != nil {
		return nil, fmt.Errorf("page %d of %s: %w", id.number, space.Name(), err)
	}
	return page, nil
}

// findUncommitted reads the state of every undo log (trx/trx0undo.cc trx_undo_mem_create_at_db_start).
func (s *Snapshot) findUncommitted(r *recovery) {
	s.uncommitted, s.emptied = map[uint64]bool{}, map[uint64]bool{}
	_, firstError := s.page(trxSysID)
	note := func(err error) {
		if firstError == nil {
			firstError = err
		}
	}
	seen := map[pageID]bool{}
	for _, segment := range s.segments {
		if segment.number == noPage {
			continue
		}
		header, err := s.page(segment)
		note(err)
		for _, number := range undoPages(header) {
			note(s.readUndoLog(r, pageID{segment.space, number}, seen))
		}
	}
	if firstError != nil {
		s.Doubts = append(s.Doubts, fmt.Sprintf("the undo logs are not all readable, so rows may have uncommitted changes (%s)", firstError))
	}
}

func (s *Snapshot) readUndoLog(r *recovery, id pageID, seen map[pageID]bool) error {
	page, err := s.page(id)
	if err != nil {
		return err
	}
	isPrepared := undoIsPrepared(page)
	if !isPrepared && binary.BigEndian.Uint16(page[undoState:]) != undoActive {
		return nil
	}
	header := int(binary.BigEndian.Uint16(page[undoLast:]))
	if header < undoSegEnd || header+undoXIDEnd > len(page) {
		return fmt.Errorf("undo page %d is malformed", id.number)
	}
	if isPrepared && s.commits(r, page, header) {
		return nil
	}
	s.uncommitted[binary.BigEndian.Uint64(page[header:])] = true
	for at := int(binary.BigEndian.Uint16(page[header+undoLogStart:])); !seen[id]; at = undoPageHead {
		seen[id] = true
		for _, table := range undolog.EmptiedTables(page, at, int(binary.BigEndian.Uint16(page[undoPageFree:]))) {
			s.emptied[table] = true
		}
		if id.number = binary.BigEndian.Uint32(page[undoPageNode+6:]); id.number == noPage {
			break
		}
		if page, err = s.page(id); err != nil {
			return err
		}
	}
	return nil
}

// commits reports whether a start commits a prepared transaction. One of XA PREPARE stays prepared.
func (s *Snapshot) commits(r *recovery, page []byte, header int) bool {
	isCommitted, isKnown := false, true
	if position, _, ok := preparedXID(page); ok {
		isCommitted = slices.ContainsFunc(r.Prepared, func(p Prepared) bool { return p.Committed && p.Seqno == position.Seqno })
		isKnown = !slices.ContainsFunc(r.Reasons, func(x Reason) bool { return x.Cause == PreparedUnknown })
	} else if number, ok := ownNumber(page[header+undoXID+xidData:]); ok && r.options.Resolve != nil {
		// Without Galera, the binary log has the server's own number where it would have the seqno.
		committed, known := r.options.Resolve(LogPosition{}, []Prepared{{Position: Position{Seqno: int64(number)}}})
		isCommitted, isKnown = known && committed[0], known
	}
	const doubt = "prepared transactions are left out, because the binary log that decides them cannot be read"
	if !isKnown && !slices.Contains(s.Doubts, doubt) {
		s.Doubts = append(s.Doubts, doubt)
	}
	return isCommitted
}
