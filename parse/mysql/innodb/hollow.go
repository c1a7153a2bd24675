package innodb

import (
	"encoding/binary"

	"github.com/lastwrite/lastwrite/parse"
)

// Offsets in the first page and in the descriptor of an extent (MariaDB
// storage/innobase/include/fsp0fsp.h FSP_FREE_LIMIT, XDES_STATE).
const (
	offFSPLimit = offData + 12 // how many pages were ever prepared for use
	xdesState   = 20           // 0 until the extent is prepared
)

// A BlankPage is in use by what its file says, and has nothing in it. Either it was not
// copied, or the server had no need to write it: it was taken after the checkpoint, or
// the log frees it (MariaDB storage/innobase/buf/buf0flu.cc buf_page_t::flush).
type BlankPage struct {
	Space, Number uint32
	InUseAt       uint64 // LSN of the page that says so
}

// BlankEnd returns the last page in use of a table's file if that is blank, else nil.
func BlankEnd(f File) (*BlankPage, error) {
	buffer := pageBuffers.Get().(*[MaxPageSize]byte)
	defer pageBuffers.Put(buffer)

	first, err := readFirstPageInto(f, buffer)
	if err != nil || !first.ok || !first.verdict.Good() {
		return nil, err
	}
	pages := min(binary.BigEndian.Uint32(first.bytes[offFSPLimit:]), uint32(f.Size/int64(first.Physical)))
	if pages == 0 {
		return nil, nil
	}

	read := func(number uint32) ([]byte, error) { // it overwrites the previous page
		page := buffer[:first.Physical]
		return page, readFull(f, page, int64(number)*int64(first.Physical))
	}
	// A page describes as many pages as it has bytes, and is the first of them.
	group, descriptors := (pages-1)/uint32(first.Physical)*uint32(first.Physical), first.bytes
	if group > 0 {
		if descriptors, err = read(group); err != nil {
			return nil, err
		}
		if v := first.Check(descriptors, group); !v.Good() || v.Header.Type != TypeXDES {
			return nil, nil
		}
	}
	for number := pages - 1; number > group; number-- {
		if !isPrepared(descriptors, first.Space, number) || isFree(descriptors, first.Space, number) {
			continue
		}
		inUseAt := binary.BigEndian.Uint64(descriptors[offLSN:])
		if page, err := read(number); err != nil || !parse.IsZero(page) {
			return nil, err
		}
		return &BlankPage{first.ID, number, inUseAt}, nil
	}
	return nil, nil
}

// IsUnallocated reports whether the file of a table says that a page is not in use. It is false if the descriptors cannot be read.
func IsUnallocated(f File, number uint32) bool {
	buffer := pageBuffers.Get().(*[MaxPageSize]byte)
	defer pageBuffers.Put(buffer)

	first, err := readFirstPageInto(f, buffer)
	if err != nil || !first.ok || !first.verdict.Good() {
		return false
	}
	if number >= binary.BigEndian.Uint32(first.bytes[offFSPLimit:]) {
		return true
	}

	group, descriptors := number-number%uint32(first.Physical), buffer[:first.Physical]
	if readFull(f, descriptors, int64(group)*int64(first.Physical)) != nil {
		return false
	}
	if v := first.Check(descriptors, group); group > 0 && (!v.Good() || v.Encrypted || v.Header.Type != TypeXDES) {
		return false
	}
	return !isPrepared(descriptors, first.Space, number) || isFree(descriptors, first.Space, number)
}

// isPrepared reports whether the descriptor of a page's extent says anything yet. The
// first page can be newer than the one with the descriptors, and count more extents.
func isPrepared(descriptors []byte, s Space, number uint32) bool {
	return binary.BigEndian.Uint32(descriptors[descriptorAt(s, number)+xdesState:]) != 0
}
