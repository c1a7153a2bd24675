package cowsql_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/cowsql"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// writeOf returns a transaction of term 1 that fills one page with a byte.
func writeOf(page uint64, content byte) raftlog.Entry {
	frames := raftlog.Frames{Database: "demo", PageSize: 512, Pages: []raftlog.Page{{Number: page, Data: bytes.Repeat([]byte{content}, 512)}}}
	return raftlog.Entry{Term: 1, Type: raftlog.Command, Payload: frames.Encode()}
}

// afterEdit returns node n, which has its recovery entry in the place of one entry of a common log, and has run on.
func afterEdit(n, skipped int, log []raftlog.Entry) fstest.MapFS {
	return node(n, 1, []raftlog.Entry{change(1, voters(3))}, log[:skipped], []raftlog.Entry{change(1, voters(3))}, log[skipped+1:])
}

// editedLog has a write to a page at position 3, a heartbeat at position 4, the leader's recovery entry, and further heartbeats.
func editedLog(page uint64, heartbeats int) []raftlog.Entry {
	return slices.Concat(transactions(1, 2, 3), []raftlog.Entry{writeOf(page, 200), writeOf(2, 201), change(1, voters(3))}, transactions(1, 10, heartbeats))
}

type storedSource struct {
	analyzetest.Source
	nodes []analyze.StoredNode
}

func (s storedSource) Stored() []analyze.StoredNode { return s.nodes }

// judgeBundles analyzes each directory by itself, and then their evidence together. edit may change each node's JSON.
func judgeBundles(t *testing.T, dirs map[string]fstest.MapFS, edit func(evidence map[string]json.RawMessage)) analyze.Cluster {
	var sources []analyze.Source
	for _, name := range slices.Sorted(maps.Keys(dirs)) {
		source := analyzetest.Source{Node: name, Dir: dirs[name]}
		alone, err := pipeline.Run(t.Context(), []analyze.Source{source}, systems.All(), analyze.Options{})
		require.NoError(t, err)
		read := alone.Read[0]

		var fields map[string]json.RawMessage
		evidence, err := json.Marshal(read.Reading.Evidence(func(text string) string { return text }))
		require.NoError(t, errors.Join(err, json.Unmarshal(evidence, &fields)))
		edit(fields)
		evidence, err = json.Marshal(fields)
		require.NoError(t, err)
		sources = append(sources, storedSource{source, []analyze.StoredNode{{System: "cowsql", Name: name, Candidate: read.Candidate, Evidence: evidence}}})
	}
	result, err := pipeline.Run(t.Context(), sources, systems.All(), analyze.Options{})
	require.NoError(t, err)
	return result.Clusters[0]
}

func alarms(c analyze.Cluster) []string {
	return lists.Distinct(lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Severity != analyze.Info }), func(f analyze.Finding) string { return f.ID })
}

func TestDifferentLogsWithIdenticalPages(t *testing.T) {
	for name, behind := range map[string]int{"at one position": 0, "a few entries behind": 5, "far behind": 100} {
		t.Run(name, func(t *testing.T) {
			log := editedLog(2, 200)
			dirs := map[string]fstest.MapFS{"n1": afterEdit(1, 5, log), "n2": afterEdit(2, 4, log), "n3": afterEdit(3, 3, log[:len(log)-behind])}

			for _, c := range []analyze.Cluster{judge(t, dirs), judgeBundles(t, dirs, func(map[string]json.RawMessage) {})} {
				assert.Equal(t, "start", c.Plans[0].ID)
				assert.Empty(t, c.Plans[0].StatedLosses())
				assert.Empty(t, alarms(c))
				assert.Len(t, c.Histories, 1)
				analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWC102"})
			}

			old := judgeBundles(t, dirs, func(evidence map[string]json.RawMessage) { delete(evidence, "page_digests") })
			assert.Contains(t, alarms(old), "LWC041", "without digests nothing counts as equal")
		})
	}
}

