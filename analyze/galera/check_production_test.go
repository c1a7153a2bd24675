package galera

import (
	"maps"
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
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/ddllog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func findingIDs(c analyze.Cluster, node string) []string {
	return lists.Map(lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Node == node }), func(f analyze.Finding) string { return f.ID })
}

func keptNodes(p analyze.Plan) []string { return p.Proof.Kept }

func TestUndoTruncation(t *testing.T) {
	history := slices.Concat(members("n1", "n2"), writes("w", 20))
	erased := func(m *state.Model) { m.Engine.UndoErased, m.Engine.Seqno = true, 20 }
	peer := func() maker { return node(t, "n2", 1, history) }

	t.Run("clean stop", func(t *testing.T) {
		c := judged(t, analyze.Options{}, node(t, "n1", 1, history).with(erased), peer())[0]
		assert.EqualValues(t, 21, nodeOf(t, c, "n1").Position.Index)
		assert.NotContains(t, findingIDs(c, "n1"), "LWG011")
		assert.Equal(t, []string{"n2"}, keptNodes(c.Plans[0]))
		assert.Empty(t, c.Plans[0].Loses)
	})
	t.Run("crash, with a peer at the erased position", func(t *testing.T) {
		c := judged(t, analyze.Options{}, node(t, "n1", 1, history).crashed(20).with(erased), node(t, "n2", 1, history[:20]))[0]
		assert.Equal(t, analyze.AtLeast, nodeOf(t, c, "n1").Position.Bound)
		assert.Equal(t, []string{"n1"}, keptNodes(c.Plans[0]), "equal seqnos do not prove equal data")
	})
	t.Run("a typed seqno", func(t *testing.T) {
		c := judged(t, analyze.Options{}, node(t, "n1", 1, history).with(erased).state(historyA, 999, true), peer())[0]
		assert.Contains(t, findingIDs(c, "n1"), "LWG011")
	})
	t.Run("nothing was received after the position", func(t *testing.T) {
		c := judged(t, analyze.Options{}, node(t, "n1", 1, history[:20]).crashed(20).with(erased), peer())[0]
		assert.Equal(t, []string{"n1", "n2"}, keptNodes(c.Plans[0]))
	})
}

func TestMissingTableFiles(t *testing.T) {
	fixtures.FullTier(t)
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	original := nodes.Load(t)["node3"]
	definition := func(engine byte) *fstest.MapFile { return &fstest.MapFile{Data: []byte{0xfe, 1, 10, engine, 0}} }
	some := &fstest.MapFile{Data: []byte("data")}
	for name, tt := range map[string]struct {
		add, remove fstest.MapFS
		missing     string
	}{
		"definition":        {remove: fstest.MapFS{"t/a1.frm": nil}, missing: "t/a1.frm"},
		"half a definition": {add: fstest.MapFS{"t/a1.frm": {Data: original["t/a1.frm"].Data[:200]}}, missing: "truncated definition: t/a1.frm"},
		"empty tablespace":  {add: fstest.MapFS{"t/a1.ibd": {}}, missing: "t/a1.ibd"},
		"empty definition":  {add: fstest.MapFS{"t/shared.frm": {}}, missing: "t/shared.frm"},
		"partition list":    {add: fstest.MapFS{"t/p.frm": definition(ondisk.FrmPartitioned)}, missing: "t/p.par"},
		"Aria data":         {add: fstest.MapFS{"t/x.frm": definition(ondisk.FrmAria), "t/x.MAI": some}, missing: "t/x.MAD"},
		"MyISAM, both":      {add: fstest.MapFS{"t/x.frm": definition(ondisk.FrmMyISAM)}, missing: "t/x.MYD and t/x.MYI"},
		"one partition":     {add: fstest.MapFS{"t/p.frm": definition(ondisk.FrmPartitioned), "t/p.par": some, "t/p#P#a.MYI": some}, missing: "t/p#P#a.MYD"},
		"an empty MyISAM":   {add: fstest.MapFS{"t/x.frm": definition(ondisk.FrmMyISAM), "t/x.MYI": some, "t/x.MYD": {}}},
		"a view":            {add: fstest.MapFS{"t/v.frm": {Data: []byte("TYPE=VIEW\n")}}},
		"a stray copy":      {add: fstest.MapFS{"t/old.MYD": some}},
	} {
		t.Run(name, func(t *testing.T) {
			files := fstest.MapFS{"mysql/x.MAD": some, "mysql/x.MAI": some, "aria_log_control": original["aria_log_control"]}
			for _, from := range []fstest.MapFS{original, tt.add} {
				for file, content := range from {
					if _, removed := tt.remove[file]; !removed {
						files[file] = content
					}
				}
			}
			c := analysed(t, map[string]fstest.MapFS{"node3": files}, analyze.Options{})
			if tt.missing == "" {
				assert.NotContains(t, findingIDs(c, "node3"), "LWG063")
				return
			}
			analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG063", Node: "node3", Says: tt.missing})
			assert.NotEmpty(t, c.Plans[0].Loses)
		})
	}
}

