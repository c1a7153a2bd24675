package ondisk

import (
	"io"

	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/filememo"
)

// takeCache reads the gcache in the pass over the input, unless an earlier analysis has.
func (r *Reading) takeCache(_ io.Reader, at io.ReaderAt, size int64) (err error) {
	var c *Cache
	if kept := filememo.Of[Cache](at); kept != nil && kept.Index != nil {
		c = new(*kept)
	} else if c, err = ReadCache(at, r.layout.Cache, size); kept != nil && err == nil {
		*kept = *c
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.cache = c
	return err
}

// readSkippedCache reads a gcache that Options.SkipsWriteSets has left out, if it has a say in which rows the node has, or at which position.
// It is called before and after InnoDB is read.
func (m *Reader) readSkippedCache() error {
	if !m.hasSkippedCache || m.hasPlainPosition() {
		return nil
	}
	m.hasSkippedCache = false

	f := engineFiles{paths: map[string]string{}}
	defer f.close()
	file, err := f.add(m.FS, m.Layout.Cache, m.Layout.Cache)
	if err == nil {
		m.Cache, err = ReadCache(file.At, file.Name, file.Size)
	}
	return err
}

// hasPlainPosition reports whether the files that were read so far state the position without the gcache.
func (m *Reader) hasPlainPosition() bool {
	if !provider.HasHistory(m.State) { // the gcache names the history, and tells a schema change from an interrupted SST
		return false
	}
	e := m.Engine
	if e == nil {
		return true
	}

	mayBeReset := e.Clean && m.View == nil && m.State.Seqno < 0
	mayLag := e.UndoErased || mayBeReset || m.State.Seqno > e.Seqno // the gcache has the seqnos that InnoDB has not recorded
	return e.Exact && e.UUID == m.State.UUID && !mayLag
}
