package innodb

import (
	"bytes"
	"encoding/binary"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// ofMySQL returns a file of MySQL 8.4 that has all pages that matter here; the
// others are zero. many.ibd is the dictionary of a server with 200 tables. The
// rest is from one that was killed after it had made, renamed, truncated and
// copied tables.
func ofMySQL(t testing.TB, name string) File {
	t.Helper()
	b := fixtures.Gunzip(t, "testdata/mysql/"+name+".gz")
	return File{Name: name, At: bytes.NewReader(b), Size: int64(len(b))}
}

func TestDictionaryTables(t *testing.T) {
	tables, damage, err := DictionaryTables(ofMySQL(t, "many.ibd"), nil)
	require.NoError(t, err)
	assert.Nil(t, damage)
	assert.Len(t, tables, 205)
	listed := func(name string) *Table {
		i := slices.IndexFunc(tables, func(table Table) bool { return table.Name == name })
		if i < 0 {
			return nil
		}
		return &tables[i]
	}
	for _, name := range []string{"shop/t1", "shop/t200", "shop/renamed", "shop/part#p#p0", "shop/part#p#p1", "gr@1i@1je/a@0020b", "shared", "sys/sys_config"} {
		if table := listed(name); assert.NotNil(t, table, name) {
			assert.False(t, table.Remote, name)
		}
	}
	if table := listed("/srv/tables/shop/far"); assert.NotNil(t, table) {
		assert.True(t, table.Remote)
	}
	for _, name := range []string{"shop/t7", "shop/t8", "shop/t9"} { // dropped, discarded, renamed
		assert.Nil(t, listed(name), name)
	}
}

// TestTablesWithTriggers: a new installation has two triggers, both on sys.sys_config.
func TestTablesWithTriggers(t *testing.T) {
	ids, ok, err := TablesWithTriggers(ofMySQL(t, "many.ibd"))
	require.NoError(t, err)
	assert.False(t, ok, "the sample lacks their page: %v", ids)

	fixtures.FullTier(t)
	b, err := os.ReadFile(filepath.Join(fixtures.Field(t, "galera", "pxc-all-killed-newest-in-redo").Node(t, "n1").Path, "mysql.ibd"))
	require.NoError(t, err)
	ids, ok, err = TablesWithTriggers(File{Name: "mysql.ibd", At: bytes.NewReader(b), Size: int64(len(b))})
	require.NoError(t, err)
	require.True(t, ok)
	require.Len(t, ids, 2)
	assert.Equal(t, ids[0], ids[1])
}

// TestReadDamagedTables: a list that misses some is none.
func TestReadDamagedTables(t *testing.T) {
	good := fixtures.Gunzip(t, "testdata/mysql/many.ibd.gz")
	const page = 16 << 10
	for number := range len(good) / page {
		if PageType(binary.BigEndian.Uint16(good[number*page+offType:])) != TypeIndex {
			continue
		}
		bad := slices.Clone(good)
		bad[number*page+5000] ^= 1
		tables, _, err := DictionaryTables(File{Name: "mysql.ibd", At: bytes.NewReader(bad), Size: int64(len(bad))}, nil)
		require.NoError(t, err)
		assert.Empty(t, tables, "page %d", number)
	}
	for _, size := range []int{0, 100, page, 94 * page} {
		tables, _, err := DictionaryTables(File{Name: "mysql.ibd", At: bytes.NewReader(good[:size]), Size: int64(size)}, nil)
		require.NoError(t, err)
		assert.Empty(t, tables, "%d bytes", size)
	}
}

// TestMissingTableOfMySQL: what MySQL 8.4 said to these files without some of the
// tables.
func TestMissingTableOfMySQL(t *testing.T) {
	files := Files{System: []File{ofMySQL(t, "ibdata1")}, Log: []File{ofMySQL(t, "ib_redo6")}, Dictionary: []File{ofMySQL(t, "mysql.ibd")}}
	there := []string{"./shop/a.ibd", "./shop/p#p#p0.ibd", "./shop/p#p#p1.ibd", "./shop/p#p#p2.ibd", "./z/a.ibd", "./z/moved.ibd", "./odd@002dn@0kme/t@0k@0020ble.ibd", "./sys/sys_config.ibd", "./mysql.ibd", "./gen.ibd"}
	for _, test := range []struct {
		gone []string
		says string
	}{
		{nil, ""},
		{[]string{"./odd@002dn@0kme/t@0k@0020ble.ibd"}, ""}, // the log has nothing for it
		{[]string{"./z/a.ibd"}, "Could not find any file associated with the tablespace ID: 12"},
		{[]string{"./z/a.ibd", "./z/moved.ibd", "./shop/a.ibd", "./shop/p#p#p0.ibd"}, "Could not find any file associated with the tablespace ID: 16"},
	} {
		r, err := Recover(t.Context(), files, Options{Exists: func(name string, _ uint32) bool {
			return slices.Contains(there, name) && !slices.Contains(test.gone, name)
		}})
		require.NoError(t, err)
		assert.Equal(t, test.says, r.StartError, test.gone)
		assert.Equal(t, test.says != "", r.TableMissing, test.gone)
		assert.True(t, slices.ContainsFunc(r.Tables, func(table Table) bool { return table.Name == "z/moved" }), "renamed in the log alone")
	}
}

func FuzzRowsOfMySQL(f *testing.F) {
	b := fixtures.Gunzip(f, "testdata/mysql/mysql.ibd.gz")
	for page := range slices.Chunk(b, 16<<10) {
		if PageType(binary.BigEndian.Uint16(page[offType:])) == TypeIndex {
			f.Add(page)
		}
	}
	f.Fuzz(func(t *testing.T, page []byte) {
		if len(page) < MinPageSize {
			return
		}
		for _, c := range []clustered{datafileRows, tablespaceRows, triggerRows} {
			rows, ok := c.rows(page)
			if !ok && rows != nil || slices.ContainsFunc(rows, func(row [][]byte) bool { return len(row) != len(c.columns) }) {
				t.Fatal("a row of another shape")
			}
		}
	})
}
