package source

import (
	"io/fs"
	"os"
)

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
