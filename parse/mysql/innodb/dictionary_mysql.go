package innodb

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// MySQL keeps its dictionary in mysql.ibd since 8.0. Two tables there say which
// file belongs to which tablespace (mysql/mysql-server
// sql/dd/impl/tables/tablespace_files.cc and tablespaces.cc). Where they begin
// differs between releases, so they are known by their first row, which is about
// mysql.ibd itself.

// A clustered is the shape of a clustered index of compact records. After the key
// come the transaction that wrote the row, and where its older version is.
type clustered struct {
	key     int // bytes of the key
	columns []column
	isFirst func(row [][]byte) bool
}

// A column has a fixed size; with 0 its length is stored before the record.
type column struct {
	size  int
	null  bool // may be NULL
	short bool // has at most 255 bytes, so its length is always one byte
}

var (
	datafileRows = clustered{12, []column{{size: 8}, {size: 4}, {size: 6}, {size: 7}, {}}, func(row [][]byte) bool {
		return path.Clean(string(row[fileName])) == "mysql.ibd"
	}}
	tablespaceRows = clustered{8, []column{{size: 8}, {size: 6}, {size: 7}, {}, {null: true}, {null: true}}, func(row [][]byte) bool {
		return string(row[spaceName]) == "mysql"
	}}
)

// Places of columns in them.
const (
	rowID     = 0
	fileName  = 4
	spaceName = 3
	spaceData = 5 // such as "flags=16417;id=7;state=normal;"
)

// Offsets in pages of compact records (storage/innobase/include/page0page.h,
// rem0rec.h).
const (
	indexSegments   = offData + 36 // only in the first page of an index
	indexHeaderEnd  = offData + 56
	newInfimum      = offData + 61
	newSupremum     = offData + 74
	newRecExtra     = 5
	recChangedTable = 0xc0 // bits of rows that were written after ALTER TABLE … ALGORITHM=INSTANT
	mysqlSpace      = 1<<32 - 2
)

// DictionaryTables lists the tablespaces that the dictionary of MySQL 8 names, in
// mysql.ibd, as the file is. It returns none if part of it cannot be read: damage is
// the first page on the way that no copy in the doublewrite files makes good.
func DictionaryTables(f File, doublewrite []File) (tables []Table, damage *parse.Damage, err error) {
	s, err := dictionaryStorage(f)
	if s == nil {
		return nil, nil, err
	}
	if err := s.addCopies(doublewrite); err != nil {
		return nil, nil, err
	}
	tables, err = s.datafiles()
	if tables == nil {
		damage = s.damage
	}
	return tables, damage, err
}

// dictionaryStorage returns the pages of mysql.ibd, nil if its first page cannot be read.
func dictionaryStorage(f File) (*storage, error) {
	first, err := readFirstPage(f)
	if err != nil || !first.ok {
		return nil, err
	}
	t := &spaceFiles{first.Space, []File{f}}
	return &storage{system: t, spaces: map[uint32]*spaceFiles{t.ID: t}, pageSize: t.Logical, copies: map[pageID][]pageCopy{}}, nil
}

// missingFile says what MySQL 8 prints when the file of a tablespace is gone that
// the log changes (storage/innobase/fil/fil0fil.cc fil_check_missing_tablespaces).
// The log names files only where it makes or renames them; the dictionary has the
// others. Of several the server names that first which was changed last.
func (r *recovery) missingFile() (message string, table bool) {
	if len(r.files.Dictionary) == 0 || r.options.Exists == nil {
		return "", false
	}
	names := map[uint32]string{}
	for id, n := range r.player.files.named {
		names[id] = cmp.Or(n.renamed, tableOfFile(n.name))
	}
	for _, t := range r.Tables {
		names[t.Space] = t.Name
	}
	last, gone := 0, uint32(0)
	for id, n := range r.player.files.named {
		name := names[id]
		needed := n.modified && !n.deleted
		below := name != "" && !path.IsAbs(name) // of the data directory
		if !needed || !below || r.options.Exists("./"+name+".ibd", id) {
			continue
		}
		if n.name != "" && r.options.Exists(n.name, id) { // killed before it was renamed
			continue
		}
		if n.order > last {
			last, gone = n.order, id
		}
	}
	if last == 0 {
		return "", false
	}
	return fmt.Sprintf("Could not find any file associated with the tablespace ID: %d", gone), true
}

// datafiles reads both tables.
func (s *storage) datafiles() (out []Table, err error) {
	t := s.spaces[mysqlSpace]
	if t == nil {
		return nil, nil
	}
	roots, err := t.indexes()
	if err != nil {
		return nil, err
	}
	files, err := s.rows(roots, datafileRows)
	if err != nil || files == nil {
		return nil, err
	}
	spaces, err := s.rows(roots, tablespaceRows)
	if err != nil || spaces == nil {
		return nil, err
	}
	properties := map[string]string{}
	for _, row := range spaces {
		properties[string(row[rowID])] = string(row[spaceData])
	}
	for _, row := range files {
		name, tables := strings.CutSuffix(string(row[fileName]), ".ibd")
		id, there := existing(properties[string(row[rowID])])
		if tables && there {
			out = append(out, Table{Name: path.Clean(name), Space: id, Remote: path.IsAbs(name)})
		}
	}
	slices.SortFunc(out, func(a, b Table) int { return cmp.Compare(a.Space, b.Space) })
	return out, nil
}

// existing reads the id of a tablespace out of its properties. ok is false if it
// has no file, after ALTER TABLE … DISCARD TABLESPACE.
func existing(properties string) (id uint32, ok bool) {
	for p := range strings.SplitSeq(properties, ";") {
		key, value, _ := strings.Cut(p, "=")
		switch {
		case p == "state=discarded":
			return 0, false
		case key == "id":
			n, err := strconv.ParseUint(value, 10, 32)
			id, ok = uint32(n), err == nil
		}
	}
	return id, ok
}