func TestOnlyTheNodeWithOtherPagesIsRebuilt(t *testing.T) {
	log := editedLog(3, 20)
	c := judge(t, map[string]fstest.MapFS{"n1": afterEdit(1, 5, log), "n2": afterEdit(2, 4, log), "n3": afterEdit(3, 3, log)})

	assert.Equal(t, []string{"LWC041"}, alarms(c))
	assert.Equal(t, analyze.FateKept, c.Plans[0].FateOf("n2"))
	assert.Equal(t, analyze.FateRebuilt, c.Plans[0].FateOf("n3"))
	assert.Empty(t, c.Plans[0].StatedLosses())
}

func TestSkippedEntriesAreNoRollback(t *testing.T) {
	log := editedLog(3, 20)
	c := judge(t, map[string]fstest.MapFS{"n1": afterEdit(1, 5, log), "n2": afterEdit(2, 3, log), "n3": afterEdit(3, 3, log)})

	assert.Equal(t, []string{"LWC041"}, alarms(c))
	assert.Equal(t, "n1", c.Plans[0].Base)
}

func TestOverwrittenWritesOfBothSidesAreAnEarlierLoss(t *testing.T) {
	with := func(n int, content byte) fstest.MapFS {
		return node(n, 1, []raftlog.Entry{change(1, voters(3))}, append(transactions(1, 2, 4), writeOf(2, content)), transactions(1, 7, 4))
	}
	p := judge(t, map[string]fstest.MapFS{"n1": with(1, 100), "n2": with(2, 100), "n3": with(3, 101)}).Plans[0]

	assert.Equal(t, "start", p.ID)
	assert.NotEmpty(t, p.Unproven)
}

func TestIdenticalPagesSettleNoOtherMembers(t *testing.T) {
	log := editedLog(2, 20)
	other := voters(3)
	other.Servers[0].Role = raftlog.Spare
	n3 := node(3, 1, []raftlog.Entry{change(1, voters(3))}, log[:5], []raftlog.Entry{change(1, other)}, log[6:])

	assert.NotEmpty(t, alarms(judge(t, map[string]fstest.MapFS{"n1": afterEdit(1, 5, log), "n2": afterEdit(2, 5, log), "n3": n3})))
}

func TestLeftoversOfMembers(t *testing.T) {
	log := editedLog(3, 20)
	first := []raftlog.Entry{change(1, voters(3))}
	for name, tt := range map[string]struct {
		leftover fstest.MapFS
		isPlain  bool
	}{
		"an ancestor":              {node(2, 1, first, log[:2]), true},
		"it had skipped an entry":  {afterEdit(2, 3, log[:10]), true},
		"it has writes of its own": {node(2, 1, first, log[:3], transactions(1, 90, 3)), false},
		"it is ahead":              {afterEdit(2, 5, append(slices.Clone(log), writeOf(4, 1))), false},
	} {
		t.Run(name, func(t *testing.T) {
			// The family reads the leftovers within a host's tree, and the run those next to a bare directory.
			for _, home := range []string{"data", "state/database"} {
				hosts := map[string]fstest.MapFS{}
				for n := 1; n <= 3; n++ {
					hosts[fmt.Sprint("n", n)] = below(home, afterEdit(n, 5, log))
				}
				maps.Copy(hosts["n2"], below(home+".before-recovery", tt.leftover))

				c := judge(t, hosts)
				require.Len(t, c.Nodes, 3, home)
				assert.Equal(t, tt.isPlain, len(c.Plans[0].StatedLosses()) == 0, "%s: %v", home, c.Plans[0].StatedLosses())
			}
		})
	}
}

func TestUncommittedTransactionUnderTheLeadersRecoveryEntry(t *testing.T) {
	moved := movedVoters(1)
	with := func(n int, last raftlog.Entry) fstest.MapFS {
		d := node(n, 2, []raftlog.Entry{change(1, voters(3))}, transactions(1, 2, 4), []raftlog.Entry{last}, append(transactions(2, 7, 4), change(2, moved)))
		own := reconfiguredNode(n, 9, moved)
		d["info.yaml"], d["cluster.yaml"] = own["info.yaml"], own["cluster.yaml"]
		return d
	}
	p := judge(t, map[string]fstest.MapFS{"n1": with(1, change(1, moved)), "n2": with(2, change(1, moved)), "n3": with(3, writeOf(3, 1))}).Plans[0]

	assert.Equal(t, []analyze.Fate{analyze.FateKept, analyze.FateKept, analyze.FateRebuilt}, lists.Map([]string{"n1", "n2", "n3"}, p.FateOf))
}

