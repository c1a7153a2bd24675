package innodb

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// A Table is a table, or a partition of one, that has a tablespace of its own.
type Table struct {
	Name  string // database and table as file names have them, such as "shop/orders"
	Space uint32
	// Remote tells that the table was created with DATA DIRECTORY: a link file
	// says where its tablespace lies.
	Remote bool
	// Former is the name before the last rename in the log, "" if there is none. The
	// log is written first, so the file may still have it.
	Former string
	// New tells that the log makes the first page, which may be zeros in the file
	// (MariaDB 10.6 and later, storage/innobase/log/log0recv.cc deferred_spaces).
	New bool
	// ID is the number of the table in SYS_TABLES, 0 if it is not known. The files
	// of a full-text index are named after it.
	ID uint64
	// Stale tells that the log may have dropped or renamed a table of Recovery.Shared.
	Stale bool
	// Modified tells that the log changes pages of a table of Recovery.Tables.
	Modified bool

	discarded bool
}

// Where SYS_TABLES begins, and offsets in a page of an index (MariaDB
// storage/innobase/include/dict0boot.h, page0page.h, rem0rec.h).
const (
	dictHeaderPage = 7
	dictTablesRoot = offData + 32 // u32
	dictTablesID   = 1            // of the clustered index of SYS_TABLES

	indexHeapTop   = offData + 2
	indexHeap      = offData + 4
	indexLevel     = offData + 26
	indexID        = offData + 28
	indexCompact   = 0x8000 // in indexHeap: records of another format
	oldInfimum     = offData + 63
	oldSupremum    = offData + 78
	recDeleted     = 0x20
	recExtra       = 6 // bytes in front of a record, without the ends of its fields
	maxDictPages   = 1 << 16
	maxDictTables  = 1 << 20
	maxRecordsPage = 1 << 13
)

// Columns of SYS_TABLES as its clustered index has them (dict0boot.h
// DICT_FLD__SYS_TABLES__NAME and so on), and bits of them (dict0mem.h).
const (
	tableName      = 0
	tableID        = 3
	tableType      = 5
	tableFlags     = 7
	tableSpace     = 9
	typeDirectory  = 1 << 6
	tempTable      = 1 << 0
	discardedTable = 1 << 5
)

// tables reads which tables the dictionary lists that have a file of their own,
// and applies what the log says of their files: a page may be older than a DROP or
// a RENAME after the checkpoint, and the log names both. It returns none if part
// of the dictionary cannot be read.
func (r *recovery) tables() (out []Table, err error) {
	listed, err := r.listed()
	if err != nil {
		return nil, err
	}
	found := make(map[uint32]Table, len(listed))
	for _, t := range listed {
		switch {
		case t.discarded:
		case t.Space == 0:
			r.Shared = append(r.Shared, t)
		default:
			found[t.Space] = t
		}
	}
	r.Discarded = r.player.files.discarded(listed)
	for id, n := range r.player.files.named {
		t, listed := found[id]
		switch {
		case listed && n.deleted:
			delete(found, id)
		case listed:
			t.Name, t.Former, t.New, t.Modified = cmp.Or(n.renamed, t.Name), n.former, n.headed, n.modified
			found[id] = t
		case n.created && n.indexed && strings.HasPrefix(n.name, "./"):
			r.Created = append(r.Created, Table{Name: cmp.Or(n.renamed, tableOfFile(n.name)), Space: id, Former: n.former, New: true})
		}
	}
	slices.SortFunc(r.Created, func(a, b Table) int { return cmp.Compare(a.Space, b.Space) })
	out = slices.Grow(out, len(found))
	for _, id := range slices.Sorted(maps.Keys(found)) {
		out = append(out, found[id])
	}
	return out, nil
}

