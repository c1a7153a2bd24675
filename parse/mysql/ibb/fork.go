package ibb

import (
	"bytes"
	"io"
	"sort"

	"github.com/lastwrite/lastwrite/parse"
)

// A Tail is the last written page of a copy of a file.
//
// A server that was restored from a physical backup continues the very file in which the backup ends. So two files with the same header
// and the same first transactions may be of different histories. A server only appends to a page (MariaDB/server
// storage/innobase/fsp/fsp_binlog.cc fsp_binlog_write_rec), so the page in which the shorter one ends tells them from copies.
type Tail struct {
	Offset int64
	data   []byte // without the zeros at its end; nil if the page is damaged
}

// FindTail reads only a few pages.
func FindTail(file *io.SectionReader) Tail {
	page := make([]byte, PageSize)
	written := sort.Search(int(file.Size()/PageSize), func(n int) bool {
		read, _ := file.ReadAt(page, int64(n)*PageSize) // a walk reports the error
		return read < PageSize || parse.IsZero(page)
	})
	return TailAt(file, int64(max(0, written-1))*PageSize)
}

// TailAt returns the tail that a file would have if it ended with the page at an offset.
func TailAt(file io.ReaderAt, offset int64) Tail {
	page := make([]byte, PageSize)
	if n, _ := file.ReadAt(page, offset); n < PageSize || checkPage(page, "", offset) != nil { // a walk reports that
		return Tail{Offset: offset}
	}
	return Tail{offset, bytes.TrimRight(page[:pageData], "\x00")}
}

// End returns about where the data ends.
func (t Tail) End() int64 { return t.Offset + int64(len(t.data)) }

// Contradicts takes the same page of another file. It is false if one is the beginning of the other, or either is damaged.
func (t Tail) Contradicts(other Tail) bool {
	return !bytes.HasPrefix(t.data, other.data) && !bytes.HasPrefix(other.data, t.data)
}
