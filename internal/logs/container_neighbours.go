package logs

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ibb"
)

// A fileSet opens an .ibb log and its neighbours when a reading needs them.
type fileSet struct {
	own     *inInnoDB
	known   map[int64]openFile // by number
	closers []io.Closer
}

// An openFile is zero if there is no such file.
type openFile struct {
	*file
	content *io.SectionReader
}

// get returns nil for a neighbour that is missing, or whose compressed stream is damaged.
func (s *fileSet) get(ctx context.Context, number int64) (*io.SectionReader, error) {
	if found, isKnown := s.known[number]; isKnown {
		return found.content, ctx.Err()
	}

	var found openFile
	if c := s.own.neighbour(ctx, number); c != nil {
		content, err := s.open(ctx, c.file)
		if err != nil && (c == s.own || source.IsLimit(err)) {
			return nil, err
		}
		found = openFile{c.file, content}
	}

	if s.known == nil {
		s.known = map[int64]openFile{}
	}
	s.known[number] = found
	return found.content, ctx.Err()
}

// chosen returns the files that get has opened for some numbers.
func (s *fileSet) chosen(numbers []int64) []*file {
	return lists.Map(numbers, func(number int64) *file { return s.known[number].file })
}

// open decompresses into a temporary file, because records refer to each other by offsets.
func (s *fileSet) open(ctx context.Context, f *file) (*io.SectionReader, error) {
	files, err := f.In.Files(ctx)
	if err != nil {
		return nil, err
	}

	name := f.Member
	if len(f.Compressions) > 0 {
		err := f.read(ctx, func(content io.Reader) error {
			kept, err := f.In.KeepTemporarily(content, f.Path)
			if err == nil {
				files, name, s.closers = kept.FS(), source.StreamName, append(s.closers, kept)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}

	opened, err := files.Open(name)
	if err != nil {
		return nil, err
	}
	s.closers = append(s.closers, opened)
	info, err := opened.Stat()
	if err != nil {
		return nil, err
	}
	at, ok := opened.(io.ReaderAt)
	if !ok {
		return nil, &fs.PathError{Op: "read", Path: f.Path, Err: errors.ErrUnsupported}
	}
	return io.NewSectionReader(at, 0, info.Size()), nil
}

func (s *fileSet) close() {
	for _, c := range slices.Backward(s.closers) {
		c.Close()
	}
}

// neighbour returns the log with a number in the folders of the same job, nil if there is none. Those may also have logs from before a
// reset and after a restore. So the nearest LSN decides, then the same directory, and last the copy that reaches furthest.
func (c *inInnoDB) neighbour(ctx context.Context, number int64) *inInnoDB {
	if number == c.number {
		return c
	}

	var all []*inInnoDB
	for _, l := range c.ofJob[ibb.Name(number)] {
		other, isAlike := l.container.(*inInnoDB)
		if isAlike && c.isInOrderWith(other) {
			all = append(all, other)
		}
	}
	slices.SortStableFunc(all, func(a, b *inInnoDB) int {
		return cmp.Or(cmp.Compare(c.distanceTo(a), c.distanceTo(b)), cmp.Compare(c.foldersTo(a), c.foldersTo(b)))
	})
	if len(all) == 0 {
		return nil
	}

	best := all[0]
	for _, other := range all[1:] {
		if other.lastPage(ctx).End() > best.lastPage(ctx).End() && !other.isForkOf(ctx, best) {
			best = other
		}
	}
	return best
}

// isInOrderWith is true for a file whose header is damaged: a reading then names it.
func (c *inInnoDB) isInOrderWith(other *inInnoDB) bool {
	return other.lsn == 0 || other.lsn == c.lsn || (other.lsn < c.lsn) == (other.number < c.number)
}

func (c *inInnoDB) distanceTo(other *inInnoDB) uint64 {
	return max(c.lsn, other.lsn) - min(c.lsn, other.lsn)
}

func (c *inInnoDB) foldersTo(other *inInnoDB) int {
	if c.Directory() == other.Directory() {
		return 0
	}
	return 1
}
