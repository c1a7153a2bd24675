package cowsql_test

import (
	"bytes"
	"io"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/pierrec/lz4/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

const (
	globalDir   = "database/global/"
	dumpSegment = globalDir + "0000000000001027-0000000000001342"
)

// withoutEnd returns an Incus server that was stopped cleanly and lost its last segment.
func withoutEnd(t *testing.T) fstest.MapFS {
	files := standalone(t)
	delete(files, dumpSegment)
	return files
}

// lastProfile is the last id of a profile in the database of a repaired directory, which has it in a snapshot.
func lastProfile(t *testing.T, files fstest.MapFS) any {
	t.Helper()
	var data []byte
	for name, f := range files {
		if strings.Contains(name, "/snapshot-") && !strings.HasSuffix(name, ".meta") {
			data = f.Data
		}
	}
	if plain, err := io.ReadAll(lz4.NewReader(bytes.NewReader(data))); err == nil {
		data = plain
	}
	at := bytes.Index(data, []byte("SQLite format 3"))
	require.Positive(t, at)
	return lastProfileIn(data[at:], nil)
}

func lastProfileIn(main, wal []byte) any {
	tables, _ := sqlite.ReadTables("", main, wal, "sqlite_sequence")
	return lists.First(tables["sqlite_sequence"], func(row sqlite.Row) bool { return row["name"] == "profiles" })["seq"]
}

func TestNewerDump(t *testing.T) {
	fixtures.FullTier(t)
	whole := standalone(t)
	dumped := lastProfileIn(whole[globalDir+"db.bin"].Data, whole[globalDir+"db.bin-wal"].Data)
	require.NotNil(t, dumped)
	onlyDump := maps.Clone(whole)
	maps.DeleteFunc(onlyDump, func(name string, _ *fstest.MapFile) bool { return strings.HasPrefix(name, globalDir+"0") })
	onlyFirst := maps.Clone(onlyDump)
	onlyFirst[globalDir+confSegment] = whole[globalDir+confSegment]
	restarted := withoutEnd(t)
	restarted[globalDir+"open-1"] = file(make([]byte, 4096))
	for _, tt := range []struct {
		name     string
		files    fstest.MapFS
		kind     analyze.AnswerKind
		complete bool
	}{
		{"the last segment is deleted", withoutEnd(t), analyze.Repair, true},
		{"all segments are deleted", onlyDump, analyze.Repair, false},
		{"only the member list is left", onlyFirst, analyze.Repair, false},
		{"it has run since", restarted, analyze.Choose, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			in, o := analyzetest.Nodes{"server1": tt.files}, analyze.Options{Server: "dqlite-1.18.4"}
			found := in.Run(t, systems.All(), o)
			analyzetest.AssertFound(t, found, analyzetest.Want{ID: "LWC090", File: globalDir + "db.bin", Says: "profiles"})
			p := found[0].Plans[0]
			assert.Equal(t, "restore-dump", p.ID)
			assert.Equal(t, tt.kind, p.Kind)
			assert.Equal(t, tt.complete, p.Unproven == "", p.Unproven)
			for _, other := range found[0].Plans[1:] {
				assert.NotEmpty(t, other.Unproven, other.ID)
			}
			p.Steps = lists.Where(p.Steps, func(s analyze.Step) bool { return s.Op != analyze.SQL })
			made := analyzetest.CarryOut(t, p, in)["server1"]
			assert.Equal(t, dumped, lastProfile(t, made))
			again := analyzetest.Nodes{"server1": made}.Run(t, systems.All(), o)[0].Nodes[0]
			assert.Equal(t, analyze.Clean, again.Start.Outcome, again.Start.Error)
		})
	}
}

func databaseFile(name string, main []byte) *analyze.DatabaseFile {
	return &analyze.DatabaseFile{Name: name, Main: io.NewSectionReader(bytes.NewReader(main), 0, int64(len(main)))}
}

