package innodb

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// The records insert and delete the first record of a page, by format.
var (
	firstInserts = [2][]byte{{extInsertRedundant, 0, 4, 0, 0, 2, 'a', 'b'}, {extInsertCompact, 0, 0, 0, 0, 'a', 'b'}}
	firstDeletes = [2][]byte{{extDeleteRedundant, 0}, {extDeleteCompact, 0, 0, 2}}
)

func indexPageWith(t testing.TB, format byte, records int) []byte {
	page := make([]byte, MinPageSize)
	require.True(t, applyToIndex(page, []byte{format}))
	for range records {
		require.True(t, applyToIndex(page, firstInserts[format]))
	}
	return page
}

func TestDeletesReverseInserts(t *testing.T) {
	for format := range byte(2) {
		page := indexPageWith(t, format, 50)
		assert.Equal(t, 50, bytes.Count(page, []byte("ab")))
		for range 50 {
			require.True(t, applyToIndex(page, firstDeletes[format]))
		}
		assert.Equal(t, indexPageWith(t, format, 0), page)
		assert.False(t, applyToIndex(page, firstInserts[1-format]))
	}
}

func FuzzApplyToIndex(f *testing.F) {
	for format := range byte(2) {
		f.Add(format, []byte{}, firstInserts[format])
		f.Add(format, []byte{0xff, 0xff}, firstDeletes[format])
	}
	f.Fuzz(func(t *testing.T, format byte, header, body []byte) {
		page := indexPageWith(t, format&1, 20)
		copy(page[offData:], header)
		for i := 0; i < 10 && len(body) > 0; i++ {
			applyToIndex(page, body)
		}
	})
}

func FuzzExpand(f *testing.F) {
	for i, name := range []string{"zlib", "lz4", "lzo", "lzma", "bzip2", "snappy"} {
		f.Add(algorithmZlib+i, fixtures.Gunzip(f, "../../../fixtures/tablespaces/"+name+".ibd.gz")[3*MinPageSize+offKeyVersion:][:1024])
	}
	f.Fuzz(func(t *testing.T, algorithm int, compressed []byte) {
		if page := make([]byte, MinPageSize); !expand(algorithm, compressed, page) {
			assert.Equal(t, make([]byte, MinPageSize), page)
		}
	})
}
