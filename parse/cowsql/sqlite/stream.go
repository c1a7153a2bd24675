package sqlite

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
)

// Writes calls put for every page that was written to a database, in the order of writing: a later version replaces an
// earlier one. It gives the same sequence each time, and may reuse the memory of a page.
type Writes func(put func(number uint64, page []byte)) error

// Pages are a Writes or an Image.
type Pages interface {
	// each is a Writes that need only read page 1 and those that begin with a byte. The others may be nil.
	each(kind byte, put func(number uint64, page []byte)) error
}

const anyKind = 0

func (w Writes) each(_ byte, put func(uint64, []byte)) error { return w(put) }

// A Cell is the part of a row that its leaf page holds. It is valid only during the call that receives it.
type Cell struct {
	RowID int64
	Size  int64  // of the whole record, with its overflow pages
	Local []byte // the start of the record

	overflow int64 // the first page with the rest, 0 if there is none
	columns  []string
}

// ErrNoTable says that page 1 does not define a table.
var ErrNoTable = errors.New("no such table")

// StreamTable calls visit for every row of a table with rowids, in no order, and returns the size of the database in bytes.
// It passes over the pages twice and keeps only the structure of the tree, so the database may be larger than the memory.
// After damage it visits all other rows, and returns an error. The format is that of https://sqlite.org/fileformat2.html.
func StreamTable(pages Pages, table string, visit func(Cell)) (size int64, err error) {
	tree := &outline{versions: map[uint64]uint32{}, children: map[uint64][]uint32{}}
	if err := pages.each(tableInteriorType, tree.put); err != nil {
		return 0, err
	}
	header, _ := ReadHeader(tree.first, "", 0) // only its sizes matter
	root, columns := findTable(tree.first, header, table)
	if root == 0 {
		return 0, ErrNoTable
	}

	leaves, damaged := tree.leavesOf(root)
	err = pages.each(tableLeafType, func(number uint64, page []byte) {
		if _, isLeaf := leaves[number]; !isLeaf {
			return
		}
		if leaves[number]--; leaves[number] > 0 { // a later version follows
			return
		}
		isIntact := eachCell(page, 0, header.Usable(), func(c Cell) {
			c.columns = columns
			visit(c)
		})
		if !isIntact {
			damaged++
		}
	})
	if err == nil && damaged > 0 {
		err = fmt.Errorf("%d pages of the table are missing or damaged", damaged)
	}
	return int64(header.Pages) * int64(header.PageSize), err
}

// The first bytes of the pages of a table's tree.
const (
	tableInteriorType = 5
	tableLeafType     = 13
)

// An outline is what the first pass keeps of a database.
type outline struct {
	first    []byte              // page 1
	versions map[uint64]uint32   // how often each page was written
	children map[uint64][]uint32 // of the pages that look like interior pages of a table
}

func (o *outline) put(number uint64, page []byte) {
	const headerSize = 12
	o.versions[number]++
	delete(o.children, number)
	if number == 1 {
		o.first = append(o.first[:0], page...)
	}
	if len(page) < headerSize || page[0] != tableInteriorType {
		return
	}

	children := []uint32{binary.BigEndian.Uint32(page[8:])}
	for i := range min(int(binary.BigEndian.Uint16(page[3:])), (len(page)-headerSize)/2) {
		if at := int(binary.BigEndian.Uint16(page[headerSize+2*i:])); at+4 <= len(page) {
			children = append(children, binary.BigEndian.Uint32(page[at:]))
		}
	}
	o.children[number] = children
}

// leavesOf returns the leaves of a tree with the numbers of their versions, and counts the references that lead nowhere or in a circle.
func (o *outline) leavesOf(root uint32) (leaves map[uint64]uint32, damaged int) {
	leaves = map[uint64]uint32{}
	for pending := []uint32{root}; len(pending) > 0; {
		number := uint64(pending[len(pending)-1])
		pending = pending[:len(pending)-1]
		switch children, isInterior := o.children[number]; {
		case o.versions[number] == 0:
			damaged++
		case isInterior:
			pending = append(pending, children...)
		default:
			leaves[number] = o.versions[number]
		}
		delete(o.versions, number)
	}
	return leaves, damaged
}

