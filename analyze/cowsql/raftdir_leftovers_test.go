package cowsql_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
)

// setAside renames the last closed segment and all open ones, as a start does
// that finds damage in the closed one.
func setAside(files fstest.MapFS) {
	last := ""
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if strings.HasPrefix(name, "0") {
			last = name
		}
	}
	for i, name := range slices.Sorted(maps.Keys(files)) {
		if name == last || strings.HasPrefix(name, "open-") {
			files[fmt.Sprintf("corrupt-%d-%s", 1797536196255003880+i, name)] = files[name]
			delete(files, name)
		}
	}
}

func TestWhatAStartSetAsideComesBack(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "cowsql", "kill9-under-load")
	dirs := nodes.Load(t)
	setAside(dirs["n1"]) // the only one with the last entry

	c := judge(t, dirs)
	assert.Equal(t, []string{"n1"}, c.Verdict.MostRecent)
	assert.Equal(t, uint64(283), analyzetest.NodeOf(t, c, "n1").Position.Index)
	require.NotEmpty(t, c.Plans)
	assert.Empty(t, c.Plans[0].Loses)
	assert.Contains(t, c.Plans[0].Promise, analyze.Promise{Node: "n1", Term: 1, Index: 283})

	delete(dirs, "n2")
	delete(dirs, "n3")
	c = judge(t, dirs)
	assert.Equal(t, uint64(283), analyzetest.NodeOf(t, c, "n1").Position.Index, "no other log is needed for it")
}

func TestMovedSegmentBeforeAnOpenOne(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "cowsql", "lagging-node-snapshot-installed")
	files := nodes.Load(t)["n1"]
	last := ""
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if strings.HasPrefix(name, "0") {
			last = name
		}
	}
	files["moved/"+last] = files[last]
	delete(files, last)
	c := judge(t, map[string]fstest.MapFS{"n1": files})
	assert.Equal(t, uint64(341), analyzetest.NodeOf(t, c, "n1").Position.Index, "the pages tell that the open segment follows the moved one")

	maps.DeleteFunc(files, func(name string, _ *fstest.MapFile) bool { return strings.HasPrefix(name, "0") })
	c = judge(t, map[string]fstest.MapFS{"n1": files})
	assert.Equal(t, uint64(341), analyzetest.NodeOf(t, c, "n1").Position.Index, "a start would put it right after the snapshot")
}

// closedNames are the closed segments of a directory, in their order.
func closedNames(files fstest.MapFS) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(files)), func(name string) bool { return !strings.HasPrefix(name, "0") })
}

// TestExchangedNames: two segments have as many entries as each other's names
// promise.
func TestExchangedNames(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "cowsql", "disk-full-single-node")
	dirs := nodes.Load(t)
	list := closedNames(dirs["n1"])
	dirs["n1"][list[0]], dirs["n1"][list[1]] = dirs["n1"][list[1]], dirs["n1"][list[0]]
	c := judge(t, dirs)
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWC015", Node: "n1", Says: "swapped"})
	assert.Equal(t, uint64(1355), c.Plans[0].Promise[0].Index)
	assert.Empty(t, c.Plans[0].Loses)
}

// TestWrongIndexesInAName: nothing proves that no entries are missing before the
// segment, but a person may know.
func TestWrongIndexesInAName(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "cowsql", "disk-full-single-node")
	dirs := nodes.Load(t)
	last := closedNames(dirs["n1"])[2]
	dirs["n1"]["0000000000001042-0000000000001396"] = dirs["n1"][last]
	delete(dirs["n1"], last)
	analyzetest.AssertFound(t, []analyze.Cluster{judge(t, dirs)}, analyzetest.Want{ID: "LWC011", Node: "n1", Says: "name was " + last})
}

// TestClusterWithoutDescriptions: no copy has a .meta file, and the snapshots
// still lead up to the logs.
func TestClusterWithoutDescriptions(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "cowsql", "snapshot-meta-missing")
	dirs := nodes.Load(t)
	for _, files := range dirs {
		maps.DeleteFunc(files, func(name string, _ *fstest.MapFile) bool { return strings.HasSuffix(name, ".meta") })
	}
	c := judge(t, dirs)
	require.NotEmpty(t, c.Plans)
	assert.Equal(t, uint64(336), c.Plans[0].Promise[0].Index)
	assert.Empty(t, c.Plans[0].Loses)
}

