package wesql_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestSnapshotIndexOfTheHighestTermCounts(t *testing.T) {
	const dir = "bucket/repo/main/snapshot/"
	store := archive(filled(1, 20), 5, 10, 20) // with the older snapshot.index
	for _, term := range []int{2, 10} {
		innodb, engine := fmt.Sprintf("innodb_%010d_000001.tar.gz", term), fmt.Sprintf("smartengine_%010d_000001/", term)
		put(store, fmt.Sprintf("%ssnapshot.%010d.index", dir, term),
			fmt.Sprintf("2026-11-22 01:13:11|repo/main/snapshot/%s|repo/main/snapshot/%s|binlog.000001|16141|12|1\n", innodb, engine))
		put(store, dir+innodb, "x")
		putSnapshot(store, dir+"unlisted/", dir+engine)
	}
	findings := func(id string) []analyze.Finding {
		all := run(t, analyzetest.Nodes{"store": store}, analyze.Options{})[0].Findings
		return lists.Where(all, func(f analyze.Finding) bool { return f.ID == id })
	}
	usable := findings("LWW054")
	require.Len(t, usable, 1)
	assert.Contains(t, usable[0].Evidence[0].File, "snapshot.0000000010.index")
	assert.Empty(t, findings("LWW059"), "an object store is never forced to lead")

	delete(store, dir+"innodb_0000000010_000001.tar.gz")
	assert.Len(t, findings("LWW055"), 1, "a rebuild does not fall back to an older index")
}

// withTerm returns a store in whose archive the term is written differently.
func withTerm(store fstest.MapFS, term string) fstest.MapFS {
	renamed, r := fstest.MapFS{}, strings.NewReplacer(fmt.Sprintf(".%020d", 2), term)
	for name, f := range store {
		put(renamed, r.Replace(name), r.Replace(string(f.Data)))
	}
	return renamed
}

func TestNamesOfLaterArchives(t *testing.T) {
	older := archive(filled(1, 20), 5, 10, 20)
	upgraded := withTerm(older, ".0000000002")
	put(upgraded, fmt.Sprintf("bucket/repo/main/binlog/binlog-index.%020d.index", 1), "")
	ids := func(c analyze.Cluster) []string {
		return lists.Map(c.Findings, func(f analyze.Finding) string { return f.ID })
	}

	c := run(t, analyzetest.Nodes{"store": upgraded}, analyze.Options{})[0]
	assert.Contains(t, ids(c), "LWW054")
	assert.EqualValues(t, 20, c.Nodes[0].Position.Index)

	c = run(t, analyzetest.Nodes{"store": withTerm(older, "")}, analyze.Options{})[0]
	assert.Contains(t, ids(c), "LWX005")
	assert.NotContains(t, ids(c), "LWW055", "a store without Raft is not damaged")
	assert.Equal(t, analyze.Wait, c.Plans[0].Kind)
}

func TestAnIncompleteSnapshotPromisesNothing(t *testing.T) {
	const dir = "bucket/repo/main/snapshot/"
	for says, damage := range map[string]func(fstest.MapFS){
		"":                func(fstest.MapFS) {},
		"lacks mysql.ibd": func(m fstest.MapFS) { delete(m, dir+"innodb_000001/mysql.ibd") },
		"lacks ibdata1":   func(m fstest.MapFS) { put(m, dir+"innodb_000001/ibdata1", "") },
		"lacks CURRENT":   func(m fstest.MapFS) { delete(m, dir+"smartengine_000001/CURRENT") },
		"does not open":   func(m fstest.MapFS) { put(m, dir+"smartengine_000001/CURRENT", "7.checkpoint:1.manifest:0\n") },
	} {
		for _, folder := range []string{"", "meta/"} { // as in later releases
			store := archive(filled(1, 20), 5, 10, 20)
			damage(store)
			for _, name := range []string{"CURRENT", "0.checkpoint", "1.manifest"} {
				if f, ok := store[dir+"smartengine_000001/"+name]; ok {
					delete(store, dir+"smartengine_000001/"+name)
					store[dir+"smartengine_000001/"+folder+name] = f
				}
			}
			c := run(t, analyzetest.Nodes{"store": store}, analyze.Options{})[0]
			assert.Equal(t, says == "", hasFinding(c, "LWW054", "store"), says)
			if says != "" {
				analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWW055", Node: "store", Says: says})
				assert.Contains(t, c.Plans[0].Unproven, "snapshot")
			}
		}
	}
}

func TestZerosInASliceAreDamage(t *testing.T) {
	store := archive(filled(1, 20), 5, 10, 20)
	names, _ := store.Glob("bucket/repo/main/binlog/binlog.000001.*")
	clear(store[names[1]].Data[100:400])
	c := run(t, analyzetest.Nodes{"store": store}, analyze.Options{})[0]
	assert.True(t, hasFinding(c, "LWW051", "store"))
	assert.False(t, hasFinding(c, "LWW054", "store"))
}

func TestTheOptionFileShowsTheRootOfAHost(t *testing.T) {
	host := fstest.MapFS{}
	for name, f := range build(1, filled(1, 20)) {
		host["u01/data/"+name] = f
	}
	delete(host, "u01/data/my.cnf")
	put(host, "etc/my.cnf", "[mysqld]\ndatadir=/u01/data/\nraft_replication_force_single_mode=ON\n")
	assert.True(t, hasFinding(run(t, analyzetest.Nodes{"n1": host}, analyze.Options{})[0], "LWW047", "n1"))
}

func TestASnapshotOfUnknownFilesIsACondition(t *testing.T) {
	const part = "bucket/repo/main/snapshot/innodb_000001/"
	store := archive(filled(1, 20), 5, 10, 20)
	maps.DeleteFunc(store, func(name string, _ *fstest.MapFile) bool { return strings.HasPrefix(name, part) })
	put(store, part+"data.pack", "x")
	c := run(t, analyzetest.Nodes{"store": store}, analyze.Options{})[0]
	assert.False(t, hasFinding(c, "LWW055", "store"))
	assert.Contains(t, c.Plans[0].Provided, "innodb_000001")

	put(store, part+"ib_buffer_pool", "x")
	c = run(t, analyzetest.Nodes{"store": store}, analyze.Options{})[0]
	assert.True(t, hasFinding(c, "LWW055", "store"))
}
