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
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

const savedDump = recovery.SavedDumpPrefix + "123"

// stoppedServer returns a server without db.bin, its database, and that database with one more profile.
func stoppedServer(t *testing.T) (files fstest.MapFS, logged, later []byte) {
	server := standalone(t)
	logged, err := sqlite.Checkpointed(server[globalDir+"db.bin"].Data, server[globalDir+"db.bin-wal"].Data)
	require.NoError(t, err)

	files = withRows(t, server, "SELECT 1")
	open := files[globalDir+"open-1"].Data
	delete(files, globalDir+"open-1")
	files[globalDir+raftlog.ClosedName(2, 2)] = file(open[:len(open)-64<<10])
	return files, logged, executed(t, logged, "INSERT INTO profiles (id, name, description, project_id) VALUES (9000, 'added', '', 1)")
}

func withDumps(files fstest.MapFS, current, saved []byte) fstest.MapFS {
	files = maps.Clone(files)
	files[globalDir+"db.bin"] = file(current)
	if saved != nil {
		files[globalDir+savedDump] = file(saved)
	}
	return files
}

func TestMalformedLog(t *testing.T) {
	t.Parallel()
	files, logged, good := stoppedServer(t)
	frames := raftlog.Frames{Database: "db.bin", PageSize: 4096, Pages: []raftlog.Page{{Number: 2, Data: make([]byte, 4096)}}}
	files[globalDir+raftlog.ClosedName(3, 3)] = file(segment(raftlog.Entry{Term: 1, Type: raftlog.Command, Payload: frames.Encode()}).Encode())
	bad := slices.Clone(logged)
	clear(bad[4096:8192])
	before, overwritten := withDumps(files, good, nil), withDumps(files, bad, nil)

	for source, host := range map[string]fstest.MapFS{
		"global/db.bin":             before,
		"global/" + savedDump:       withDumps(files, bad, good),
		"global.before-stop/db.bin": withSibling(overwritten, before, "global.before-stop"),
	} {
		c := judge(t, map[string]fstest.MapFS{"n": host})
		analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWC111", Node: "n"})
		assert.Equal(t, source, bestSource(c))
		p := c.Plans[0]
		assert.Equal(t, analyze.Repair, p.Kind, source)
		assert.NotEmpty(t, p.Unproven, source)
		p.Steps = slices.DeleteFunc(p.Steps, func(s analyze.Step) bool { return s.Op == analyze.SQL })
		assert.EqualValues(t, 9000, lastProfile(t, analyzetest.CarryOut(t, p, analyzetest.Nodes{"n": host})["n"]), source)
	}

	running := analyzetest.Nodes{"n": before}.Run(t, systems.All(), analyze.Options{Running: []string{"n"}})[0]
	assert.Equal(t, "global/db.bin", bestSource(running))
	assert.Regexp(t, `(?s)cp -p db.bin .*systemctl stop`, allCommands(running.Plans[0]))
	assert.NotEmpty(t, judge(t, map[string]fstest.MapFS{"n": overwritten}).Plans[0].Unproven)
}

func TestSavedDump(t *testing.T) {
	t.Parallel()
	files, logged, later := stoppedServer(t)

	c := judge(t, map[string]fstest.MapFS{"n": withDumps(files, logged, later)})
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWC090", File: globalDir + savedDump})
	assert.Equal(t, analyze.Choose, c.Plans[0].Kind, "the daemon has run since")

	for _, useless := range [][]byte{logged, later[:len(later)/2], {}} {
		c = judge(t, map[string]fstest.MapFS{"n": withDumps(files, logged, useless)})
		analyzetest.AssertFindings(t, []analyze.Cluster{c})
		assert.Equal(t, analyze.Begin, c.Plans[0].Kind)
	}
}

// TestHigherIDsOfAnotherHistory: the server has continued from an old backup, next to its former directory.
func TestHigherIDsOfAnotherHistory(t *testing.T) {
	t.Parallel()
	files, _, later := stoppedServer(t)
	in := analyzetest.Nodes{"n": files}
	p := in.Run(t, systems.All(), analyze.Options{Database: databaseFile("later.db", later)})[0].Plans[0]
	p.Steps = slices.DeleteFunc(p.Steps, func(s analyze.Step) bool { return s.Op == analyze.SQL })
	former := analyzetest.CarryOut(t, p, in)["n"]

	for statement, isChoice := range map[string]bool{
		"SELECT 1": false,
		"INSERT INTO profiles (name, description, project_id) VALUES ('since', '', 1)": true,
	} {
		c := judge(t, map[string]fstest.MapFS{"n": withSibling(withRows(t, standalone(t), statement), former, "global.old")})
		assert.Equal(t, isChoice, c.Plans[0].Kind == analyze.Choose, statement)
	}
}