// An indexRoot is the first page of an index.
type indexRoot struct {
	index  uint64
	number uint32
}

// indexes finds the first pages of all indexes, the newest index first: an upgrade
// makes tables of the dictionary again, and the pages of the old ones stay.
func (t *spaceFiles) indexes() (out []indexRoot, err error) {
	head := make([]byte, indexHeaderEnd)
	for number := range uint32(maxDictPages * 16) {
		f, at, ok := t.locate(number)
		if !ok {
			break
		}
		if err := readFull(f, head, at); err != nil {
			return nil, fmt.Errorf("read %s: %w", f.Name, err)
		}
		h, _ := ParseHeader(head)
		if first := slices.ContainsFunc(head[indexSegments:], func(b byte) bool { return b != 0 }); first && h.Type == TypeIndex {
			out = append(out, indexRoot{binary.BigEndian.Uint64(head[indexID:]), number})
		}
	}
	slices.SortStableFunc(out, func(a, b indexRoot) int { return cmp.Compare(b.index, a.index) })
	return out, nil
}

// rows returns the rows of the index whose first one is as expected, nil if there
// is none or a page of it cannot be read.
func (s *storage) rows(roots []indexRoot, c clustered) (out [][][]byte, err error) {
	for _, root := range roots {
		page, err := s.firstLeaf(root, c.key)
		if err != nil {
			return nil, err
		}
		if rows, ok := c.rows(page); ok && len(rows) > 0 && c.isFirst(rows[0]) {
			return s.leaves(page, c)
		}
	}
	return nil, nil
}

// firstLeaf goes down to the leaf with the first rows of an index, nil if a page
// on the way is not what it should be.
func (s *storage) firstLeaf(root indexRoot, key int) ([]byte, error) {
	number := root.number
	for range 8 { // levels
		page, err := s.indexPage(number, root.index)
		if page == nil || err != nil || binary.BigEndian.Uint16(page[indexLevel:]) == 0 {
			return page, err
		}
		at := compactNext(page, newInfimum)
		if at == 0 || at == newSupremum || at+key+4 > len(page)-trailerSize {
			return nil, nil
		}
		number = binary.BigEndian.Uint32(page[at+key:])
	}
	return nil, nil
}

// indexPage returns a page of an index, nil if it belongs to another one or cannot
// be read.
func (s *storage) indexPage(number uint32, index uint64) ([]byte, error) {
	p, damage, err := s.load(pageID{mysqlSpace, number})
	if s.damage == nil {
		s.damage = damage
	}
	if err != nil || p.blind {
		return nil, err
	}
	b := p.bytes
	compact := binary.BigEndian.Uint16(b[indexHeap:])&indexCompact != 0
	if h, _ := ParseHeader(b); h.Type != TypeIndex || !compact || binary.BigEndian.Uint64(b[indexID:]) != index {
		return nil, nil
	}
	return b, nil
}

// leaves returns the rows of a leaf and of all after it.
func (s *storage) leaves(page []byte, c clustered) (out [][][]byte, err error) {
	index := binary.BigEndian.Uint64(page[indexID:])
	for range maxDictPages {
		rows, ok := c.rows(page)
		if !ok || len(out) > maxDictTables {
			return nil, nil
		}
		out = append(out, rows...)
		next := binary.BigEndian.Uint32(page[offNext:])
		if next == noPage {
			return out, nil
		}
		if page, err = s.indexPage(next, index); page == nil || err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// rows returns the fields of the rows in a leaf that are not deleted. ok is false
// if a record is not of this shape.
func (c clustered) rows(page []byte) (out [][][]byte, ok bool) {
	if page == nil {
		return nil, false
	}
	at := compactNext(page, newInfimum)
	for range maxRecordsPage {
		if at == newSupremum {
			return out, true
		}
		if at < newSupremum {
			return nil, false
		}
		row, ok := c.row(page, at)
		if !ok {
			return nil, false
		}
		if page[at-newRecExtra]&recDeleted == 0 {
			out = append(out, row)
		}
		at = compactNext(page, at)
	}
	return nil, false
}

// compactNext returns where the next record begins, 0 if there is none.
func compactNext(page []byte, at int) int {
	next := (at + int(binary.BigEndian.Uint16(page[at-2:]))) & 0xffff
	if next < newSupremum || next >= len(page)-trailerSize {
		return 0
	}
	return next
}

// row returns the first fields of a record (storage/innobase/rem/rem0rec.cc
// rec_init_offsets_comp_ordinary). In front of it, backwards, are the bits of the
// columns that are NULL, and the lengths of those that vary.
func (c clustered) row(page []byte, at int) (out [][]byte, ok bool) {
	if page[at-newRecExtra]&recChangedTable != 0 {
		return nil, false
	}
	header := at - newRecExtra - 1
	nulls, null := page[header], 0 // no index here has more than eight such columns
	header--
	for _, col := range c.columns {
		if col.null {
			null++
			if nulls>>(null-1)&1 != 0 {
				out = append(out, nil)
				continue
			}
		}
		size := col.size
		if size == 0 {
			if header <= newSupremum {
				return nil, false
			}
			size = int(page[header])
			header--
			if size&0x80 != 0 && !col.short {
				size = size&0x3f<<8 | int(page[header])
				header--
			}
		}
		if at+size > len(page)-trailerSize {
			return nil, false
		}
		out = append(out, page[at:at+size])
		at += size
	}
	return out, true
}
