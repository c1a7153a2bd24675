package galera

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// TestCommandsOfHostileNames runs every case with names that a shell would
// take for commands.
func TestCommandsOfHostileNames(t *testing.T) {
	for _, name := range fixtures.Sample(fixtures.Cases("galera"), 6) {
		nodes, _ := analyzetest.Case(t, "galera", name)
		analyzetest.AssertCommands(t, nodes.Rename().Run(t, []analyze.System{System{}}, analyze.Options{}))
	}
}

// TestNoSecondCluster: a node that bootstraps at every start is changed before the
// first command that starts a server, and nobody is told to start it as it is.
func TestNoSecondCluster(t *testing.T) {
	const options = "[mysqld]\nwsrep_cluster_address = gcomm://"
	for _, test := range []struct{ file, text, change string }{
		{"etc/mysql/my.cnf", options + "\n", `wsrep_cluster_address = gcomm:\/\/10.0.0.1,10.0.0.2,10.0.0.3/`},
		{"etc/mysql/my.cnf", options + "10.0.0.1,10.0.0.2,10.0.0.3\nwsrep-new-cluster\n", "(wsrep[-_]new[-_]cluster)"},
		{"etc/default/mariadb", "# nothing else\nMYSQLD_OPTS=\"--wsrep-new-cluster\"\n", "/etc/default/mariadb"},
		{"etc/systemd/system/mariadb.service.d/override.conf", "[Service]\nEnvironment='MYSQLD_OPTS=--wsrep_new_cluster'\n", "override.conf && systemctl daemon-reload"},
		{ondisk.EnabledBootstrap, "", "systemctl disable mysql@bootstrap.service"},
	} {
		t.Run(test.file, func(t *testing.T) {
			nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
			hosts := map[string]fstest.MapFS{}
			for name, files := range nodes.Load(t) {
				host := fstest.MapFS{"etc/mysql/my.cnf": {Data: []byte(options + "10.0.0.1,10.0.0.2,10.0.0.3\n"), Mode: 0o644}}
				for file, content := range files {
					host["var/lib/mysql/"+file] = content
				}
				hosts[name] = host
			}
			hosts["node2"][test.file] = &fstest.MapFile{Data: []byte(test.text), Mode: 0o644}
			clusters := analyzetest.Memory(hosts).Run(t, []analyze.System{System{}}, analyze.Options{})
			analyzetest.AssertFound(t, clusters, analyzetest.Want{ID: "LWG044", Node: "node2", File: test.file})
			plan := clusters[0].Plans[0]
			assert.Regexp(t, "^Edit .* on node2, recover the seqno on all 3 nodes, bootstrap node1, then start the others$", plan.Title)
			change := slices.IndexFunc(plan.Commands, func(c analyze.Command) bool { return c.Node == "node2" && strings.Contains(c.Run, test.change) })
			start := slices.IndexFunc(plan.Commands, func(c analyze.Command) bool { return c.Server() == analyze.Forms })
			assert.Greater(t, change, 0, "%v", plan.Commands)
			assert.Less(t, change, start, "%v", plan.Commands)
			require.Len(t, plan.Never, 1)
			assert.Equal(t, "node2: systemctl start mariadb", plan.Never[0].Node+": "+plan.Never[0].Run)
		})
	}
}

// TestNeverTheOldest: a bootstrap of a node that is behind is forbidden with its
// price, also where the server would still refuse it.
func TestNeverTheOldest(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "minority-pc-bootstrap")
	never := nodes.Run(t, []analyze.System{System{}}, analyze.Options{})[0].Plans[0].Never
	require.Len(t, never, 1)
	assert.Equal(t, "node2, node3: galera_new_cluster: you would lose 261 transactions that only node1 has", never[0].Node+": "+never[0].Run+": "+never[0].Why)
}

// TestSmallestChange: one file of each node is enough to bring back a cluster that
// was killed. Every node is given its position, because not every service asks
// InnoDB for it.
func TestSmallestChange(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	plans := nodes.Run(t, []analyze.System{System{}}, analyze.Options{})[0].Plans
	assert.Equal(t, analyze.Edit, plans[0].Kind)
	assert.Equal(t, "Recover the seqno on all 3 nodes, then start them at the same time. Do not bootstrap: a joint start restores the saved Primary Component", plans[0].Title)
	for _, n := range []string{"node1", "node2", "node3"} {
		assert.True(t, slices.ContainsFunc(plans[0].Commands, func(c analyze.Command) bool {
			return slices.Contains(strings.Split(c.Node, ", "), n) && c.Spec.Effect.Has(step.Recovers)
		}), n)
	}
	p := plans[1]
	var changes []string
	for _, c := range p.Commands {
		if !c.Later {
			changes = append(changes, c.Node+": "+c.Run)
		}
	}
	require.Equal(t, analyze.Edit, p.Kind)
	assert.Equal(t, "Recover the seqno on all 3 nodes, bootstrap node1, then start the others", p.Title)
	const unchanged = `grep -qw 'seqno:\s*-1' /var/lib/mysql/grastate.dat && grep -qw 'b253-eafecd97094f 3' /var/lib/mysql/gvwstate.dat || die; `
	const isStopped = "systemctl show -p ActiveState mariadb "
	require.Len(t, changes, 4)
	for i, parts := range [][]string{
		{"node1, node2, node3: systemctl stop mariadb 'mariadb.socket*' 'mariadb-extra.socket*'"},
		{"node1: ", "'my_uuid: *(859d5d6b|8935ebc9)'", unchanged, isStopped, "--wsrep-recover", `"$s" -ge 949`, "safe_to_bootstrap: 1/", "seqno:   $s/"},
		{"node2, node3: ", "'my_uuid: *84738047'", unchanged, isStopped, "--wsrep-recover", `"$s" -le 949`, "seqno:   $s/"},
		{"node1: ", "'my_uuid: *(859d5d6b|8935ebc9)'", "grep -qxFe 'safe_to_bootstrap: 1' ", "grep -q '^seqno: *[0-9]' ", isStopped, "; galera_new_cluster "},
	} {
		assert.Regexp(t, "^"+strings.Join(lists.Map(parts, regexp.QuoteMeta), ".*"), changes[i])
	}
}

