package cowsql_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

// newServer returns a server that began with the default identity. Its transactions
// differ from those of servers with another seed, except for the first two.
func newServer(seed int, later ...raftlog.Entry) fstest.MapFS {
	defaults := raftlog.Configuration{Servers: []raftlog.Server{{ID: 1, Address: "1", Role: raftlog.Voter}}}
	d := node(1, 1, []raftlog.Entry{change(1, defaults)}, slices.Concat(transactions(1, 2, 2), transactions(1, seed, 12), later))
	delete(d, "info.yaml")
	delete(d, "cluster.yaml")
	return d
}

func TestDefaultIdentitiesProveNoCommonHistory(t *testing.T) {
	joinedBy := func(n int) raftlog.Entry {
		return change(1, raftlog.Configuration{Servers: []raftlog.Server{{ID: 1, Address: "1", Role: raftlog.Voter}, {ID: 2, Address: address(n)}}})
	}
	for _, tt := range []struct {
		name     string
		a, b     fstest.MapFS
		clusters int
	}{
		{"two standalone servers", newServer(20), newServer(60), 2},
		{"equal commands after a difference", newServer(20, transactions(1, 100, 8)...), newServer(60, transactions(1, 100, 8)...), 2},
		{"a host that is about to join", newServer(20, joinedBy(2)), newServer(60), 2},
		{"two young clusters", newServer(20, joinedBy(2)), newServer(60, joinedBy(3)), 2},
		{"an early copy of the first member", newServer(20, joinedBy(2)), newServer(20), 1},
		{"a restored server that went on", newServer(20, transactions(1, 100, 30)...), newServer(20, transactions(1, 150, 30)...), 1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			assert.Len(t, analyzetest.Nodes{"a": tt.a, "b": tt.b}.Run(t, systems.All(), analyze.Options{}), tt.clusters)
		})
	}
}

func TestForeignDirectoryIsNamedWhereAMemberIsMissing(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "cowsql", "foreign-cluster-directory")
	analyzetest.AssertFound(t, nodes.Run(t, systems.All(), analyze.Options{})[:1],
		analyzetest.Want{ID: "LWC044", Says: "n3 belongs to another cluster", Severity: analyze.Warning})
}

func TestHostThatIsAboutToJoinGetsNoError(t *testing.T) {
	nodes := analyzetest.Nodes{"n1": healthy(1), "n2": healthy(2), "n3": healthy(3), "new": newServer(60)}
	analyzetest.AssertFound(t, nodes.Run(t, systems.All(), analyze.Options{})[1:],
		analyzetest.Want{ID: "LWC044", Node: "new", Says: "standalone", Severity: analyze.Warning})
}

func TestInterruptedJoinGetsNoError(t *testing.T) {
	dirs := map[string]fstest.MapFS{}
	for _, server := range []string{"server1", "server2", "server3"} {
		dirs[server] = loaded(t, "incus-layout", server, "")
	}
	alone := raftlog.Configuration{Servers: []raftlog.Server{{ID: 1, Address: "1", Role: raftlog.Voter}}}
	dirs["new"] = fstest.MapFS{
		"database/global/metadata1":        file(raftlog.Metadata{Version: 1, Term: 1}.Encode()),
		"database/global/" + confSegment:   file(segment(change(1, alone)).Encode()),
		"database/global/" + middleSegment: file(segment(transactions(1, 2, 4)...).Encode()),
		"database/local.db": file(executed(t, dirs["server3"]["database/local.db"].Data,
			"UPDATE config SET value = '127.0.0.1:21229' WHERE key = 'cluster.https_address'; "+
				"INSERT INTO raft_nodes (id, address, role, name) VALUES (4, '127.0.0.1:21229', 2, 'new')")),
	}
	shared := file(certificate(t, 1, 10))
	for _, d := range dirs { // a join installs it before it replaces the log
		d["cluster.crt"] = shared
	}
	clusters := analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{})
	require.Len(t, clusters, 2)
	analyzetest.AssertFound(t, clusters[1:], analyzetest.Want{ID: "LWC044", Node: "new", Says: "was joining", Severity: analyze.Warning})
	assert.Equal(t, "join-again", clusters[1].Plans[0].ID)
}
