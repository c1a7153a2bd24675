// Package replay writes row events and statements in two forms that a server can
// apply: a binary log, and SQL.
//
// The SQL is exact. A row change that INSERT, UPDATE or DELETE would not reproduce
// is written as a BINLOG statement, which the server applies as a replica does.
package replay

import (
	"bufio"
	"encoding/binary"
	"hash/crc32"
	"io"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Binlog writes a binary log with checksums and without GTIDs: the server that
// replays it assigns its own. Errors are those of the bufio.Writer.
type Binlog struct {
	encoder
}

// NewBinlog starts a log.
func NewBinlog(w *bufio.Writer, f rowlog.Format) *Binlog {
	w.WriteString("\xfebin")
	b := &Binlog{encoder{w: w, position: 4}}
	description := f.Event()
	b.Event(&description)
	return b
}

// Begin starts a transaction.
func (b *Binlog) Begin(time, serverID uint32) {
	e := rowlog.NewStatement("BEGIN", time, serverID)
	b.Event(&e)
}

// Commit ends a transaction. Its XID is the seqno, as in the logs of a Galera node.
func (b *Binlog) Commit(time, serverID uint32, seqno int64) {
	b.Event(&binlog.Event{Time: time, Type: binlog.XIDType, ServerID: serverID, Body: binary.LittleEndian.AppendUint64(nil, uint64(seqno))})
}

// An encoder writes events with their positions and checksums.
type encoder struct {
	w        io.Writer // whose owner checks for errors
	position uint32    // wraps around, as in the server's logs
	scratch  [binlog.HeaderSize]byte
}

// Event appends an event.
func (c *encoder) Event(e *binlog.Event) {
	length := uint32(binlog.HeaderSize + len(e.Body) + crc32.Size)
	c.position += length
	b := e.AppendHeader(c.scratch[:0], length, c.position)
	sum := crc32.Update(crc32.ChecksumIEEE(b), crc32.IEEETable, e.Body)
	_, _ = c.w.Write(b)
	_, _ = c.w.Write(e.Body)
	_, _ = c.w.Write(binary.LittleEndian.AppendUint32(b[:0], sum))
}