// TestContainersBootstrapWithASingleNodeView: the first node needs no switch for a bootstrap,
// only its position and a saved view without the others.
func TestContainersBeginWithOneEdit(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	p := nodes.Run(t, []analyze.System{System{}}, analyze.Options{Host: "docker"})[0].Plans[0]
	var edits []string
	for _, c := range p.Commands {
		if c.Changes {
			edits = append(edits, c.Run)
		}
	}
	require.Len(t, edits, 4)
	assert.Regexp(t, `^\{ docker inspect .* node1 .* && as_server node1 sh -c .* grep -cE .*--wsrep-recover.*safe_to_bootstrap: 1/`, edits[2])
	assert.Regexp(t, `in_volume node1 .*safe_to_bootstrap: 1.*/\^member:/\{/84738047-e604-11f1-....-eafecd97094f/!d\}`, edits[3], "only after the recovery")
}

// TestRestoredWithoutPositions: containers that found each other again after a
// crash go on under the zero UUID. They are full, and they may differ.
func TestRestoredWithoutPositions(t *testing.T) {
	var list []maker
	for i, seqno := range []int64{1709, 1709, 1708} {
		list = append(list, node(t, fmt.Sprintf("n%d", i+1), 1, members("n1", "n2", "n3")).crashed(seqno).in(8, i, 3).state(zero, -1, false).
			with(func(m *state.Model) { m.Engine.UUID, m.Cache = galera.UUID{}, nil }))
	}
	plans := judged(t, analyze.Options{}, list...)[0].Plans
	require.Len(t, plans, 1)
	assert.Equal(t, "Edit grastate.dat on n1, bootstrap n1, empty n2 and n3, then start the others", plans[0].Title)
	assert.Contains(t, plans[0].Unproven, "the nodes were not compared")
}

func TestCheckAfterBootstrapSaysWhenToStop(t *testing.T) {
	check := func(expected recovery.Said) string { return plans.Bootstrapping(&recovery.Host{}, expected)[1].Why }
	assert.Equal(t, "check that it prints Primary. If it does not, do not continue", check(recovery.Said{Value: "Primary"}))
	assert.Equal(t, "continue only if wsrep_last_committed is 7 or more", check(recovery.Said{AtLeast: 7}))
}

func TestLateJoinerLosesItsOutdatedView(t *testing.T) {
	history := append(members("n1", "n2", "n3", "n4"), writes("w", 20)...)
	c := judged(t, analyze.Options{},
		node(t, "n1", 1, history).crashed(21).in(6, 0, 2), node(t, "n2", 1, history).crashed(21).in(6, 1, 2),
		node(t, "n3", 1, history[:15]).crashed(15).in(5, 2, 4), node(t, "n4", 1, history[:10]).crashed(10).in(4, 3, 4))[0]
	plan := lists.First(c.Plans, func(p analyze.Plan) bool { return p.ID == "restore-primary-component" })
	assert.Contains(t, plan.Title, "Afterwards, start n3 and n4")
	renames := lists.Where(plan.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, "gvwstate.dat.before-recovery") })
	require.Len(t, renames, 1)
	assert.Equal(t, "n4", renames[0].Node)
}

// A restored snapshot has the view of its time, and its node was a member of later ones.
func TestJoinerLosesItsOutdatedView(t *testing.T) {
	history := append(members("n1", "n2"), writes("w", 20)...)
	for name, tt := range map[string]struct {
		members int // of the last view of n1
		renamed bool
	}{"n2 was in the later view": {2, true}, "n2 had left": {1, false}} {
		c := judged(t, analyze.Options{}, node(t, "n1", 1, history).crashed(21).in(5, 0, tt.members), node(t, "n2", 1, history[:10]).crashed(10).in(4, 1, 2))[0]
		plan := lists.First(c.Plans, func(p analyze.Plan) bool { return p.ID == "continue-from-n1" })
		require.NotEmpty(t, plan.Commands, name)
		renames := func(c analyze.Command) bool {
			return c.On("n2") && strings.Contains(c.Run, "gvwstate.dat.before-recovery")
		}
		assert.Equal(t, tt.renamed, slices.ContainsFunc(plan.Commands, renames), name)
	}
}
