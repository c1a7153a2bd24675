package cowsql_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/cowsql"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func withSpares() raftlog.Configuration {
	c := voters(3)
	c.Servers[1].Role = raftlog.Spare
	c.Servers[2].Role = raftlog.Spare
	return c
}

// survivor is n1 after a recovery at index 8, which left out n2 and n3. As Incus does, it lists them as spares again.
func survivor(term uint64) fstest.MapFS {
	return node(1, term, []raftlog.Entry{change(1, voters(3))}, transactions(1, 2, 6), []raftlog.Entry{change(term, voters(1))},
		slices.Concat(transactions(term, 20, 3), []raftlog.Entry{change(term, withSpares())}, transactions(term, 30, 9)))
}

func judgeRunning(t *testing.T, nodes map[string]fstest.MapFS, running ...string) analyze.Cluster {
	t.Helper()
	clusters := analyzetest.Memory(nodes).Run(t, systems.All(), analyze.Options{Running: running})
	require.Len(t, clusters, 1)
	return clusters[0]
}

func TestMembersThatReturnAfterARecoveryAreAFork(t *testing.T) {
	for name, c := range map[string]struct {
		term uint64
		own  []raftlog.Entry
	}{
		"in the repaired term":      {2, transactions(2, 50, 5)},
		"spliced":                   {2, slices.Concat(transactions(2, 50, 1), transactions(2, 21, 2), transactions(2, 60, 2))},
		"in a lower term":           {1001, transactions(2, 50, 5)},
		"with a single transaction": {1001, transactions(2, 50, 1)},
		"further than the survivor": {2, transactions(2, 50, 40)},
		"after the survivor's term": {2, transactions(3, 50, 5)},
	} {
		for _, running := range [][]string{nil, {"n1"}, {"n2", "n3"}, {"n1", "n2", "n3"}} {
			t.Run(fmt.Sprint(name, running), func(t *testing.T) {
				term := c.own[0].Term
				log := slices.Concat(transactions(1, 2, 6), []raftlog.Entry{barrier(term)}, c.own)
				cluster := judgeRunning(t, map[string]fstest.MapFS{"n1": survivor(c.term), "n2": of(3, 2, term, 0, log...), "n3": of(3, 3, term, 0, log...)}, running...)
				assert.False(t, cluster.Verdict.Decided)
				analyzetest.AssertFound(t, []analyze.Cluster{cluster}, analyzetest.Want{ID: "LWC042", Says: "index 7"})
				choices := lists.Where(cluster.Plans, func(p analyze.Plan) bool { return !p.Secondary })
				assert.ElementsMatch(t, []string{"n1", "n2"}, lists.Map(choices, func(p analyze.Plan) string { return p.Base }))
				for _, p := range choices {
					assert.NotEmpty(t, p.Loses, p.ID)
					assert.False(t, slices.ContainsFunc(p.Loses, func(l analyze.Loss) bool { return l.Uncommitted }), p.ID)
				}
			})
		}
	}
}

func TestAForkIsFoundAfterSnapshotsHaveRemovedTheCommonEntries(t *testing.T) {
	compacted := func(n, index int, at uint64, c raftlog.Configuration) fstest.MapFS {
		d := withSnapshot(node(n, 1), index, [2]int{index - 2, index + 3})
		d[fmt.Sprintf("snapshot-1-%d-1000.meta", index)] = file(raftlog.SnapshotMeta{ConfigurationIndex: at, Configuration: c}.Encode())
		return d
	}
	with := func(others int) analyze.Cluster {
		return judgeRunning(t, map[string]fstest.MapFS{
			"n1": compacted(1, 900, 100, withSpares()), "n2": compacted(2, others, 1, voters(3)), "n3": compacted(3, others, 1, voters(3)),
		}, "n1", "n2", "n3")
	}
	forked := with(500)
	assert.False(t, forked.Verdict.Decided)
	for _, p := range forked.Plans {
		assert.NotEmpty(t, p.Unproven, p.ID)
	}
	assert.True(t, with(50).Verdict.Decided, "their logs end before they were demoted")
}

func TestAMemberThatARecoveryLeftOutIsNotStartedAsItIs(t *testing.T) {
	for _, running := range [][]string{nil, {"n1"}} {
		p := judgeRunning(t, map[string]fstest.MapFS{"n1": survivor(2)}, running...).Plans[0]
		assert.NotContains(t, p.Title, "normal start")
		for _, s := range []string{address(2), address(3)} {
			isOn := func(c analyze.Command) bool { return strings.Contains(c.Node, s) }
			assert.False(t, slices.ContainsFunc(p.Commands, isOn))
			assert.True(t, slices.ContainsFunc(p.Never, isOn))
		}
		p = judgeRunning(t, map[string]fstest.MapFS{"n1": survivor(2), "n2": of(3, 2, 1, 0, transactions(1, 2, 6)...)}, running...).Plans[0]
		assert.Equal(t, analyze.FateRebuilt, p.FateOf("n2"))
	}
}

func TestTheRepairedTermIsOutOfReachOfTheOldVoters(t *testing.T) {
	nodes := analyzetest.Memory(map[string]fstest.MapFS{"n1": of(3, 1, 4, 0, transactions(1, 2, 6)...)})
	p := nodes.Run(t, systems.All(), analyze.Options{Lost: []string{address(2), address(3)}})[0].Plans[0]
	assert.Equal(t, uint64(1004), p.Promise[0].Upper.Term)
}

func TestEntriesOfALaterReleaseAreNoDamage(t *testing.T) {
	patched := func(e raftlog.Entry, at int, value byte) raftlog.Entry {
		e.Payload[at] = value
		return e
	}
	for name, entry := range map[string]raftlog.Entry{
		"configuration":  patched(change(1, voters(3)), 0, 2),
		"command format": patched(transactions(1, 9, 1)[0], 0, 2),
		"command type":   patched(transactions(1, 9, 1)[0], 1, 5),
	} {
		c := judge(t, map[string]fstest.MapFS{"n1": of(3, 1, 1, 0, append(transactions(1, 2, 6), entry)...)})
		assert.Equal(t, "newer-lastwrite", c.Plans[0].ID, name)
		assert.False(t, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWC065" }), name)
	}
}

// twoLeaders returns the members of a recovered cluster and those that it left out. Each has answered a query.
func twoLeaders(t *testing.T) []*analyze.Node {
	log := slices.Concat(transactions(1, 2, 6), []raftlog.Entry{barrier(2)}, transactions(2, 50, 5))
	nodes := judgeRunning(t, map[string]fstest.MapFS{"n1": survivor(1001), "n2": of(3, 2, 2, 0, log...), "n3": of(3, 3, 2, 0, log...)}).Nodes
	for _, n := range nodes {
		n.Observed = analyze.Observation{Running: true, Opened: true, Facts: &nodestate.Facts{Reply: answered}}
	}
	return nodes
}

func TestChoosingAServingSideStopsOnlyTheOther(t *testing.T) {
	clusters, err := cowsql.System{}.Judge(t.Context(), twoLeaders(t), analyze.Options{})
	require.NoError(t, err)
	stopped := map[string]string{}
	for _, p := range clusters[0].Plans {
		require.Len(t, p.Commands, 1, p.ID)
		assert.Equal(t, analyze.Stops, p.Commands[0].Server())
		assert.NotEmpty(t, p.Loses)
		stopped[p.Base] = p.Commands[0].Node
	}
	assert.Equal(t, map[string]string{"n1": "n2, n3", "n2": "n1", "n3": "n1"}, stopped)
}
