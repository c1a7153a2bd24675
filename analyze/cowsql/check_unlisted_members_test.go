package cowsql_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

func TestRaftMemberThatTheDaemonDoesNotList(t *testing.T) {
	server := standalone(t)
	insert := func(member, state int) string {
		return fmt.Sprintf("INSERT INTO nodes (name, description, address, schema, api_extensions, arch, state) "+
			"SELECT 'n%d', '', '%s', schema, api_extensions, arch, %d FROM nodes WHERE id = 1;", member, address(member), state)
	}
	two := fmt.Sprintf("UPDATE nodes SET name = 'n1', address = '%s';", address(1)) + insert(2, 0)
	for name, tt := range map[string]struct {
		third    string
		role     raftlog.Role
		severity analyze.Severity // "" if it is not reported
	}{
		"listed":  {insert(3, 0), raftlog.Voter, ""},
		"deleted": {"", raftlog.Voter, analyze.Warning},
		"pending": {insert(3, 1), raftlog.Voter, analyze.Warning},
		"spare":   {"", raftlog.Spare, analyze.Info},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := withRows(t, server, two+tt.third)
			members := voters(3)
			members.Servers[2].Role = tt.role
			files[globalDir+confSegment] = node(1, 1, []raftlog.Entry{change(1, members)})[confSegment]
			files["database/local.db"] = file(executed(t, files["database/local.db"].Data, fmt.Sprintf(
				"DELETE FROM raft_nodes; INSERT INTO raft_nodes (id, address, role, name) VALUES (1, '%[1]s', 0, 'n1'), (2, '%[2]s', 0, 'n2');"+
					"INSERT OR REPLACE INTO config (key, value) VALUES ('cluster.https_address', '%[1]s'), ('core.https_address', '%[1]s');",
				address(1), address(2))))
			found := analyzetest.Nodes{"n1": files}.Run(t, systems.All(), analyze.Options{})
			var details string
			for _, f := range found[0].Findings {
				if f.ID == "LWC096" {
					details += f.Detail
					assert.Equal(t, tt.severity, f.Severity)
				}
			}
			if tt.severity == "" {
				assert.Empty(t, details)
				return
			}
			assert.Contains(t, details, "incus admin cluster remove-raft-node "+address(3))
			assert.NotContains(t, details, address(2))
		})
	}
}

func TestCopiesUnderEachOthersNames(t *testing.T) {
	incus := func(name string) fstest.MapFS { return loaded(t, "incus-layout", name, "") }
	for name, copies := range map[string]map[string]fstest.MapFS{
		"local.db":  {"server1": incus("server2"), "server2": incus("server1"), "server3": incus("server3")},
		"info.yaml": {address(1): healthy(2), address(2): healthy(1), address(3): healthy(3)},
	} {
		c := judge(t, copies)
		misnamed := 0
		for _, f := range c.Findings {
			if f.ID == "LWC097" {
				misnamed++
			}
		}
		assert.Equal(t, 2, misnamed, name)
		assert.Len(t, c.Plans, 1, name)
		assert.Empty(t, c.Plans[0].Commands, name)
	}
	c := judge(t, map[string]fstest.MapFS{"a": incus("server2"), "b": incus("server1"), "server3": incus("server3")})
	analyzetest.AssertFindings(t, []analyze.Cluster{c})
}

func TestMemberWhoseJoinFailedIsNotStarted(t *testing.T) {
	server := standalone(t)
	members := voters(2)
	members.Servers[1].Role = raftlog.Spare
	rows := fmt.Sprintf("UPDATE nodes SET name = 'n1', address = '%s'; INSERT INTO nodes (name, description, address, schema, api_extensions, arch, state) "+
		"SELECT 'n2', '', '%s', schema, api_extensions, arch, 1 FROM nodes", address(1), address(2))
	common := withRows(t, server, rows) // the rows have the time of their creation
	host := func(n int) fstest.MapFS {
		files := maps.Clone(common)
		files[globalDir+confSegment] = node(n, 1, []raftlog.Entry{change(1, members)})[confSegment]
		files["database/local.db"] = file(executed(t, files["database/local.db"].Data, fmt.Sprintf(
			"DELETE FROM raft_nodes; INSERT INTO raft_nodes (id, address, role, name) VALUES (%d, '%s', 0, 'n1'), (%d, '%s', 2, 'n2');"+
				"INSERT OR REPLACE INTO config (key, value) VALUES ('cluster.https_address', '%s');", id(1), address(1), id(2), address(2), address(n))))
		return files
	}

	for _, hosts := range []map[string]fstest.MapFS{{"n1": host(1), "n2": host(2)}, {"n1": host(1)}} {
		p := judge(t, hosts).Plans[0]
		assert.Equal(t, "start", p.ID)
		assert.Empty(t, p.StatedLosses())
		assert.Contains(t, p.Title, "remove-raft-node "+address(2))
		assert.False(t, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.On("n2") || c.On(address(2)) }))
		assert.Len(t, p.Never, len(hosts)-1)
	}
}

func TestLostMemberIsNamedAsInTheGlobalDatabase(t *testing.T) {
	files := withRows(t, standalone(t), fmt.Sprintf("UPDATE nodes SET name = 'n1', address = '%s'; INSERT INTO nodes "+
		"(name, description, address, schema, api_extensions, arch) SELECT 'second', '', '%s', schema, api_extensions, arch FROM nodes", address(1), address(2)))
	files[globalDir+confSegment] = node(1, 1, []raftlog.Entry{change(1, voters(2))})[confSegment]
	files["database/local.db"] = file(executed(t, files["database/local.db"].Data, fmt.Sprintf(
		"DELETE FROM raft_nodes; INSERT INTO raft_nodes (id, address, role, name) VALUES (%d, '%s', 0, 'n1');"+
			"INSERT OR REPLACE INTO config (key, value) VALUES ('cluster.https_address', '%[2]s');", id(1), address(1))))
	in := analyzetest.Nodes{"n1": files}

	assert.Len(t, in.Run(t, systems.All(), analyze.Options{})[0].Verdict.Missing, 1)
	assert.Empty(t, in.Run(t, systems.All(), analyze.Options{Lost: []string{"second"}})[0].Verdict.Missing)
}
