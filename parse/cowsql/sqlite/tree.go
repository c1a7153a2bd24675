package sqlite

import (
	"encoding/binary"
	"math"
	"slices"
)

// This file reads the trees of a database whose pages may be of different moments. No link is trusted.

// A leaf is a page to which the tree of a table leads.
type leaf struct {
	number, parent int64 // the parent of a root is 0
	low, high      int64 // the rowids that its parents send there, both inclusive
}

// headerAt returns the offset of a page's own header.
func headerAt(number int64) int {
	if number == 1 {
		return HeaderSize
	}
	return 0
}

// nodeAt returns a page of a tree. ok is false if its structure is not that of one.
func (m *Image) nodeAt(number int64) (page []byte, n node, ok bool) {
	if !m.has(number) {
		return nil, node{}, false
	}

	page = m.Page(number)
	check := pageCheck{page: page, usable: len(page)}
	if check.tree(headerAt(number)) != nil {
		return nil, node{}, false
	}
	n, _ = check.readNode(headerAt(number)) // the check has read it
	return page, n, true
}

// cellAt returns the rest of a page from one of its cells on.
func (n *node) cellAt(page []byte, i int) []byte {
	return page[binary.BigEndian.Uint16(page[n.pointers()+2*i:]):]
}

func linkIn(b []byte) int64 { return int64(binary.BigEndian.Uint32(b)) }

// leavesOf returns the leaves below the root of a table. It does not read them, so they may be damaged.
func (m *Image) leavesOf(root int64) (leaves []leaf) {
	isSeen := map[int64]bool{}
	for pending := []leaf{{number: root, low: math.MinInt64, high: math.MaxInt64}}; len(pending) > 0; {
		l := pending[len(pending)-1]
		pending = pending[:len(pending)-1]
		if isSeen[l.number] {
			continue
		}
		isSeen[l.number] = true

		page, n, ok := []byte(nil), node{kind: tableLeaf}, true
		if m.kindOf(l.number) != tableLeaf {
			page, n, ok = m.nodeAt(l.number)
		}
		if !ok || !n.table() {
			continue
		}
		if n.leaf() {
			leaves = append(leaves, l)
			continue
		}

		low := l.low
		for i := range n.cells {
			cell := n.cellAt(page, i)
			key, _, _ := cutVarint(cell[4:]) // the check has read it
			pending = append(pending, leaf{number: linkIn(cell), parent: l.number, low: low, high: key})
			low = key + 1
		}
		pending = append(pending, leaf{number: linkIn(page[n.at+8:]), parent: l.number, low: low, high: l.high})
	}
	return leaves
}

// cellsOf returns the rows in a leaf of a table. ok is false for any other page.
func (m *Image) cellsOf(number int64) (cells []Cell, ok bool) {
	page, _, ok := m.nodeAt(number)
	ok = ok && eachCell(page, headerAt(number), len(page), func(c Cell) { cells = append(cells, c) })
	for i := 1; ok && i < len(cells); i++ {
		ok = cells[i-1].RowID < cells[i].RowID
	}
	return cells, ok
}

// rowsOf returns the rows in those intact leaves of a table that can have some of the wanted rowids.
func (m *Image) rowsOf(root int64, wanted spans) map[int64]Cell {
	rows := map[int64]Cell{}
	for _, l := range m.leavesOf(root) {
		if !wanted.overlap(span{l.low, l.high}) {
			continue
		}
		cells, _ := m.cellsOf(l.number) // those that can be read have to do
		for _, c := range cells {
			rows[c.RowID] = c
		}
	}
	return rows
}

// chainOf returns the overflow pages of a row. ok is false unless they end with it.
func (m *Image) chainOf(c Cell) (chain []int64, ok bool) {
	next := c.overflow
	for rest := c.Size - int64(len(c.Local)); rest > 0; rest -= int64(m.PageSize() - 4) {
		page := m.Page(next)
		if page == nil || len(chain) == len(m.slots) { // damaged pages can form a cycle
			return nil, false
		}
		chain, next = append(chain, next), linkIn(page)
	}
	return chain, next == 0
}

// recordOf returns the bytes of a row, nil if its overflow pages are damaged.
func (m *Image) recordOf(c Cell) []byte {
	chain, ok := m.chainOf(c)
	if !ok {
		return nil
	}

	record := slices.Clone(c.Local)
	for _, number := range chain {
		record = append(record, m.Page(number)[4:]...)
	}
	return record[:c.Size]
}

// keysOf adds the entries in the intact pages of an index to keys, by their wanted rowids. It leaves out those with overflow pages.
func (m *Image) keysOf(root int64, wanted spans, keys map[int64][]any) {
	isSeen := map[int64]bool{}
	for pending := []int64{root}; len(pending) > 0; {
		number := pending[len(pending)-1]
		pending = pending[:len(pending)-1]
		page, n, ok := m.nodeAt(number)
		if !ok || n.table() || isSeen[number] {
			continue
		}

		isSeen[number] = true
		if !n.leaf() {
			pending = append(pending, linkIn(page[n.at+8:]))
		}
		for i := range n.cells {
			cell := n.cellAt(page, i)
			if !n.leaf() {
				pending, cell = append(pending, linkIn(cell)), cell[4:]
			}
			addKey(keys, wanted, cell, m.PageSize())
		}
	}
}

func addKey(keys map[int64][]any, wanted spans, cell []byte, usable int) {
	size, rest, _ := cutVarint(cell) // the check of its page has read it
	if size < 0 || size > int64(min(len(rest), (usable-12)*64/255-23)) {
		return
	}

	values := decodeRecord(rest[:size])
	if len(values) == 0 {
		return
	}
	if id, ok := values[len(values)-1].(int64); ok && wanted.have(id) {
		keys[id] = values[:len(values)-1]
	}
}

// serialTypesOf returns the types in the header of a record, and the bytes after it. The types are nil if the header is damaged.
func serialTypesOf(record []byte) (types []int64, body []byte) {
	size, rest, ok := cutVarint(record)
	if !ok || size < int64(len(record)-len(rest)) || size > int64(len(record)) {
		return nil, nil
	}

	for header := record[len(record)-len(rest) : size]; len(header) > 0; {
		var serialType int64
		if serialType, header, ok = cutVarint(header); !ok || serialType < 0 {
			return nil, nil
		}
		types = append(types, serialType)
	}
	return types, record[size:]
}

// decodeRecord returns the values of a record as a Row has them, nil if it is damaged.
func decodeRecord(record []byte) (values []any) {
	const floatType = 7
	types, body := serialTypesOf(record)
	for _, serialType := range types {
		length := storedLength(serialType)
		if length > int64(len(body)) {
			return nil
		}

		content := body[:length]
		body = body[length:]
		switch {
		case serialType == floatType:
			values = append(values, math.Float64frombits(binary.BigEndian.Uint64(content)))
		case serialType > firstStringType && serialType%2 == 1:
			values = append(values, string(content))
		default:
			values = append(values, decodeValue(serialType, content))
		}
	}
	return values
}
