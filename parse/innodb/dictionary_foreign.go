package innodb

import (
	"context"
	"encoding/binary"
)

// A ForeignKey is a row of SYS_FOREIGN with its rows of SYS_FOREIGN_COLS.
type ForeignKey struct {
	Child, Parent          string // database and table as file names have them, such as "shop/orders"
	Columns, ParentColumns []string

	DeleteCascades, DeleteSetsNull bool
	UpdateCascades, UpdateSetsNull bool
}

// Fields of the clustered indexes (storage/innobase/include/dict0boot.h dict_fld_sys_indexes_enum,
// dict_fld_sys_foreign_enum and dict_fld_sys_foreign_cols_enum).
const (
	dictIndexesRoot = dictTablesRoot + 12

	sysIndexType, sysIndexPage                = 6, 8
	foreignChild, foreignParent, foreignFlags = 3, 4, 5
	foreignColumn, foreignParentColumn        = 4, 5
)

// ReadForeignKeys returns the foreign keys in the system tablespace of MariaDB or MySQL 5.7. isCurrent
// is false if some may be missing: a page cannot be read, or the redo log has changes that it lacks.
//
// Deprecated: it does not apply the redo log. Read the dictionary from a Snapshot.
func ReadForeignKeys(ctx context.Context, files Files) (keys []ForeignKey, isCurrent bool, err error) {
	if len(files.System) == 0 || len(files.Dictionary) > 0 {
		return nil, false, nil
	}
	store, err := dictionaryStorage(files.System[0])
	if store == nil {
		return nil, false, err
	}
	store.system = &spaceFiles{store.system.Space, files.System}
	store.spaces[0] = store.system
	d := &sysReader{store: store}
	keysRoot, columnsRoot := d.root("SYS_FOREIGN"), d.root("SYS_FOREIGN_COLS")
	columns, parentColumns := map[string][]string{}, map[string][]string{}
	d.walk(columnsRoot, foreignParentColumn, func(row [][]byte) {
		id := string(row[0])
		columns[id], parentColumns[id] = append(columns[id], string(row[foreignColumn])), append(parentColumns[id], string(row[foreignParentColumn]))
	})
	pages := d.walk(keysRoot, foreignFlags, func(row [][]byte) {
		child, parent, flags := columns[string(row[0])], parentColumns[string(row[0])], d.number(row[foreignFlags])>>24
		d.isIncomplete = d.isIncomplete || len(child) == 0
		keys = append(keys, ForeignKey{
			string(row[foreignChild]), string(row[foreignParent]), child, parent, flags&1 != 0, flags&2 != 0, flags&4 != 0, flags&8 != 0,
		})
	})
	if d.isIncomplete {
		return keys, false, d.err
	}
	isCurrent, err = ArePagesCurrent(ctx, files.Log, pages)
	return keys, isCurrent, err
}

// ArePagesCurrent reports whether the log has no change after the LSNs of some pages of the system tablespace.
func ArePagesCurrent(ctx context.Context, log []File, pages map[uint32]uint64) (bool, error) {
	r := &recovery{Recovery: &Recovery{}, files: Files{Log: log}}
	readable, err := r.openLog(ctx)
	if _, isPhysical := r.Log.version.records.(physical); !readable || !isPhysical || r.Log.opaque() {
		return r.Log.Clean, err
	}
	isCurrent := true
	r.Log.Confirmed = true
	err = r.follow(ctx, func(m *mtr) {
		for rs := (records{rest: m.records}); rs.next(); {
			if lsn, isWatched := pages[rs.id.number]; isWatched && rs.id.space == 0 && m.end > lsn {
				isCurrent = false
			}
		}
	})
	return isCurrent, err
}

// A sysReader reads the tables of the dictionary in the system tablespace.
type sysReader struct {
	store        *storage
	isIncomplete bool
	err          error
}

func (d *sysReader) number(field []byte) uint32 {
	if len(field) != 4 {
		d.isIncomplete = true
		return 0
	}
	return binary.BigEndian.Uint32(field)
}

func (d *sysReader) page(number uint32) *image {
	p, _, err := d.store.load(pageID{0, number})
	if err != nil || p.blind {
		d.isIncomplete, d.err = true, err
		return nil
	}
	return p
}

// root returns the first page of the clustered index of a table, 0 if there is none.
func (d *sysReader) root(table string) (number uint32) {
	header, id := d.page(dictHeaderPage), ""
	if header == nil {
		return 0
	}
	d.walk(binary.BigEndian.Uint32(header.bytes[dictTablesRoot:]), tableID, func(row [][]byte) {
		if string(row[tableName]) == table {
			id = string(row[tableID])
		}
	})
	d.walk(binary.BigEndian.Uint32(header.bytes[dictIndexesRoot:]), sysIndexPage, func(row [][]byte) {
		if string(row[0]) == id && d.number(row[sysIndexType])&1 != 0 {
			number = d.number(row[sysIndexPage])
		}
	})
	return number
}

// walk visits the rows of an index, which must have the field last, in order. It returns the LSNs of its pages.
func (d *sysReader) walk(root uint32, last int, visit func(row [][]byte)) map[uint32]uint64 {
	pages := map[uint32]uint64{}
	for queue := []uint32{root}; len(queue) > 0 && !d.isIncomplete; queue = queue[1:] {
		p := d.page(queue[0])
		if _, isCycle := pages[queue[0]]; p == nil || isCycle || len(pages) > maxDictPages {
			d.isIncomplete = true
			break
		}
		pages[queue[0]] = p.lsn
		for _, row := range d.rows(p.bytes) {
			switch {
			case binary.BigEndian.Uint16(p.bytes[indexLevel:]) > 0:
				queue = append(queue, d.number(row[len(row)-1]))
			case len(row) > last:
				visit(row)
			default:
				d.isIncomplete = true
			}
		}
	}
	return pages
}

// rows returns the records of a page that are not deleted.
func (d *sysReader) rows(page []byte) (rows [][][]byte) {
	at := int(binary.BigEndian.Uint16(page[oldInfimum-2:]))
	for n := 0; n < maxRecordsPage && at > oldSupremum && at < len(page)-trailerSize; n++ {
		row := oldRecord(page, at)
		if len(row) == 0 {
			break
		}
		if page[at-recExtra]&recDeleted == 0 || binary.BigEndian.Uint16(page[indexLevel:]) > 0 {
			rows = append(rows, row)
		}
		at = int(binary.BigEndian.Uint16(page[at-2:]))
	}
	d.isIncomplete = d.isIncomplete || at != oldSupremum
	return rows
}
