package cowsql_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

const recoveredAt = 1_800_000_000

// writtenAt returns the files with a time, in seconds after recoveredAt.
func writtenAt(files fstest.MapFS, seconds int64) fstest.MapFS {
	dated := fstest.MapFS{}
	for name, f := range files {
		dated[name] = &fstest.MapFile{Data: f.Data, Mode: f.Mode, ModTime: time.Unix(recoveredAt+seconds, 0)}
	}
	return dated
}

func TestSegmentThatARecoveryGaveUp(t *testing.T) {
	original := node(1, 1, []raftlog.Entry{change(1, voters(1))}, transactions(1, 2, 4), transactions(1, 6, 4))
	whole := original[lastSegment].Data
	delete(original, lastSegment)

	for name, tt := range map[string]struct {
		data         []byte
		segment, log int64 // their times
		isGivenUp    bool
	}{
		"the log has reached its first index": {whole, -60, 60, true},
		"a damaged one":                       {whole[:len(whole)-100], -60, 60, true},
		"the copy has new times":              {whole, 60, 60, true},
		"the recovery is unfinished":          {whole, -60, -60, false},
		"its replacement may be missing":      {whole[:len(whole)-100], 60, 60, false},
	} {
		files := writtenAt(original, tt.log)
		maps.Copy(files, writtenAt(fstest.MapFS{fmt.Sprint(lastSegment, ".before-recovery-", recoveredAt): file(tt.data)}, tt.segment))

		c := judge(t, map[string]fstest.MapFS{"n1": files})
		finding := lists.First(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWC019" })
		assert.Equal(t, tt.isGivenUp, strings.Contains(finding.Detail, "the log continues without it"), name)
		assert.Equal(t, tt.isGivenUp, c.Nodes[0].Position.Index == 5, name)
		if tt.isGivenUp {
			assert.Equal(t, "start", c.Plans[0].ID, name)
			assert.Empty(t, c.Plans[0].Loses, name)
			assert.NotContains(t, c.Plans[0].Provided, "before-recovery", name)
		}
	}
}

func TestWhatWasSetAsideFillsOnlyAGapBeforeCommonEntries(t *testing.T) {
	whole := standalone(t)
	delete(whole, globalDir+"db.bin")
	damaged, shorter := maps.Clone(whole), maps.Clone(whole)
	delete(damaged, globalDir+raftlog.ClosedName(980, 1026))
	delete(shorter, dumpSegment)

	for isFilled, setAside := range map[bool]fstest.MapFS{true: whole, false: shorter} {
		p := judge(t, map[string]fstest.MapFS{"n": withSibling(damaged, setAside, "global.before-recovery")}).Plans[0]
		assert.Equal(t, isFilled, p.Unproven == "" && len(p.Loses) == 0)
	}
}

// replacedByDump returns a server with the instances web and mail, the option that installs a dump with web and old, and the result.
func replacedByDump(t *testing.T) (before fstest.MapFS, restore analyze.Options, after fstest.MapFS) {
	const create = "INSERT INTO instances (node_id, name, architecture, type, description, project_id) VALUES (1, '%s', 1, 0, '', 1);"
	files := standalone(t)
	image, err := sqlite.Checkpointed(files[globalDir+"db.bin"].Data, files[globalDir+"db.bin-wal"].Data)
	require.NoError(t, err)

	dumped := fmt.Sprintf(create+create, "web", "old")
	before = withRows(t, files, dumped+fmt.Sprintf(create, "mail")+"DELETE FROM instances WHERE name = 'old'")
	restore = analyze.Options{Database: databaseFile("dump.sql", executed(t, image, dumped))}
	in := analyzetest.Nodes{"n": before}
	return before, restore, analyzetest.CarryOut(t, in.Run(t, systems.All(), restore)[0].Plans[0], in)["n"]
}

func TestGivenDatabaseIsCompared(t *testing.T) {
	before, restore, after := replacedByDump(t)

	c := analyzetest.Nodes{"n": before}.Run(t, systems.All(), restore)[0]
	assert.Empty(t, c.Plans[0].Unproven)
	assert.Equal(t, "the changes that dump.sql lacks", c.Plans[0].Loses[0].Text)
	effects := map[analyze.ObjectEffect][]string{}
	for _, l := range c.ObjectLosses {
		effects[l.Effect] = append(effects[l.Effect], l.Names...)
	}
	assert.Equal(t, map[analyze.ObjectEffect][]string{analyze.ObjectDisappears: {"mail"}, analyze.ObjectReturns: {"old"}}, effects)
	assert.Equal(t, []string{"Missing afterwards: at least 1 instance.", "No longer deleted: at least 1 instance."}, phrase.ObjectCounts(&c, &c.Plans[0]))

	c = analyzetest.Nodes{"n": after}.Run(t, systems.All(), restore)[0]
	assert.Contains(t, c.Plans[0].Unproven, "has the same objects")
	assert.Empty(t, c.ObjectLosses)
}

func TestBackupFromBeforeARestoreIsNoRival(t *testing.T) {
	before, _, after := replacedByDump(t)
	earlier := backupSource{analyzetest.Source{Node: "earlier", Dir: writtenAt(before, -60)}}
	later := analyzetest.Source{Node: "later", Dir: writtenAt(after, 60)}
	server := analyzetest.Source{Node: "later", Dir: withSibling(writtenAt(after, 60), writtenAt(before, -30), "global.before-recovery")}

	for _, current := range []analyze.Source{backupSource{later}, server} {
		result, err := pipeline.Run(t.Context(), []analyze.Source{earlier, current}, systems.All(), analyze.Options{})
		require.NoError(t, err)
		require.Len(t, result.Clusters, 1)

		plans := result.Clusters[0].Plans
		assert.Equal(t, "later", plans[0].Base)
		assert.NotEqual(t, analyze.Choose, plans[0].Kind)
		assert.True(t, slices.ContainsFunc(plans, func(p analyze.Plan) bool { return p.ID == "use-earlier" }))
	}
}