// discarded returns Recovery.Discarded. Of the tablespaces that had one name in turn, the newest counts.
func (t *fileRecords) discarded(listed []Table) (out []Table) {
	spaces := map[string]uint32{}
	for _, table := range listed {
		if table.discarded {
			spaces[table.Name] = table.Space
		}
	}
	for id, n := range t.named {
		if name := tableOfFile(n.currentName()); n.deleted {
			spaces[name] = max(spaces[name], id)
		}
	}
	for _, n := range t.named {
		if !n.deleted { // it has taken the name over
			delete(spaces, tableOfFile(n.currentName()))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(spaces)) {
		out = append(out, Table{Name: name, Space: spaces[name]})
	}
	return out
}

// listed reads the dictionary as it is in the files.
func (r *recovery) listed() ([]Table, error) {
	if len(r.files.Dictionary) == 0 {
		return r.sysTables()
	}
	first, err := readFirstPage(r.files.Dictionary[0])
	if err != nil || !first.ok {
		return nil, err
	}
	r.store.spaces[mysqlSpace] = &spaceFiles{first.Space, r.files.Dictionary}
	tables, err := r.store.datafiles()
	if d := r.store.damage; tables == nil && d != nil {
		r.Damage = append(r.Damage, *d)
		r.refuse(r.files.Dictionary[0].Name, fmt.Sprintf(DamagedDictionary, d.Offset/d.Length))
	}
	return tables, err
}

// sysTables reads SYS_TABLES, which MariaDB and MySQL before 8.0 keep in the
// system tablespace.
func (r *recovery) sysTables() (out []Table, err error) {
	ok, err := r.walkSysTables(func(page *image, rows []tableRow) {
		for _, row := range rows {
			row.Stale = row.Space == 0 && r.isStale(page, row)
			out = append(out, row.Table)
		}
	})
	if !ok {
		return nil, err
	}
	return out, nil
}

// A tableRow is a record of SYS_TABLES, at an offset in its page.
type tableRow struct {
	Table
	at int
}

// walkSysTables visits the pages of SYS_TABLES. ok is false if one cannot be read.
func (r *recovery) walkSysTables(visit func(page *image, rows []tableRow)) (ok bool, err error) {
	return walkDictionary(func(number uint32) (*image, error) {
		page, damage, err := r.store.load(pageID{0, number})
		r.damagedDictionary(damage)
		return page, err
	}, visit)
}

// walkDictionary is walkSysTables for any source of the system tablespace's pages.
func walkDictionary(load func(number uint32) (*image, error), visit func(page *image, rows []tableRow)) (ok bool, err error) {
	header, err := load(dictHeaderPage)
	if err != nil || header.blind {
		return false, err
	}
	queue := []uint32{binary.BigEndian.Uint32(header.bytes[dictTablesRoot:])}
	seen, tables := map[uint32]bool{}, 0
	for len(queue) > 0 {
		number := queue[0]
		queue = queue[1:]
		if seen[number] {
			continue
		}
		if seen[number] = true; len(seen) > maxDictPages || tables > maxDictTables {
			return false, nil
		}
		page, err := load(number)
		if err != nil {
			return false, err
		}
		rows, below, ok := dictionaryPage(page)
		if !ok {
			return false, nil
		}
		visit(page, rows)
		tables, queue = tables+len(rows), append(queue, below...)
	}
	return true, nil
}

// damagedDictionary notes a damaged page of SYS_TABLES, which every start reads (MariaDB
// storage/innobase/dict/dict0load.cc dict_check_tablespaces_and_store_max_id in 10.11,
// dict_load_tablespaces in 11.8). After a crash the log may make the page again.
func (r *recovery) damagedDictionary(d *parse.Damage) {
	if d == nil || !r.Log.Clean {
		return
	}
	r.Damage = append(r.Damage, *d)
	r.refuse(d.File, fmt.Sprintf("InnoDB: Failed to read page %d from file './%s': Page read from tablespace is corrupted.", d.Offset/d.Length, d.File))
}

// dictionaryPage reads one page of SYS_TABLES: the tables of a leaf, or the
// pages below any other.
func dictionaryPage(p *image) (rows []tableRow, below []uint32, ok bool) {
	b := p.bytes
	if p.blind || binary.BigEndian.Uint64(b[indexID:]) != dictTablesID || binary.BigEndian.Uint16(b[indexHeap:])&indexCompact != 0 {
		return nil, nil, false
	}
	leaf := binary.BigEndian.Uint16(b[indexLevel:]) == 0
	at := int(binary.BigEndian.Uint16(b[oldInfimum-2:]))
	for n := 0; at != oldSupremum; n++ {
		if n > maxRecordsPage || at <= oldSupremum || at >= len(b)-trailerSize {
			return nil, nil, false
		}
		fields := oldRecord(b, at)
		switch {
		case len(fields) == 0:
			return nil, nil, false
		case !leaf:
			child := fields[len(fields)-1]
			if len(child) != 4 {
				return nil, nil, false
			}
			below = append(below, binary.BigEndian.Uint32(child))
		case b[at-recExtra]&recDeleted == 0:
			if t, ok := listedTable(fields); ok {
				rows = append(rows, tableRow{t, at})
			}
		}
		at = int(binary.BigEndian.Uint16(b[at-2:]))
	}
	return rows, below, true
}

// oldRecord returns the fields of a record of ROW_FORMAT=REDUNDANT (rem0rec.h
// rec_get_nth_field_offs_old), nil if it is none.
func oldRecord(page []byte, at int) [][]byte {
	short := page[at-3]&1 != 0
	count := int(binary.BigEndian.Uint16(page[at-4:])>>1) & 0x3ff
	width, null := 2, 0x8000
	if short {
		width, null = 1, 0x80
	}
	if at-recExtra-count*width < oldSupremum {
		return nil
	}
	out := slices.Grow([][]byte(nil), count)
	from := at
	for i := range count {
		end := int(page[at-recExtra-1-i])
		if !short {
			end = int(binary.BigEndian.Uint16(page[at-recExtra-2*(i+1):]))
		}
		to := at + end&(null-1)
		if !short {
			to = at + end&0x3fff // the next bit marks a field that goes on elsewhere
		}
		if to < from || to > len(page)-trailerSize {
			return nil
		}
		if end&null != 0 {
			out = append(out, nil)
		} else {
			out = append(out, page[from:to])
		}
		from = to
	}
	return out
}

// listedTable reads a record of SYS_TABLES. ok is false for a temporary table.
func listedTable(fields [][]byte) (t Table, ok bool) {
	if len(fields) <= tableSpace || len(fields[tableType]) != 4 || len(fields[tableFlags]) != 4 || len(fields[tableSpace]) != 4 {
		return t, false
	}
	t.Name = string(fields[tableName])
	t.Space = binary.BigEndian.Uint32(fields[tableSpace])
	t.Remote = binary.BigEndian.Uint32(fields[tableType])&typeDirectory != 0
	flags := binary.BigEndian.Uint32(fields[tableFlags])
	if id := fields[tableID]; len(id) == 8 {
		t.ID = binary.BigEndian.Uint64(id)
	}
	t.discarded = flags&discardedTable != 0
	return t, flags&tempTable == 0
}
