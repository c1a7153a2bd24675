package cowsql_test

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/pierrec/lz4/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

// foretelling are the findings that are no errors and foretell a start that fails, waits
// for ever, or passes over data.
var foretelling = []string{"LWC046", "LWC053", "LWC055", "LWC061", "LWC078", "LWC083"}

// TestNoFindingForetellsTroubleInVain walks all findings that foretell a failed or a
// lossy start, in everything that provokes them, and all nodes for which the forecast is
// one: the first plan has a step for each, or says why there is none.
func TestNoFindingForetellsTroubleInVain(t *testing.T) {
	fixtures.FullTier(t)
	check := func(t *testing.T, clusters []analyze.Cluster) {
		for _, c := range clusters {
			if len(c.Plans) == 0 {
				continue
			}
			for _, p := range c.Plans {
				assert.Equal(t, p.Base != "", slices.Contains(p.Proof.Kept, p.Base), "the proof of %s keeps its base", p.ID)
			}
			for _, n := range c.Nodes {
				assert.True(t, n.Start.Outcome == analyze.Clean || answers(c.Plans[0], "", n.Name), "%s %s (%s), and the plan is: %s", n.Name, n.Start.Outcome, n.Start.Error, c.Plans[0].Title)
			}
			startsUnchanged := strings.HasSuffix(c.Plans[0].Title, " as it is") || strings.HasSuffix(c.Plans[0].Title, " as they are")
			for _, f := range c.Findings {
				isHandled := slices.Contains(c.Plans[0].Proof.Handled, analyze.FindingRef{ID: f.ID, Node: f.Node})
				if startsUnchanged && f.Severity == analyze.Error && slices.Contains(c.Plans[0].Proof.Kept, f.Node) {
					assert.True(t, isHandled, "%s on %s, and the plan is: %s", f.ID, f.Node, c.Plans[0].Title)
				}
				title, severity, _, _ := catalog.Catalog{}.Lookup(f.ID)
				isForetelling := slices.Contains(foretelling, f.ID) && f.Severity != analyze.Info
				if cmp.Or(f.Severity, analyze.Severity(severity)) != analyze.Error && !isForetelling {
					continue
				}
				for _, node := range strings.Split(f.Node, ", ") {
					assert.True(t, answers(c.Plans[0], f.ID, node), "%s (%s) on %q, and the plan is: %s", f.ID, title, node, c.Plans[0].Title)
				}
			}
		}
	}
	for name := range corpusSightings() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes, _ := analyzetest.Case(t, "cowsql", name)
			check(t, nodes.Run(t, systems.All(), analyze.Options{}))
		})
	}
	for name := range outcomes() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes, _ := analyzetest.Field(t, "cowsql", name)
			check(t, nodes.Run(t, systems.All(), analyze.Options{}))
		})
	}
	for _, s := range slices.Concat(metadataScenarios(), segmentScenarios(), entryScenarios(), snapshotScenarios(t), nodeScenarios(), hostScenarios(t)) {
		t.Run(s.id+" "+s.name, func(t *testing.T) {
			t.Parallel()
			check(t, analyzetest.Memory(s.nodes).Run(t, systems.All(), analyze.Options{}))
		})
	}
}

// answers reports whether a plan changes the node, has a person do it, keeps it from starting, or names
// the finding among its warnings.
func answers(p analyze.Plan, id, node string) bool {
	of := func(c analyze.Command) bool { return slices.Contains(strings.Split(c.Node, ", "), node) }
	switch {
	case slices.ContainsFunc(p.Warnings, func(w string) bool { return strings.Contains(w, "("+id+")") }):
		return true
	case slices.ContainsFunc(p.Never, of):
		return true
	case node == "":
		return p.Kind != analyze.Begin || len(p.Commands) > 1 // something comes before the start
	}
	return p.Kind != analyze.Begin && p.Kind != analyze.Edit ||
		slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return (c.Changes || c.Task() != "") && of(c) }) ||
		slices.ContainsFunc(p.Steps, func(s analyze.Step) bool { return s.Op == analyze.LeaveOut && s.Node == node })
}

