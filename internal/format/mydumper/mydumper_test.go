package mydumper

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/format/sqldump"
)

const metadata = "Started dump at: 2026-03-14 02:00:00\n[`my-shop`.`a`]\nrows = 7\n[config]\nrows = 1\nFinished dump at: 2026-03-14 02:10:00\n"

func TestRead(t *testing.T) {
	want := []File{
		{Name: "my-shop-schema-create.sql.gz", Database: "my-shop"},
		{Name: "my-shop.a-schema.sql.gz", Database: "my-shop", Table: "a", IsTable: true},
		{Name: "my-shop.a.00001.sql.gz", Database: "my-shop", Table: "a", DataFile: "my-shop.a.00001.dat.gz", HasRows: true},
		{Name: "my-shop.b.sql", Database: "my-shop", Table: "b", HasRows: true, IsOrphan: true},
		{Name: "my-shop.v-schema-view.sql", Database: "my-shop", Table: "v"},
		{Name: "my-shop.v-schema.sql", Database: "my-shop", Table: "v"},
	}
	for _, text := range []string{metadata, strings.NewReplacer("\n", "\r\n", "Started", "# Started", "Finished", "# Finished").Replace(metadata)} {
		files := fstest.MapFS{"metadata": {Data: []byte(text)}, "my-shop.a.00001.dat.gz": {}}
		entries, _ := files.ReadDir(".")
		assert.True(t, Recognize(files, ".", entries))
		for _, f := range want {
			files[f.Name] = &fstest.MapFile{}
		}
		d, err := Read(files, ".")
		require.NoError(t, err)
		rows := map[sqldump.TableName]int64{{Database: "my-shop", Table: "a"}: 7}
		assert.Equal(t, &Dump{Finished: time.Date(2026, 3, 14, 2, 10, 0, 0, time.Local).UTC(), Databases: []string{"my-shop"}, Files: want, Rows: rows}, d)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(metadata)
	f.Add(metadata[:50])
	f.Fuzz(func(t *testing.T, text string) {
		d, err := Read(fstest.MapFS{"metadata": {Data: []byte(text)}}, ".")
		require.NoError(t, err)
		assert.True(t, d.Finished.IsZero() || strings.Contains(text, "Finished dump at: "))
	})
}
