package handback_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// galera3Node returns a node with a cache that the provider of Galera 25.3.37 wrote. Its write
// sets hold the events of MySQL 5.7 for mysql_before.sql (seqnos 1 to 14) and mysql_after.sql, without
// format descriptions, as in Percona XtraDB Cluster 5.7. On "new", seqno 16 of a second member failed
// certification. "fork" continued alone, and at seqno 15 inserted the row that "new" inserts at 29.
func galera3Node(t *testing.T, name string) *node.Sources {
	dir, content := fixtures.Copy(t, "testdata/galera3"), fixtures.Gunzip(t, "testdata/galera3/"+name+".cache.gz")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "galera.cache"), content, 0o600))
	c, err := galera.ReadCache(bytes.NewReader(content), "galera.cache", int64(len(content)))
	require.NoError(t, err)
	last := c.Index.At(c.Index.Len() - 1).Seqno
	return &node.Sources{
		Name: name, FS: os.DirFS(dir), Data: ".", History: c.Preamble.GID, Lower: last, Upper: last, HasPosition: true, IsMySQL: true,
		Cache: "galera.cache", Index: &c.Index,
	}
}

func TestGalera3(t *testing.T) {
	t.Parallel()
	lost, kept := galera3Node(t, "new"), galera3Node(t, "fork")
	s, dir := write(t, handback.Request{Node: lost, From: handback.Bound{Seqno: 15}}, handback.SQLOnly)
	assert.True(t, s.Complete())
	assert.Equal(t, []int64{18, 3, 1}, []int64{s.Transactions, s.SchemaChanges, s.Discarded})
	sql := read(t, dir, "replay.sql")
	assert.NotContains(t, sql, "-- seqno 16,")
	assert.Contains(t, sql, "`watched` is changed by a row event: plain SQL would fire its triggers")

	s, dir = write(t, handback.Request{Node: lost, NotIn: kept}, handback.SQLOnly)
	assert.Contains(t, read(t, dir, "replay.sql"), "\nINSERT INTO `shop`.`parts` (`id`, `n`) VALUES\n  (1, 1),\n  (2, 2);\n")
	require.Len(t, s.Withheld, 1)
	// The trigger of that row writes to a table whose definition is missing, so two more are withheld.
	assert.Equal(t, []int64{15, 18, 24}, []int64{s.ForkedAt, s.Replayable, s.Withheld[0].First}, "%v", s.Conflicts)

	s, _ = write(t, handback.Request{Node: kept, From: handback.Bound{Seqno: 1}, To: handback.Bound{Seqno: 2}}, handback.SQLOnly)
	assert.True(t, s.MySQL)
}