// An edit that repairs one error of a node does not hide another error of the same node.
func TestUnrepairedErrorIsNamedOnAnEditedNode(t *testing.T) {
	server := loaded(t, "incus-layout", "server1", "")
	server["database/lxd_recovery_db.tar.gz"] = file([]byte{0x1f, 0x8b})
	dirs := map[string]fstest.MapFS{"server1": server}
	for _, name := range []string{"server2", "server3"} {
		dirs[name] = loaded(t, "incus-layout", name, "")
	}
	// This release rejects the uncompressed snapshots, and no step can change that.
	p := analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{Server: "dqlite"})[0].Plans[0]
	assert.Equal(t, analyze.Edit, p.Kind)
	assert.Contains(t, p.Proof.Handled, analyze.FindingRef{ID: "LWC058", Node: "server1"})
	assert.NotContains(t, p.Proof.Handled, analyze.FindingRef{ID: "LWC037", Node: "server1"})
	assert.Regexp(t, `server1: .* \(LWC037\): this plan cannot repair it`, strings.Join(p.Warnings, "\n"))
}

// An error that prevents a start and has no repair becomes a task before the start, in every plan.
func TestUnrepairedStartErrorBecomesATask(t *testing.T) {
	spareWithOldLog := func() map[string]fstest.MapFS {
		members := voters(2)
		members.Servers[1].Role = raftlog.Spare
		spare := fstest.MapFS{"logs.db": file(nil), "metadata1": healthy(2)["metadata1"], "info.yaml": healthy(2)["info.yaml"]}
		const dir = "incus/database/global"
		return map[string]fstest.MapFS{"n1": below(dir, node(1, 1, []raftlog.Entry{change(1, members)}, transactions(1, 2, 4))), "n2": below(dir, spare)}
	}
	const rejectsUpdates = "UPDATE nodes SET address = '10.0.0.1:8443'; CREATE TRIGGER no BEFORE UPDATE ON nodes BEGIN SELECT RAISE(ABORT, 'no'); END"
	for _, tt := range []struct {
		id, node, server string
		dirs             map[string]fstest.MapFS
		isRebuilt        bool // by the plans after the first
	}{
		{"LWC037", "n1", "dqlite", oldSnapshot(t), false},
		{"LWC081", "n1", "dqlite-1.18.4", compressedOldSnapshot(t), false},
		{"LWC068", "n2", "", spareWithOldLog(), true},
		{"LWC091", "n1", "", map[string]fstest.MapFS{"n1": withRows(t, standalone(t), rejectsUpdates)}, false},
	} {
		t.Run(tt.id, func(t *testing.T) {
			plans := analyzetest.Memory(tt.dirs).Run(t, systems.All(), analyze.Options{Server: tt.server})[0].Plans
			require.NotEmpty(t, plans)
			assert.Contains(t, plans[0].Title, "Fix "+tt.id+" on "+tt.node+" by hand, then start")
			for i, p := range plans {
				task := slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return c.On(tt.node) && strings.Contains(c.Task(), tt.id) })
				start := slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return c.Work != nil && c.Server() == analyze.Starts })
				assert.Equal(t, i == 0 || !tt.isRebuilt, task >= 0, p.Title)
				assert.True(t, start < 0 || task < start, p.Title)
			}
		})
	}
}

// compressedOldSnapshot has snapshots with a write-ahead log as LZ4 frames.
func compressedOldSnapshot(t *testing.T) map[string]fstest.MapFS {
	dirs := oldSnapshot(t)
	for name, f := range dirs["n1"] {
		if strings.HasPrefix(name, "snapshot-") && !strings.HasSuffix(name, ".meta") {
			var frame bytes.Buffer
			w := lz4.NewWriter(&frame)
			require.NoError(t, w.Apply(lz4.SizeOption(uint64(len(f.Data)))))
			_, err := w.Write(f.Data)
			require.NoError(t, errors.Join(err, w.Close()))
			dirs["n1"][name] = file(frame.Bytes())
		}
	}
	return dirs
}

