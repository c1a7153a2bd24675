package cowsql_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

func allCommands(p analyze.Plan) string {
	return strings.Join(lists.Map(p.Commands, func(c analyze.Command) string { return c.Run }), "\n")
}

// withSibling adds the directory global of another server under a name.
func withSibling(host, other fstest.MapFS, name string) fstest.MapFS {
	host = maps.Clone(host)
	for file, f := range other {
		if rest, ok := strings.CutPrefix(file, globalDir); ok {
			host["database/"+name+"/"+rest] = f
		}
	}
	return host
}

// withInstances returns a server whose database was created at a time, and has nothing but these instances.
func withInstances(t *testing.T, created int, names ...string) fstest.MapFS {
	statements := fmt.Sprintf("UPDATE schema SET updated_at = %d; DELETE FROM profiles WHERE id > 1; DELETE FROM profiles_config;", created)
	statements += "DELETE FROM projects WHERE id > 1; DELETE FROM instances; DELETE FROM storage_volumes; DELETE FROM sqlite_sequence;"
	for _, name := range names {
		statements += "INSERT INTO instances (node_id, name, architecture, type, description, project_id) VALUES (1, '" + name + "', 1, 0, '', 1);"
	}
	return withRows(t, standalone(t), statements)
}

func TestBestSource(t *testing.T) {
	original := withInstances(t, 1, "web", "mail")
	for _, tt := range []struct {
		name    string
		global  fstest.MapFS
		running []string
		best    string
		kind    analyze.AnswerKind
		missing []string
	}{
		{"an equal copy", original, nil, "global", analyze.Begin, nil},
		{"a fresh start", withInstances(t, 2), nil, "global.old", analyze.Edit, nil},
		{"a fresh start that runs", withInstances(t, 2), []string{"n"}, "global.old", analyze.Edit, nil},
		{"both were used", withInstances(t, 2, "new"), nil, "global.old", analyze.Choose, []string{"new"}},
		{"the new one is in use", withInstances(t, 2, "new"), []string{"n"}, "global", analyze.Begin, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			in := analyzetest.Nodes{"n": withSibling(tt.global, original, "global.old")}
			found := in.Run(t, systems.All(), analyze.Options{Running: tt.running})
			require.Len(t, found, 1)
			c := found[0]
			require.Len(t, c.Nodes, 1)
			p := c.Plans[0]
			assert.Equal(t, tt.best, lists.First(c.Sources, func(s analyze.DataSource) bool { return s.Note == "best" }).Name)
			assert.Equal(t, tt.kind, p.Kind)
			assert.Equal(t, tt.missing, lists.First(c.ObjectLosses, func(l analyze.ObjectLoss) bool { return l.Plan == p.ID }).Names)
			if tt.best != "global" {
				analyzetest.AssertFound(t, found, analyzetest.Want{ID: "LWC095", Node: "n"})
				assert.Contains(t, analyzetest.CarryOut(t, p, in)["n"], globalDir+"metadata1")
			}
			for _, l := range (&report.Document{Clusters: found}).Redacted(report.RedactValues).Clusters[0].ObjectLosses {
				assert.Empty(t, l.Names)
			}
		})
	}
}

func TestSiblingFillsGap(t *testing.T) {
	damaged := standalone(t)
	delete(damaged, globalDir+"db.bin")
	older := maps.Clone(damaged)
	delete(older, dumpSegment)
	delete(damaged, globalDir+raftlog.ClosedName(980, 1026))

	alone := judge(t, map[string]fstest.MapFS{"n": damaged})
	require.NotEmpty(t, alone.ObjectLosses)
	assert.Equal(t, "profile", lists.First(alone.ObjectLosses, func(l analyze.ObjectLoss) bool { return l.Plan == "mend" }).Kind)

	in := analyzetest.Nodes{"n": withSibling(damaged, older, "global.bak")}
	p := in.Run(t, systems.All(), analyze.Options{})[0].Plans[0]
	assert.Empty(t, p.Loses)
	assert.Empty(t, p.Unproven)
	assert.NotContains(t, allCommands(p), "global.bak", "the sibling stays as it is")
	repaired := judge(t, analyzetest.CarryOut(t, p, in)).Nodes[0]
	assert.Equal(t, analyze.Clean, repaired.Start.Outcome)
	assert.EqualValues(t, 1342, repaired.Position.Index)
}

