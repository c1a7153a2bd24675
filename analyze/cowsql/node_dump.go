package cowsql

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"io"
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A dump is db.bin, the global database as Incus and LXD write it beside the log
// at every orderly stop (lxc/incus internal/server/cluster/gateway.go Sync). What
// holes of the log hide is in it.
type dump struct {
	DumpEvidence
	Log     *history // that Index is of
	Pages   []uint32 // checksums
	Missing bool     // there is no dump, or it is damaged
}

// DumpEvidence is the result of comparing the pages of db.bin with a log. A bundle has it instead of the pages.
type DumpEvidence struct {
	LogEnd        uint64 `json:"log_end"`                // identifies the log
	IsBeforeStart bool   `json:"before_start,omitempty"` // the log is the one that a start has replaced
	Index         uint64 `json:"index,omitempty"`        // at which the database was like this, 0 if nothing proves one
	Since         uint64 `json:"since,omitempty"`        // first index from which the log continued without the dump's writes, 0 if it did not
	IsInLog       bool   `json:"in_log,omitempty"`       // the log or a snapshot has each of its pages
	Size          int64  `json:"size"`
	WALSize       int64  `json:"wal_size,omitempty"`
}

// header returns the bytes that a snapshot has before the database and its write-ahead log.
func (d *dump) header() []byte {
	word := binary.LittleEndian.AppendUint64
	return word(word(snapshotPrefix(globalDatabase), uint64(d.Size)), uint64(d.WALSize))
}

func (d *dump) read(dir fs.FS, file string) error {
	main, err := dir.Open(file)
	if err != nil {
		return err
	}
	defer main.Close()
	info, err := main.Stat()
	if err != nil {
		return err
	}
	d.Size = info.Size()
	content := io.Reader(main)
	if wal, err := dir.Open(file + "-wal"); err == nil {
		defer wal.Close()
		if info, err = wal.Stat(); err != nil {
			return err
		}
		d.WALSize = info.Size()
		content = io.MultiReader(main, wal)
	}
	header := d.header()
	s, err := cowsql.ReadSnapshot(io.MultiReader(bytes.NewReader(header), content), file, int64(len(header))+d.Size+d.WALSize)
	if err != nil {
		return err
	}
	if len(s.Damage) == 0 && s.Missing == 0 && len(s.Databases) == 1 {
		d.Pages, d.Missing = s.Databases[0].PageCRC, false
	}
	return nil
}

// gaps are the places at which the log may lack what the dump has, the last one
// first: its holes, or the place before its open segments. A closed one that is
// missing there leaves no hole, as the next start gives its indexes to others.
func (h *history) gaps() []hole {
	if len(h.Holes) == 0 {
		closed := h.lastClosed()
		return []hole{{First: closed + 1, Last: closed}}
	}
	out := slices.Clone(h.Holes)
	slices.SortFunc(out, func(a, b hole) int { return cmp.Compare(b.Last, a.Last) })
	return out
}

// snapshotPrefix returns the start of a snapshot in format 1 with one database. The
// sizes of the database and of its WAL follow it.
func snapshotPrefix(database string) []byte {
	name := make([]byte, (len(database)/8+1)*8)
	copy(name, database)
	word := binary.LittleEndian.AppendUint64
	return append(word(word(nil, 1), 1), name...)
}