func TestAuxiliaryTablespaces(t *testing.T) {
	const index = "t/FTS_000000000000001b_CONFIG"
	m := node(t, "n1", 1, writes("w", 3))
	m.Sizes["mysql/wsrep_cluster.ibd"], m.Sizes["t/a.frm"] = 1<<16, 0
	files := fstest.MapFS{"mysql/db.frm": {Data: []byte(ondisk.FrmMagic)}}
	require.NoError(t, ondisk.NewReader(m.Directory, files).FindTableFiles(&innodb.Recovery{
		Tables: []innodb.Table{{Name: "t/a", ID: 0x1b}, {Name: index}, {Name: "mysql/wsrep_cluster"}, {Name: "mysql/wsrep_streaming_log"}},
		Shared: []innodb.Table{{Name: "b/current#P#p0"}, {Name: "b/dropped", Stale: true}, {Name: "SYS_FOREIGN"}},
	}))
	assert.Equal(t, ondisk.TableFiles{
		Definitions: []string{"b/current.frm", "t/a.frm"}, FullText: []string{index + ".ibd"}, Indexed: []string{"t/a.frm"},
		WsrepSchema: []string{"mysql/wsrep_streaming_log.ibd"}, Shared: []string{"b/current.frm", "b/dropped.frm"},
		System: []string{"mysql/wsrep_cluster.frm", "mysql/wsrep_streaming_log.frm", "mysql/wsrep_streaming_log.ibd"},
	}, m.Tables)

	c := judged(t, analyze.Options{}, m, node(t, "n2", 1, writes("w", 3)))[0]
	assert.Subset(t, findingIDs(c, "n1"), []string{"LWG063", "LWG076", "LWG078"})
	assert.Equal(t, []string{"n2"}, keptNodes(c.Plans[0]))
}

func TestTruncatedWsrepTablespace(t *testing.T) {
	m := node(t, "n1", 1, writes("w", 3)).with(func(m *state.Model) { m.Engine.Cut = []string{"mysql/wsrep_cluster.ibd"} })
	c := judged(t, analyze.Options{}, m)[0]
	assert.Contains(t, findingIDs(c, "n1"), "LWG078")
	assert.Equal(t, analyze.Refuses, c.Nodes[0].Start.Outcome)
}

func TestInterruptedSchemaChangeExplainsFiles(t *testing.T) {
	m := node(t, "n1", 1, writes("w", 3))
	m.Tables.Changing = []ddllog.Target{
		{Database: "my-shop", Table: "Übung"}, {Database: "scratch", Encoded: true}, {Database: "t", Table: "p#P#p0", Encoded: true},
	}
	for file, want := range map[string]bool{
		"my@002dshop/@1Obung.frm": true, "scratch/any.frm": true, "t/p.par": true, "t/p#P#p1.ibd": true,
		"my@002dshop/other.frm": false, "my@002dshop/@0zbung.frm": false, "t/q.frm": false,
	} {
		assert.Equal(t, want, m.IsChanging(file), file)
	}
}

func TestStoppedUnderTheZeroUUID(t *testing.T) {
	unnamed := func(name string, seqno int64) maker {
		return node(t, name, 1, writes("w", 1)).state(zero, -1, false).with(func(m *state.Model) { m.Cache, m.Engine.UUID, m.Engine.Seqno = nil, galera.UUID{}, seqno })
	}
	c := judged(t, analyze.Options{}, unnamed("n1", 0), unnamed("n2", 7))[0]
	assert.False(t, c.Verdict.Decided)
	require.Len(t, c.Plans, 2)
	for _, p := range c.Plans {
		assert.Equal(t, []string{p.Base}, keptNodes(p))
		assert.Contains(t, p.Unproven, "may differ")
	}

	c = judged(t, analyze.Options{}, unnamed("n1", 0).with(func(m *state.Model) { delete(m.Sizes, "t/a.ibd") }))[0]
	assert.Contains(t, findingIDs(c, "n1"), "LWG006", "without tables it is empty")
}

func TestEncryptedPositions(t *testing.T) {
	history := slices.Concat(members("n1", "n2"), writes("w", 20))
	encrypted := func(m *state.Model) { m.Engine.Doubts = []ondisk.Doubt{{Text: string(innodb.LogEncrypted)}} }

	t.Run("no lower bound", func(t *testing.T) {
		c := judged(t, analyze.Options{}, node(t, "n1", 1, history).within(-1).with(encrypted), node(t, "n2", 1, history[:10]))[0]
		assert.Equal(t, []string{"read-positions", "continue-from-n1", "continue-from-n2"}, lists.Map(c.Plans, func(p analyze.Plan) string { return p.ID }))
		assert.NotContains(t, findingIDs(c, "n1"), "LWG024")
	})
	t.Run("a joint start gets the positions from the servers", func(t *testing.T) {
		crashed := func(name string, i int) maker {
			return node(t, name, 1, history).crashed(10).in(2, i, 2).within(5).with(encrypted)
		}
		plan := judged(t, analyze.Options{}, crashed("n1", 0), crashed("n2", 1))[0].Plans[0]
		require.Equal(t, "restore-primary-component", plan.ID)
		for _, name := range []string{"n1", "n2"} {
			assert.True(t, slices.ContainsFunc(plan.Commands, func(c analyze.Command) bool {
				return c.On(name) && c.Changes && strings.Contains(c.Run, "--wsrep-recover")
			}), name)
		}
	})
	t.Run("a lower bound is not the position", func(t *testing.T) {
		c := judged(t, analyze.Options{}, node(t, "n1", 1, history[:10], members("n1"), writes("x", 5)).within(11).with(encrypted), node(t, "n2", 1, history[:10]))[0]
		assert.Equal(t, "behind", nodeOf(t, c, "n2").Lacks)
		assert.Empty(t, c.Plans[0].Loses)
	})
}

