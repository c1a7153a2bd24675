package cowsql_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

func bestSource(c analyze.Cluster) string {
	return lists.First(c.Sources, func(s analyze.DataSource) bool { return s.Note == "best" }).Name
}

func withoutGlobal(host fstest.MapFS) fstest.MapFS {
	host = maps.Clone(host)
	maps.DeleteFunc(host, func(name string, _ *fstest.MapFile) bool { return strings.HasPrefix(name, globalDir) })
	return host
}

func TestDirectoryThatARecoverySetAside(t *testing.T) {
	const aside = "global.before-recovery"
	original := withInstances(t, 1, "web", "mail")
	older := withInstances(t, 1, "web")
	for name, tt := range map[string]struct {
		host         fstest.MapFS
		best         string
		isUnfinished bool
		isPlain      bool // nothing is lost, without a condition
	}{
		"nothing took its place":        {withSibling(withoutGlobal(original), older, "global.bak"), aside, true, false},
		"the copy is complete":          {withSibling(withoutGlobal(original), original, "global.recovery-staged"), aside, true, false},
		"the daemon started empty":      {withInstances(t, 2), aside, true, false},
		"the empty database was used":   {withInstances(t, 2, "new"), aside, true, false},
		"its replacement is equal":      {original, "global", false, true},
		"its replacement has less data": {older, "global", false, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := judge(t, map[string]fstest.MapFS{"n": withSibling(tt.host, original, aside)})
			p := c.Plans[0]
			assert.Equal(t, tt.best, bestSource(c))
			assert.Equal(t, tt.isUnfinished, strings.Contains(p.Title, "is unfinished"), p.Title)
			assert.Equal(t, tt.isUnfinished, p.Kind != analyze.Begin)
			assert.Equal(t, tt.isPlain, len(p.StatedLosses()) == 0, p.StatedLosses())
			if _, isTaken := tt.host[globalDir+"metadata1"]; isTaken && tt.isUnfinished {
				assert.Contains(t, allCommands(p), aside+"-2", "the present directory must not take the name of the original")
			}
		})
	}
}

func TestDirectoryThatWasDeletedAfterARecovery(t *testing.T) {
	original := withInstances(t, 1, "web")
	files := withSibling(withoutGlobal(original), original, "global.before-recovery")
	begun := collectedAt.Add(-time.Hour)

	for finished, state := range map[time.Time]string{{}: "is unfinished", begun: "was set aside by an earlier recovery"} {
		record := nodestate.Record{System: "cowsql", Script: "1", Begun: begun, Finished: finished}
		facts := &nodestate.Facts{Storage: analyzetest.EmptyDisk(), Time: collectedAt, Records: []nodestate.Record{record}}
		c := judgeHosts(t, analyze.Options{}, &collectedHost{analyzetest.Source{Node: "host", Dir: files}, analyze.Host{Stopped: true, Facts: facts}})

		title := c.Plans[0].Title
		assert.Contains(t, title, state)
		assert.Equal(t, finished.IsZero(), strings.Contains(title, "is unfinished"), title)
		assert.NotRegexp(t, "^(An earlier|The directory)", title, "a headline can put a condition before it")
	}
}

func TestMembersAfterARecovery(t *testing.T) {
	hosts := map[string]fstest.MapFS{}
	for _, name := range []string{"server1", "server2", "server3"} {
		hosts[name] = loaded(t, "incus-layout", name, "")
		for file, content := range maps.Clone(hosts[name]) {
			if rest, ok := strings.CutPrefix(file, "database/"); ok {
				hosts[name]["database.before-recovery/"+rest] = content
			}
		}
	}
	finished := judge(t, hosts)
	assert.Len(t, finished.Nodes, 3)
	assert.Empty(t, finished.Plans[0].StatedLosses())
	assert.Equal(t, "start", finished.Plans[0].ID)
	analyzetest.AssertFindings(t, []analyze.Cluster{finished})

	maps.DeleteFunc(hosts["server2"], func(name string, _ *fstest.MapFile) bool { return strings.HasPrefix(name, "database/") })
	unfinished := judge(t, hosts)
	assert.Contains(t, unfinished.Plans[0].Title, "An earlier recovery of server2 is unfinished")
	analyzetest.AssertFound(t, []analyze.Cluster{unfinished}, analyzetest.Want{ID: "LWC095", Node: "server2"})
}

