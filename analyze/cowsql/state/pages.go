package state

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// A growth is what the log tells of the pages of a database.
type growth struct {
	whole   uint64          // last page up to which all were written
	written map[uint64]bool // others
	size    uint64          // in pages, as page 1 has it
	changes uint32          // as page 1 counts them, 0 before it was written
}

// provesMissing says how the entries since the newest snapshot prove that others are
// missing, "" if they don't: a database has pages that none of them wrote, or has
// counted changes that none of them made. SQLite counts at most one for each
// transaction.
func (m *Model) provesMissing() (why string, err error) {
	grown := map[string]*growth{}
	from := uint64(1)
	if s := m.NewestSnapshot(); s != nil {
		if !s.Sound() || s.Data.Snapshot == nil {
			return "", nil
		}
		from = s.Index + 1
		for _, d := range s.Data.Snapshot.Databases {
			grown[d.Name] = &growth{whole: uint64(len(d.PageCRC)), written: map[uint64]bool{}}
		}
	}
	if m.Log.First > from || m.bytesBetween(from, m.Log.Last) > maxCrossCheck {
		return "", nil
	}
	err = View{m}.Pages(from, m.Log.Last, func(e EntryView, c cowsql.CommandBody) error {
		db := grown[c.Database]
		if db == nil {
			db = &growth{written: map[uint64]bool{}}
			grown[c.Database] = db
		}
		var last uint64
		for i, n := range c.Pages {
			db.written[n], last = true, max(last, n)
			if page := c.Content[i*c.PageSize:]; n == 1 {
				changes := binary.BigEndian.Uint32(page[24:])
				if db.changes > 0 && changes > db.changes+1 {
					why = fmt.Sprintf("%s counts %d changes before entry %s, and the log has fewer", c.Database, changes-1, prose.Number(e.Index))
				}
				db.size, db.changes = uint64(binary.BigEndian.Uint32(page[28:])), changes
			}
		}
		for db.written[db.whole+1] {
			db.whole++
			delete(db.written, db.whole)
		}

		// A transaction that lets a database grow writes its new size into page 1.
		if c.Commit && db.size > 0 && last > db.size && why == "" {
			why = fmt.Sprintf("entry %s writes page %d of %s, which has %d pages", prose.Number(e.Index), last, c.Database, db.size)
		}
		if c.Commit && db.whole < db.size && why == "" {
			why = fmt.Sprintf("no entry wrote page %d of %s, which has %d pages at entry %s", db.whole+1, c.Database, db.size, prose.Number(e.Index))
		}
		return nil
	})
	return why, err
}

// A state is what the replicated databases look like at an index: the
// checksum of every page. A page that no entry wrote yet is 0, as zero bytes
// have the checksum 0.
type state struct {
	Index     uint64
	Databases map[string][]uint32
}

// stateOf returns the state that a snapshot holds.
func stateOf(s *ondisk.Snapshot) *state {
	out := &state{Index: s.Index, Databases: map[string][]uint32{}}
	for _, d := range s.Data.Snapshot.Databases {
		out.Databases[d.Name] = slices.Clone(d.PageCRC)
	}
	return out
}

// lay lays the pages of a transaction over the state.
func (st *state) lay(c cowsql.CommandBody) {
	pages := st.Databases[c.Database]
	for i, number := range c.Pages {
		// As many pages as were really read; a huge number is no page.
		if number == 0 || number > uint64(len(pages))+1<<20 {
			continue
		}
		for uint64(len(pages)) < number {
			pages = append(pages, 0)
		}
		pages[number-1] = cowsql.CRC(0, c.Content[i*c.PageSize:(i+1)*c.PageSize])
	}
	st.Databases[c.Database] = pages
}

// differ names the first page that differs and says how many do.
func differ(a, b *state) (first string, n int) {
	for _, name := range slices.Sorted(maps.Keys(a.Databases)) {
		p, q := a.Databases[name], b.Databases[name]
		for i := range max(len(p), len(q)) {
			if at(p, i) != at(q, i) {
				first = cmp.Or(first, fmt.Sprintf("%s, first page %d", name, i+1))
				n++
			}
		}
	}
	return first, n
}

