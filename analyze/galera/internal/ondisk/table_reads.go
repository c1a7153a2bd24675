package ondisk

import (
	"errors"
	"io"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/lastwrite/lastwrite/internal/crash"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// tableReads keeps what was read from the files of tables, so that the checks do not open them again.
type tableReads struct {
	skips       func(file string) bool    // see analyze.Options.SkipsTable
	tablespaces map[string]tablespaceRead // by path in the node
}

// A tablespaceRead is what the first and the last page of an .ibd file say.
type tablespaceRead struct {
	space     innodb.Space
	hasHeader bool
	headerErr error
	blank     *innodb.BlankPage
	endErr    error
}

// spaceHeaderSize is enough of the first page for innodb.ReadSpace.
const spaceHeaderSize = 256

// isSkipped reports whether the caller has no use for a file of the data directory.
func (m *Reader) isSkipped(file string) bool {
	return m.reads.skips != nil && strings.Contains(file, "/") && HoldsRows(file) && m.reads.skips(file)
}

// tableFilesWhere returns the files of the data directory that are wanted, not empty and not skipped, sorted.
func (m *Reader) tableFilesWhere(isWanted func(file string) bool) []string {
	sizes := m.DataSizes()
	maps.DeleteFunc(sizes, func(file string, size int64) bool { return size == 0 || !isWanted(file) || m.isSkipped(file) })
	return slices.Sorted(maps.Keys(sizes))
}

// readInParallel reads files on all cores, and returns the results in the order of the names.
func readInParallel[T any](names []string, read func(name string) T) []T {
	results := make([]T, len(names))
	var taken atomic.Int64
	var workers sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), len(names)) {
		workers.Go(func() {
			defer crash.Exit()
			for n := taken.Add(1); n <= int64(len(names)); n = taken.Add(1) {
				results[n-1] = read(names[n-1])
			}
		})
	}
	workers.Wait()
	return results
}

func (m *Reader) readTablespace(name string) (r tablespaceRead) {
	f := engineFiles{paths: map[string]string{}}
	defer f.close()
	in, err := f.add(m.FS, name, name)
	if err != nil {
		return tablespaceRead{headerErr: err}
	}
	head := make([]byte, spaceHeaderSize)
	size, err := in.At.ReadAt(head, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return tablespaceRead{headerErr: err}
	}
	r.space, r.hasHeader = innodb.ReadSpace(head[:size])
	if r.hasHeader && m.Sizes[name] >= r.space.MinFileSize() {
		r.blank, r.endErr = innodb.BlankEnd(in)
	}
	return r
}

// spaceIn reads which tablespace a file holds. A first page of zeros has the id 0.
func (m *Reader) spaceIn(name string) (s innodb.Space, ok bool, err error) {
	if r, isRead := m.reads.tablespaces[name]; isRead {
		return r.space, r.hasHeader, r.headerErr
	}
	head, err := readHead(m.FS, name, spaceHeaderSize)
	s, ok = innodb.ReadSpace(head)
	return s, ok, err
}
