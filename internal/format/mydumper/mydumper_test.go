package mydumper

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const metadata = "Started dump at: 2026-03-14 02:00:00\nFinished dump at: 2026-03-14 02:10:00\n"

func TestRead(t *testing.T) {
	want := []File{
		{Name: "my-shop-schema-create.sql.gz", Database: "my-shop"},
		{Name: "my-shop.a-schema.sql.gz", Database: "my-shop", IsTable: true},
		{Name: "my-shop.a.00001.sql.gz", Database: "my-shop", HasRows: true},
		{Name: "my-shop.b.sql", Database: "my-shop", HasRows: true, IsOrphan: true},
		{Name: "my-shop.v-schema-view.sql", Database: "my-shop"},
		{Name: "my-shop.v-schema.sql", Database: "my-shop"},
	}
	for _, text := range []string{metadata, "# " + strings.Replace(metadata, "\n", "\r\n# ", 1)} {
		files := fstest.MapFS{"metadata": {Data: []byte(text)}}
		entries, _ := files.ReadDir(".")
		assert.True(t, Recognize(files, ".", entries))
		for _, f := range want {
			files[f.Name] = &fstest.MapFile{}
		}
		d, err := Read(files, ".")
		require.NoError(t, err)
		assert.Equal(t, &Dump{Finished: time.Date(2026, 3, 14, 2, 10, 0, 0, time.Local).UTC(), Databases: []string{"my-shop"}, Files: want}, d)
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
