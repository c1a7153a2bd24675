package sqlite

import (
	"context"
	"database/sql"
	"encoding/binary"
	"fmt"
	"strings"
)

// The offsets in page 1 of the first trunk page of the freelist, and of the number of free pages.
const (
	freelistOffset  = 32
	freeCountOffset = 36
)

// Reindexed returns a copy of a database whose indexes and freelist are rebuilt from its tables, in the form of Checked.
// It fails if a table is damaged, has duplicate keys, or has lost the link to a page with rows.
func Reindexed(m *Image) (*Image, error) {
	header, damage := ReadHeader(m.Page(1), "", 0)
	if len(damage) > 0 {
		return nil, ErrMalformed
	}
	file := m.Clone()
	wasFree := file.freePages()

	// REINDEX first frees the old pages, and fails on a damaged one. So they are only cut off.
	emptyRoot := make([]byte, m.PageSize())
	emptyRoot[0] = indexLeafType
	binary.BigEndian.PutUint16(emptyRoot[5:], uint16(header.Usable())) // the start of the cells; 65536 is stored as 0
	for _, row := range m.selectRows("SELECT rootpage FROM sqlite_master WHERE type = 'index'") {
		if number, _ := row["rootpage"].(int64); number > 1 && number <= file.Pages() {
			file.Put(uint64(number), emptyRoot)
		}
	}
	file.change(1, func(first []byte) { clear(first[freelistOffset : freeCountOffset+4]) })

	unused, err := file.reindex()
	if err != nil {
		return nil, ErrMalformed // SQLite's message can quote the schema
	}
	for _, number := range unused {
		if number > file.Pages() || file.kindOf(number) == tableLeafType && !wasFree[number] {
			return nil, ErrMalformed
		}
		file.free(number)
	}
	return file.Checked()
}

// indexLeafType is the first byte of a leaf page of an index.
const indexLeafType = 10

// freePages returns the pages on the freelist, as far as it can be read. The format is that of https://sqlite.org/fileformat2.html.
func (m *Image) freePages() map[int64]bool {
	free := map[int64]bool{}
	for number := linkIn(m.Page(1)[freelistOffset:]); m.has(number) && !free[number]; {
		free[number] = true
		trunk := m.Page(number)
		for i := range min(linkIn(trunk[4:]), int64(m.PageSize()/4-2)) {
			free[linkIn(trunk[8+4*i:])] = true
		}
		number = linkIn(trunk)
	}
	return free
}

// free puts a page on the freelist, as a trunk without leaves.
func (m *Image) free(number int64) {
	trunk := make([]byte, m.PageSize())
	m.change(1, func(first []byte) {
		copy(trunk, first[freelistOffset:freeCountOffset])
		binary.BigEndian.PutUint32(first[freelistOffset:], uint32(number))
		binary.BigEndian.PutUint32(first[freeCountOffset:], binary.BigEndian.Uint32(first[freeCountOffset:])+1)
	})
	m.Put(uint64(number), trunk)
}

// reindex fills the indexes, and returns the pages that nothing refers to.
func (m *Image) reindex() (unused []int64, err error) {
	err = m.edit(func(ctx context.Context, c *sql.Conn) error {
		if _, err := c.ExecContext(ctx, "PRAGMA query_only(0); PRAGMA ignore_check_constraints(1); REINDEX"); err != nil {
			return err
		}

		// The first row has a line for each fault in the structure. Checked finds all others later.
		var faults string
		if err := c.QueryRowContext(ctx, fmt.Sprintf("PRAGMA quick_check(%d)", m.Pages())).Scan(&faults); err != nil {
			return err
		}
		for line := range strings.Lines(faults) {
			var number int64
			if _, err := fmt.Sscanf(line, "Page %d: never used", &number); err == nil {
				unused = append(unused, number)
			}
		}
		return nil
	})
	return unused, err
}
