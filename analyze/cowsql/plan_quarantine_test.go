package cowsql_test

import (
	"maps"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

const quarantinePrefix = "corrupt-1797830004978598721-"

// afterQuarantine returns an Incus server that has dropped the entries 3 to 6 with the instance vpn, and has written a heartbeat since.
func afterQuarantine(t *testing.T, isDumpOverwritten bool) fstest.MapFS {
	server := standalone(t)
	const insert = "INSERT INTO instances (node_id, name, architecture, type, description, project_id) VALUES (1, 'vpn', 1, 0, '', 1)"
	const heartbeat = "UPDATE nodes SET description = 'restarted'"
	image, err := sqlite.Checkpointed(server[globalDir+"db.bin"].Data, server[globalDir+"db.bin-wal"].Data)
	require.NoError(t, err)
	files := withRows(t, server, "SELECT 1")
	first := files[globalDir+"open-1"].Data
	files[globalDir+raftlog.ClosedName(2, 2)] = file(first[:len(first)-64<<10])
	files[globalDir+quarantinePrefix+raftlog.ClosedName(3, 6)] = file(slices.Concat(first[:64], make([]byte, 8192)))
	files[globalDir+"open-1"] = withRows(t, server, heartbeat)[globalDir+"open-1"]
	files[globalDir+"db.bin"] = file(executed(t, image, insert))
	if isDumpOverwritten {
		files[globalDir+"db.bin"] = file(executed(t, image, heartbeat))
	}
	return files
}

func TestQuarantinedEntriesThatNoFileHas(t *testing.T) {
	in := analyzetest.Nodes{"n": afterQuarantine(t, true)}
	for _, running := range [][]string{nil, {"n"}} {
		found := in.Run(t, systems.All(), analyze.Options{Running: running})
		ids := lists.Map(found[0].Plans, func(p analyze.Plan) string { return p.ID })
		assert.NotContains(t, ids, "take-back", "db.bin of the later run repairs nothing")
		p := found[0].Plans[0]
		assert.Equal(t, analyze.Begin, p.Kind)
		require.Len(t, p.Loses, 1)
		assert.EqualValues(t, 4, p.Loses[0].Entries)
		assert.Contains(t, p.Title, "incus admin recover")
		analyzetest.AssertFindings(t, found, analyzetest.Want{ID: "LWC027", Node: "n"})
	}
}

func TestQuarantinedEntriesThatTheDumpHas(t *testing.T) {
	fixtures.FullTier(t)
	files := afterQuarantine(t, false)
	in := analyzetest.Nodes{"n": files}
	t.Run("stopped", func(t *testing.T) {
		t.Parallel()
		p := in.Run(t, systems.All(), analyze.Options{})[0].Plans[0]
		assert.Equal(t, "take-back", p.ID)
		assert.Empty(t, p.Loses)
		repaired := analyzetest.CarryOut(t, p, in)["n"]
		quarantined := globalDir + quarantinePrefix + raftlog.ClosedName(3, 6)
		repaired[quarantined] = files[quarantined] // an edit in place leaves it
		c := judge(t, map[string]fstest.MapFS{"n": repaired})
		assert.Empty(t, c.Plans[0].Loses)
		analyzetest.AssertFindings(t, []analyze.Cluster{c})
		analyzetest.AssertFindings(t, analyzetest.Nodes{"n": repaired}.Run(t, systems.All(), analyze.Options{Running: []string{"n"}}))
	})
	t.Run("running", func(t *testing.T) {
		t.Parallel()
		c := in.Run(t, systems.All(), analyze.Options{Running: []string{"n"}})[0]
		cause := lists.First(c.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Error })
		assert.Contains(t, cause.Lead, "global.before-stop")

		back := c.Plans[0]
		assert.Equal(t, "take-back", back.ID)
		assert.Empty(t, back.StatedLosses())
		assert.Regexp(t, `(?s)cp -p db.bin .*systemctl stop.* -le 3 .*mv -T`, allCommands(back), "it copies, stops, and tests where the log ends")
		assert.Equal(t, in.Run(t, systems.All(), analyze.Options{})[0].Plans[0].Steps, back.Steps, "a copy gets the same directory")

		stay := lists.First(c.Plans, func(p analyze.Plan) bool { return p.ID == "start" })
		assert.Empty(t, stay.Commands)
		assert.Equal(t, []string{"vpn"}, lists.First(c.ObjectLosses, func(l analyze.ObjectLoss) bool { return l.Kind == "instance" }).Names)
	})
	t.Run("copied, then stopped", func(t *testing.T) {
		t.Parallel()
		in := analyzetest.Nodes{"n": withSibling(afterQuarantine(t, true), files, "global.before-stop")}
		p := in.Run(t, systems.All(), analyze.Options{})[0].Plans[0]
		assert.NotEqual(t, analyze.Choose, p.Kind)
		instances := func(c analyze.Cluster) int { return c.Sources[0].Holds[0].Count }
		before := judge(t, map[string]fstest.MapFS{"n": afterQuarantine(t, true)})
		assert.Equal(t, instances(before)+1, instances(judge(t, analyzetest.CarryOut(t, p, in))))
	})
}

