package manticore_test

import (
	"maps"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
)

// TestLogIsWhereItsFilesAre: the makers' chart keeps the transaction log in
// data_dir, older releases of it in data_dir/data, and no volume has the
// configuration that says so.
func TestLogIsWhereItsFilesAre(t *testing.T) {
	stopped := func(n *node) {
		n.tables["t1"] = table{tid: 14}
		n.clusters[0].memory = 15
		clean(n)
	}
	for _, dir := range []string{"", "data", "binlog", "logs/of/transactions"} {
		c := one(t, three(
			movedLog(posts(1, 14, stopped), dir),
			movedLog(posts(2, 25, nil), dir),
			movedLog(posts(3, 25, nil), dir)))
		assert.Equal(t, []string{"n2", "n3"}, c.Verdict.MostRecent, "%q: %s", dir, c.Verdict.Reason)
		assert.Empty(t, c.Plans[0].Loses, dir)
		for _, n := range c.Nodes {
			assert.Equal(t, analyze.Clean, n.Start.Outcome, dir)
		}
	}
}

// TestLogThatIsInUse: after binlog_path changed, the old log stays where it was.
func TestLogThatIsInUse(t *testing.T) {
	for _, stale := range []string{"binlog", "data"} {
		now := movedLog(posts(1, 25, nil), "")
		maps.Copy(now, fstest.MapFS{data + "/" + stale + "/binlog.meta": {Data: []byte("SPLI\x0f\x00\x00\x00\x04\x00")}})
		c := one(t, map[string]fstest.MapFS{"n1": now})
		facts := c.Nodes[0].Facts.(*ondisk.Facts)
		assert.Equal(t, data, facts.Binlog.Path)
		assert.EqualValues(t, 25, facts.Tables[0].TID)
	}
}
