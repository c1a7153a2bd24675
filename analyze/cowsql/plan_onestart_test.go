package cowsql_test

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
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

// The two databases of Canonical Kubernetes are stopped once and started once,
// with the changes to both in between.
func TestTwoDatabasesWithOneStart(t *testing.T) {
	const lib = "var/snap/k8s/common/var/lib/"
	dirs := map[string]fstest.MapFS{}
	for i := 1; i <= 3; i++ {
		d := fstest.MapFS{lib + "k8sd/state/daemon.yaml": file(fmt.Appendf(nil, "name: h%d\naddress: %s\n", i, strings.Replace(address(i), "9000", "6400", 1)))}
		maps.Copy(d, below(lib+"k8s-dqlite", healthy(i)))
		members := voters(3)
		var list []byte
		for j := range members.Servers {
			s := &members.Servers[j]
			s.ID, s.Address = s.ID+100, strings.Replace(s.Address, "9000", "6400", 1)
			list = fmt.Appendf(list, "- Address: %s\n  ID: %d\n  Role: 0\n", s.Address, s.ID)
		}
		own := members.Servers[i-1]
		other := node(i, 1, []raftlog.Entry{change(1, members)}, transactions(1, 50, 4))
		other["info.yaml"] = file(fmt.Appendf(nil, "Address: %s\nID: %d\nRole: 0\n", own.Address, own.ID))
		other["cluster.yaml"] = file(list)
		maps.Copy(d, below(lib+"k8sd/state/database", other))
		dirs[fmt.Sprintf("h%d", i)] = d
	}
	for host, name := range map[string]string{"h1": lib + "k8s-dqlite/" + lastSegment, "h2": lib + "k8sd/state/database/0000000000000002-0000000000000005"} {
		dirs[host][name] = file(dirs[host][name].Data[:100])
	}

	clusters := analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{})
	require.Len(t, clusters, 2)
	var lines []string
	for _, c := range clusters {
		for _, x := range c.Plans[0].Commands {
			lines = append(lines, x.Node+": "+x.Run)
		}
	}
	require.Len(t, lines, 4, strings.Join(lines, "\n"))
	assert.Equal(t, "h1/k8s-dqlite, h2/k8sd: snap stop k8s", lines[0])
	assert.Contains(t, lines[1], "k8s-dqlite/"+lastSegment)
	assert.Contains(t, lines[2], "k8sd/state/database/0000000000000002-0000000000000005")
	assert.Equal(t, "h1/k8s-dqlite, h2/k8s-dqlite, h3/k8s-dqlite: snap start k8s", lines[3])
	assert.Equal(t, "Rename a log file on h1/k8s-dqlite so that the server ignores it and rename a log file on h2/k8sd so that the server ignores it, then start all 3 nodes", clusters[0].Plans[0].Title, "what is done to both, and one start")
	assert.Len(t, clusters[0].Plans[0].Promise, 6, "one plan file makes the directories of both")
}
