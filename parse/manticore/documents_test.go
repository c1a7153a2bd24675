package manticore_test

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

func section(data []byte) *io.SectionReader {
	return io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data)))
}

// FuzzTableFiles replaces one file of a real table.
func FuzzTableFiles(f *testing.F) {
	extensions := []string{".sph", ".spa", ".spb", ".spd", ".spds", ".spe", ".spi", ".spm", ".spp", ".spt", ".ram"}
	dir := filepath.Join(fixtures.Open(f, "manticore-tables", "killed-after-a-merge").Dir, "search1/var/lib/manticore/a")
	intact := map[string][]byte{}
	for i, extension := range extensions {
		names, _ := filepath.Glob(filepath.Join(dir, "*"+extension))
		require.Len(f, names, 1)
		data, err := os.ReadFile(names[0])
		require.NoError(f, err)
		intact[extension] = data
		f.Add(uint8(i), data)
		f.Add(uint8(i), data[:len(data)/2])
	}
	f.Fuzz(func(t *testing.T, which uint8, data []byte) {
		replaced := extensions[int(which)%len(extensions)]
		contents := maps.Clone(intact)
		contents[replaced] = data
		files := map[string]*io.SectionReader{}
		for extension, content := range contents {
			files[extension] = section(content)
		}
		header, err := manticore.ReadDiskChunk(files[".sph"], "a.4.sph", files[".sph"].Size())
		require.NoError(t, err)
		damaged, err := header.FindDamage(files)
		require.NoError(t, err)
		ids := map[int64]bool{}
		visit := func(id int64, isAlive bool) { ids[id] = isAlive }
		err = errors.Join(header.EachDocument(files[".spt"], contents[".spm"], visit), manticore.EachRAMDocument(files[".ram"], visit))
		if bytes.Equal(data, intact[replaced]) {
			require.NoError(t, err)
			require.Empty(t, damaged)
			require.Len(t, ids, 1000)
		}
		change, _ := manticore.ParseChange(data)
		require.LessOrEqual(t, 8*len(change.Written), len(data))
	})
}