// eachCell calls visit for the cells of a leaf page whose header is at an offset, and reports whether all could be read.
func eachCell(page []byte, offset, usable int, visit func(Cell)) (isIntact bool) {
	const headerSize, minUsable = 8, 480
	if usable < minUsable || usable > len(page) || page[offset] != tableLeafType {
		return false
	}
	count := int(binary.BigEndian.Uint16(page[offset+3:]))
	if offset+headerSize+2*count > usable {
		return false
	}

	isIntact = true
	for i := range count {
		at := min(int(binary.BigEndian.Uint16(page[offset+headerSize+2*i:])), usable)
		size, rest, hasSize := cutVarint(page[at:usable])
		rowID, rest, hasID := cutVarint(rest)
		isValid := hasSize && hasID && size >= 0 && size <= math.MaxInt32
		if !isValid || localSize(int(size), usable) > len(rest) {
			isIntact = false
			continue
		}

		c := Cell{RowID: rowID, Size: size, Local: rest[:localSize(int(size), usable)]}
		if link := rest[len(c.Local):]; int64(len(c.Local)) < size && len(link) >= 4 {
			c.overflow = linkIn(link)
		}
		visit(c)
	}
	return isIntact
}

// localSize returns how many bytes of a record are in its leaf page.
func localSize(size, usable int) int {
	most, least := usable-35, (usable-12)*32/255-23
	if size <= most {
		return size
	}
	if local := least + (size-least)%(usable-4); local <= most {
		return local
	}
	return least
}

func cutVarint(b []byte) (value int64, rest []byte, ok bool) {
	for i, c := range b {
		if i == 8 {
			return value<<8 | int64(c), b[i+1:], true
		}
		if value = value<<7 | int64(c&0x7f); c < 0x80 {
			return value, b[i+1:], true
		}
	}
	return 0, nil, false
}

// Value returns a column as an int64, or as a []byte for a text or a blob. It is nil for other types, and outside the leaf page.
func (c Cell) Value(column string) any {
	position := slices.Index(c.columns, column)
	at, types, ok := cutVarint(c.Local)
	for i := 0; ok && i <= position; i++ {
		var serialType int64
		serialType, types, ok = cutVarint(types)
		length := storedLength(serialType)
		if !ok || at < 0 || serialType < 0 || length > int64(len(c.Local))-at {
			return nil
		}
		if i == position {
			return decodeValue(serialType, c.Local[at:at+length])
		}
		at += length
	}
	return nil
}

// firstStringType is the lowest serial type of a blob or a text.
const firstStringType = 12

func storedLength(serialType int64) int64 {
	if serialType >= firstStringType {
		return (serialType - firstStringType) / 2
	}
	return [firstStringType]int64{0, 1, 2, 3, 4, 6, 8, 8}[max(serialType, 0)]
}

func decodeValue(serialType int64, content []byte) any {
	switch {
	case serialType >= firstStringType:
		return content
	case serialType == 8, serialType == 9: // the constants 0 and 1
		return serialType - 8
	case serialType == 0, serialType > 6:
		return nil
	}
	value := int64(int8(content[0]))
	for _, b := range content[1:] {
		value = value<<8 | int64(b)
	}
	return value
}

// findTable returns the root page and the columns of a table, if page 1 holds the whole schema. The root is 0 otherwise.
func findTable(first []byte, header Header, table string) (root uint32, columns []string) {
	eachCell(first, HeaderSize, header.Usable(), func(c Cell) {
		c.columns = []string{"type", "name", "tbl_name", "rootpage", "sql"}
		kind, _ := c.Value("type").([]byte)
		name, _ := c.Value("name").([]byte)
		number, _ := c.Value("rootpage").(int64)
		definition, _ := c.Value("sql").([]byte)
		if string(kind) == "table" && string(name) == table && number > 1 && number <= math.MaxUint32 {
			root, columns = uint32(number), columnNames(string(definition))
		}
	})
	return root, columns
}

// columnNames returns the first word of each item of a CREATE TABLE statement whose names need no quoting.
func columnNames(definition string) (names []string) {
	_, items, _ := strings.Cut(definition, "(")
	depth := 0
	for item := range strings.SplitSeq(items, ",") {
		if words := strings.Fields(item); depth == 0 && len(words) > 0 {
			names = append(names, strings.Trim(words[0], "\"`)"))
		}
		depth += strings.Count(item, "(") - strings.Count(item, ")")
	}
	return names
}
