package innodb

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/parse/galera"
)

// A Transaction is one that the binary log of a MySQL server has too, under its
// number. It is prepared in InnoDB before the binary log has it, and ends there
// afterwards.
type Transaction struct {
	Number uint64 `json:"number"`
	Ended  bool   `json:"ended,omitempty"` // and is not only prepared
}

// Transactions collects the newest transactions of a redo log, in the order in
// which they were prepared.
type Transactions struct {
	Newest []Transaction
	last   map[pageID]uint64 // the newest in each undo segment
}

// maxTransactions is how many are kept; no server prepares as many at once.
const maxTransactions = 1024

// mysqlXID is how a server begins the identifier of such a transaction; the
// numbers of the server and of the transaction follow, low byte first (MySQL
// sql/xa.h MYSQL_XID_PREFIX, xid_t::set).
const mysqlXID = "MySQLXid"

// ownNumber reads the number of a transaction from its identifier.
func ownNumber(b []byte) (number uint64, ok bool) {
	const at = len(mysqlXID) + 8
	if len(b) < at+8 || string(b[:len(mysqlXID)]) != mysqlXID {
		return 0, false
	}
	return binary.LittleEndian.Uint64(b[at:]), true
}

// Add takes the records of the next mini-transaction.
func (t *Transactions) Add(records []byte) {
	if t.last == nil {
		t.last = map[pageID]uint64{}
	}
	Changes(records, func(c Change) {
		id := pageID{c.Space, c.Page}
		if number, ok := ownNumber(c.Data); ok { // trx/trx0undo.cc trx_undo_set_state_at_prepare
			t.last[id] = number
			if len(t.Newest) == 2*maxTransactions {
				t.Newest = slices.Clone(t.Newest[maxTransactions:])
			}
			t.Newest = append(t.Newest, Transaction{Number: number})
			return
		}
		const active = 1 // the states between this one and undoPrepared are of transactions that ended
		number, ok := t.last[id]
		if !ok || c.At != undoState || len(c.Data) != 2 {
			return
		}
		state := binary.BigEndian.Uint16(c.Data)
		for i := len(t.Newest) - 1; i >= 0 && active < state && state < undoPrepared; i-- {
			if t.Newest[i].Number == number {
				t.Newest[i].Ended = true
				break
			}
		}
	})
}

// InUndo reports whether an undo tablespace still names a transaction.
func InUndo(in io.Reader, number uint64) (bool, error) {
	want := binary.LittleEndian.AppendUint64(nil, number)
	page := make([]byte, 16<<10)
	for {
		if _, err := io.ReadFull(in, page); err == io.EOF || err == io.ErrUnexpectedEOF {
			return false, nil
		} else if err != nil {
			return false, err
		}
		for rest := page; ; rest = rest[len(mysqlXID):] {
			i := bytes.Index(rest, []byte(mysqlXID))
			if i < 0 {
				break
			}
			rest = rest[i:]
			if _, ok := ownNumber(rest); ok && bytes.Equal(rest[len(mysqlXID)+8:][:8], want) {
				return true, nil
			}
		}
	}
}

// A ServerGTID is the MariaDB GTID that wsrep_gtid_mode keeps beside the
// seqno. Without that mode all three numbers are zero.
type ServerGTID struct {
	Domain, Server uint32
	Seq            uint64
}

// IsZero reports whether no GTID was stored.
func (g ServerGTID) IsZero() bool { return g == ServerGTID{} }

// String renders g as domain-server-sequence. The server prints the first two
// as signed numbers (sql/wsrep_mysqld.cc wsrep_recover).
func (g ServerGTID) String() string {
	return fmt.Sprintf("%d-%d-%d", int32(g.Domain), int32(g.Server), g.Seq)
}

// A Position is a place in the history of a group.
type Position struct {
	UUID  galera.UUID // of the group
	Seqno int64
	GTID  ServerGTID
}

// undefined is what a server without a position prints.
func undefined() Position { return Position{Seqno: -1} }

// IsUndefined reports whether p says nothing.
func (p Position) IsUndefined() bool { return p.UUID.IsZero() && p.Seqno == -1 }

// String renders p as mariadbd --wsrep-recover does with wsrep_gtid_mode=OFF.
func (p Position) String() string { return fmt.Sprintf("%s:%d", p.UUID, p.Seqno) }

// WithGTID renders p as mariadbd --wsrep-recover does with wsrep_gtid_mode=ON.
func (p Position) WithGTID() string { return p.String() + "," + p.GTID.String() }

// The fields of an XID as InnoDB stores it, and of the data of a wsrep XID
// (MariaDB sql/wsrep_xid.cc). The numbers in front are big-endian, those in
// the data little-endian.
const (
	xidFormat  = 0  // u32
	xidGTRID   = 4  // u32, length of the global part
	xidBQUAL   = 8  // u32, length of the branch part
	xidData    = 12 // 128 bytes
	xidUUID    = xidData + 8
	xidSeqno   = xidData + 24
	xidGTID    = xidData + 32
	xidEnd     = xidData + 128
	xidVersion = xidData + 7
	xidPrefix  = "WSREPXi"
)

// parseXID reads a stored XID of xidEnd bytes. ok is false for any XID that is
// not one of wsrep (sql/wsrep_xid.cc wsrep_is_wsrep_xid).
func parseXID(b []byte) (p Position, ok bool) {
	if len(b) < xidEnd || binary.BigEndian.Uint32(b[xidFormat:]) != 1 || binary.BigEndian.Uint32(b[xidBQUAL:]) != 0 ||
		string(b[xidData:xidVersion]) != xidPrefix {
		return undefined(), false
	}
	length := binary.BigEndian.Uint32(b[xidGTRID:])
	switch version := b[xidVersion]; {
	case (version == 'd' || version == 'e') && length == 32:
		p = xidPosition(b)
		p.GTID = ServerGTID{}
		return p, true
	case version == 'f' && length == 48:
		return xidPosition(b), true
	}
	return undefined(), false
}

// xidPosition reads the data of a stored XID, whatever is before it.
func xidPosition(b []byte) (p Position) {
	copy(p.UUID[:], b[xidUUID:])
	p.Seqno = int64(binary.LittleEndian.Uint64(b[xidSeqno:]))
	p.GTID = ServerGTID{
		Domain: binary.LittleEndian.Uint32(b[xidGTID:]),
		Server: binary.LittleEndian.Uint32(b[xidGTID+4:]),
		Seq:    binary.LittleEndian.Uint64(b[xidGTID+8:]),
	}
	return p
}
