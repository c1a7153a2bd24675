package frm_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// MariaDB 10.11 wrote the files from internal/rows/handback/testdata/before.sql.
func file(t testing.TB, name string) []byte {
	b, err := os.ReadFile("testdata/" + name + ".frm")
	require.NoError(t, err)
	return b
}

func TestFileNames(t *testing.T) {
	for name, file := range map[string]string{"naïve": "na@0vve", "表 1": "@8868@00201", "À00": "@0G00", "my-table./": "my@002dtable@002e@002f"} {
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
		if table, err := frm.ParseDefinition(b); err == nil {
			for _, index := range table.Indexes {
				for _, part := range index.Parts {
					require.Less(t, part.Column, len(table.Fields))
				}
			}
		}
	})
}
