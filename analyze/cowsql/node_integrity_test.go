package cowsql_test

import (
	"bytes"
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
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/internal/repair/repaired"
)

// writing returns an entry that writes pages of a database, from a page number on.
func writing(database string, first uint64, pages []byte) raftlog.Entry {
	frames := raftlog.Frames{Database: database, PageSize: 4096}
	for page := range slices.Chunk(pages, 4096) {
		frames.Pages = append(frames.Pages, raftlog.Page{Number: first + uint64(len(frames.Pages)), Data: page})
	}
	return raftlog.Entry{Term: 1, Type: raftlog.Command, Payload: frames.Encode()}
}

func TestMalformedMembers(t *testing.T) {
	t.Parallel()
	_, database, _ := stoppedServer(t)
	log := [][]raftlog.Entry{{change(1, voters(3))}, {writing("app", 1, database)}, {writing("app", 2, make([]byte, 4096))}}
	members := map[string]fstest.MapFS{"n1": node(1, 1, log...), "n2": node(2, 1, log[:2]...), "n3": node(3, 1, log[:2]...)}
	assertRepaired := func(c analyze.Cluster) {
		require.ErrorIs(t, postcondition(c), repaired.ErrMalformed)
		after := judge(t, analyzetest.CarryOut(t, c.Plans[0], analyzetest.Memory(members)))
		require.NoError(t, postcondition(after))
		assert.Equal(t, "start", after.Plans[0].ID)
	}

	c := judge(t, members)
	assert.Equal(t, []string{"n2", "n3"}, c.Verdict.MostRecent)
	assert.NotEmpty(t, c.Plans[0].Loses)
	assertRepaired(c)

	c = judgeHosts(t, analyze.Options{}, collected(1, members["n1"], answered), collected(2, members["n2"], answered), collected(3, members["n3"], answered))
	assert.Contains(t, alarms(c), "LWC111")
	assert.NotEqual(t, analyze.Fine, c.Plans[0].Kind)
	assert.Empty(t, c.Plans[0].Commands, "the cluster serves")

	members["n2"], members["n3"] = node(2, 1, log...), node(3, 1, log...)
	c = judge(t, members)
	assert.Equal(t, "restore-intact-state", c.Plans[0].ID)
	assert.NotEmpty(t, c.Plans[0].Unproven)
	assertRepaired(c)
}

func TestRenumberedEntriesAreNoSplitBrain(t *testing.T) {
	t.Parallel()
	_, database, _ := stoppedServer(t)
	torn := []raftlog.Entry{change(1, voters(3)), writing("app", 1, database), writing("app", 2, make([]byte, 4096))}
	missing := []raftlog.Entry{writing("app", 2, database[4096:8192])}
	later := []raftlog.Entry{writing("app", 1, database[:4096]), writing("app", 3, database[8192:12288])}
	members := map[string]fstest.MapFS{"n1": node(1, 1, torn, later), "n2": node(2, 1, torn, missing, later), "n3": node(3, 1, torn, missing, later)}

	c := judge(t, members)
	assert.Equal(t, []string{"n2", "n3"}, c.Verdict.MostRecent)
	assert.NotContains(t, alarms(c), "LWC042")
	assert.Equal(t, analyze.FateRebuilt, c.Plans[0].FateOf("n1"))
	assert.Empty(t, c.Plans[0].Loses)

	members["n1"] = node(1, 1, torn, later, []raftlog.Entry{writing("app", 3, make([]byte, 4096))})
	assert.NotEmpty(t, judge(t, members).Plans[0].Loses, "n1 has a write of its own")

	// The leader has filled the log of n1 up, so its last entries have the right indexes.
	members["n1"] = node(1, 1, torn, later, later[1:])
	c = judge(t, members)
	assert.Equal(t, analyze.FateRebuilt, c.Plans[0].FateOf("n1"))
	assert.Empty(t, c.Plans[0].Loses)

	members["n1"] = node(1, 1, torn, later[:1], []raftlog.Entry{writing("app", 3, make([]byte, 4096))}, later[1:])
	assert.NotEmpty(t, judge(t, members).Plans[0].Loses, "one of the entries before them is its own")
}

// n1 has served with renumbered entries, and no check calls its database malformed.
func TestRenumberedEntriesOfAnIntactLogAreNoLoss(t *testing.T) {
	t.Parallel()
	pages := func(first, count int) (entries []raftlog.Entry) {
		for number := first; number < first+count; number++ {
			entries = append(entries, writing("app", uint64(number), bytes.Repeat([]byte{byte(100 + number)}, 4096)))
		}
		return entries
	}
	start, later, last := append([]raftlog.Entry{change(1, voters(3))}, pages(1, 5)...), pages(8, 6), pages(14, 3)
	whole := [][]raftlog.Entry{start, pages(6, 2), later, last}
	members := map[string]fstest.MapFS{"n1": node(1, 1, start, later, later[4:], last), "n2": node(2, 1, whole...), "n3": node(3, 1, whole...)}
	c := judge(t, members)
	assert.Equal(t, analyze.FateRebuilt, c.Plans[0].FateOf("n1"))
	assert.Empty(t, c.Plans[0].Loses)

	members["n1"] = node(1, 1, start, later[:5], pages(20, 1), later[4:], last)
	assert.NotEmpty(t, judge(t, members).Plans[0].Loses, "one of them is its own")
}

