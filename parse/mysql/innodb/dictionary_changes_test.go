package innodb

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestStaleDictionaryRecord(t *testing.T) {
	const pageLSN, at = 1000, 300
	id, row := pageID{0, 8}, tableRow{Table{Name: "shop/orders"}, at}
	for name, tt := range map[string]struct {
		end    uint64
		offset int
		stale  bool
	}{
		"delete mark":          {pageLSN + 1, at - recExtra, true},
		"another name":         {pageLSN + 1, at + 5, true},
		"page split":           {pageLSN + 1, offPrevious + 4, true},
		"another record":       {pageLSN + 1, at + 200, false},
		"already in this page": {pageLSN, at - recExtra, false},
	} {
		t.Run(name, func(t *testing.T) {
			p := &player{pages: &pages{store: &storage{pageSize: 4096}}, dictionary: map[uint32]*image{id.number: {id: id, base: pageLSN}}}
			if target := p.dictionaryTarget(id, &mtr{end: tt.end}); target.image != nil {
				target.wrote(tt.offset, 1)
			}
			r := &recovery{Recovery: &Recovery{}, player: p}
			assert.Equal(t, tt.stale, r.isStale(&image{id: id}, row))
		})
	}
}
