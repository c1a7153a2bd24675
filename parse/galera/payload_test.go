package galera_test

import (
	"bytes"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/galera"
)

// FuzzPage: the parts of a write set are inside its buffer. The seed is a real
// buffer of a ring, with the one byte changed in which that of a page differs.
func FuzzPage(f *testing.F) {
	seed, err := os.ReadFile("testdata/page_buffer")
	require.NoError(f, err)
	f.Add(seed)
	f.Fuzz(func(t *testing.T, page []byte) {
		index, err := galera.ReadPage(bytes.NewReader(page), "gcache.page.000000", int64(len(page)), galera.Galera4)
		require.NoError(t, err)
		writes := 0
		for e := range index.Range(0, 1<<62) {
			ws, err := galera.ReadWriteSet(bytes.NewReader(page), galera.Galera4, e)
			if err != nil {
				continue
			}
			require.LessOrEqual(t, ws.Data.Offset+ws.Data.Length, e.Offset()+int64(e.Size))
			keys, _ := ws.AppendKeys(nil, page[ws.Keys.Offset:][:ws.Keys.Length])
			for _, k := range keys {
				if k.Write {
					writes++
				}
			}
		}
		require.True(t, writes > 0 || !bytes.Equal(page, seed))
	})
}