func TestReadingNoticesThatAServerHasClosedASegment(t *testing.T) {
	dir := afterEdit(1, 5, editedLog(2, 20))
	result, err := pipeline.Run(t.Context(), []analyze.Source{analyzetest.Source{Node: "n1", Dir: dir}}, systems.All(), analyze.Options{})
	require.NoError(t, err)
	assert.False(t, result.Read[0].HasLostFiles())

	dir["closed"] = dir[confSegment]
	delete(dir, confSegment)
	assert.True(t, result.Read[0].HasLostFiles())
}

func TestRunningMemberThatWasReadLaterLosesNothing(t *testing.T) {
	log := editedLog(3, 20)
	earlier := log[:len(log)-5]
	nodes := judge(t, map[string]fstest.MapFS{"n1": afterEdit(1, 5, earlier), "n2": afterEdit(2, 4, earlier), "n3": afterEdit(3, 3, log)}).Nodes
	for _, n := range nodes {
		n.Observed = analyze.Observation{Running: true, Opened: true, Last: &analyze.LastRun{State: analyze.StateServing}}
	}

	clusters, err := cowsql.System{}.Judge(t.Context(), nodes, analyze.Options{})
	require.NoError(t, err)
	assert.Equal(t, analyze.FateRebuilt, clusters[0].Plans[0].FateOf("n3"))
	assert.Empty(t, clusters[0].Plans[0].StatedLosses())
}

func TestFurthestLogMayLackTheNewAddresses(t *testing.T) {
	moved := movedVoters(1)
	with := func(n int, segments ...[]raftlog.Entry) fstest.MapFS {
		d := node(n, 2, append([][]raftlog.Entry{{change(1, voters(3))}}, segments...)...)
		own := reconfiguredNode(n, 9, moved)
		d["info.yaml"], d["cluster.yaml"] = own["info.yaml"], own["cluster.yaml"]
		return d
	}
	before, edit := transactions(1, 2, 4), []raftlog.Entry{change(1, moved)}
	c := judge(t, map[string]fstest.MapFS{
		"n1": with(1, before, edit, transactions(2, 7, 3)),                   // it wrote the entry, and crashed early
		"n2": with(2, before, slices.Concat(edit, transactions(2, 7, 9))),    // it received the entry
		"n3": with(3, append(before, writeOf(3, 1)), transactions(2, 7, 10)), // it kept a transaction there
	})

	assert.Equal(t, []string{"LWC041"}, alarms(c))
	assert.Equal(t, "n2", c.Plans[0].Base)
	assert.Equal(t, analyze.FateRebuilt, c.Plans[0].FateOf("n3"))
}

func TestLeftoverIsSettledByItsOwnPages(t *testing.T) {
	log := editedLog(3, 20)
	for skipped, isPlain := range map[int]bool{4: true, 3: false} { // the members have skipped a heartbeat, or a lasting write
		hosts := map[string]fstest.MapFS{}
		for n := 1; n <= 3; n++ {
			hosts[fmt.Sprint("n", n)] = below("state/database", afterEdit(n, skipped, log))
		}
		maps.Copy(hosts["n2"], below("state/database.before-recovery", afterEdit(2, 5, log[:15])))

		// After a snapshot, the members have no digests for the indexes of the leftover.
		c := judgeBundles(t, hosts, func(evidence map[string]json.RawMessage) { delete(evidence, "page_digests") })
		assert.Equal(t, isPlain, len(c.Plans[0].StatedLosses()) == 0, "%d: %v", skipped, c.Plans[0].StatedLosses())
	}
}
