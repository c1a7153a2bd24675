package command_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func (f folder) newBundle(args ...string) string {
	name := filepath.Join(f.t.TempDir(), "ticket.tar.zst")
	status, output := f.run(nil, append([]string{"bundle", "-o", name}, args...)...)
	require.Zero(f.t, status, output)
	return name
}

func TestOrdinaryOutageAsksForNoBackup(t *testing.T) {
	f := folder{t, t.TempDir()}
	isBackup := func(c analyze.Command) bool { return c.IsBackup }
	numbers := func(c analyze.Cluster) []int {
		return lists.Map(c.Plans[0].Commands, func(x analyze.Command) int { return x.Step })
	}
	for _, name := range healthyNodes {
		copies := fixtures.Open(t, name[0], name[1]).Dir
		withData, without := f.onlyCluster(copies), f.onlyCluster(f.newBundle(copies))
		assert.False(t, slices.ContainsFunc(withData.Answer.Now, isBackup), name)
		assert.Equal(t, numbers(withData), numbers(without), name)
		assert.False(t, slices.ContainsFunc(slices.Concat(without.Answer.Now, without.Answer.Then), isBackup), name)
	}
}

func TestBundleAsksForBackupsOfWhatIsAtRisk(t *testing.T) {
	fixtures.FullTier(t)
	for _, test := range []struct {
		family, name, plan string
		want               []string
	}{
		{"galera", "regenerated-uuid", "continue-from-node2", nil},        // renamed
		{"cowsql", "split-brain-two-recoveries", "continue-from-n1", nil}, // renamed
		{"cowsql", "term-conflict-highest-index-loses", "start", nil},     // copied by a step
		{"cowsql", "closed-segment-checksum-middle", "mend", []string{"n1"}},
		{"manticore", "split-brain-every-type", "continue-from-node3", []string{"node1", "node2"}},
		{"wesql", "missing-middle-log-file", "continue-from-node1", []string{"node2"}},
	} {
		f := folder{t, t.TempDir()}
		c := f.onlyCluster(f.newBundle(fixtures.Open(t, test.family, test.name).Dir), "--plan", test.plan)

		var nodes []string
		for _, x := range slices.Concat(c.Answer.Now, c.Answer.Then) {
			if x.IsBackup {
				nodes = append(nodes, x.Node)
				assert.Regexp(t, `\([\d.]+ [KM]iB\)$`, x.Does, test.name)
			}
		}
		assert.Equal(t, test.want, nodes, test.name)
	}
}

func TestPreviousTakesWhatAnalyzeTakes(t *testing.T) {
	f := folder{t, t.TempDir()}
	given := fixtures.Open(t, healthyNodes[0][0], healthyNodes[0][1])
	for _, n := range given.Nodes {
		require.NoError(t, os.Rename(f.newBundle(n.Path), f.path(n.Name+".tar.zst")))
	}
	stored := filepath.Join(t.TempDir(), "report")
	_, text := f.run(nil, "analyze", given.Dir, "-o", "json")
	require.NoError(t, os.WriteFile(stored, []byte(text), 0o600))

	findings := func(previous string) []string {
		c := f.onlyCluster(given.Nodes[0].Path, given.Nodes[1].Path, "--previous", previous)
		return lists.Map(c.Findings, func(x analyze.Finding) string { return x.ID })
	}
	want := findings(stored)
	require.NotEqual(t, findings(""), want, "the comparison notices the missing node")
	for _, previous := range []string{f.dir, f.newBundle(given.Dir), given.Dir} {
		assert.Equal(t, want, findings(previous), previous)
	}

	status, _ := f.run(nil, "analyze", given.Dir, "--previous", t.TempDir())
	assert.Equal(t, invocation.ExitUsage, status)
}

func TestBundleCarriesItsPoint(t *testing.T) {
	f := unpackFolder(t)
	want := f.onlyCluster(f.dir, "--until", "35").Plans[0].Restore
	bundle := f.newBundle(f.dir, "--until", "35")
	assert.Equal(t, want, f.onlyCluster(bundle).Plans[0].Restore)
	assert.Equal(t, want, f.onlyCluster(bundle, "--until", "35").Plans[0].Restore)

	status, output := f.run(nil, "analyze", bundle, "--until", "33")
	assert.Equal(t, invocation.ExitUsage, status)
	assert.Contains(t, output, "lastwrite bundle BACKUP --until 33")

	ticket := f.onlyCluster(f.newBundle(f.dir, "--until", "35", "--redact", "strict")).Plans[0]
	assert.Equal(t, "lastwrite analyze PATH... --until 35 --plan "+ticket.Code+" --steps", ticket.See)
	assert.Equal(t, want, f.onlyCluster(f.dir, "--until", "35", "--plan", ticket.Code).Plans[0].Restore)
}