func TestSiblingOfALaterRunFillsNoGap(t *testing.T) {
	fixtures.FullTier(t)
	missing := globalDir + raftlog.ClosedName(980, 1026)
	for name, c := range map[string]struct {
		change  func(damaged, sibling fstest.MapFS)
		isTaken bool
	}{
		"written later": {func(_, sibling fstest.MapFS) {
			sibling[missing] = &fstest.MapFile{Data: sibling[missing].Data, ModTime: time.Now().Add(time.Hour)}
			delete(sibling, dumpSegment)
		}, false},
		"copied later, with equal entries after the gap": {func(_, sibling fstest.MapFS) {
			sibling[missing] = &fstest.MapFile{Data: sibling[missing].Data, ModTime: time.Now().Add(time.Hour)}
		}, true},
		"with other bounds": {func(damaged, sibling fstest.MapFS) {
			damaged[globalDir+raftlog.ClosedName(980, 1000)] = file(sibling[missing].Data[:100])
			delete(sibling, dumpSegment)
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			damaged := standalone(t)
			delete(damaged, globalDir+"db.bin")
			sibling := maps.Clone(damaged)
			delete(damaged, missing)
			c.change(damaged, sibling)
			found := judge(t, map[string]fstest.MapFS{"n": withSibling(damaged, sibling, "global.bak")})
			isBorrowed := slices.ContainsFunc(found.Findings, func(f analyze.Finding) bool { return f.ID == "LWC067" && strings.Contains(f.Detail, "supplies") })
			assert.Equal(t, c.isTaken, isBorrowed)
		})
	}
}

type backupSource struct{ analyzetest.Source }

func (backupSource) BackupSetOf(string) *analyze.BackupSet { return &analyze.BackupSet{} }

func TestBackupIsInstalled(t *testing.T) {
	saved := withInstances(t, 1, "web")
	for name, tt := range map[string]struct {
		backup, live fstest.MapFS
		hosts        int
	}{
		"alone":                 {saved, nil, 1},
		"beside a new database": {saved, withInstances(t, 2), 1},
		"beside its original":   {saved, saved, 0},
		"one member of three":   {healthy(1), nil, 3},
	} {
		sources := []analyze.Source{backupSource{analyzetest.Source{Node: "monday", Dir: tt.backup}}}
		if tt.live != nil {
			sources = append(sources, analyzetest.Source{Node: "host", Dir: tt.live})
		}
		result, err := pipeline.Run(t.Context(), sources, systems.All(), analyze.Options{})
		require.NoError(t, err)
		require.Len(t, result.Clusters, 1, name)
		analyzetest.AssertProofs(t, result.Clusters)
		p := result.Clusters[0].Plans[0]
		assert.Equal(t, tt.hosts > 0, answer.TakesCopies(&p), name)
		assert.Equal(t, tt.hosts > 0, p.Unproven != "", name)
		for _, c := range lists.Where(slices.Concat(p.Commands, p.Placement), func(c analyze.Command) bool { return c.Check }) {
			assert.NotRegexp(t, `\b(mkdir|cp) `, c.Run, "a check changes nothing")
		}
		if tt.hosts > 0 {
			restored := judge(t, analyzetest.CarryOut(t, p, analyzetest.Nodes{"monday": tt.backup}))
			assert.Len(t, restored.Verdict.MostRecentStartable, tt.hosts, name)
		}
	}
}

func TestTargetMembership(t *testing.T) {
	in := analyzetest.Nodes{"n1": healthy(1)}
	target := []analyze.TargetMember{{ID: 1, Address: "127.0.0.1:9101"}, {ID: 2, Address: "127.0.0.1:9102", Role: 1}}
	c := in.Run(t, systems.All(), analyze.Options{Target: target})[0]
	assert.NotEmpty(t, c.Plans[0].Unproven, "two voters were not provided")
	made := judge(t, analyzetest.CarryOut(t, c.Plans[0], in))
	require.Len(t, made.Nodes, 2)
	want := []state.ServerFacts{{ID: "1", Address: "127.0.0.1:9101", Role: "voter"}, {ID: "2", Address: "127.0.0.1:9102", Role: "standby"}}
	for _, n := range made.Nodes {
		assert.Equal(t, want, n.Facts.(*state.Facts).Configuration.Servers)
		assert.Equal(t, n.Name, n.Identity.Address)
	}
}

