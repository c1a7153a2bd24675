package mariabackup

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

const (
	deltaSuffix = ".delta"
	metaSuffix  = ".meta"
)

// stemOf returns the tablespace that a .delta or .meta file belongs to, and any other name unchanged.
func stemOf(name string) string {
	return strings.TrimSuffix(strings.TrimSuffix(name, deltaSuffix), metaSuffix)
}

// A randomFile is a regular file that is read at any offset.
type randomFile struct {
	io.ReaderAt
	io.Closer
	size int64
}

func openFile(fsys fs.FS, name string) (*randomFile, error) {
	f, err := fsys.Open(name)
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	at, ok := f.(io.ReaderAt)
	if err != nil || !ok {
		f.Close()
		return nil, errors.Join(err, &fs.PathError{Op: "read", Path: name, Err: errors.ErrUnsupported})
	}
	return &randomFile{ReaderAt: at, Closer: f, size: info.Size()}, nil
}

// A delta is the changed pages of one tablespace file. It is a series of blocks of pageSize/4 pages, of which the last
// may be shorter. The first page of a block has "xtra" ("XTRA" in the last block), and the numbers of the other pages.
type delta struct {
	name     string
	space    uint32
	pageSize int
	numbers  []uint32 // ascending
}

// readDelta reads the .meta file of a tablespace, and the page numbers in its .delta file. The error is a clause.
func readDelta(fsys fs.FS, stem string) (*delta, error) {
	text, err := readHead(fsys, stem+metaSuffix, galera.MaxText)
	if err != nil {
		return nil, fmt.Errorf("%s is missing or unreadable", stem+metaSuffix)
	}
	meta := galera.ParseBackupInfo(stem+metaSuffix, text)
	pageSize, sizeErr := strconv.Atoi(meta.Get("page_size"))
	space, spaceErr := strconv.ParseUint(meta.Get("space_id"), 10, 32)
	zipSize, zipErr := strconv.Atoi(meta.Get("zip_size"))
	isPageSize := pageSize >= 1<<10 && pageSize <= 1<<16 && pageSize&(pageSize-1) == 0
	hasOtherZipSize := zipSize != 0 && zipSize != pageSize
	if errors.Join(sizeErr, spaceErr, zipErr) != nil || len(meta.Damage) > 0 || !isPageSize || hasOtherZipSize {
		return nil, fmt.Errorf("%s is damaged", stem+metaSuffix)
	}
	d := &delta{name: stem + deltaSuffix, space: uint32(space), pageSize: pageSize}
	f, err := openFile(fsys, d.name)
	if err != nil {
		return nil, fmt.Errorf("%s is missing or unreadable", d.name)
	}
	defer f.Close()
	return d, d.readNumbers(f, f.size)
}

func (d *delta) readNumbers(at io.ReaderAt, size int64) error {
	const endOfList = 0xffffffff
	header := make([]byte, d.pageSize)
	for offset := int64(0); ; {
		if n, _ := at.ReadAt(header, offset); n < len(header) {
			return fmt.Errorf("%s is truncated", d.name)
		}
		damaged := fmt.Errorf("the list of pages at byte %d of %s is damaged", offset, d.name)
		isLast := string(header[:4]) == "XTRA"
		if !isLast && string(header[:4]) != "xtra" {
			return damaged
		}
		offset += int64(d.pageSize)
		for rest := header[4:]; len(rest) > 0; rest = rest[4:] {
			number := binary.BigEndian.Uint32(rest)
			if number == endOfList && isLast {
				break
			}
			if len(d.numbers) > 0 && number <= d.numbers[len(d.numbers)-1] {
				return damaged
			}
			d.numbers = append(d.numbers, number)
			offset += int64(d.pageSize)
		}
		switch {
		case offset > size:
			return fmt.Errorf("%s is truncated", d.name)
		case isLast && offset < size:
			return damaged
		case isLast:
			return nil
		}
	}
}

// offsetOf returns where a page is in the .delta file.
func (d *delta) offsetOf(number uint32) (offset int64, ok bool) {
	i, ok := slices.BinarySearch(d.numbers, number)
	headers := i/(d.pageSize/4-1) + 1
	return int64(i+headers) * int64(d.pageSize), ok
}

// checkPages verifies the pages of a delta. first is the number in the tablespace of the file's first page.
func (d *delta) checkPages(ctx context.Context, fsys fs.FS, s innodb.Space, first uint32, minLSN uint64) error {
	f, err := openFile(fsys, d.name)
	if err != nil {
		return fmt.Errorf("%s cannot be read", d.name)
	}
	defer f.Close()
	extent := uint32(max(1<<20/d.pageSize, 64))
	page := make([]byte, d.pageSize)
	for _, number := range d.numbers {
		if isDoublewrite := d.space == 0 && first+number >= extent && first+number < 3*extent; isDoublewrite {
			continue // copies of other pages
		}
		offset, _ := d.offsetOf(number)
		if n, _ := f.ReadAt(page, offset); n < len(page) || ctx.Err() != nil {
			return fmt.Errorf("%s cannot be read", d.name)
		}
		if v := s.Check(page, first+number); !v.Good() || v.Header.LSN < minLSN {
			return fmt.Errorf("page %d in %s is damaged", number, d.name)
		}
	}
	return nil
}
