package frm_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/format/frm"
)

// MariaDB 10.11 wrote the files from internal/feature/handback/testdata/before.sql.
func file(t testing.TB, name string) []byte {
	b, err := os.ReadFile("testdata/" + name + ".frm")
	require.NoError(t, err)
	return b
}

func TestParse(t *testing.T) {
	parse := func(name string) *frm.Table {
		table, err := frm.Parse(file(t, name))
		require.NoError(t, err)
		assert.Equal(t, name == "computed", table.Special != "")
		return table
	}
	var generated []string
	for _, c := range parse("computed").Columns {
		if c.Generated {
			generated = append(generated, c.Name)
		}
	}
	assert.Equal(t, []string{"v", "s"}, generated)
	assert.Equal(t, []int{1, 0}, parse("text_key").Key)
	assert.Nil(t, parse("no_key").Key)
	assert.Equal(t, frm.UniqueKey{Name: "room", Parts: []frm.KeyPart{{Column: 1, Length: 4}}, HasUnlistedParts: true}, parse("period").Unique[1])
	assert.Equal(t, []frm.UniqueKey{
		{Name: "a", Parts: []frm.KeyPart{{Column: 2, Length: 5}}}, {Name: "url", Parts: []frm.KeyPart{{Column: 1}}, IsHashed: true},
	}, parse("long_unique").Unique[1:])
	texts := parse("texts").Columns
	assert.Equal(t, []string{"new", "paid", "3", "it's */ done"}, texts[19].Labels)
	assert.Equal(t, "inet6", texts[24].Plugin)
	assert.Equal(t, uint16(8), texts[6].Collation)
	assert.Equal(t, "my@002dtable@002e@002f", frm.FileName("my-table./"))
}

func TestFileNames(t *testing.T) {
	for name, file := range map[string]string{"naïve": "na@0vve", "表 1": "@8868@00201", "À00": "@0G00"} {
		assert.Equal(t, file, frm.FileName(name))
		assert.Equal(t, name, frm.NameOfFile(file))
	}
	assert.Equal(t, "con", frm.NameOfFile("con@@@"))
}

func FuzzParse(f *testing.F) {
	for _, name := range []string{"computed", "texts", "text_key", "period", "long_unique"} {
		f.Add(file(f, name))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if table, err := frm.Parse(b); err == nil {
			for _, column := range table.Key {
				require.Less(t, column, len(table.Columns))
			}
		}
	})
}
