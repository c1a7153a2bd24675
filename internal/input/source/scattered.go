package source

import (
	"errors"
	"io"
	"slices"
	"sort"
)

// A segment is a range of a scattered file, and the place where its bytes are stored.
type segment struct {
	offset, length int64
	from           io.ReaderAt
	base           int64 // in from
}

func (s segment) end() int64 { return s.offset + s.length }

// A scattered file is stored in several places: the chunks of a stream, or the parts of a split archive.
type scattered struct {
	segments []segment // sorted by offset, without overlaps
}

var errNotStored = errors.New("this part of the file was not stored")

// find returns the index of the first segment that ends after offset.
func (f *scattered) find(offset int64) int {
	return sort.Search(len(f.segments), func(i int) bool { return f.segments[i].end() > offset })
}

// put adds a segment, which replaces what it overlaps.
func (f *scattered) put(s segment) {
	if s.length == 0 {
		return
	}
	first := f.find(s.offset)
	if first == len(f.segments) && first > 0 {
		if last := &f.segments[first-1]; last.end() == s.offset && last.from == s.from && last.base+last.length == s.base {
			last.length += s.length
			return
		}
	}
	replacement := []segment{s}
	if first < len(f.segments) && f.segments[first].offset < s.offset {
		before := f.segments[first]
		before.length = s.offset - before.offset
		replacement = []segment{before, s}
	}
	next := f.find(s.end())
	if next < len(f.segments) && f.segments[next].offset < s.end() {
		after := f.segments[next]
		after.base += s.end() - after.offset
		after.length = after.end() - s.end()
		after.offset = s.end()
		replacement = append(replacement, after)
		next++
	}
	f.segments = slices.Replace(f.segments, first, next, replacement...)
}

// ReadAt implements io.ReaderAt.
func (f *scattered) ReadAt(p []byte, offset int64) (n int, err error) {
	for i := f.find(offset); n < len(p); i++ {
		if i == len(f.segments) || f.segments[i].offset > offset {
			return n, errNotStored
		}
		s := f.segments[i]
		part := p[n:][:min(int64(len(p)-n), s.end()-offset)]
		got, err := s.from.ReadAt(part, s.base+offset-s.offset)
		n += got
		offset += int64(got)
		if got < len(part) {
			return n, err
		}
	}
	return n, nil
}

// noData is where the segments of holes are stored.
type noData struct{}

func (noData) ReadAt(p []byte, _ int64) (int, error) {
	clear(p)
	return len(p), nil
}

// hole is nextHole for a scattered file.
func (f *scattered) hole(offset, end int64) (isHole bool, until int64) {
	i := f.find(offset)
	if i == len(f.segments) || f.segments[i].offset > offset {
		return false, end
	}
	return f.segments[i].from == noData{}, min(f.segments[i].end(), end)
}
