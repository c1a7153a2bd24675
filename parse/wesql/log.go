package wesql

import (
	"bufio"
	"encoding/binary"
	"io"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// Limits of what a Log keeps of a file that lies.
const (
	maxDamage  = 100
	maxTerms   = 1 << 16
	maxChanges = 1024
	maxServers = 64
)

// typeCount is how many event types the format description of a WeSQL log has.
const typeCount = 104

// A Log is what one file of the consensus log says.
type Log struct {
	File     string          `json:"file"`
	Magic    bool            `json:"magic"`  // the file begins with fe 62 69 6e
	Format   bool            `json:"format"` // a format description follows
	Version  string          `json:"version"`
	ServerID uint32          `json:"server_id"` // of the format description
	Types    int             `json:"types"`     // event types that the format description knows
	Checksum binlog.Checksum `json:"checksum"`
	InUse    bool            `json:"in_use"` // the node led, and did not close the file

	HasFirst bool   `json:"has_first"` // there is a Previous_consensus_index event in its place
	First    uint64 `json:"first"`     // index of the first entry of the file, as that event has it

	Entries     int64          `json:"entries"` // whole ones, in front of what ends the scan
	FirstIndex  uint64         `json:"first_index"`
	LastIndex   uint64         `json:"last_index"`
	Terms       []TermRange    `json:"terms"`
	Events      int64          `json:"events"`
	Servers     []uint32       `json:"servers"` // server ids of the 101 events, in the order in which they came
	Changes     []*Change      `json:"changes"`
	Gaps        []Gap          `json:"gaps"`
	Misfits     []Misfit       `json:"misfits"`
	Decreases   []Gap          `json:"decreases"` // a term that falls
	NextFile    string         `json:"next_file"`
	Stopped     bool           `json:"stopped"` // the last event says that the server stopped
	BadEvents   int64          `json:"bad_events"`
	Server      Scan           `json:"server"` // what a start with default options makes of the file, were it the last one
	Strict      Scan           `json:"strict"` // the same with source_verify_checksum=ON
	BehindFirst uint64         `json:"behind_first"`
	BehindLast  uint64         `json:"behind_last"` // entries found after the end of the scan, 0 if none
	Behind      int64          `json:"behind"`
	Damage      []parse.Damage `json:"damage"`
}

// Consensus reports whether the file belongs to a consensus log, as far as its
// beginning tells.
func (l *Log) Consensus() bool { return l.HasFirst || l.Format && l.Types == typeCount }

// Options say what to read of a log.
type Options struct {
	// Offset is that of the first byte of a slice of the archive in its log;
	// 0: the magic and a format description are there.
	Offset int64
	// Visit sees every entry, in the order of the file; it is valid during the
	// call.
	Visit func(*Entry)
}

// ReadLog reads one file of size bytes, or a slice of one. at may be nil; with
// it entries after damage are found. The error is about reading, never about
// content.
func ReadLog(r io.Reader, at io.ReaderAt, file string, size int64, o Options) (*Log, error) {
	w := &walk{log: &Log{File: file, Checksum: binlog.CRC32}, size: size + o.Offset, visit: o.Visit, offset: o.Offset}
	if o.Offset > 0 { // no format description says whether there are checksums
		in := bufio.NewReader(r)
		b, _ := in.Peek(headerSize) // the walk meets the error too
		if len(b) == headerSize && binlog.Type(b[4]) == binlog.ConsensusLogType && binary.LittleEndian.Uint32(b[9:]) == headerSize+consensusLen {
			w.log.Checksum = binlog.NoChecksum
		}
		r = in
	}
	w.log.Server.End = max(o.Offset, 4)
	events := w.options()
	events.Offset = o.Offset
	w.run(binlog.NewReader(r, file, w.size, events))
	if o.Offset == 0 {
		w.begin()
	}
	w.close()
	if err := w.events.Err(); err != nil || at == nil || !w.log.Magic && o.Offset == 0 {
		return w.log, err
	}
	return w.log, w.islands(at)
}

// islands looks for entries after the place at which the walk ended.
func (w *walk) islands(at io.ReaderAt) error {
	w.behind = true
	return binlog.AfterDamage(shift{at, w.offset}, w.log.File, w.events.Offset+1, w.size, w.options(), func(r *binlog.Reader) {
		w.entry, w.open, w.last = Entry{}, false, 0
		w.run(r)
		w.finishEntry()
	})
}

// A shift reads a slice with the offsets of its log.
type shift struct {
	at io.ReaderAt
	by int64
}

// ReadAt implements io.ReaderAt.
func (s shift) ReadAt(p []byte, off int64) (int, error) { return s.at.ReadAt(p, off-s.by) }
