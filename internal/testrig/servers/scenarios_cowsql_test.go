package servers

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/internal/testrig/reallib"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// These tests have the sections of restore-db.md in go-cowsql, with the real library.

func cowsqlScenario(t *testing.T, name string) *repairTest {
	lib := reallib.Available(t)
	c := fixtures.Open(t, "cowsql", name)
	r := &repairTest{lib: lib, c: c, input: c.Dir}
	r.remember(t)
	return r
}

// The manual reconfigures a copy of each node, and takes the one with the highest segment.
func TestScenarioA3FindMostRecentNode(t *testing.T) {
	t.Parallel()
	r := cowsqlScenario(t, "lagging-node-stale")
	lastSegments := map[string]string{}
	highest := ""
	for _, n := range r.c.Nodes {
		dir := fixtures.Copy(t, n.Data)
		truth := r.c.Cowsql.Nodes[n.Name]
		require.NoError(t, r.lib.ReconfigureSingle(t.Context(), dir, truth.ID, truth.Address))
		segments, err := filepath.Glob(filepath.Join(dir, "0*-0*"))
		require.NoError(t, err)
		lastSegments[n.Name] = filepath.Base(slices.Max(segments))
		highest = max(highest, lastSegments[n.Name])
	}
	mostRecent := r.report(t).Clusters[0].Verdict.MostRecent
	for node, segment := range lastSegments {
		assert.Equal(t, segment == highest, slices.Contains(mostRecent, node), node)
	}
}

func TestScenarioB1ExistingConfiguration(t *testing.T) {
	t.Parallel()
	r := cowsqlScenario(t, "clean-stop")
	cluster := r.report(t).Clusters[0]
	r.carryOut(t, cluster, cluster.Plans[0]).together(t)
}

func TestScenarioB2NewConfiguration(t *testing.T) {
	t.Parallel()
	r := cowsqlScenario(t, "kill9-under-load")
	r.input = r.c.Node(t, "n1").Path
	r.remember(t)
	dir := t.TempDir()
	file := filepath.Join(dir, "PLAN.json")
	args := []string{"plan", r.input, "-o", file, "--address", "n1=127.0.9.1"}
	for i, name := range []string{"n2", "n3"} {
		old := r.c.Cowsql.Nodes[name].Address
		args = append(args, "--lost", old, "--address", fmt.Sprintf("%s=127.0.9.%d", old, i+2))
	}
	r.run(t, args...)
	w := &written{repairTest: r, dir: filepath.Join(dir, "out")}
	r.run(t, "repair", file, r.input, "--out", w.dir)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	w.file, err = repair.Read(strings.NewReader(string(text)))
	require.NoError(t, err)

	var members []reallib.Member
	for _, node := range w.written() { // as the application does, take the identity from info.yaml
		app, err := hostlayout.ReadApplication(os.DirFS(filepath.Join(w.dir, node)), hostlayout.Found{Root: ".", Raft: "."})
		require.NoError(t, err)
		assert.True(t, strings.HasPrefix(app.Info.Address.V, "127.0.9."), app.Info.Address.V)
		assert.Len(t, app.Cluster.Nodes, 3)
		members = append(members, reallib.Member{ID: app.Info.ID.V, Address: app.Info.Address.V, Dir: fixtures.Copy(t, filepath.Join(w.dir, node))})
	}
	require.Len(t, members, 3)
	w.cluster(t, members)
}

// C.1.1 is for a single node, and loses data. C.1.2 takes the missing entries from other members.
func TestScenarioC1PastLastSnapshot(t *testing.T) {
	t.Parallel()
	for name, hasPeers := range map[string]bool{"single-node-past-last-snapshot": false, "closed-segment-gap-past-snapshot": true} {
		t.Run(name, func(t *testing.T) {
			r := cowsqlScenario(t, name)
			cluster := r.report(t).Clusters[0]
			w := r.carryOut(t, cluster, cluster.Plans[0])
			assert.Equal(t, hasPeers, len(w.file.Plan.Loses) == 0 && w.file.Plan.Unproven == "")
			w.together(t)
		})
	}
}

func TestUnusedFlagsAreReported(t *testing.T) {
	t.Parallel()
	raft := fixtures.Open(t, "cowsql", "kill9-under-load")
	absent := raft.Cowsql.Nodes["n2"].Address
	search := fixtures.Open(t, "manticore", "clean-stop-staggered").Dir
	for _, c := range []struct {
		args   []string
		unused string
	}{
		{[]string{raft.Dir, "--address", "n2=10.0.0.2"}, ""},
		{[]string{raft.Node(t, "n1").Path, "--address", absent + "=10.0.0.2"}, "--address"},
		{[]string{search, "--address", "n1=10.0.0.2"}, "--address"},
		{[]string{search, "--id", "n1=n2"}, "--id"},
	} {
		_, _, errs := cli.Run(t, append([]string{"analyze"}, c.args...)...)
		assert.Equal(t, c.unused != "", strings.Contains(errs, "has no effect"), "%v: %s", c.args, errs)
		assert.Contains(t, errs, c.unused)
	}
}