func TestQuarantineOfAnyApplication(t *testing.T) {
	unreadable := file(slices.Concat(segment(transactions(1, 2, 1)...).Encode()[:20], make([]byte, 100)))
	alone := node(1, 1, []raftlog.Entry{change(1, voters(1))}, transactions(1, 2, 4))
	with := func(d fstest.MapFS, name string) fstest.MapFS {
		d = maps.Clone(d)
		d[quarantinePrefix+name] = unreadable
		return d
	}
	closed := judge(t, map[string]fstest.MapFS{"n1": with(alone, raftlog.ClosedName(6, 8))}).Plans[0]
	require.Len(t, closed.Loses, 1)
	assert.EqualValues(t, 3, closed.Loses[0].Entries)
	assert.NotEmpty(t, judge(t, map[string]fstest.MapFS{"n1": with(alone, "open-1")}).Plans[0].Unproven)

	member := judge(t, map[string]fstest.MapFS{"n1": with(healthy(1), raftlog.ClosedName(2, 3)), "n2": healthy(2), "n3": healthy(3)})
	assert.Empty(t, member.Plans[0].StatedLosses(), "the leader has sent the entries again")
}

func TestRestoredOpenSegmentIsNotLostAfterALaterSnapshot(t *testing.T) {
	files := node(1, 1, []raftlog.Entry{change(1, voters(1))}, transactions(1, 2, 4), transactions(1, 6, 3), transactions(1, 9, 6))
	files[quarantinePrefix+raftlog.ClosedName(2, 5)] = files[raftlog.ClosedName(2, 5)]
	files[quarantinePrefix+"open-1"] = file(opened(transactions(1, 6, 3)...))
	files["open-1"] = file(opened(transactions(1, 15, 1)...))
	files["snapshot-1-11-1000"] = file(raftlog.SnapshotData{}.Encode())
	files["snapshot-1-11-1000.meta"] = file(raftlog.SnapshotMeta{ConfigurationIndex: 1, Configuration: voters(1)}.Encode())

	for _, running := range [][]string{nil, {"n1"}} {
		c := analyzetest.Nodes{"n1": files}.Run(t, systems.All(), analyze.Options{Running: running})[0]
		assert.Empty(t, c.Plans[0].StatedLosses())
		assert.NotContains(t, c.Plans[0].Title, "dropped")
	}
}

func TestAnAnswerOfAShortServerCancelsNoStep(t *testing.T) {
	files := node(1, 1, []raftlog.Entry{change(1, voters(1))}, transactions(1, 2, 4))
	files[quarantinePrefix+raftlog.ClosedName(6, 8)] = file(segment(transactions(1, 6, 3)...).Encode())
	c := analyzetest.Nodes{"n1": files}.Run(t, systems.All(), analyze.Options{Running: []string{"n1"}})[0]

	answer := answer.Answer(&c, nil, "", false)
	assert.Contains(t, answer.Headline, "corrupt-*")
	assert.NotContains(t, answer.Headline, "Only if")
	assert.Contains(t, allCommands(c.Plans[0]), "mv -T")
	for _, command := range answer.Now {
		assert.NotContains(t, command.Why, "needs no recovery")
	}
}

func TestDumpFillsAGapForDqlite(t *testing.T) {
	files := standalone(t)
	delete(files, globalDir+raftlog.ClosedName(980, 1026))
	in := analyzetest.Nodes{"n": files}
	options := analyze.Options{Server: "dqlite"}
	p := in.Run(t, systems.All(), options)[0].Plans[0]
	assert.Equal(t, analyze.Repair, p.Kind)
	assert.Empty(t, p.Loses)
	assert.False(t, p.EmbedsDatabase)

	repaired := analyzetest.CarryOut(t, p, in)["n"]
	assert.Equal(t, analyze.Clean, analyzetest.Nodes{"n": repaired}.Run(t, systems.All(), options)[0].Nodes[0].Start.Outcome)
	assert.Equal(t, []byte{0x04, 0x22, 0x4d, 0x18}, repaired[globalDir+"snapshot-1-1342-1"].Data[:4])
	assert.NotNil(t, lastProfile(t, repaired), "another decoder reads the frame")

	plans := in.Run(t, systems.All(), analyze.Options{Server: "dqlite-1.18.4"})[0].Plans
	assert.Equal(t, "restore-dump", plans[0].ID, "these releases load no write-ahead log")
	assert.Equal(t, analyze.Repair, plans[0].Kind, "the log before the gap has nothing that db.bin lacks")
}

func TestCopyBeforeStopHasALostSetting(t *testing.T) {
	fixtures.FullTier(t)
	server := standalone(t)
	image, err := sqlite.Checkpointed(server[globalDir+"db.bin"].Data, server[globalDir+"db.bin-wal"].Data)
	require.NoError(t, err)
	copied := afterQuarantine(t, false)
	copied[globalDir+"db.bin"] = file(executed(t, image, "UPDATE profiles SET description = 'changed' WHERE name = 'default'; "+
		"INSERT INTO config (key, value) VALUES ('user.a', 'b')"))

	stopped := afterQuarantine(t, true)
	open := stopped[globalDir+"open-1"].Data
	delete(stopped, globalDir+"open-1")
	stopped[globalDir+raftlog.ClosedName(3, 3)] = file(open[:len(open)-64<<10])

	c := judge(t, map[string]fstest.MapFS{"n": withSibling(stopped, copied, "global.before-stop")})
	assert.Equal(t, "global.before-stop/db.bin", bestSource(c))
	assert.Empty(t, c.Plans[0].StatedLosses())
}
