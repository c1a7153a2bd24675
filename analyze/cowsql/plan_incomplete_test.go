package cowsql_test

import (
	"fmt"
	"io/fs"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

// runs are the command lines of a plan for one node, or for all with "".
func runs(p analyze.Plan, node string) string {
	var out strings.Builder
	for _, c := range p.Commands {
		if node == "" || strings.Contains(c.Node, node) {
			out.WriteString(c.Run + "\n")
		}
	}
	return out.String()
}

// besideEtcd returns members of k8sd with the directory of etcd beside it.
func besideEtcd(members int) map[string]fstest.MapFS {
	out := map[string]fstest.MapFS{}
	for i := 1; i <= members; i++ {
		d := below("var/lib/k8sd/state/database", healthy(i))
		d["var/lib/k8sd/state/daemon.yaml"] = file(fmt.Appendf(nil, "name: n%d\naddress: %s\n", i, address(i)))
		d["var/lib/etcd/data/member/snap/db"] = file(nil)
		out[fmt.Sprintf("n%d", i)] = d
	}
	return out
}

// behindLink replaces the database of an Incus member by a link to another disk.
func behindLink(server fstest.MapFS) map[string]fstest.MapFS {
	d := maps.Clone(server)
	maps.DeleteFunc(d, func(name string, _ *fstest.MapFile) bool { return strings.HasPrefix(name, "database/global/") })
	d["database/global"] = &fstest.MapFile{Mode: fs.ModeSymlink | 0o777, Data: []byte("/srv/fast/global")}
	return map[string]fstest.MapFS{"server1": d}
}

// oldSnapshot is a node of dqlite with a snapshot that holds a write-ahead log.
func oldSnapshot(t *testing.T) map[string]fstest.MapFS {
	d := loaded(t, "disk-full-single-node", "n1", "")
	d["dqlite-lock"] = file(nil)
	return map[string]fstest.MapFS{"n1": d}
}

func TestEtcdIsNamed(t *testing.T) {
	c := judge(t, besideEtcd(3))
	require.NotEmpty(t, c.Plans)
	assert.Contains(t, c.Plans[0].Title, "etcd")
	assert.NotEqual(t, analyze.Fine, answer.Answer(&c, nil, "", false).Kind)
}

func TestBlankListsAreWrittenAgain(t *testing.T) {
	alone := func() fstest.MapFS { return node(1, 1, []raftlog.Entry{change(1, voters(1))}, transactions(1, 2, 4)) }
	for _, name := range []string{"info.yaml", "cluster.yaml"} {
		d := alone()
		d[name] = file(nil)
		p := judge(t, map[string]fstest.MapFS{"n1": d}).Plans[0]
		assert.Equal(t, "Fix "+name+" on n1, then start it", p.Title)
		assert.Contains(t, runs(p, "n1"), address(1))
	}
}

// TestDatabaseBehindALinkIsNotMissing keeps what the link leads to.
func TestDatabaseBehindALinkIsNotMissing(t *testing.T) {
	linked := behindLink(loaded(t, "incus-layout", "server1", ""))["server1"]
	c := judge(t, map[string]fstest.MapFS{"server1": linked, "server2": loaded(t, "incus-layout", "server2", ""), "server3": loaded(t, "incus-layout", "server3", "")})
	require.Len(t, c.Verdict.Missing, 1)
	assert.Contains(t, c.Verdict.Missing[0], "/srv/fast/global")
	a := answer.Answer(&c, nil, "", false)
	assert.Equal(t, analyze.Wait, a.Kind)
	assert.Equal(t, "The data directory of server1 is a symlink to /srv/fast/global, which was not copied. "+
		"Copy server1 again and follow symlinks", a.Headline)
	assert.Contains(t, runs(c.Plans[0], "server1"), "tar -chf server1.tar /var/lib/incus/database")
	for _, f := range c.Findings {
		assert.NotEqual(t, "LWC005", f.ID, "what is behind a link is not missing")
	}
}

func TestOldSnapshotsAndNewReleases(t *testing.T) {
	d := oldSnapshot(t)["n1"]
	assert.Equal(t, analyze.Clean, judge(t, map[string]fstest.MapFS{"n1": d}).Nodes[0].Start.Outcome)
}

// TestCopyOfARunningServerHasNoData has a log of which one open segment was renamed
// while somebody copied it: nothing but the list of members can be used.
func TestCopyOfARunningServerHasNoData(t *testing.T) {
	d := node(1, 1, []raftlog.Entry{change(1, voters(1))})
	d["open-2"] = file(segment(transactions(1, 6, 4)...).Encode())
	c := judge(t, map[string]fstest.MapFS{"n1": d})
	require.NotEmpty(t, c.Plans)
	a := answer.Answer(&c, nil, "", false)
	assert.Equal(t, analyze.Restore, a.Kind)
	assert.Contains(t, a.Headline, "is unusable")
	assert.False(t, a.Loses.Known)
}

// TestOneDirectoryForAllHosts has the files of n1 on every host.
func TestOneDirectoryForAllHosts(t *testing.T) {
	dirs := map[string]fstest.MapFS{"n1": healthy(1), "n2": healthy(1), "n3": healthy(1)}
	c := judge(t, dirs)
	assert.Empty(t, c.Verdict.Missing)
	assert.NotEmpty(t, answer.NoScript(&c.Plans[0]), "a script would take each host for n1")
	for i := 1; i <= 3; i++ {
		assert.Contains(t, runs(c.Plans[0], ""), "Address: "+address(i))
	}
	named := analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{Members: map[string]string{"n1": address(1), "n2": address(2), "n3": address(3)}})[0]
	assert.Contains(t, runs(named.Plans[0], "n2"), "Address: "+address(2))
	assert.NotContains(t, runs(named.Plans[0], "n1"), "Address: ")
}

// TestMembersThatWaitToJoin have been emptied, and come back by themselves.
func TestMembersThatWaitToJoin(t *testing.T) {
	dirs := map[string]fstest.MapFS{"n1": node(1, 1, []raftlog.Entry{change(1, voters(1))}, transactions(1, 2, 4))}
	dirs["n2"] = fstest.MapFS{
		"info.yaml":    file(fmt.Appendf(nil, "Address: %s\nID: 77777777777777\nRole: 2\n", address(2))),
		"cluster.yaml": file(fmt.Appendf(nil, "- Address: %s\n  ID: 0\n  Role: 0\n", address(1))),
		"join":         file(nil),
	}
	clusters := analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{})
	require.Len(t, clusters, 1)
	assert.Contains(t, clusters[0].Plans[0].Title, "Start n1, then n2")
	assert.Empty(t, clusters[0].Verdict.Missing)
}
