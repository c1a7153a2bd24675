package tables_test

import (
	"bytes"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// sample returns a tablespace that MySQL 8.0 wrote for:
//
//	CREATE TABLE small (note VARCHAR(9), id INT UNSIGNED NOT NULL, state ENUM('new', 'paid'), UNIQUE (id))
//	CREATE TABLE wide (c0 INT COMMENT '...', ..., c29 INT COMMENT '...')
//
// The random comments of wide move its definition out of the index page.
func sample(t testing.TB, name string) []byte { return fixtures.Gunzip(t, "testdata/"+name+".ibd.gz") }

func definitionIn(t *testing.T, file []byte) (*tabledef.Table, error) {
	node := &galera.Sources{FS: fstest.MapFS{"d/t.ibd": {Data: file}}, Data: "."}
	entries := tables.OpenDefinitions(t.Context(), node).Entries
	require.NotEmpty(t, entries)
	return entries[0].Definition()
}

func TestDefinitionsOfMySQL(t *testing.T) {
	small, err := definitionIn(t, sample(t, "small"))
	require.NoError(t, err)
	types := lists.Map(small.Logged, func(c tabledef.Column) rowlog.ColumnType { return c.Type })
	assert.Equal(t, []rowlog.ColumnType{rowlog.VarChar, rowlog.Long, rowlog.Enum}, types)
	assert.True(t, small.Logged[1].IsUnsigned)
	assert.Equal(t, []string{"new", "paid"}, small.Logged[2].Labels)
	assert.Equal(t, []int{1}, small.Key)

	wide, err := definitionIn(t, sample(t, "wide"))
	require.NoError(t, err)
	assert.Len(t, wide.Logged, 30)
	assert.Nil(t, wide.Key)

	_, err = definitionIn(t, sample(t, "wide")[:4*16384])
	assert.Error(t, err)
}

// FuzzTablespace overwrites a part of a sample: whole files are too large to mutate.
func FuzzTablespace(f *testing.F) {
	wide := sample(f, "wide")
	for _, at := range []uint32{54, 10505, 3*16384 + 97, 3*16384 + 400, 5*16384 + 38} {
		f.Add(at, []byte{0, 0, 0x41, 0})
	}
	f.Fuzz(func(t *testing.T, at uint32, damage []byte) {
		file := bytes.Clone(wide)
		copy(file[at%uint32(len(file)):], damage)
		_, _ = definitionIn(t, file)
	})
}