func TestReinstalledMember(t *testing.T) {
	for own, isListed := range map[string]bool{address(3): true, address(4): false} {
		joiner := fstest.MapFS{
			"join": file(nil), "info.yaml": file([]byte("ID: 77\nAddress: " + own + "\nRole: 0\n")),
			"cluster.yaml": file([]byte("- ID: 0\n  Address: " + address(1) + "\n  Role: 0\n")),
		}
		c := judge(t, map[string]fstest.MapFS{"n1": healthy(1), "n2": healthy(2), "new": joiner})
		assert.Equal(t, isListed, strings.Contains(allCommands(c.Plans[0]), ".remove "+own))
	}
}

func TestOpenSegmentsOfASingleServerMayHaveBeenDeleted(t *testing.T) {
	line := func(text string) string { return `time="2026-01-05T10:00:00Z" level=info msg="` + text + `"` + "\n" }
	served := line("Starting up") + line("Daemon started")
	stopped := served + line("Starting shutdown sequence") + line("Daemon stopped")
	crashed := withInstances(t, 1, "web")
	closed := standalone(t)
	delete(closed, dumpSegment) // it is damaged
	delete(closed, globalDir+"db.bin")
	withWAL := maps.Clone(closed)
	delete(closed, globalDir+"db.bin-wal")
	for name, tt := range map[string]struct {
		host     fstest.MapFS
		log      string
		isProven bool
	}{
		"without a log":        {closed, "", false},
		"after a crash":        {closed, stopped + served, false},
		"after a shutdown":     {closed, stopped, true},
		"with half of a dump":  {withWAL, stopped, false},
		"with an open segment": {crashed, "", true},
	} {
		host := maps.Clone(tt.host)
		host["incusd.log"] = file([]byte(tt.log))
		c := judge(t, map[string]fstest.MapFS{"n": host})
		assert.Equal(t, tt.isProven, c.Plans[0].Basis.Holds(), name)
		assert.Empty(t, c.Plans[0].Unproven, name)
		analyzetest.AssertFindings(t, []analyze.Cluster{c})
	}
}

func TestRestoreIntoTheSnapChecksThatThereIsOne(t *testing.T) {
	saved := withInstances(t, 1, "web")
	saved["logs/lxd.log"] = file(nil)
	for host, isChecked := range map[string]bool{"": true, "systemd": false} {
		sources := []analyze.Source{backupSource{analyzetest.Source{Node: "monday", Dir: below("lxd", saved)}}}
		result, err := pipeline.Run(t.Context(), sources, systems.All(), analyze.Options{Host: host})
		require.NoError(t, err)
		require.Equal(t, "lxd", result.Clusters[0].Product)
		assert.Equal(t, isChecked, strings.Contains(allCommands(result.Clusters[0].Plans[0]), "test -d /var/snap/lxd/common"), host)
	}
}

func TestSidesOfAForkNameTheirRows(t *testing.T) {
	var sources []analyze.Source
	for _, n := range fixtures.Open(t, "cowsql", "split-brain-two-recoveries").Nodes {
		sources = append(sources, analyzetest.Source{Node: n.Name, Dir: os.DirFS(n.Path)})
	}
	result, err := pipeline.Run(t.Context(), sources, systems.All(), analyze.Options{})
	require.NoError(t, err)
	assert.Subset(t, result.Clusters[0].ObjectLosses, []analyze.ObjectLoss{
		{Plan: "continue-from-n1", Effect: analyze.ObjectDisappears, Kind: "row", Table: "kv", Count: 6},
		{Plan: "continue-from-n2", Effect: analyze.ObjectDisappears, Kind: "row", Table: "kv", Count: 6},
	})
}
