package sqlite

import (
	"context"
	"database/sql"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
)

// The offsets in page 1 of the first trunk page of the freelist, and of the number of free pages.
const (
	freelistOffset  = 32
	freeCountOffset = 36
)

// Reindexed returns a copy of a database whose indexes and freelist are rebuilt from its tables, in the form of Checkpointed.
// It fails if a table is damaged, has duplicate keys, or has lost the link to a page with rows.
func Reindexed(image []byte) ([]byte, error) {
	header, damage := ReadHeader(image, "", 0)
	if len(damage) > 0 || len(image) < int(header.PageSize) {
		return nil, ErrMalformed
	}
	file := pages{slices.Clone(image), int(header.PageSize)}
	wasFree := file.freePages()

	// REINDEX first frees the old pages, and fails on a damaged one. So they are only cut off.
	for _, row := range queryImage(image, "SELECT rootpage FROM sqlite_master WHERE type = 'index'") {
		number, _ := row["rootpage"].(int64)
		if root := file.page(number); root != nil && number > 1 {
			clear(root)
			root[0] = indexLeafType
			binary.BigEndian.PutUint16(root[5:], uint16(header.Usable())) // the start of the cells; 65536 is stored as 0
		}
	}
	clear(file.image[freelistOffset : freeCountOffset+4])

	unused, err := file.reindex()
	if err != nil {
		return nil, ErrMalformed // SQLite's message can quote the schema
	}
	for _, number := range unused {
		page := file.page(number)
		if page == nil || page[0] == tableLeafType && !wasFree[number] {
			return nil, ErrMalformed
		}
		file.free(number)
	}
	return Checkpointed(file.image, nil)
}

// indexLeafType is the first byte of a leaf page of an index.
const indexLeafType = 10

// pages are a database in memory. The format is that of https://sqlite.org/fileformat2.html.
type pages struct {
	image []byte
	size  int
}

// page returns nil for a number outside the database.
func (p pages) page(number int64) []byte {
	if number < 1 || number > int64(len(p.image)/p.size) {
		return nil
	}
	return p.image[(int(number)-1)*p.size:][:p.size]
}

// freePages returns the pages on the freelist, as far as it can be read.
func (p pages) freePages() map[int64]bool {
	free := map[int64]bool{}
	for number := linkIn(p.image[freelistOffset:]); p.page(number) != nil && !free[number]; number = linkIn(p.page(number)) {
		free[number] = true
		trunk := p.page(number)
		for i := range min(linkIn(trunk[4:]), int64(p.size/4-2)) {
			free[linkIn(trunk[8+4*i:])] = true
		}
	}
	return free
}

// free puts a page on the freelist, as a trunk without leaves.
func (p pages) free(number int64) {
	page := p.page(number)
	clear(page)
	copy(page, p.image[freelistOffset:freeCountOffset])
	binary.BigEndian.PutUint32(p.image[freelistOffset:], uint32(number))
	binary.BigEndian.PutUint32(p.image[freeCountOffset:], binary.BigEndian.Uint32(p.image[freeCountOffset:])+1)
}

// reindex fills the indexes, and returns the pages that nothing refers to.
func (p *pages) reindex() (unused []int64, err error) {
	err = onCopy(p.image, func(ctx context.Context, c *sql.Conn) (err error) {
		if _, err := c.ExecContext(ctx, "PRAGMA query_only(0); PRAGMA ignore_check_constraints(1); REINDEX"); err != nil {
			return err
		}

		// The first row has a line for each fault in the structure. Checkpointed finds all others later.
		var faults string
		if err := c.QueryRowContext(ctx, fmt.Sprintf("PRAGMA quick_check(%d)", len(p.image)/p.size)).Scan(&faults); err != nil {
			return err
		}
		for line := range strings.Lines(faults) {
			var number int64
			if _, err := fmt.Sscanf(line, "Page %d: never used", &number); err == nil {
				unused = append(unused, number)
			}
		}

		p.image, err = serialize(c)
		return err
	})
	return unused, err
}