func TestOperatorProvidesTheDatabase(t *testing.T) {
	files := standalone(t)
	image, err := sqlite.Checkpointed(files[globalDir+"db.bin"].Data, files[globalDir+"db.bin-wal"].Data)
	require.NoError(t, err)
	in := analyzetest.Nodes{"server1": files}
	plan := func(main []byte) analyze.Plan {
		return in.Run(t, systems.All(), analyze.Options{Database: databaseFile("edited.db", main)})[0].Plans[0]
	}
	p := plan(executed(t, image, "INSERT INTO profiles (id, name, description, project_id) VALUES (9000, 'added', '', 1)"))
	assert.Equal(t, "Restore the database from edited.db, then start the node", p.Title)
	assert.NotEmpty(t, p.Unproven)
	p.Steps = lists.Where(p.Steps, func(s analyze.Step) bool { return s.Op != analyze.SQL })
	assert.Equal(t, int64(9000), lastProfile(t, analyzetest.CarryOut(t, p, in)["server1"]))

	for why, main := range map[string][]byte{"truncated": image[:8192], "not a global database": files["database/local.db"].Data} {
		p := plan(main)
		assert.Contains(t, p.Title, why)
		assert.Empty(t, p.Steps)
	}
}

// Updates and deletions give out no ids, so only the pages show that their entries are missing.
func TestDumpWithUpdatesOnly(t *testing.T) {
	server := standalone(t)
	dump := func(statements string) *fstest.MapFile {
		image, err := sqlite.Checkpointed(server[globalDir+"db.bin"].Data, server[globalDir+"db.bin-wal"].Data)
		require.NoError(t, err)
		return file(executed(t, image, statements))
	}
	const inLog = "UPDATE nodes SET description = 'a'"
	for statements, isNewer := range map[string]bool{
		inLog: false,
		inLog + "; UPDATE profiles SET description = 'b' WHERE id = 1":     true,
		"UPDATE sqlite_sequence SET seq = seq - 1 WHERE name = 'profiles'": false, // an older dump
	} {
		files := withRows(t, server, inLog)
		open := files[globalDir+"open-1"].Data
		delete(files, globalDir+"open-1")
		files[globalDir+raftlog.ClosedName(2, 2)], files[globalDir+"db.bin"] = file(open[:len(open)-64<<10]), dump(statements)
		c := judge(t, map[string]fstest.MapFS{"server1": files})
		assert.Equal(t, isNewer, c.Plans[0].Kind != analyze.Begin, "%s: %s", statements, c.Plans[0].Title)
	}
}

// The open segment writes only pages that the lost one before it wrote too.
func TestDumpBetweenSegmentsWithTheSamePages(t *testing.T) {
	server := standalone(t)
	image, err := sqlite.Checkpointed(server[globalDir+"db.bin"].Data, server[globalDir+"db.bin-wal"].Data)
	require.NoError(t, err)
	const nextID = "UPDATE sqlite_sequence SET seq = seq + 1 WHERE name = 'profiles';"
	dumped := executed(t, image, nextID+nextID+"UPDATE nodes SET description = 'lost'")
	last := executed(t, dumped, nextID)
	frames := raftlog.Frames{Database: "db.bin", PageSize: 4096}
	for at := 4096; at < len(last); at += 4096 {
		if page := last[at : at+4096]; !bytes.Equal(page, dumped[at:at+4096]) {
			frames.Pages = append(frames.Pages, raftlog.Page{Number: uint64(at/4096 + 1), Data: page})
		}
	}
	server[globalDir+"open-1"] = file(opened(raftlog.Entry{Term: 1, Type: raftlog.Command, Payload: frames.Encode()}))
	server[globalDir+"db.bin"] = file(dumped)
	delete(server, globalDir+"db.bin-wal")
	c := judge(t, map[string]fstest.MapFS{"server1": server})
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWC024", Node: "server1", File: globalDir + "db.bin"})
}
