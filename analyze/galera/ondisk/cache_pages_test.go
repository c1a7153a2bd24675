package ondisk

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures/gcachering"
	"github.com/lastwrite/lastwrite/parse/galera"
)

func TestTheLastCommitMayBeInAPageFile(t *testing.T) {
	const inPage = 2
	hasPagedEnd := func(position int64, paged ...int64) bool {
		var page []byte
		for _, seqno := range paged {
			payload := gcachering.WriteSet{Version: 6, Flags: 0x4041, Seqno: seqno, Keys: "k", Data: "d"}.Encode()
			page = append(page, gcachering.Buffer{Seqno: seqno, Flags: 1, Payload: payload}.Encode(false, inPage)...)
		}
		files := fstest.MapFS{"gcache.page.000001": {Data: page}}
		tree, err := analyze.NewTree(t.Context(), files)
		require.NoError(t, err)

		evidence := Evidence{Layout: Layout{Cache: "galera.cache"}, Cache: &Cache{Index: &galera.Index{}}, Engine: &Engine{Seqno: position}}
		m := NewReader(&Directory{Data: ".", Tree: tree, Evidence: evidence}, files)
		m.findPagedEnd()
		return m.Cache.HasPagedEnd
	}

	assert.True(t, hasPagedEnd(12, 11, 12))
	assert.False(t, hasPagedEnd(12, 10, 11), "a power cut has shortened the page too")
	assert.False(t, hasPagedEnd(12))
}