func TestLeftoverOldLogIsRenamed(t *testing.T) {
	dirs := map[string]fstest.MapFS{}
	for _, name := range []string{"server1", "server2", "server3"} {
		dirs[name] = loaded(t, "incus-layout", name, "")
	}
	dirs["server1"]["database/global/logs.db"] = file([]byte("old"))
	c := judge(t, dirs)
	p := c.Plans[0]
	assert.Equal(t, "incus", c.Product, "a leftover does not identify the product")
	assert.Equal(t, `Rename the file "logs.db" on server1 so that the server ignores it, then start all 3 nodes`, p.Title)
	assert.Regexp(t, `metadata\? .* mv -T \S+/logs.db \S+/logs.db.before-recovery`, runs(p, "server1"))
	assert.Contains(t, p.Proof.Handled, analyze.FindingRef{ID: "LWC068", Node: "server1"})
	assert.Contains(t, p.Unproven, "does not read the logs.db of server1")
	for _, n := range c.Nodes {
		assert.Equal(t, n.Name == "server1", n.Start.Outcome == analyze.Refuses, n.Name)
	}
	repaired := judge(t, analyzetest.CarryOut(t, p, analyzetest.Memory(dirs)))
	assert.Equal(t, "Start all 3 nodes as they are", repaired.Plans[0].Title)
}

// No server notices a changed row in a snapshot, so a clean start proves nothing about it.
func TestContradictedSnapshotIsSetAside(t *testing.T) {
	const newest = "snapshot-1-200-2472801"
	dirs := map[string]fstest.MapFS{}
	for _, name := range []string{"n1", "n2", "n3"} {
		dirs[name] = loaded(t, "dqlite-cluster-lz4-snapshot", name, "")
	}
	dirs["n1"][newest] = file(withRowByteFlipped(t, dirs["n1"][newest].Data))
	p := judge(t, dirs).Plans[0]
	assert.True(t, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.On("n1") && c.Changes && strings.Contains(c.Run, newest) }), p.Title)
}

// A spare has no data, and still has to start.
func TestDamagedSpareIsRebuilt(t *testing.T) {
	members := voters(3)
	members.Servers[2].Role = raftlog.Spare
	dirs := map[string]fstest.MapFS{}
	for n := 1; n <= 3; n++ {
		dirs[fmt.Sprint("n", n)] = node(n, 1, []raftlog.Entry{change(1, members)}, transactions(1, 2, 4))
	}
	dirs["n3"]["metadata1"] = file(make([]byte, 32))
	p := judge(t, dirs).Plans[0]
	assert.Equal(t, "Repair n3, then start all 3 nodes", p.Title)
	assert.Empty(t, p.Unproven)
}

// The founder was demoted later. With a log that ends while it was the only voter, it would elect itself.
func TestFormerSoleVoterIsRebuiltFromTheBase(t *testing.T) {
	for name, roles := range map[string][3]raftlog.Role{
		"a spare beside two voters":  {raftlog.Spare, raftlog.Voter, raftlog.Voter},
		"a standby beside one voter": {raftlog.Standby, raftlog.Voter, raftlog.Standby},
	} {
		early, late := voters(3), voters(3)
		early.Servers[1].Role, early.Servers[2].Role = raftlog.Standby, raftlog.Standby
		for i, role := range roles {
			late.Servers[i].Role = role
		}
		log := [][]raftlog.Entry{{change(1, early)}, transactions(1, 2, 4), append([]raftlog.Entry{change(1, late)}, transactions(1, 7, 3)...)}
		p := judge(t, map[string]fstest.MapFS{"n1": node(1, 1, log[:2]...), "n2": node(2, 1, log...), "n3": node(3, 1, log...)}).Plans[0]
		assert.Equal(t, "Rebuild n1 from n2, then start all 3 nodes", p.Title, name)
	}
}
