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
	Log     *history // that Index is of
	Index   uint64   // at which the database was like this, 0 if nothing proves one
	Pages   []uint32 // checksums
	Header  []byte   // what a snapshot has before the database
	HasWAL  bool     // a write-ahead log lies beside it
	Missing bool     // there is no dump, or it is damaged
	Since   uint64   // first index from which the log went on without what the dump has, 0 if it didn't
}

func (d *dump) read(dir fs.FS, file string) error {
	d.Header = snapshotPrefix(globalDatabase)
	var content []io.Reader
	size := int64(0)
	for _, part := range []string{file, file + "-wal"} {
		n := int64(0)
		f, err := dir.Open(part)
		switch {
		case err == nil:
			defer f.Close()
			info, err := f.Stat()
			if err != nil {
				return err
			}
			n, d.HasWAL = info.Size(), part != file
			content = append(content, f)
		case part == file:
			return err
		}
		d.Header = binary.LittleEndian.AppendUint64(d.Header, uint64(n))
		size += n
	}
	all := io.MultiReader(append([]io.Reader{bytes.NewReader(d.Header)}, content...)...)
	s, err := cowsql.ReadSnapshot(all, file, int64(len(d.Header))+size)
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