func TestKilledAtTheEndOfASchemaChange(t *testing.T) {
	m := node(t, "n1", 1, members("n1"), writes("w", 3), schema("ALTER")).crashed(5).in(3, 0, 1).state(zero, -1, true)
	c := judged(t, analyze.Options{}, m)[0]
	assert.Contains(t, findingIDs(c, "n1"), "LWG008")
	assert.Empty(t, c.Plans[0].Unproven)

	for later, want := range map[int]string{2: "LWG008", 100: "LWG009"} {
		m = node(t, "n1", 1, members("n1"), schema("ALTER"), writes("w", later)).crashed(int64(2+later)).in(3, 0, 1).state(zero, -1, true)
		assert.Contains(t, findingIDs(judged(t, analyze.Options{}, m)[0], "n1"), want, "%d later commits", later)
	}
}

// TestPartitionAddedOnAPeer: without a readable dictionary, a partition that only a peer
// has is missing only if no schema change is between the two.
func TestPartitionAddedOnAPeer(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("w", 5))
	for added, more := range map[bool][]action{true: schema("ALTER TABLE t.p ADD PARTITION"), false: nil} {
		m, peer := node(t, "n1", 1, common), node(t, "n2", 1, common, more)
		m.Sizes["t/p.frm"], peer.Sizes["t/p.frm"], peer.Sizes["t/p#P#p2.ibd"] = 900, 900, 1<<16
		c := judged(t, analyze.Options{}, m, peer)[0]
		assert.Equal(t, !added, slices.Contains(findingIDs(c, "n1"), "LWG063"))
	}
}

// The last write set is a NEXTVAL, of which only grastate.dat had the seqno.
func TestFailedStartAfterAShutdownHidesTheLastSeqno(t *testing.T) {
	history := slices.Concat(members("n1", "n2"), writes("w", 20))
	for name, tt := range map[string]struct {
		ending   string
		inInnoDB int64
		want     analyze.Bound
	}{
		"InnoDB lags":         {logShutdown, 20, analyze.AtLeast},
		"InnoDB has all":      {logShutdown, 21, analyze.Exact},
		"a crash, not a stop": {"", 20, analyze.Exact},
	} {
		t.Run(name, func(t *testing.T) {
			m := node(t, "n1", 1, history).state(historyA, -1, false).withJournal(logConnecting + logServing + tt.ending + logConnecting + logAborted)
			m.Engine.Seqno = tt.inInnoDB
			c := judged(t, analyze.Options{}, m, node(t, "n2", 1, history[:20]))[0]

			assert.Equal(t, tt.want, nodeOf(t, c, "n1").Position.Bound)
			if tt.want != analyze.Exact {
				assert.Equal(t, []string{"n1"}, keptNodes(c.Plans[0]), "equal seqnos do not prove equal data")
			}
		})
	}
}

func TestWithoutALogTheCacheShowsAHiddenSeqno(t *testing.T) {
	history := slices.Concat(members("n1", "n2"), writes("w", 20))
	for isUnrecorded, want := range map[bool]analyze.Bound{true: analyze.AtLeast, false: analyze.Exact} {
		m := node(t, "n1", 1, history).state(historyA, -1, false)
		m.Engine.Seqno, m.Cache.HasUnrecordedEnd = 20, isUnrecorded
		c := judged(t, analyze.Options{}, m, node(t, "n2", 1, history[:20]))[0]
		assert.Equal(t, want, nodeOf(t, c, "n1").Position.Bound)
	}
}

func TestLeftoverWithTheIDOfATable(t *testing.T) {
	fixtures.FullTier(t)
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	original := nodes.Load(t)["node3"]
	for file, isRefused := range map[string]bool{"t/copy.ibd": true, "t/#sql-ib9.ibd": false, "t/old/a1.ibd": false} {
		files := maps.Clone(original)
		files[file] = files["t/a1.ibd"]
		c := analysed(t, map[string]fstest.MapFS{"node3": files}, analyze.Options{})

		assert.Equal(t, isRefused, slices.Contains(findingIDs(c, "node3"), "LWG144"), file)
		assert.Equal(t, isRefused, slices.ContainsFunc(c.Plans[0].Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, file) }), file)
		isLeftOut := func(s analyze.Step) bool { return s.File == file && s.Op == analyze.LeaveOut }
		assert.Equal(t, isRefused, slices.ContainsFunc(c.Plans[0].Steps, isLeftOut), file)
		assert.Empty(t, c.Plans[0].Loses)
	}
}
