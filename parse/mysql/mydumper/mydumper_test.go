package mydumper

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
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
		finished := wallclock.Zone{}.At(time.Date(2026, 3, 14, 2, 10, 0, 0, time.UTC))
		assert.Equal(t, &Dump{Finished: finished, Databases: []string{"my-shop"}, Files: want, Rows: rows}, d)
	}
}

// The position of a replica's source follows that of the server.
var positions = map[string]string{
	"0.10": "SHOW MASTER STATUS:\n\tLog: bin.000007\n\tPos: 421\n\tGTID:SET\n\nSHOW SLAVE STATUS:\n\tHost: db1\n\tLog: bin.000009\n\tPos: 4\n\tGTID:\n",
	"0.14": "[master]\n# Channel_Name = ''\nFile = bin.000007\nPosition = 421\nExecuted_Gtid_Set = SET\n\n[replication]\nExecuted_Gtid_Set = 0-9-9\n",
	"1.0": "[source]\n# executed_gtid_set = \"SET\"\n# SOURCE_LOG_FILE = \"bin.000007\"\n# SOURCE_LOG_POS = 421\n\n" +
		"[replication.east]\nSOURCE_LOG_FILE = \"bin.000009\"\nSOURCE_LOG_POS = 4\n",
}

func TestPosition(t *testing.T) {
	positionIn := func(text string) Position {
		d, err := Read(fstest.MapFS{"metadata": {Data: []byte(text)}}, ".")
		require.NoError(t, err)
		return d.Position
	}

	for release, text := range positions {
		for _, gtids := range []string{"", "0-1-5,1-2-7", "aaaa:1-5,\nbbbb:1"} {
			want := Position{File: "bin.000007", Offset: 421, GTIDs: strings.ReplaceAll(gtids, "\n", "")}
			assert.Equal(t, want, positionIn(strings.Replace(text, "SET", gtids, 1)+metadata), release)
		}
	}
	assert.Zero(t, positionIn("SHOW SLAVE STATUS:\n\tLog: bin.000009\n\tPos: 4\n"))
	assert.Zero(t, positionIn("[source]\nSOURCE_LOG_FILE = \"bin.000007\"\n"))
}

func FuzzRead(f *testing.F) {
	f.Add(metadata)
	f.Add(metadata[:50])
	for _, text := range positions {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		d, err := Read(fstest.MapFS{"metadata": {Data: []byte(text)}}, ".")
		require.NoError(t, err)
		assert.True(t, d.Finished.IsZero() || strings.Contains(text, "Finished dump at: "))
	})
}
