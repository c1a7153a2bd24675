package innodb

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// IndexHeaderSize is the beginning of a page that CheckIndexes reads: up to the ID of its index.
const IndexHeaderSize = indexID + 8

const typeInstantRoot PageType = 18 // MariaDB storage/innobase/include/fil0fil.h FIL_PAGE_TYPE_INSTANT

const (
	changeBufferIndex = 0xffffffff00000000
	clusteredRoot     = 3 // in the file of a table of MariaDB
)

// A treeLevel sums up the pages at one height of an index.
type treeLevel struct {
	pages, records uint64
	leftmost       int
	unmatchedLinks uint64 // a hash to which each link is added by its left page, and from which it is subtracted by its right page
}

type indexTree struct {
	levels map[uint16]*treeLevel
	// isChanging says that the index may be half built or half dropped: its root is still empty, or the redo log frees its pages.
	isChanging  bool
	isClustered bool
}

// CheckIndexes reports whether the recovered pages in use form trees: neighbors link to each other, and each level has a page for each record of
// the level above. Pages of different servers fail that although each is intact. The result is a clause, "" if they fit.
// It reads only the headers of pages that are neither compressed nor encrypted. The error is ErrEncrypted if a key is missing.
func (t *Tablespace) CheckIndexes(ctx context.Context) (mismatch string, err error) {
	trees := map[uint64]*indexTree{}
	treeOf := func(page []byte) *indexTree {
		id := binary.BigEndian.Uint64(page[indexID:])
		if trees[id] == nil {
			trees[id] = &indexTree{levels: map[uint16]*treeLevel{}}
		}
		return trees[id]
	}
	allocation := t.Allocation()
	page := make([]byte, t.Physical)
	for number := range t.Numbers() {
		if err := ctx.Err(); err != nil {
			return "", err
		}
		isFree, isKnown := allocation(number)
		if !isKnown {
			return "", t.Read(number-number%uint32(t.Physical), page)
		}
		if isFree && t.snapshot.redo[t.ID][number] != nil && t.readStoredHeader(number, page) == nil && isIndexPage(page) {
			treeOf(page).isChanging = true
		}
		if isFree || t.isReserved(number) {
			continue
		}
		switch err := t.readHeader(number, page); {
		case errors.Is(err, ErrEncrypted):
			return "", err
		case err != nil && t.ID == 0: // it reserves pages that it never writes
		case err != nil:
			return fmt.Sprintf("page %d is in use, but %s", number, err), nil
		case isIndexPage(page):
			tree := treeOf(page)
			tree.isClustered = tree.isClustered || number == clusteredRoot
			tree.add(number, page)
		}
	}
	delete(trees, changeBufferIndex)
	for _, id := range slices.Sorted(maps.Keys(trees)) {
		if tree := trees[id]; (tree.isClustered || !tree.isChanging) && !tree.isConsistent() {
			return fmt.Sprintf("the pages of index %d do not form a tree", id), nil
		}
	}
	return "", nil
}

// isReserved reports whether a page is a bitmap of the change buffer, or in the doublewrite buffer.
func (t *Tablespace) isReserved(number uint32) bool {
	extent := extentPages(t.Logical)
	return number%uint32(t.Physical) == 1 || t.ID == 0 && number >= extent && number < 3*extent
}

func isIndexPage(page []byte) bool {
	kind := PageType(binary.BigEndian.Uint16(page[offType:]))
	return kind == TypeIndex || kind == typeInstantRoot
}

// readHeader is Read for the first IndexHeaderSize bytes. It leaves the checksum to the caller.
func (t *Tablespace) readHeader(number uint32, page []byte) error {
	redo := t.snapshot.redo[t.ID][number]
	if redo != nil && redo.isFresh {
		return t.Read(number, page)
	}
	if err := t.readStoredHeader(number, page); err != nil {
		return err
	}
	if redo != nil {
		redo.applyToHeader(pageID{t.ID, number}, page)
	}
	return nil
}

func (t *Tablespace) readStoredHeader(number uint32, page []byte) error {
	if t.PageCompressed || t.Encrypted || t.ID == 0 {
		return t.readStored(t.read, number, page)
	}
	if err := readFull(t.files[0], page[:IndexHeaderSize], int64(number)*int64(t.Physical)); err != nil {
		return err
	}
	switch h, _ := ParseHeader(page); {
	case h.LSN == 0:
		return errors.New("it contains only zeros")
	case h.Number != number || h.SpaceID != t.ID:
		return errors.New("another page is in its place")
	}
	return nil
}

// applyToHeader is apply for a page of which only the first IndexHeaderSize bytes are known. The links, the level and the number of records come out right.
func (p *pageRedo) applyToHeader(id pageID, page []byte) {
	p.applyWith(id, page, binary.BigEndian.Uint64(page[offLSN:]), func(page, body []byte) bool {
		records := binary.BigEndian.Uint16(page[indexRecords:])
		switch body[0] {
		case extCreateRedundant, extCreateCompact:
			return applyToIndex(page, body)
		case extDeleteRedundant, extDeleteCompact:
			records--
		default:
			records++
		}
		binary.BigEndian.PutUint16(page[indexRecords:], records)
		return true
	})
}

func (tree *indexTree) add(number uint32, page []byte) {
	height := binary.BigEndian.Uint16(page[indexLevel:])
	if tree.levels[height] == nil {
		tree.levels[height] = &treeLevel{}
	}
	level := tree.levels[height]
	previous := binary.BigEndian.Uint32(page[offPrevious:])
	next := binary.BigEndian.Uint32(page[offNext:])
	records := binary.BigEndian.Uint16(page[indexRecords:])
	level.pages++
	level.records += uint64(records)
	if previous == noPage {
		level.leftmost++
	} else {
		level.unmatchedLinks -= hashLink(previous, number)
	}
	if next != noPage {
		level.unmatchedLinks += hashLink(number, next)
	}
	tree.isChanging = tree.isChanging || records == 0 && previous == noPage && next == noPage
}

func hashLink(left, right uint32) uint64 {
	const odd = 0x9e3779b97f4a7c15
	x := uint64(left)<<32 | uint64(right)
	for range 3 {
		x = (x ^ x>>32) * odd
	}
	return x
}

func (tree *indexTree) isConsistent() bool {
	expectedPages := uint64(1)
	for height := len(tree.levels) - 1; height >= 0; height-- {
		level := tree.levels[uint16(height)]
		if level == nil || level.pages != expectedPages || level.leftmost != 1 || level.unmatchedLinks != 0 {
			return false
		}
		expectedPages = level.records
	}
	return true
}
