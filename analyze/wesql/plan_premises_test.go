package wesql_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
	"github.com/lastwrite/lastwrite/analyze/wesql"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestAServingNodeDoesNotProveThatCommitsWereDurable(t *testing.T) {
	for _, tt := range []struct {
		option   string
		serving  int
		isAtRisk bool
	}{{"sync_binlog=0", 2, true}, {"sync_binlog=1", 2, false}, {"sync_binlog=0", 3, false}} {
		nodes := plantest.Read(t, wesql.System{}, three(build(2, filled(2, 20), tt.option)), analyze.Options{}).Nodes
		for _, n := range nodes[:tt.serving] {
			n.Running = true
			n.Observed = analyze.Observation{Running: true, Opened: true, Facts: &nodestate.Facts{Reply: ledBy("10.0.0.1:13306")}}
		}
		clusters, err := wesql.System{}.Judge(t.Context(), nodes, analyze.Options{})
		require.NoError(t, err)
		durable := lists.First(clusters[0].Plans[0].Basis, func(p analyze.Premise) bool { return p.ID == analyze.CommitsDurable })
		assert.Equal(t, analyze.Assumed, durable.Support, tt)
		assert.Equal(t, tt.isAtRisk, durable.Risk != "", tt)
	}
}

func TestALogInTheDataDirectoryMayPredateLogBin(t *testing.T) {
	for dir, isFormer := range map[string]bool{"/srv/logs": true, "/var/lib/mysql": false} {
		c := run(t, three(build(2, filled(2, 20), "datadir=/var/lib/mysql", "log_bin="+dir+"/binlog")), analyze.Options{})[0]
		assert.Equal(t, isFormer, strings.Contains(c.Plans[0].Unproven, "/srv/logs"), c.Plans[0].Unproven)
		assert.Equal(t, isFormer, analyzetest.NodeOf(t, c, "n2").Position.Bound == analyze.AtLeast, dir)
	}
}

func TestTablesOfAnEngineThatNoCopyHas(t *testing.T) {
	for rows, isMissing := range map[string]bool{"shop/other.MYD": true, "shop/order_items.MYD": false} {
		host := func(n int) fstest.MapFS {
			m := build(n, filled(n, 20))
			put(m, "shop/order_items_304.sdi", "{}")
			put(m, rows, "")
			return m
		}
		p := run(t, analyzetest.Nodes{"n1": host(1), "n2": host(2), "n3": host(3)}, analyze.Options{})[0].Plans[0]
		assert.Equal(t, isMissing, strings.Contains(p.Unproven, "smartengine"), p.Unproven)
	}
}

func TestAStoreWithoutItsTableData(t *testing.T) {
	const branch = "bucket/repo/main/"
	store := archive(filled(1, 20), 5, 10, 20)
	put(store, branch+"snapshot/snapshot.index",
		"2026-11-22 01:13:11|repo/main/snapshot/innodb_000001/|repo/main/snapshot/smartengine_000001.tar|binlog.000001|16141|5|1\n")
	put(store, branch+"snapshot/smartengine_000001.tar", "x")
	provided := func() string {
		return run(t, analyzetest.Nodes{"store": store}, analyze.Options{})[0].Plans[0].Provided
	}
	assert.Contains(t, provided(), "folder smartengine")

	put(store, branch+"smartengine/v1/__smartengine__/1", "x")
	assert.NotContains(t, provided(), "folder smartengine")
}
