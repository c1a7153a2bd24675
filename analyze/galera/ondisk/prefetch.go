package ondisk

import (
	"io"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// Prefetch announces that all pages of a tablespace will be read. Otherwise a compressed archive would unpack every
// tablespace, whatever its size. An error is left to the read itself.
func (m *Reader) Prefetch(name string) {
	f, err := m.FS.Open(name)
	if err != nil {
		return
	}
	defer f.Close()

	prefetcher, ok := f.(innodb.Prefetcher)
	if !ok {
		return
	}
	const firstPageHeader = 1024 // the smallest page
	head := make([]byte, firstPageHeader)
	if _, err := io.ReadFull(f, head); err != nil {
		return
	}
	space, _ := innodb.ReadSpace(head)
	if space.Physical == 0 {
		return
	}

	var offsets []int64
	for offset := int64(0); offset < m.Sizes[name]; offset += int64(space.Physical) {
		offsets = append(offsets, offset)
	}
	prefetcher.Prefetch(offsets)
}