// TestCutSnapshotWithoutDescription: what an interrupted write leaves is no state.
func TestCutSnapshotWithoutDescription(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "cowsql", "disk-full-single-node")
	dirs := nodes.Load(t)
	data := dirs["n1"]["snapshot-1-1024-4300237"].Data
	dirs["n1"]["snapshot-1-9999-9999999"] = &fstest.MapFile{Data: data[:len(data)/2]}
	assert.Equal(t, uint64(1355), judge(t, dirs).Plans[0].Promise[0].Index)
}

// TestWhatPeopleMoveStays: nothing is given up because somebody renamed or moved
// a segment, or copied snapshots without their descriptions.
func TestWhatPeopleMoveStays(t *testing.T) {
	changes := map[string]func(fstest.MapFS){
		"last segment renamed": func(files fstest.MapFS) {
			list := closedNames(files)
			last := list[len(list)-1]
			files["broken-"+last] = files[last]
			delete(files, last)
		},
		"first segment in a folder": func(files fstest.MapFS) {
			first := closedNames(files)[0]
			files["old/"+first] = files[first]
			delete(files, first)
		},
		"snapshots alone": func(files fstest.MapFS) {
			maps.DeleteFunc(files, func(name string, _ *fstest.MapFile) bool { return strings.HasSuffix(name, ".meta") })
		},
	}
	for _, name := range []string{"disk-full-single-node", "single-node-past-last-snapshot"} {
		nodes, _ := analyzetest.Case(t, "cowsql", name)
		want := judge(t, nodes.Load(t)).Plans[0].Promise[0]
		for change, apply := range changes {
			dirs := nodes.Load(t)
			apply(dirs["n1"])
			if c := judge(t, dirs); assert.NotEmpty(t, c.Plans, "%s: %s", name, change) {
				assert.GreaterOrEqual(t, c.Plans[0].Promise[0].Index, want.Index, "%s: %s", name, change)
			}
		}
	}
}

// TestSegmentWithoutAName: the pages tell where its entries belong, or they are
// counted as lost.
func TestSegmentWithoutAName(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "cowsql", "disk-full-single-node")
	dirs := nodes.Load(t)
	list := closedNames(dirs["n1"])
	rename := func(from, to string) {
		dirs["n1"][to] = dirs["n1"][from]
		delete(dirs["n1"], from)
	}
	rename(list[1], "segment")
	c := judge(t, dirs)
	assert.Equal(t, uint64(1355), c.Plans[0].Promise[0].Index)
	assert.Empty(t, c.Plans[0].Loses)

	rename("segment", list[1])
	rename(list[0], "segment") // older than the other one
	c = judge(t, dirs)
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWC019", Node: "n1", File: "segment", Says: "cannot be restored"})
	require.NotEmpty(t, c.Plans[0].Loses)
	assert.Positive(t, c.Plans[0].Loses[0].Entries)

	dirs = nodes.Load(t)
	for i, name := range append(closedNames(dirs["n1"]), "open-3") {
		dirs["n1"][fmt.Sprint("copy", i)] = dirs["n1"][name]
	}
	c = judge(t, dirs)
	assert.Equal(t, uint64(1355), c.Plans[0].Promise[0].Index)
	assert.Empty(t, c.Plans[0].Loses, "the log has all entries of the copies")

	dirs = nodes.Load(t)
	dirs["n1"]["copy"] = dirs["n1"]["metadata1"] // begins like a segment
	c = judge(t, dirs)
	assert.Empty(t, c.Nodes[0].Damage)
	assert.False(t, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWC019" }))
}

// After a start that set something aside the program wrote under the same
// indexes. Going back gives that up, and brings the rest back whole: later ones wrote over what was damaged.
func TestGoBackToWhatAStartSetAside(t *testing.T) {
	nodes := analyzetest.Nodes{}
	for _, n := range fixtures.Field(t, "cowsql", "gone-on-after-automatic-recovery").Nodes {
		nodes[n.Name] = os.DirFS(filepath.Join(n.Path, "var/lib/incus"))
	}
	c := nodes.Run(t, systems.All(), analyze.Options{})[0]
	require.True(t, c.Verdict.Decided, "without a decision the live data stays")
	i := slices.IndexFunc(c.Plans, func(p analyze.Plan) bool { return p.ID == "take-back" })
	require.Positive(t, i)
	made := judge(t, analyzetest.CarryOut(t, c.Plans[i], nodes))
	host := analyzetest.NodeOf(t, made, "host")
	assert.Equal(t, analyze.Clean, host.Start.Outcome)
	assert.Equal(t, uint64(80380), host.Position.Index)
}