func at(list []uint32, i int) uint32 {
	if i < len(list) {
		return list[i]
	}
	return 0
}

// maxCrossCheck bounds the bytes of log that are read a second time to check
// one snapshot.
const maxCrossCheck = 1 << 30

// CrossCheck compares every snapshot with what an older one and the log in
// between give: the only check that finds damage in the main part of plain
// snapshots, over which there is no checksum.
func (m *Model) CrossCheck(ctx context.Context) error {
	if m.Kept {
		return nil // whoever made the bundle did it
	}
	for i := 1; i < len(m.Pairs); i++ {
		older, newer := m.Pairs[i-1], m.Pairs[i]
		if !older.Readable() || !newer.Readable() || newer.IsImported() {
			continue
		}
		logBetween := newer.Index >= older.Index && m.Log.ContiguousFrom(older.Index+1) >= newer.Index
		if !logBetween || m.bytesBetween(older.Index, newer.Index) > maxCrossCheck {
			continue
		}
		st := stateOf(older)
		err := View{m}.Pages(older.Index+1, newer.Index, func(_ EntryView, c cowsql.CommandBody) error {
			st.lay(c)
			return ctx.Err()
		})
		if errors.Is(err, fs.ErrNotExist) && m.Node.Observed.Running { // it has renamed a segment: see HasLostFiles
			continue
		}
		if err != nil {
			return err
		}
		if first, n := differ(st, stateOf(newer)); n > 0 {
			newer.Data.Suspect = fmt.Sprintf("%s of %s, differ from the result of applying %s and the "+
				"entries up to %s", prose.Count(n, "page"), first, older.Data.Name.File, prose.Number(newer.Index))
		}
	}
	return nil
}

func (m *Model) bytesBetween(from, to uint64) int64 {
	var n int64
	for _, s := range m.Log.Stretches {
		for i := max(s.First, from+1); i <= min(s.Last(), to); i++ {
			n += int64(s.At(i).Size)
		}
	}
	return n
}

// MaxImage is the largest database of which tables are read, in bytes; real
// ones have a few MB.
const MaxImage = 64 << 20

// An image is a database in pages of serverPage bytes; those that nobody wrote are
// zero.
type image []byte

func (i *image) put(number uint64, content []byte) {
	if number == 0 || number > MaxImage/ondisk.ServerPage || len(content) != ondisk.ServerPage {
		return
	}
	if end := int(number) * ondisk.ServerPage; len(*i) < end {
		*i = append(*i, make([]byte, end-len(*i))...)
	}
	copy((*i)[(number-1)*ondisk.ServerPage:], content)
}

// AtEnd stands for the last index of a log.
const AtEnd = math.MaxUint64

// Image returns the global database of Incus and LXD as of an index: a snapshot,
// and the entries after it, as far as they reach. It is nil if there is none, or
// if it is too large. reached is the index that it is of.
func (m *Model) Image(to uint64) (out image, reached uint64, err error) {
	return m.imageOf(GlobalDatabase, to)
}

// imageOf is image for any database.
func (m *Model) imageOf(name string, to uint64) (out image, reached uint64, err error) {
	r, ok := m.ReplayUpTo(to)
	if !ok {
		return nil, 0, nil
	}
	if out, err = r.image(name); errors.Is(err, errTooLarge) {
		return nil, r.Last, nil
	}
	return out, r.Last, err
}

// ReadTables reads tables of the global database as of an index, all without names; nil
// if there is no database.
func (m *Model) ReadTables(to uint64, names ...string) (map[string][]sqlite.Row, []parse.Damage, error) {
	image, _, err := m.Image(to)
	if err != nil || image == nil {
		return nil, nil, err
	}
	tables, damage := sqlite.ReadTables(GlobalDatabase, image, nil, names...)
	return tables, damage, nil
}
