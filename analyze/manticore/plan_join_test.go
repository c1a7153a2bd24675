package manticore_test

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// inView is a node whose last Primary Component had these members.
func inView(number, tid int, members ...int) fstest.MapFS {
	return posts(number, tid, func(n *node) { n.clusters[0].members = members })
}

// nodesWith returns the nodes on which a plan does something to the server.
func nodesWith(p analyze.Plan, work analyze.ServerWork) string {
	commands := lists.Where(p.Commands, func(c analyze.Command) bool { return c.Server() == work })
	return strings.Join(lists.Map(commands, func(c analyze.Command) string { return c.Node }), ", ")
}

func TestRunningNodesAreLeftAlone(t *testing.T) {
	all := []int{1, 2, 3}
	joiner := posts(3, 9, func(n *node) { n.clusters[0].members, n.clusters[0].uuid = all, zero })
	for name, c := range map[string]struct {
		hosts                        map[string]fstest.MapFS
		running, plan, stops, starts string
	}{
		"all serve":           {three(inView(1, 31, all...), inView(2, 30, all...), inView(3, 29, all...)), "n1 n2 n3", "join-n1", "", ""},
		"one is down":         {three(inView(1, 30, 1, 2), inView(2, 30, 1, 2), inView(3, 9, all...)), "n1 n2", "join-n1", "", "n3"},
		"one is cut off":      {three(inView(1, 30, all...), inView(2, 30, 2, 3), inView(3, 30, 2, 3)), "n1 n2 n3", "join-n2", "", ""},
		"one has not joined":  {three(inView(1, 30, 1, 2), inView(2, 30, 1, 2), posts(3, 9, clean)), "n1 n2 n3", "join-n1", "n3", "n3"},
		"the others left":     {three(posts(1, 9, clean), posts(2, 9, clean), inView(3, 9, 3)), "n3", "join-n3", "", "n1, n2"},
		"no saved views":      {three(posts(1, 30, nil), posts(2, 30, nil), posts(3, 9, nil)), "n1 n2", "join-n1", "", "n3"},
		"one receives an SST": {three(inView(1, 30, all...), inView(2, 30, all...), joiner), "n1 n2 n3", "wait", "", ""},
		"quorum is lost":      {three(inView(1, 30, all...), inView(2, 30, all...), inView(3, 30, all...)), "n2", "force-primary-n2", "", "n1, n3"},
		"a second is Primary": {three(inView(1, 30, 1, 2), inView(2, 30, 1, 2), inView(3, 9, 3)), "n1 n2 n3", "join-n1", "n3", "n3"},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := run(t, c.hosts, analyze.Options{Running: strings.Fields(c.running)})[0]
			p := cluster.Plans[0]
			assert.Equal(t, c.plan, p.ID)
			assert.Equal(t, c.stops, nodesWith(p, analyze.Stops))
			assert.Equal(t, c.starts, nodesWith(p, analyze.Starts))
			assert.Empty(t, p.Loses)
			assert.Equal(t, c.plan != "wait", answer.NoScriptFor(&cluster, &p) == "")
			promotes := slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.Spec.Effect.Has(step.Promotes) })
			assert.Equal(t, strings.HasPrefix(c.plan, "force"), promotes)
		})
	}
}

func TestServingNodeThatIsBehind(t *testing.T) {
	hosts := three(inView(1, 30, 1, 2), inView(2, 30, 1, 2), inView(3, 9, 3))
	plans := run(t, hosts, analyze.Options{Running: []string{"n3"}})[0].Plans
	require.Len(t, plans, 2)
	assert.Equal(t, "n1", plans[0].Base)
	assert.NotEmpty(t, plans[0].Provided, "n3 may have committed more")
	assert.Equal(t, uint64(21), countedLoss(plans[1]))
	assert.Equal(t, analyze.FateReset, plans[1].FateOf("n1"))
}

