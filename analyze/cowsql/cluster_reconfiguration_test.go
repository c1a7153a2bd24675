package cowsql_test

import (
	"fmt"
	"maps"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/cowsql"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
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
		members := fmt.Sprintf("%+v", n.Facts.(*state.Facts).Configuration)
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
			assert.Equal(t, "start", judge(t, in).Plans[0].ID, "entry 9 overwrites the entry that n1 skips")

			in["n1"] = reconfiguredNode(1, 8, c)
			p = assertMembersAfter(t, in, c)
			assert.Equal(t, []analyze.Fate{analyze.FateRebuilt, analyze.FateKept, analyze.FateKept}, lists.Map([]string{"n1", "n2", "n3"}, p.FateOf))

			in["n1"], in["n3"] = reconfiguredNode(1, 7, c), reconfiguredNode(3, 7, c)
			p = assertMembersAfter(t, in, c)
			assert.Equal(t, analyze.FateRebuilt, p.FateOf("n3"), "a node that is behind could be elected")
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

func TestMetadataThatTheRestoreGuideOmits(t *testing.T) {
	c := movedVoters(3)
	in := map[string]fstest.MapFS{"n1": reconfiguredNode(1, 9, c), "n2": reconfiguredNode(2, 9, c), "n3": reconfiguredNode(3, 9, c)}
	delete(in["n2"], "metadata1")
	delete(in["n3"], "metadata1")
	assert.Equal(t, "start", judge(t, in).Plans[0].ID)
	assert.False(t, analyzetest.NodeOf(t, judge(t, in), "n2").Gaps, "verify would call it incomplete")

	in["n1"]["metadata1"] = file(raftlog.Metadata{Version: 1, Term: 5}.Encode())
	assert.Equal(t, "mend", judge(t, in).Plans[0].ID, "the others would elect a leader in a lower term")
}

func TestOldDataUnderNewAddresses(t *testing.T) {
	c := movedVoters(3)
	copied, reconfigured := map[string]fstest.MapFS{}, map[string]fstest.MapFS{}
	for i, s := range c.Servers {
		copied[s.Address] = healthy(i + 1)
		reconfigured[s.Address] = healthy(i + 1)
		reconfigured[s.Address][raftlog.ClosedName(10, 10)] = file(segment(change(1, c)).Encode())
	}

	assert.Contains(t, judge(t, copied).Plans[0].Title, "--cluster-yaml")
	assertMembersAfter(t, reconfigured, c)
}

func TestNewIDsInSomeInfoFiles(t *testing.T) {
	c := movedVoters(3)
	for i := range c.Servers {
		c.Servers[i].ID = uint64(i + 1)
	}
	in := map[string]fstest.MapFS{}
	for i, s := range c.Servers {
		in[s.Address] = reconfiguredNode(i+1, 9, c)
		if i != 1 {
			in[s.Address]["info.yaml"] = healthy(i + 1)["info.yaml"]
		}
	}

	assert.Empty(t, judge(t, in).Verdict.Missing)
	assertMembersAfter(t, in, c)
}

func TestTargetListBesideTheCopiesIsNoNode(t *testing.T) {
	tree := fstest.MapFS{"cluster.yaml": reconfiguredNode(1, 9, movedVoters(3))["cluster.yaml"]}
	for n := 1; n <= 3; n++ {
		maps.Copy(tree, below(fmt.Sprint("n", n), healthy(n)))
	}

	found := analyzetest.Nodes{"data": tree}.Run(t, systems.All(), analyze.Options{})
	require.Len(t, found, 1)
	assert.Len(t, found[0].Nodes, 3)
}

func TestCheckElection(t *testing.T) {
	for moved, canElect := range []bool{true, true, false, false} {
		in := map[string]fstest.MapFS{}
		for n := 1; n <= 3; n++ {
			in[fmt.Sprint("n", n)] = healthy(n)
			in[fmt.Sprint("n", n)]["info.yaml"] = reconfiguredNode(n, 9, movedVoters(moved))["info.yaml"]
		}
		c := judge(t, in)
		assert.Equal(t, canElect, cowsql.CheckElection(&c) == nil, "%d members have addresses that their logs lack", moved)
	}
}

func TestRecoveryEntryOfASpareIsSettled(t *testing.T) {
	before, after := voters(5), voters(5)
	for _, c := range []raftlog.Configuration{before, after} {
		c.Servers[3].Role, c.Servers[4].Role = raftlog.Spare, raftlog.Spare
	}
	after.Servers[0].Address = address(21)
	first, edit := []raftlog.Entry{change(1, before)}, []raftlog.Entry{change(1, after)}

	in := map[string]fstest.MapFS{}
	for n := 1; n <= 5; n++ {
		d := node(n, 2, first, transactions(1, 2, 8), edit, transactions(2, 11, 5))
		if n > 3 {
			d = node(n, 1, first, transactions(1, 2, n), edit)
		}
		own := reconfiguredNode(n, 9, after)
		d["info.yaml"], d["cluster.yaml"] = own["info.yaml"], own["cluster.yaml"]
		in[fmt.Sprint("n", n)] = d
	}

	c := judge(t, in)
	assert.Equal(t, "start", c.Plans[0].ID)
	assert.Empty(t, lists.Where(alarms(c), func(id string) bool { return id == "LWC040" || id == "LWC072" }))
}
