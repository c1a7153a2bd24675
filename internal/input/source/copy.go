package source

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// copyBlock is how much is copied between two looks at the context.
const copyBlock = 64 << 20

// Copy appends length bytes of src from offset on to dst, all up to its end if
// length is negative. A whole file is cloned where the file system can do that;
// otherwise the kernel copies, and holes stay holes. add is told of every byte
// that is done.
func Copy(ctx context.Context, dst *os.File, src fs.File, offset, length int64, add func(n int64)) error {
	f, ok := src.(*file)
	if !ok {
		return copyReader(dst, src, offset, length, add)
	}
	x := new(*f.extent)
	x.meter = nil // add counts these bytes
	left := x.size - offset
	if length >= 0 && length > left || left < 0 {
		return fmt.Errorf("%s: %w: %d of %d bytes from byte %d", x.name, io.ErrUnexpectedEOF, max(left, 0), length, offset)
	}
	if length >= 0 {
		left = length
	}
	at, err := dst.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	wholeFile := at == 0 && x.base == 0 && offset == 0 && left == x.size
	if wholeFile && x.closes && clone(dst, x.file) {
		add(left)
		return nil
	}
	for left > 0 {
		if err := context.Cause(ctx); err != nil {
			return err
		}
		hole, until := x.hole(offset)
		n := min(left, until-offset)
		if !hole {
			n = min(n, copyBlock)
			if err := copyBytes(dst, at, x, offset, n); err != nil {
				return err
			}
		}
		at, offset, left = at+n, offset+n, left-n
		add(n)
	}
	if err := dst.Truncate(at); err != nil { // it may end in a hole
		return err
	}
	_, err = dst.Seek(at, io.SeekStart)
	return err
}

// copyBytes copies n bytes within the kernel if it can, else through memory.
func copyBytes(dst *os.File, at int64, x *extent, offset, n int64) error {
	if x.fault == nil && x.parts == nil {
		done := copyRange(dst, at, x.file, x.base+offset, n)
		at, offset, n = at+done, offset+done, n-done
	}
	if n == 0 {
		return nil
	}
	written, err := io.Copy(io.NewOffsetWriter(dst, at), io.NewSectionReader(x, offset, n))
	if err == nil && written < n {
		err = &fs.PathError{Op: "read", Path: x.name, Err: errShrunk}
	}
	return err
}

// copyReader copies a part of a file that is none of a Tree.
func copyReader(dst io.Writer, src fs.File, offset, length int64, add func(n int64)) error {
	info, err := src.Stat()
	if err != nil {
		return err
	}
	at, ok := src.(io.ReaderAt)
	if !ok {
		return &fs.PathError{Op: "read", Path: info.Name(), Err: errors.ErrUnsupported}
	}
	if length < 0 {
		length = max(info.Size()-offset, 0)
	}
	n, err := io.Copy(dst, io.NewSectionReader(at, offset, length))
	add(n)
	if err == nil && n < length {
		err = fmt.Errorf("%s: %w: %d of %d bytes from byte %d", info.Name(), io.ErrUnexpectedEOF, n, length, offset)
	}
	return err
}

// FreeSpace returns the bytes that this user may still write to the file system of a directory.
func FreeSpace(dir string) (uint64, error) { return freeSpace(dir) }

// CopySize returns the space that Copy needs: none for holes, and none for a clone. probe is
// an empty file on the target file system, with which it tries that.
func CopySize(probe *os.File, src fs.File, offset, length int64) (size int64, err error) {
	info, err := src.Stat()
	if err != nil {
		return 0, err
	}
	left := max(info.Size()-offset, 0)
	if length >= 0 {
		left = min(left, length)
	}
	f, ok := src.(*file)
	if !ok {
		return left, nil
	}
	x := f.extent
	if x.base == 0 && left == x.size && x.closes && clone(probe, x.file) {
		return 0, probe.Truncate(0)
	}
	for end := offset + left; offset < end; {
		isHole, until := x.hole(offset)
		if !isHole {
			size += min(until, end) - offset
		}
		offset = until
	}
	return size, nil
}
