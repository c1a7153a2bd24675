package cowsql_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
)

// k3s is the data of a member whose node-id says something else.
func k3s(n int, id string) fstest.MapFS {
	d := healthy(n)
	delete(d, "info.yaml")
	delete(d, "cluster.yaml")
	d["node-id"] = file([]byte(id))
	return below("state.dqlite", d)
}

// TestIdentityOfNobody: a further copy gets no identity where all members are there, and
// neither do members without whom a plan goes on.
func TestIdentityOfNobody(t *testing.T) {
	dirs := map[string]fstest.MapFS{"n1": k3s(1, ""), "n2": k3s(2, ""), "n3": k3s(3, ""), "old": k3s(3, "")}
	tasks := func(known map[string]string, plan int) (on []string) {
		c := analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{Members: known})[0]
		require.Greater(t, len(c.Plans), plan)
		for _, x := range c.Plans[plan].Commands {
			if x.Task() != "" {
				on = append(on, x.Node)
			}
		}
		return on
	}
	all := map[string]string{"n1": address(1), "n2": address(2), "n3": address(3)}
	assert.Empty(t, tasks(all, 0))
	one := map[string]string{"n1": address(1)}
	assert.Equal(t, []string{"n2", "n3", "old"}, tasks(one, 0), "one of the three is a copy")
	assert.Empty(t, tasks(one, 1), "n1 goes on alone")
}

// TestLostIdentities has members whose node-id says nothing that can be right. Where
// only one is left over it is known which; two have to be told apart by a person.
func TestLostIdentities(t *testing.T) {
	dirs := map[string]fstest.MapFS{"n1": k3s(1, "\x00\x00"), "n2": k3s(2, "id 2"), "n3": k3s(3, "")}
	for want, known := range map[string]map[string]string{
		"Restore node-id of n1, n2 and n3, then start all 3 nodes":                nil,
		"Restore node-id of n2 and n3. Fix node-id on n1, then start all 3 nodes": {"n1": address(1)},
		"Repair n1, n2 and n3, then start all 3 nodes":                            {"n1": address(1), "n2": address(2)},
	} {
		c := analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{Members: known})[0]
		require.NotEmpty(t, c.Plans)
		assert.Equal(t, want, c.Plans[0].Title)
	}
}

func TestIdenticalRaftDirectoriesOfDifferentMembers(t *testing.T) {
	hosts := map[string]fstest.MapFS{}
	for _, name := range []string{"server1", "server2", "server3"} {
		hosts[name] = loaded(t, "incus-layout", "server1", "")
		hosts[name]["database/local.db"] = loaded(t, "incus-layout", name, "")["database/local.db"]
	}

	assert.Empty(t, judge(t, hosts).Plans[0].StatedLosses())
}
