package mariabackup

import (
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A tablespace is one file of an assembly: a stored file, or the pages of a delta over the file of the base.
type tablespace struct {
	fsys fs.FS
	file string // the stored file, or the .delta file
	size int64

	delta  *delta        // nil for a stored file
	below  *tablespace   // nil if the table is newer than the base
	patch  *innodb.Patch // the base's redo log, for the pages that the delta lacks
	format innodb.Space  // zero while the file has no header
	first  uint32        // number of the file's first page in its tablespace
}

// id returns the tablespace ID, 0 if the file does not show one.
func (t *tablespace) id() uint32 {
	if t.delta != nil {
		return t.delta.space
	}
	if t.format.Physical == 0 {
		t.format, _, _ = innodb.Stated(t.fsys, t.file)
	}
	return t.format.ID
}

// measure finds the format and the size. --prepare extends a file to the size in its first page (xtrabackup_apply_delta).
func (t *tablespace) measure() error {
	pageSize := int64(t.delta.pageSize)
	if t.below != nil {
		t.size = t.below.size
	}
	if n := len(t.delta.numbers); n > 0 {
		t.size = max(t.size, (int64(t.delta.numbers[n-1])+1)*pageSize)
	}
	if t.first > 0 {
		return nil
	}
	f, err := t.open()
	if err != nil {
		return fmt.Errorf("%s cannot be read", t.file)
	}
	defer f.Close()
	page := make([]byte, pageSize)
	t.format = innodb.Space{ID: t.delta.space, Physical: len(page), Logical: len(page), FullCRC32: true} // if the patch creates the file
	for range 2 {                                                                                        // the patch needs the format, and may change the size
		if err := f.pages.readPage(0, pageSize, page); err != nil {
			return fmt.Errorf("%s cannot be read", t.file)
		}
		format, hasHeader := innodb.ReadSpace(page)
		if !hasHeader || format.Pages == 0 { // the increment's own redo log writes it
			t.format = innodb.Space{}
			return nil
		}
		if format.ID != t.delta.space || format.Physical != len(page) {
			return fmt.Errorf("the tablespace ID or page size of %s differs from that in its %s file", t.file, metaSuffix)
		}
		t.format = format
	}
	if t.delta.space != 0 || !exists(t.fsys, "ibdata2"+deltaSuffix) {
		t.size = max(t.size, int64(t.format.Pages)*pageSize)
	}
	return nil
}

// A file is an open tablespace.
type file struct {
	*io.SectionReader
	pages *layer
	info  fs.FileInfo
}

func (f *file) Stat() (fs.FileInfo, error) { return f.info, nil }

// Close closes the files of all layers.
func (f *file) Close() error { return f.pages.close() }

func (t *tablespace) open() (*file, error) {
	l, err := t.openLayer()
	if err != nil {
		return nil, err
	}
	return &file{SectionReader: io.NewSectionReader(l, 0, t.size), pages: l}, nil
}

// A layer reads one backup's part of a tablespace, and the layers below for the rest.
type layer struct {
	*tablespace
	stored *randomFile
	next   *layer
}

func (t *tablespace) openLayer() (*layer, error) {
	stored, err := openFile(t.fsys, t.file)
	if err != nil {
		return nil, err
	}
	l := &layer{tablespace: t, stored: stored}
	if t.below != nil {
		if l.next, err = t.below.openLayer(); err != nil {
			stored.Close()
			return nil, err
		}
	}
	return l, nil
}

func (l *layer) close() (err error) {
	for ; l != nil; l = l.next {
		err = errors.Join(err, l.stored.Close())
	}
	return err
}

// ReadAt implements io.ReaderAt. The caller limits it to the size.
func (l *layer) ReadAt(p []byte, offset int64) (n int, err error) {
	if l.delta == nil {
		return l.stored.ReadAt(p, offset)
	}
	pageSize := int64(l.delta.pageSize)
	isPlain := l.format.Physical != 0 && !l.format.PageCompressed && !l.format.Encrypted
	if isPlain && offset > 0 && offset%pageSize+int64(len(p)) <= innodb.IndexHeaderSize {
		header := make([]byte, innodb.IndexHeaderSize)
		if err := l.readPage(uint32(offset/pageSize), pageSize, header); err != nil {
			return 0, err
		}
		return copy(p, header[offset%pageSize:]), nil
	}
	page := make([]byte, pageSize)
	for n < len(p) {
		at := offset + int64(n)
		if err := l.readPage(uint32(at/pageSize), pageSize, page); err != nil {
			return n, err
		}
		n += copy(p[n:], page[at%pageSize:])
	}
	return n, nil
}

// readPage reads zeros where no layer has the page. page may be only the header, which an archive has without being decompressed again.
func (l *layer) readPage(number uint32, pageSize int64, page []byte) error {
	if l == nil {
		clear(page)
		return nil
	}
	offset := int64(number) * pageSize
	if l.delta != nil {
		var isChanged bool
		if offset, isChanged = l.delta.offsetOf(number); !isChanged {
			err := l.next.readPage(number, pageSize, page)
			switch {
			case err != nil || l.patch == nil || int64(l.format.Physical) != pageSize:
			case len(page) == innodb.IndexHeaderSize:
				l.patch.ApplyToHeader(l.format, l.first+number, page)
			default:
				l.patch.Apply(l.format, l.first+number, page)
			}
			return err
		}
	}
	n, err := l.stored.ReadAt(page, offset)
	clear(page[n:])
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}