func TestNodeThatCannotOpenATable(t *testing.T) {
	const (
		start   = "[Sun] [1] starting daemon version '29.2.2' ...\n"
		denied  = "[Sun] [1] WARNING: table 't1': prealloc: failed to open /var/lib/manticore/t1/t1.lock: Permission denied - NOT SERVING\n"
		removed = "[Sun] [1] WARNING: unknown table, or wrong type of table 't1', removed from cluster 'posts'\n"
		up      = "[Sun] [1] accepting connections\n"
	)
	planFor := func(log string, running ...string) analyze.Plan {
		hosts := three(inView(1, 30, 1, 2, 3), inView(2, 30, 1, 2, 3), inView(3, 30, 1, 2, 3))
		hosts["n3"]["var/log/manticore/searchd.log"] = &fstest.MapFile{Data: []byte(log + up)}
		return run(t, hosts, analyze.Options{Running: running})[0].Plans[0]
	}
	assert.Equal(t, "stop-n3", planFor(start+denied+removed, "n1", "n2", "n3").ID)
	stopped := planFor(start+denied+removed, "n1", "n2")
	assert.Equal(t, analyze.FateReset, stopped.FateOf("n3"))
	for _, healthy := range []string{start + denied, start + removed, start + denied + removed + up + start} {
		assert.Equal(t, "join-n1", planFor(healthy, "n1", "n2", "n3").ID)
	}
}

// After a reboot, a node takes an SST although its tables are level with the donor's.
func TestRebootedJoinerDropsItsRAMChunk(t *testing.T) {
	for memory, want := range map[int]analyze.Fate{0: analyze.FateReset, 31: analyze.FateKept} {
		flushed := func(number, memory int, members ...int) fstest.MapFS {
			return posts(number, 30, func(n *node) {
				n.clusters[0].members, n.clusters[0].memory = members, memory
				n.tables["t1"] = table{tid: 30, flushed: 30, documents: 30}
			})
		}
		hosts := three(flushed(1, 31, 1, 2), flushed(2, 31, 1, 2), flushed(3, memory, 1, 2, 3))
		hosts["n3"][data+"/t1/t1.ram"] = &fstest.MapFile{Data: ramChunk(5)}
		p := run(t, hosts, analyze.Options{Running: []string{"n1", "n2"}})[0].Plans[0]
		assert.Equal(t, want, p.FateOf("n3"))
		movesOut := slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, "/manticore/t1.ram.before-recovery-1") })
		assert.Equal(t, want == analyze.FateReset, movesOut, "the table's directory keeps no leftover")
	}
}

func TestJoinerStartsFromWhatItsTablesHold(t *testing.T) {
	unflushed := func(n *node) { n.conf = "binlog_flush = 0" }
	ahead := func(n *node) { n.clusters[0].memory += 5 }
	uncopied := func(n *node) { n.clusters[0].memory = 0 }
	for name, c := range map[string]struct {
		changes          []func(*node)
		running          string
		isReset, forgets bool
	}{
		"each commit is written":             {nil, "n1 n2", false, false},
		"a clean stop has flushed":           {[]func(*node){unflushed, clean}, "n1 n2", false, false},
		"commits may be unwritten":           {[]func(*node){unflushed}, "n1 n2", true, true},
		"shared memory was not copied":       {[]func(*node){unflushed, uncopied}, "n1 n2", false, true},
		"shared memory is ahead":             {[]func(*node){ahead}, "n1 n2", true, true},
		"grastate.dat is ahead":              {[]func(*node){ahead, clean}, "n1 n2", true, true},
		"a single peer shows the difference": {[]func(*node){ahead, clean}, "n1", true, true},
	} {
		t.Run(name, func(t *testing.T) {
			hosts := three(inView(1, 30, 1, 2), inView(2, 30, 1, 2), posts(3, 9, func(n *node) {
				for _, change := range c.changes {
					change(n)
				}
			}))
			if c.running == "n1" {
				hosts["n1"] = inView(1, 30, 1)
				delete(hosts, "n2")
			}

			p := run(t, hosts, analyze.Options{Running: strings.Fields(c.running)})[0].Plans[0]
			assert.Equal(t, c.isReset, p.FateOf("n3") == analyze.FateReset)
			assert.Equal(t, c.forgets, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, memory) }))
		})
	}
}