func TestFileTimesRemoveNoDoubt(t *testing.T) {
	current := withInstances(t, 2, "new")
	current[globalDir+"open-1"].ModTime = time.Now()
	c := judge(t, map[string]fstest.MapFS{"n": withSibling(current, withInstances(t, 1, "web", "mail"), "global.old")})
	assert.Equal(t, []analyze.AnswerKind{analyze.Choose, analyze.Choose}, []analyze.AnswerKind{c.Plans[0].Kind, c.Plans[len(c.Plans)-1].Kind})
}

func TestEntriesAfterAGapInAnotherSourceCount(t *testing.T) {
	withGap := standalone(t)
	delete(withGap, globalDir+"db.bin")
	delete(withGap, globalDir+raftlog.ClosedName(980, 1026))
	shortened := maps.Clone(withGap)
	delete(shortened, dumpSegment)

	found := analyzetest.Nodes{"n": withSibling(shortened, withGap, "global.old")}.Run(t, systems.All(), analyze.Options{})
	assert.Contains(t, found[0].Plans[0].Unproven, "rebuilt from its readable rows")
	own := lists.First(found[0].Plans, func(p analyze.Plan) bool { return p.ID == "use-global" })
	assert.Equal(t, []string{"the changes that only global.old has"}, lists.Map(own.Loses, func(l analyze.Loss) string { return l.Text }))
}

func TestWhatARestoreHasReplacedIsNeitherOlderNorBetter(t *testing.T) {
	const create = "INSERT INTO instances (node_id, name, architecture, type, description, project_id) VALUES (1, '%s', 1, 0, '', 1);"
	files := standalone(t)
	image, err := sqlite.Checkpointed(files[globalDir+"db.bin"].Data, files[globalDir+"db.bin-wal"].Data)
	require.NoError(t, err)

	for name, replaced := range map[string][]string{"with equal ids": {"given-up"}, "with higher ids": {"given-up", "too"}} {
		in := analyzetest.Nodes{"n": withRows(t, files, strings.Join(lists.Map(replaced, func(name string) string { return fmt.Sprintf(create, name) }), ""))}
		restore := analyze.Options{Database: databaseFile("dump.sql", executed(t, image, fmt.Sprintf(create, "kept")))}
		restored := analyzetest.CarryOut(t, in.Run(t, systems.All(), restore)[0].Plans[0], in)["n"]
		host := analyzetest.Source{Node: "n", Dir: withSibling(restored, in["n"].(fstest.MapFS), "global.before-recovery")}

		for _, source := range []analyze.Source{host, backupSource{host}} {
			result, err := pipeline.Run(t.Context(), []analyze.Source{source}, systems.All(), analyze.Options{})
			require.NoError(t, err)
			notes := lists.Map(result.Clusters[0].Sources, func(s analyze.DataSource) string { return s.Note })
			assert.Equal(t, []string{"best", "differs"}, notes, name)
		}
	}
}

func TestWhatARestoreHasReplacedHidesNoRebuiltState(t *testing.T) {
	const later = "UPDATE sqlite_sequence SET seq = seq + 100000 WHERE name = 'profiles'"
	files := standalone(t)
	image, err := sqlite.Checkpointed(files[globalDir+"db.bin"].Data, files[globalDir+"db.bin-wal"].Data)
	require.NoError(t, err)
	replaced := withRows(t, files, later)
	replaced[globalDir+"db.bin"] = file(executed(t, image, later))

	delete(files, globalDir+"db.bin")
	delete(files, globalDir+raftlog.ClosedName(980, 1026))
	c := judge(t, map[string]fstest.MapFS{"n": withSibling(files, replaced, "global.before-recovery")})
	assert.Equal(t, "restore-intact-state", c.Plans[0].ID)
}
