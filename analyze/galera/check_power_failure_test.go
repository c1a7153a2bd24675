package galera

import (
	"encoding/json"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func powerFailureProvocations(n func(name string) maker) []provocation {
	return []provocation{
		{"LWG160", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Obstacles = []ondisk.Obstacle{{Error: "refused", At: parse.Span{File: "t/a.ibd"}, Conflict: true, Unrenamed: true}}
		})}},
		{"LWG161", "n1", []maker{n("n1").with(withDroppedTable)}},
		{"LWG162", "n1", []maker{n("n1").crashed(21).with(func(m *state.Model) { m.Tables.Zeroed = []string{"t/a.frm", "t/b.frm", "t/c.frm"} })}},
	}
}

func withDroppedTable(m *state.Model) {
	m.Tables.Stale = []ondisk.StaleTable{{Change: ondisk.TableDropped, File: "t/b.frm", SetAside: []string{"t/b.frm"}}}
}

func errorsOf(c analyze.Cluster) []string {
	found := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Error })
	return lists.Distinct(found, func(f analyze.Finding) string { return f.ID })
}

// repairedFiles returns the source of each file that a plan copies, by its new name.
func repairedFiles(p analyze.Plan) map[string]string {
	sources := map[string]string{}
	for _, s := range p.Steps {
		if s.Op == analyze.Copy {
			sources[s.File] = s.Parts[0].File
		}
	}
	return sources
}

func TestPowerCutInSchemaChange(t *testing.T) {
	cuts := fixtures.Field(t, "galera", "m118-power-cuts-in-schema-changes")
	var measured struct {
		Nodes map[string]struct {
			Position uint64
			Table    string `json:"unreadable_table"`
			Error    string
		}
	}
	require.NoError(t, json.Unmarshal(cuts.JSON, &measured))
	alone := func(name string) analyze.Cluster {
		return judgedAs(t, analyzetest.Nodes{name: os.DirFS(cuts.Node(t, name).Path)}, analyze.Options{Choose: name})
	}
	for name, want := range map[string]struct{ file, source string }{
		"altered": {"app/t003_49.frm", "app/#sql-alter-4b-2.frm"},
		"dropped": {"app/t006_52r.frm", ""},
		"renamed": {"app/t001_41r.frm", "app/t001_41.frm"},
	} {
		c := alone(name)
		assert.Equal(t, []string{"LWG161"}, errorsOf(c), name)
		analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG161", Node: name, Says: "app." + measured.Nodes[name].Table})
		assert.False(t, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG041" || f.ID == "LWG142" }), name)
		assert.Equal(t, measured.Nodes[name].Position, c.Nodes[0].Position.Index)
		assert.Equal(t, want.source, repairedFiles(c.Plans[0])[want.file], name)
		assert.True(t, runs(c.Plans[0], name, want.file), name)
	}

	c := alone("unrenamed")
	assert.ElementsMatch(t, []string{"LWG008", "LWG160"}, errorsOf(c), "the redo log shows the schema change without a gcache")
	assert.Equal(t, measured.Nodes["unrenamed"].Error, c.Nodes[0].Model.(*state.Model).Refusal())
	assert.True(t, c.Nodes[0].Gaps)
	assert.NotContains(t, repairedFiles(c.Plans[0]), "app/t011_28r.ibd")
	assert.Contains(t, repairedFiles(c.Plans[0]), "app/t011_28r.frm")
}

func TestRebuiltTableGetsItsTablespace(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("w", 20))
	for _, isInPlace := range []bool{true, false} {
		stale := func() maker {
			return node(t, "n1", 1, common).with(func(m *state.Model) {
				m.Tables.Stale = []ondisk.StaleTable{ondisk.RebuiltTable(innodb.Unreplaced{Name: "t/b", Temporary: "t/#sql-alter-1", InPlace: isInPlace})}
				assert.True(t, m.IsOfStaleTable(m.Layout.DataFile("t/#sql-alter-1.ibd")), "it is no leftover to drop")
			})
		}
		assert.Equal(t, "n2", judged(t, analyze.Options{}, stale(), node(t, "n2", 1, common))[0].Plans[0].Base)
		p := judged(t, analyze.Options{Choose: "n1"}, stale(), node(t, "n2", 1, common[:15]))[0].Plans[0]
		assert.Equal(t, isInPlace, runs(p, "n1", "#sql-alter-1.ibd"))
	}
}

func TestStaleTableChoosesTheBase(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("w", 20))
	stale := func() maker { return node(t, "n1", 1, common).with(withDroppedTable) }

	p := judged(t, analyze.Options{}, stale(), node(t, "n2", 1, common))[0].Plans[0]
	assert.Equal(t, "n2", p.Base, "an intact node at the same position")
	assert.True(t, runs(p, "n1", "mkdir -m "))

	p = judged(t, analyze.Options{}, stale(), node(t, "n2", 1, common[:15]))[0].Plans[0]
	assert.Equal(t, "n1", p.Base, "the only node with the last transactions")
	assert.True(t, runs(p, "n1", "t/b.frm.before-recovery"))
	assert.True(t, runs(p, "n2", "mkdir -m "))
	assert.Empty(t, p.Loses)
}

func TestTablespaceThatTheRedoLogCreates(t *testing.T) {
	cuts := fixtures.Field(t, "galera", "m118-power-cuts-in-schema-changes")
	files := analyzetest.Nodes{"n1": os.DirFS(cuts.Node(t, "altered").Path)}.Load(t)["n1"]
	delete(files, "app/t003_49.ibd")
	delete(files, "app/#sql-alter-4b-2.frm")
	files["grastate.dat"] = &fstest.MapFile{Data: []byte("# GALERA saved state\nversion: 2.1\nuuid:    " + zero + "\nseqno:   -1\nsafe_to_bootstrap: 0\n")}
	c := analysed(t, map[string]fstest.MapFS{"n1": files}, analyze.Options{})
	assert.Equal(t, []string{"LWG008"}, errorsOf(c))
	assert.Equal(t, uint64(1151), c.Nodes[0].Position.Index)
}

func TestZeroedDefinitions(t *testing.T) {
	fixtures.FullTier(t)
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	zeroed := func(isZeroed func(name string) bool) analyze.Cluster {
		dirs := nodes.Load(t)
		for name, f := range dirs["node3"] {
			if path.Ext(name) == ".frm" && isZeroed(name) {
				clear(f.Data)
			}
		}
		return analysed(t, dirs, analyze.Options{})
	}
	c := zeroed(func(string) bool { return true })
	assert.Equal(t, []string{"LWG162"}, errorsOf(c))
	assert.True(t, runs(c.Plans[0], "node3", "mkdir -m "))
	assert.True(t, runs(c.Plans[0], "node3", "sync -f /var/lib/mysql"))
	assert.False(t, runs(c.Plans[0], "node1", "sync"), "it keeps its files")

	count := 0
	c = zeroed(func(name string) bool {
		if !strings.HasPrefix(name, "mysql/") {
			count++
		}
		return count == 1 && !strings.HasPrefix(name, "mysql/")
	})
	assert.Equal(t, []string{"LWG063"}, errorsOf(c), "one definition proves no copy")
}
