package sqlite

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCheckpointed(t *testing.T) {
	main := sample(t, "types.db")
	image, err := Checkpointed(append(main, make([]byte, 512)...), nil)
	require.NoError(t, err)
	h, _ := ReadHeader(image, "", 0)
	assert.True(t, h.WAL())
	assert.Len(t, image, int(h.Pages*h.PageSize))

	zeroed := append([]byte(nil), main...)
	clear(zeroed[512:1024])
	for want, bad := range map[string][]byte{"header": []byte("text"), "truncated": main[:1024], "integrity_check": zeroed} {
		_, err := Checkpointed(bad, nil)
		assert.ErrorContains(t, err, want)
	}
}

func TestTry(t *testing.T) {
	image := sample(t, "types.db")
	tables, err := Try(image, []string{"CREATE TABLE tried (x UNIQUE)", "INSERT INTO tried VALUES (7)"}, "tried")
	require.NoError(t, err)
	assert.Equal(t, []Row{{"x": int64(7)}}, tables["tried"])
	assert.Equal(t, sample(t, "types.db"), image)

	_, err = Try(image, []string{"CREATE TABLE tried (x UNIQUE)", "INSERT INTO tried VALUES (7), (7)"})
	assert.ErrorContains(t, err, "UNIQUE")
}

func FuzzCheckpointed(f *testing.F) {
	f.Add(sample(f, "types.db"), []byte{})
	f.Add(sample(f, "wal.db"), sample(f, "wal.db-wal"))
	f.Fuzz(func(t *testing.T, main, wal []byte) {
		if image, err := Checkpointed(main, wal); err == nil {
			h, _ := ReadHeader(image, "", 0)
			require.Len(t, image, int(h.Pages)*int(h.PageSize))
		}
	})
}
