package sqlite

import (
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// indexedDatabase has pages of 512 bytes: the table on page 2, its index on page 3, and sqlite_sequence on page 4.
func indexedDatabase(t testing.TB) []byte {
	name := filepath.Join(t.TempDir(), "test.db")
	db, err := sql.Open("sqlite", name)
	require.NoError(t, err)
	_, err = db.Exec(`PRAGMA page_size = 512; CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT UNIQUE);
		WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100) INSERT INTO t (name) SELECT 'name' || i FROM n`)
	require.NoError(t, errors.Join(err, db.Close()))
	image, err := os.ReadFile(name)
	require.NoError(t, err)
	return image
}

func TestReindexed(t *testing.T) {
	intact := indexedDatabase(t)
	without := func(number uint64) *Image {
		file := ImageOf(intact)
		file.Put(number, make([]byte, 512))
		return file
	}

	rebuilt, err := Reindexed(without(3))
	require.NoError(t, err)
	assert.Len(t, rebuilt.selectRows("SELECT name FROM t"), 100)

	_, err = Reindexed(without(2))
	assert.ErrorIs(t, err, ErrMalformed)
}

func TestSequenceIn(t *testing.T) {
	image := ImageOf(indexedDatabase(t))
	page := image.Page(int64(SequencePage(image)))
	assert.Equal(t, map[string]int64{"t": 100}, SequenceIn(page))
	assert.Nil(t, SequenceIn(make([]byte, 512)))
}

func FuzzReindexed(f *testing.F) {
	f.Add(indexedDatabase(f))
	f.Fuzz(func(t *testing.T, image []byte) {
		SequenceIn(image)
		if rebuilt, err := Reindexed(ImageOf(image)); err == nil {
			_, err := rebuilt.Checked()
			assert.NoError(t, err)
		}
	})
}

func FuzzRebuild(f *testing.F) {
	intact := indexedDatabase(f)
	f.Add(intact)
	f.Fuzz(func(t *testing.T, latest []byte) {
		ages := Ages{}
		for number := range len(latest) / 512 {
			ages[int64(number+1)] = 1 + number%3
		}
		if r, err := Rebuild(ImageOf(intact), ImageOf(latest), ages); err == nil {
			_, err := r.Image.Checked()
			assert.NoError(t, err)
		}
	})
}
