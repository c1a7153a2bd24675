package innodb

import (
	"bytes"
	"encoding/binary"
	"io"
	"io/fs"
)

// The TRX_SYS page is trxSysPage of the system tablespace (MariaDB
// storage/innobase/include/trx0sys.h).
const (
	trxSysSlots  = offData + 18 // 128 slots of 8 bytes: u32 space id, u32 page number
	rsegCount    = 128
	noPage       = 0xffffffff
	wsrepMagic   = 0x77737265
	trxSysXIDEnd = 4 + xidEnd
)

// rsegPages returns the rollback segments that a TRX_SYS page names; a slot
// that is not in use has the page number noPage.
func rsegPages(page []byte) (out []pageID) {
	for i := range rsegCount {
		b := page[trxSysSlots+8*i:]
		out = append(out, pageID{binary.BigEndian.Uint32(b), binary.BigEndian.Uint32(b[4:])})
	}
	return out
}

// Page rsegArrayPage of an undo tablespace of MySQL 8 (MySQL
// storage/innobase/include/trx0rseg.h).
const (
	rsegArrayPage  = 3
	rsegArraySlots = offData + 18 // 128 slots: u32 page number
)

// trxSysXID reads the XID that MySQL, and MariaDB before 10.3, keep in the
// TRX_SYS page. Its place is relative to the end of the page; with small pages
// the two servers differ (MariaDB 10.2 storage/innobase/include/trx0sys.h
// TRX_SYS_WSREP_XID_INFO, percona/percona-xtradb-cluster the same file).
func trxSysXID(page []byte) (p Position, offset int, ok bool) {
	for _, at := range []int{offData + len(page) - 3500, offData + max(len(page)-3500, 1596)} {
		if b := page[at:]; len(b) >= trxSysXIDEnd && binary.BigEndian.Uint32(b) == wsrepMagic {
			if p, ok := parseXID(b[4:]); ok {
				return p, at, true
			}
		}
	}
	return undefined(), 0, false
}

// InGroup reports whether a system tablespace holds the position of a node of a
// Galera cluster in its TRX_SYS page, whatever the size of its pages.
func InGroup(fsys fs.FS, name string) bool {
	head := systemHead(fsys, name)
	for size := 4096; 6*size <= len(head); size *= 2 {
		if p, _, ok := trxSysXID(head[5*size : 6*size]); ok && !p.UUID.IsZero() {
			return true
		}
	}
	return false
}

// Running reports whether a system tablespace was written to after the server
// last noted in it that it shut down: the server crashed, or the file was copied
// while it ran. It compares the LSN of the TRX_SYS page, which is among the first
// that change, with the flush LSN in page 0.
func Running(fsys fs.FS, name string) bool {
	head := systemHead(fsys, name)
	s, ok := ReadSpace(head)
	if at := trxSysPage * s.Physical; ok && at < len(head) {
		h, ok := ParseHeader(head[at:])
		return ok && h.Type == TypeTrxSys && h.LSN > binary.BigEndian.Uint64(head[offKeyVersion:])
	}
	return false
}

// systemHead reads a system tablespace up to its TRX_SYS page, whatever the size
// of its pages; nil if that fails.
func systemHead(fsys fs.FS, name string) []byte {
	in, err := fsys.Open(name)
	if err != nil {
		return nil
	}
	defer in.Close()
	head, err := io.ReadAll(io.LimitReader(in, (trxSysPage+1)*MaxPageSize))
	if err != nil {
		return nil
	}
	return head
}

// A rollback segment header page (MariaDB
// storage/innobase/include/trx0rseg.h).
const (
	rsegFormat = offData      // u32; 0 since 10.3.5, before that the maximum size
	rsegSlots  = offData + 34 // a u32 for each undo log: its first page
)

// rsegXID returns the offset of the XID in a rollback segment header page:
// after the slots, the greatest transaction number, and offset and name of
// the binary log.
func rsegXID(pageSize int) int { return rsegSlots + 4*(pageSize/16) + 8 + 8 + 512 }

// rsegBinlog returns where the last transaction of a rollback segment ends in
// the binary log.
func rsegBinlog(page []byte) LogPosition {
	at := rsegXID(len(page))
	return LogPosition{text(page[at-512 : at]), binary.BigEndian.Uint64(page[at-520:])}
}

// undoPages returns the first pages of the undo logs of a rollback segment.
func undoPages(page []byte) (out []uint32) {
	for i, count := 0, len(page)/16; i < count; i++ {
		slots := page[rsegSlots+4*i : rsegSlots+4*count]
		if n := binary.BigEndian.Uint32(slots); n != noPage {
			out = append(out, n)
		} else if bytes.Equal(slots[4:], slots[:len(slots)-4]) {
			break // all further slots are free too
		}
	}
	return out
}

// The header of an undo segment and that of an undo log (trx0undo.h).
const (
	undoState     = undoSegHead     // u16
	undoLast      = undoSegHead + 2 // u16, offset of the header of the last undo log
	undoPrepared  = 5               // MySQL since 8.0.29 also has 6 and 7
	undoXIDExists = 20              // u8
	undoXID       = 46
	undoXIDEnd    = undoXID + xidEnd
)

// undoIsPrepared reports whether the last undo log of the segment belongs to a
// prepared transaction.
func undoIsPrepared(page []byte) bool {
	state := binary.BigEndian.Uint16(page[undoState:])
	return state >= undoPrepared && state <= undoPrepared+2
}

// preparedXID reads the wsrep XID of a prepared transaction from the first page
// of its undo segment, and returns its offset; ok is false if the transaction
// has none.
func preparedXID(page []byte) (p Position, offset int, ok bool) {
	h := int(binary.BigEndian.Uint16(page[undoLast:]))
	if h == 0 { // the log wrote the page, but not all of it
		h = bytes.LastIndex(page, []byte(xidPrefix)) - xidData - undoXID
	}
	if h < undoSegEnd || h+undoXIDEnd > len(page)-trailerSize {
		return undefined(), h, false
	}
	if page[h+undoXIDExists] == 0 {
		return undefined(), h, false
	}
	p, ok = parseXID(page[h+undoXID : h+undoXIDEnd])
	return p, h + undoXID, ok
}