func TestUntilAlwaysRestores(t *testing.T) {
	fixtures.FullTier(t)
	f := unpackFolder(t)
	nodes := fixtures.Open(t, "galera", "clean-stop-one-by-one")
	for _, members := range [][]string{{nodes.Nodes[0].Path}, {nodes.Dir}, {nodes.Dir, "--running", nodes.Nodes[0].Name}, {f.newBundle(nodes.Dir)}} {
		c := f.onlyCluster(append(members, f.dir, "--until", "35")...)
		require.NotNil(t, c.Plans[0].Restore, members)
		assert.Contains(t, c.Plans[0].Restore.LastIn, "(GTID 0-1-35)")

		status, output := f.run(nil, append([]string{"analyze", f.dir, "--until", "2001-01-01T00:00Z"}, members...)...)
		assert.Equal(t, invocation.ExitIncomplete, status)
		assert.NotContains(t, output, "Nothing is lost")
	}

	_, list := f.run(nil, "transactions", f.dir, nodes.Nodes[0].Path)
	assert.Regexp(t, `(?m)^--until \S+:\d+ `, list)
}

// assertDiffAgrees runs diff on two nodes between which an answer asks to choose.
func assertDiffAgrees(t *testing.T, c *analyze.Cluster, inputs []string) {
	t.Helper()
	bases := lists.Distinct(c.Answer.Choices, func(choice analyze.Choice) string {
		return lists.First(c.Plans, func(p analyze.Plan) bool { return p.ID == choice.Plan }).Base
	})
	if len(bases) < 2 || len(c.Histories) < 2 {
		return
	}

	args := []string{"diff", "-o", "json", "--node", bases[0], "--node", bases[1]}
	status, stdout, stderr := raftRun(t, nil, append(args, inputs...)...)
	var d analyze.Difference
	require.NoError(t, json.Unmarshal([]byte(stdout), &d), stderr)
	assert.NotZero(t, status)
	isSplit := func(s analyze.Section) bool { return s.History != "" && s.History != analyze.OneHistory }
	assert.True(t, slices.ContainsFunc(d.Sections, isSplit), "diff denies the split: %s", d.Sections[0].Reason)
}

func TestLeftoverWithoutTablesIsNoCondition(t *testing.T) {
	f := folder{t, t.TempDir()}
	for _, n := range fixtures.Open(t, "galera", "clean-stop-one-by-one").Nodes {
		require.NoError(t, os.MkdirAll(f.path(n.Name+"/var/lib"), 0o700))
		require.NoError(t, os.Rename(n.Path, f.path(n.Name+"/var/lib/mysql")))
	}
	const leftover = "node2/var/lib/mysql" + analyze.Aside
	f.write(leftover+"/grastate.dat", []byte("# GALERA saved state\nversion: 2.1\nuuid:    00000000-0000-0000-0000-000000000000\nseqno:   -1\n"))
	require.NoError(t, os.Mkdir(f.path(leftover+"/.sst"), 0o700))
	require.NoError(t, os.Link(f.path("node2/var/lib/mysql/galera.cache"), f.path(leftover+"/galera.cache")))
	assert.True(t, f.onlyCluster(f.dir).Answer.Loses.Known)

	f.write(leftover+"/shop/orders.ibd", []byte("rows"))
	assert.False(t, f.onlyCluster(f.dir).Answer.Loses.Known)
}

// The ID names the notes on the hosts, so the script from a bundle resumes the one from its files.
func TestABundleGivesTheScriptOfItsFiles(t *testing.T) {
	fixtures.FullTier(t)
	for _, name := range []string{"clean-stop-one-by-one", "all-killed-under-load"} {
		f := folder{t, t.TempDir()}
		idOf := func(input, file string) string {
			status, output := f.run(nil, "plan", input, "-o", f.path(file))
			require.Zero(t, status, output)
			script, err := os.ReadFile(f.path(file))
			require.NoError(t, err)
			return regexp.MustCompile(`(?m)^id=(\w+)`).FindStringSubmatch(string(script))[1]
		}

		copies := fixtures.Open(t, "galera", name).Dir
		assert.Equal(t, idOf(copies, "copies.sh"), idOf(f.newBundle(copies), "bundle.sh"), name)
	}
}
