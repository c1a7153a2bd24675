package cowsql_test

import (
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/cowsql"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

// reconfiguredNode returns node n of three, whose data ends at an index, after a recovery that wrote c.
func reconfiguredNode(n, end int, c raftlog.Configuration) fstest.MapFS {
	first := []raftlog.Entry{change(1, voters(3))}
	d := node(n, 1, first, transactions(1, 2, end-1), []raftlog.Entry{change(1, c)})

	var list []byte
	for _, s := range c.Servers {
		list = fmt.Appendf(list, "- Address: %s\n  ID: %d\n  Role: 0\n", s.Address, s.ID)
	}
	own := c.Servers[n-1]
	d["cluster.yaml"] = file(list)
	d["info.yaml"] = file(fmt.Appendf(nil, "Address: %s\nID: %d\nRole: 0\n", own.Address, own.ID))
	return d
}

// movedVoters gives the first of three voters new addresses.
func movedVoters(count int) raftlog.Configuration {
	c := voters(3)
	for i := range count {
		c.Servers[i].Address = address(21 + i)
	}
	return c
}

// assertMembersAfter executes the default plan, and checks that the logs agree on c.
func assertMembersAfter(t *testing.T, in map[string]fstest.MapFS, c raftlog.Configuration) analyze.Plan {
	t.Helper()
	p := judge(t, in).Plans[0]
	out := analyzetest.CarryOut(t, p, analyzetest.Memory(in))
	require.Len(t, out, 3, p.Title)

	after := judge(t, out)
	assert.Len(t, after.Verdict.MostRecent, 3)
	assert.Equal(t, "start", after.Plans[0].ID)
	for _, n := range after.Nodes {
		assert.Equal(t, "yes", n.Member)
		members := fmt.Sprintf("%+v", n.Facts.(*cowsql.Facts).Configuration)
		for _, s := range c.Servers {
			assert.Contains(t, members, s.Address, n.Name)
		}
	}
	return p
}

func TestAPlanKeepsTheConfigurationOfTheOperator(t *testing.T) {
	renumbered := movedVoters(3)
	for i := range renumbered.Servers {
		renumbered.Servers[i].ID = uint64(i + 1)
	}

	for name, c := range map[string]raftlog.Configuration{
		"new addresses": movedVoters(3), "one new address": movedVoters(1), "new IDs": renumbered,
	} {
		t.Run(name, func(t *testing.T) {
			in := map[string]fstest.MapFS{
				"n1": reconfiguredNode(1, 9, c), "n2": reconfiguredNode(2, 9, c), "n3": reconfiguredNode(3, 9, c),
			}
			p := assertMembersAfter(t, in, c)
			assert.Equal(t, "start", p.ID)
			assert.Equal(t, name == "new IDs", len(p.Provided) > 0, "the former members may be ahead")

			in["n1"] = reconfiguredNode(1, 7, c)
			assert.Equal(t, "continue-from-n2", assertMembersAfter(t, in, c).ID, "the entries are at different indexes")
		})
	}
}

func TestAnAddressChangeOnOneMemberIsCompleted(t *testing.T) {
	c := movedVoters(3)
	for _, end := range []int{7, 9} {
		in := map[string]fstest.MapFS{"n1": reconfiguredNode(1, end, c), "n2": healthy(2), "n3": healthy(3)}
		assert.Contains(t, assertMembersAfter(t, in, c).Title, "new addresses")
	}
}

func TestAddressesThatTheNodeDoesNotHaveAreDropped(t *testing.T) {
	in := map[string]fstest.MapFS{"n1": reconfiguredNode(1, 9, movedVoters(3)), "n2": healthy(2), "n3": healthy(3)}
	for _, name := range []string{"info.yaml", "cluster.yaml"} {
		in["n1"][name] = healthy(1)[name]
	}
	assert.Equal(t, "mend", assertMembersAfter(t, in, voters(3)).ID)
}
