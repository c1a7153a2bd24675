package sqlite

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse"
)

// spilled returns an empty image whose memory is used up.
func spilled(pageSize int, temp parse.TempFiles) *Image {
	m := NewImage(pageSize, temp)
	m.store.held, m.store.kinds = make([][]byte, maxHeld/pageSize), make([]byte, maxHeld/pageSize)
	return m
}

func tempIn(t *testing.T) parse.TempFiles {
	return func() (parse.TempFile, error) { return os.Create(filepath.Join(t.TempDir(), "pages")) }
}

func TestCopiesOfAnImageAreIndependent(t *testing.T) {
	const pageSize, pages = 4096, 700 // two batches in the file, and a rest
	for name, m := range map[string]*Image{"in memory": NewImage(pageSize, nil), "in a file": spilled(pageSize, tempIn(t))} {
		want := make([]byte, pages*pageSize)
		put := func(image *Image, content []byte, number, value int) {
			page := bytes.Repeat([]byte{byte(value), byte(value >> 8)}, pageSize/2)
			copy(content[(number-1)*pageSize:], page)
			image.Put(uint64(number), page)
		}
		for number := 2; number <= pages; number++ {
			put(m, want, number, number)
		}
		require.Equal(t, want[4*pageSize:][:pageSize], m.Page(5))
		put(m, want, 5, 1000)

		clone, wantOfClone := m.Clone(), bytes.Clone(want)
		for _, number := range []int{5, 6, 699, 6} {
			put(clone, wantOfClone, number, 2000+number)
		}
		put(m, want, 7, 3000)

		for image, content := range map[*Image][]byte{m: want, clone: wantOfClone} {
			got, err := io.ReadAll(io.NewSectionReader(image, 0, image.Size()))
			require.NoError(t, err, name)
			assert.True(t, bytes.Equal(content, got), name)
		}
		m.Close()
	}
}

func TestAFullDiskIsNoDamage(t *testing.T) {
	full := errors.New("full")
	large := streamedDatabase(t, "INSERT INTO t (name) VALUES (zeroblob(2000000))")
	pageSize := ImageOf(large).PageSize()

	assert.NoError(t, CheckIntegrity(t.Context(), spilled(pageSize, tempIn(t)), ImageOf(large).Writes, MaxSize))
	err := CheckIntegrity(t.Context(), spilled(pageSize, func() (parse.TempFile, error) { return nil, full }), ImageOf(large).Writes, MaxSize)
	assert.ErrorIs(t, err, full)
}

func TestAnImageTakesItsWAL(t *testing.T) {
	main, wal := sample(t, "wal.db"), sample(t, "wal.db-wal")
	want, err := Checkpointed(main, wal)
	require.NoError(t, err)

	m, err := ReadImage(bytes.NewReader(main), nil)
	require.NoError(t, err)
	require.NoError(t, m.ApplyWAL(wal))
	m, err = m.Checked()
	require.NoError(t, err)
	got, err := io.ReadAll(io.NewSectionReader(m, 0, m.Size()))
	require.NoError(t, err)
	assert.True(t, bytes.Equal(want, got))

	assert.ErrorContains(t, NewImage(2*m.PageSize(), nil).ApplyWAL(wal), "another database")
}
