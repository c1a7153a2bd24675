package innodb

import (
	"bytes"
	"encoding/binary"
)

// Commits are what the pages of MariaDB say about the binary log. Each rollback segment keeps the end of its last logged transaction
// (MariaDB/server storage/innobase/trx/trx0rseg.cc trx_rseg_update_binlog_offset). Nothing erases those, so any of them may be from
// before RESET MASTER, or from the donor of an SST.
type Commits struct {
	Marks []CommitMark
	// Last is the newest of them. Only the redo log orders them, so it is zero if that writes none.
	Last CommitMark
	// WritesSeqnos says that the redo log has a commit of a Galera node.
	WritesSeqnos bool

	// Committing counts the transactions that the server itself has prepared, without Galera. XA counts those of XA PREPARE.
	Committing, XA int
}

// A CommitMark is the end of a transaction in the binary log.
type CommitMark struct {
	LogPosition
	// Seqno is that of its rollback segment, 0 if there is none. In Commits.Last, it is 0 unless the same commit has written it.
	Seqno uint64
}

// noteCommit looks at a write of the redo log, even one that the page has already.
func (p *image) noteCommit(at, n int) {
	const numberSize, nameSize = 8, 512
	overlaps := func(field int) bool { return at < field+numberSize && at+n > field }

	xid := rsegXID(len(p.bytes))
	if overlaps(xid - nameSize - numberSize) {
		p.loggedAt = p.current
	}
	if overlaps(xid + xidSeqno) {
		p.orderedAt = p.current
	}
}

// readCommits takes the marks out of the rollback segments.
func (r *recovery) readCommits() {
	c := &r.Commits
	var newest uint64
	for _, id := range r.player.pages.rsegs {
		if id.number == noPage {
			continue
		}
		i := r.player.pages.image(id)
		if i.blind || binary.BigEndian.Uint32(i.bytes[rsegFormat:]) != 0 {
			continue
		}

		mark := CommitMark{LogPosition: rsegBinlog(i.bytes)}
		if p, ok := rsegPosition(i.bytes); ok && p.Seqno > 0 {
			mark.Seqno = uint64(p.Seqno)
			c.WritesSeqnos = c.WritesSeqnos || i.orderedAt > 0
		}
		if mark.File != "" {
			c.Marks = append(c.Marks, mark)
		}

		if i.loggedAt > newest {
			newest, c.Last = i.loggedAt, mark
			if i.orderedAt != i.loggedAt {
				c.Last.Seqno = 0
			}
		}
	}
}

// countPrepared takes the first page of the undo log of a prepared transaction that is not Galera's.
func (c *Commits) countPrepared(page []byte, xid int) {
	switch {
	case xid < undoSegEnd || xid+xidEnd > len(page):
	case bytes.HasPrefix(page[xid+xidData:], []byte(mysqlXID)):
		c.Committing++
	default:
		c.XA++
	}
}
