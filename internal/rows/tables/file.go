package tables

import (
	"cmp"
	"errors"
	"io"
	"io/fs"

	"github.com/lastwrite/lastwrite/kit/filememo"
)

// A tableFile can be closed and opened again while a tablespace refers to it. A table has up to 8,192 partitions, and a
// process often no more than 1,024 descriptors. nil stands for a file that needs none of its own.
type tableFile struct {
	fsys fs.FS
	name string
	size int64 // at the last open

	file fs.File // nil while it is closed
	at   io.ReaderAt
}

var _ filememo.Keeper = (*tableFile)(nil)

// open must not run concurrently with reads.
func (f *tableFile) open() error {
	if f == nil || f.file != nil {
		return nil
	}

	file, err := f.fsys.Open(f.name)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	at, ok := file.(io.ReaderAt)
	if err != nil || !ok {
		file.Close()
		return cmp.Or(err, errors.ErrUnsupported)
	}
	f.file, f.at, f.size = file, at, info.Size()
	return nil
}

// Close releases the descriptor. The file was only read, so that cannot fail.
func (f *tableFile) Close() {
	if f != nil && f.file != nil {
		f.file.Close()
		f.file = nil
	}
}

// ReadAt implements io.ReaderAt.
func (f *tableFile) ReadAt(p []byte, offset int64) (int, error) {
	if f.file == nil {
		return 0, fs.ErrClosed
	}
	return f.at.ReadAt(p, offset)
}

// Memo implements filememo.Keeper.
func (f *tableFile) Memo() *filememo.Memo {
	if keeper, ok := f.file.(filememo.Keeper); ok {
		return keeper.Memo()
	}
	return nil
}

// isFailedOpen reports whether a file exists and could not be opened, which says nothing about its content.
func isFailedOpen(err error) bool {
	failure, ok := errors.AsType[*fs.PathError](err)
	return ok && failure.Op == "open" && !errors.Is(err, fs.ErrNotExist)
}
