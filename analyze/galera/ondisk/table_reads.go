package ondisk

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"path"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/lastwrite/lastwrite/kit/crash"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/isam"
)

// tableReads keeps what was read from the files of tables, so that the checks do not open them again.
type tableReads struct {
	skips       func(file string) bool    // see analyze.Options.SkipsTable
	tablespaces map[string]tablespaceRead // by path in the node

	// A deep run has read every tablespace, and will check every definition.
	soundTablespaces map[string]*innodb.Result // by path in the node
	soundDefinitions map[string]bool           // by path in the data directory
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

// reuseDeepCheck lets the results of the page check stand for further reads of the same files.
func (m *Reader) reuseDeepCheck() {
	m.isDeep = true
	m.reads.soundDefinitions = map[string]bool{}
	m.reads.soundTablespaces = make(map[string]*innodb.Result, len(m.Pages))
	for _, t := range m.Pages {
		if result := t.Result; result.IsSound() {
			m.reads.soundTablespaces[result.File] = &result
		}
	}
}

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
	if checked := m.reads.soundTablespaces[name]; checked != nil {
		return tablespaceRead{space: checked.Space, hasHeader: true}
	}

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

// A partHead is the start of a definition, or of a file of MyISAM or Aria.
type partHead struct {
	bytes             []byte
	isSoundDefinition bool // only a deep run asks
	err               error
}

func (m *Reader) readPartHead(file string) (h partHead) {
	name := m.Layout.DataFile(file)
	if !m.isDeep || path.Ext(file) != ".frm" || !HoldsRows(file) {
		h.bytes, h.err = readHead(m.FS, name, isam.HeadSize)
		return h
	}

	content, err := readHead(m.FS, name, int(min(m.Sizes[name], frm.MaxSize)))
	head := bytes.Clone(content[:min(len(content), isam.HeadSize)])
	return partHead{bytes: head, isSoundDefinition: err == nil && isReadableDefinition(content, ".frm"), err: err}
}