func postcondition(c analyze.Cluster) error {
	_, err := repaired.CheckPostconditions(&repair.File{}, []analyze.Cluster{c})
	return err
}

// TestIntegrityBudget: each database costs a pass over the log, so many small ones exceed the budget.
func TestIntegrityBudget(t *testing.T) {
	t.Parallel()
	_, database, _ := stoppedServer(t)
	var entries []raftlog.Entry
	for i := range 260 {
		entries = append(entries, writing(fmt.Sprint("db", i), 2, make([]byte, 4096)))
	}
	entries = append(entries, writing("last", 1, database[:len(database)/4096/2*4096]))
	in := analyzetest.Nodes{"n": node(1, 1, []raftlog.Entry{change(1, voters(1))}, entries)}

	for _, isDeep := range []bool{false, true} {
		c := in.Run(t, systems.All(), analyze.Options{Deep: isDeep})[0]
		assert.Equal(t, !isDeep, c.Nodes[0].IsDatabaseUnchecked)
		assert.Equal(t, isDeep, slices.Contains(alarms(c), "LWC111"))
	}
}

func TestALargeDatabaseIsCheckedBeforeItsStart(t *testing.T) {
	t.Parallel()
	_, database, _ := stoppedServer(t)
	entries := make([]raftlog.Entry, 17)
	for i := range entries {
		entries[i] = writing("db", uint64(2+i*1024), make([]byte, 4<<20))
	}
	entries = append(entries, writing("db", 1, database[:len(database)/4096/2*4096]))
	in := analyzetest.Nodes{"n": node(1, 1, []raftlog.Entry{change(1, voters(1))}, entries)}

	c := in.Run(t, systems.All(), analyze.Options{TempFile: source.NewTempFile})[0]
	assert.Contains(t, alarms(c), "LWC111")
}

func TestRebuildIsRecognized(t *testing.T) {
	t.Parallel()
	files, logged, later := stoppedServer(t)
	malformed := maps.Clone(files)
	malformed[globalDir+raftlog.ClosedName(3, 3)] = file(segment(writing("db.bin", 2, make([]byte, 4096))).Encode())
	continued := maps.Clone(files)
	continued[globalDir+raftlog.ClosedName(3, 3)] = file(segment(writing("db.bin", 1, later)).Encode())
	foreign := executed(t, later, "UPDATE schema SET updated_at = 1")

	for name, tt := range map[string]struct {
		before    fstest.MapFS
		database  []byte // that the operator restores instead of following the plan
		isRebuild bool
	}{
		"newer db.bin":       {withDumps(files, later, nil), nil, true},
		"only intact db.bin": {withDumps(malformed, later, nil), nil, true},
		"intact state":       {malformed, nil, true},
		"stale db.bin":       {withDumps(continued, logged, nil), logged, false},
		"foreign database":   {withDumps(malformed, later, nil), foreign, false},
	} {
		in, o := analyzetest.Nodes{"n": tt.before}, analyze.Options{}
		if tt.database != nil {
			o.Database = databaseFile("other.db", tt.database)
		}
		p := in.Run(t, systems.All(), o)[0].Plans[0]
		p.Steps = slices.DeleteFunc(p.Steps, func(s analyze.Step) bool { return s.Op == analyze.SQL })
		after := judge(t, analyzetest.CarryOut(t, p, in))
		assert.Equal(t, "start", after.Plans[0].ID, name)

		before := in.Run(t, systems.All(), analyze.Options{})[0]
		d, err := cowsql.System{}.Compare(t.Context(), before.Nodes[0], after.Nodes[0], 1)
		require.NoError(t, err)
		assert.Equal(t, tt.isRebuild, d.Sections[0].RebuiltAt > 0, name)
		assert.Equal(t, tt.isRebuild, d.Sections[0].History == analyze.OneHistory, name)
	}
}

func TestRunningServerThatFailsOnlyWithOpenSegmentsIsInDoubt(t *testing.T) {
	t.Parallel()
	_, database, _ := stoppedServer(t)
	log := [][]raftlog.Entry{{change(1, voters(3))}, {writing("app", 1, database)}}
	torn := node(1, 1, log...)
	torn["open-1"] = file(segment(writing("app", 2, make([]byte, 4096))).Encode())

	c := judgeHosts(t, analyze.Options{}, collected(1, torn, answered), collected(2, node(2, 1, log...), answered), collected(3, node(3, 1, log...), answered))
	assert.NotEqual(t, analyze.Fine, c.Plans[0].Kind)
	assert.NotContains(t, alarms(c), "LWC111")
	assert.Empty(t, c.Plans[0].Commands)
}
