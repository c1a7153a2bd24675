package source

import (
	"archive/tar"
	"fmt"
	"io/fs"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// sparseArchives were written by GNU tar -S. Between two small files, each has one of 500 GiB with "part NN" at every 10 GiB, 40 times.
var sparseArchives = []string{"testdata/sparse-gnu.tar.gz", "testdata/sparse-posix.tar.gz"}

func TestSparseMembersAreServedInPlace(t *testing.T) {
	for _, name := range sparseArchives {
		noSpace := Options{faults: faults{free: func(string) (uint64, error) { return 0, nil }}}
		tree := open(t, archiveFile(t, "sparse.tar", fixtures.Gunzip(t, name)), noSpace)
		x, err := tree.openFile("sparse")
		require.NoError(t, err)
		assert.EqualValues(t, int64(500<<30), x.size)
		assert.EqualValues(t, 40*4096, tree.dataSize(item{name: "sparse", info: x.info}))

		for i := int64(1); i < 40; i++ {
			text := make([]byte, 9)
			_, err := x.ReadAt(text, i*10<<30-1)
			require.NoError(t, err)
			assert.Equal(t, fmt.Sprintf("\x00part %02d\x00", i), string(text))
		}
		after, err := fs.ReadFile(tree.FS(), "z")
		require.NoError(t, err)
		assert.Equal(t, "after\n", string(after))
	}
}

func FuzzSparseMap(f *testing.F) {
	for i, name := range sparseArchives {
		for blocks := 5; blocks <= 11; blocks++ {
			f.Add(fixtures.Gunzip(f, name)[:blocks*tarBlock], []byte{tar.TypeGNUSparse, tar.TypeReg}[i])
		}
	}
	f.Fuzz(func(t *testing.T, headers []byte, kind byte) {
		whole := &extent{size: 1 << 20}
		x, ok := sparseInPlace(&tar.Header{Typeflag: kind, Size: 500 << 30}, headers[:len(headers)/tarBlock*tarBlock], whole, 0)
		if !ok {
			return
		}

		var end int64
		for _, s := range x.parts.(*scattered).segments {
			require.Equal(t, end, s.offset)
			require.True(t, s.from == noData{} || s.base+s.length <= whole.size)
			end = s.end()
		}
		require.Equal(t, x.size, end)
	})
}
