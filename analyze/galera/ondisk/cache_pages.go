package ondisk

import (
	"io"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/parse/galera"
)

// findPagedEnd looks for the last commit of a crashed node in its gcache.page files, if the ring ends before it. The provider
// stores a write set there when the ring has no room (gcache/src/GCache_memops.cpp GCache::malloc).
func (m *Reader) findPagedEnd() {
	c, end := m.Cache, m.Engine.Seqno
	if c == nil || m.Engine.Clean || end <= int64(c.Received()) {
		return
	}

	dir := path.Dir(m.Layout.Cache)
	for _, name := range slices.Backward(m.FilesIn(dir)) {
		if galera.ParseName(name).Kind == galera.KindPage && m.pageHas(path.Join(dir, name), end) {
			c.HasPagedEnd = true
			return
		}
	}
}

// pageHas reports whether a page file has a seqno. One that cannot be read proves nothing.
func (m *Reader) pageHas(name string, seqno int64) bool {
	f, err := m.FS.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	at, isSeekable := f.(io.ReaderAt)

	return isSeekable && slices.ContainsFunc([]galera.Layout{galera.Galera4, galera.Galera3}, func(layout galera.Layout) bool {
		index, err := galera.ReadPage(at, name, m.Sizes[name], layout)
		if err != nil {
			return false
		}
		e, isFound := index.Find(seqno)
		return isFound && !e.Damaged()
	})
}
