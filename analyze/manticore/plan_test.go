package manticore_test

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/fixtures"
)

// damaged cases that a plan has to cope with, each beside two whole nodes at
// 30 and 12 transactions.
func damagedHosts() map[string]fstest.MapFS {
	change := func(tid int, edit func(fstest.MapFS), build func(*node)) fstest.MapFS {
		m := posts(2, tid, build)
		if edit != nil {
			edit(m)
		}
		return m
	}
	const log, list, config = data + "/binlog/binlog.0000", data + "/binlog/binlog.meta", data + "/manticore.json"
	cut := func(name string, n int) func(fstest.MapFS) {
		return func(m fstest.MapFS) { m[name].Data = m[name].Data[:len(m[name].Data)-n] }
	}
	return map[string]fstest.MapFS{
		"torn log":      change(30, cut(log, 9), nil),
		"damaged log":   change(30, func(m fstest.MapFS) { m[log].Data[200] ^= 0x5a }, nil),
		"no header":     change(30, func(m fstest.MapFS) { m[log].Data[0] = 0 }, nil),
		"log missing":   change(30, func(m fstest.MapFS) { delete(m, log) }, nil),
		"list missing":  change(30, func(m fstest.MapFS) { delete(m, list) }, nil),
		"list damaged":  change(30, func(m fstest.MapFS) { m[list].Data[0] = 0 }, nil),
		"no log at all": change(30, func(m fstest.MapFS) { delete(m, log); delete(m, list) }, nil),
		"config cut":    change(30, cut(config, 60), nil),
		"config empty":  change(30, func(m fstest.MapFS) { m[config].Data = nil }, nil),
		"config gone":   change(30, func(m fstest.MapFS) { delete(m, config); m[config+".new"] = posts(2, 30, nil)[config] }, nil),
		"no grastate":   change(30, func(m fstest.MapFS) { delete(m, data+"/grastate.dat") }, nil),
		"stale and alone": change(20, nil, func(n *node) {
			clean(n)
			n.clusters[0].nodes, n.clusters[0].safe = []string{address(2)}, 1
			n.clusters[0].alone = true
		}),
		"stale without a list":  change(20, nil, func(n *node) { clean(n); n.clusters[0].nodes, n.clusters[0].safe = []string{""}, 1 }),
		"memory ahead":          change(15, nil, func(n *node) { n.clusters[0].memory = 31 }),
		"newest without a list": change(31, nil, func(n *node) { n.clusters[0].nodes = []string{""} }),
	}
}

// TestPlansKeepTheirPromise carries out every plan and analyses the result:
// every directory starts, the begun cluster comes up from the right node, and
// no seqno is higher than the tables prove.
func TestPlansKeepTheirPromise(t *testing.T) {
	for name, host := range damagedHosts() {
		t.Run(name, func(t *testing.T) {
			in := three(posts(1, 30, nil), host, posts(3, 12, nil))
			before := one(t, in)
			require.True(t, before.Verdict.Decided, before.Verdict.Reason)
			require.NotEmpty(t, before.Plans)
			p := before.Plans[0]
			require.Equal(t, before.Verdict.Recommended, p.Base)
			repaired := analyzetest.CarryOut(t, p, analyzetest.Memory(in))
			after := one(t, repaired)
			require.Equal(t, slices.Sorted(maps.Keys(in)), slices.Sorted(maps.Keys(repaired)))
			assert.Contains(t, after.Verdict.MostRecent, p.Base, after.Verdict.Reason)
			for _, n := range after.Nodes {
				facts := n.Facts.(*ondisk.Facts)
				assert.Equal(t, analyze.Clean, n.Start.Outcome, "%s: %s", n.Name, n.Start.Error)
				require.NotNil(t, facts.Grastate, n.Name)
				assert.Equal(t, n.Name == p.Base, facts.Grastate.SafeToBootstrap == 1, n.Name)
				assert.Equal(t, n.Name == p.Base, n.Start.Error == "", "%s: %s", n.Name, n.Start.Error)
				if facts.Grastate.Seqno >= 0 {
					assert.EqualValues(t, facts.Tables[0].TID+1, facts.Grastate.Seqno, n.Name)
				}
			}
			for _, promise := range p.Promise {
				assert.True(t, promise.Kept(analyzetest.NodeOf(t, after, promise.Node).Position), promise.Node)
			}
		})
	}
}

// TestListAsOneText: old releases, and the script that starts the pods of the Helm
// chart, write the list of nodes as one text. It is changed where it lies too.
func TestListAsOneText(t *testing.T) {
	in := map[string]fstest.MapFS{"n1": posts(1, 30, nil), "n2": posts(2, 12, nil), "n3": posts(3, 30, nil)}
	for _, m := range in {
		f := m[data+"/manticore.json"]
		before, list, _ := strings.Cut(string(f.Data), `"nodes":[`)
		list, after, _ := strings.Cut(list, "]")
		f.Data = []byte(before + `"nodes":"` + strings.ReplaceAll(list, `"`, "") + `"` + after)
	}
	c := one(t, in)
	require.Equal(t, "n1", c.Verdict.Recommended)
	var run []string
	for _, x := range c.Plans[0].Commands {
		run = append(run, x.Node+": "+x.Run)
	}
	all := strings.Join(run, "\n")
	assert.Regexp(t, `n1: .*grep -qw 'seqno:.* && sed -i.*"nodes":""`, all)
	assert.Contains(t, all, `'s/"nodes" *: *"[^"]*"/"nodes":""/' /var/lib/manticore/manticore.json`)
	assert.NotContains(t, all, "OUT/")
}

// TestClustersOnTheSameHostsStartTogether: one set of directories, in which
// each cluster is begun by its own newest node and nothing else is.
func TestClustersOnTheSameHostsStartTogether(t *testing.T) {
	c := func(name, table string, seqno, memory int) cluster {
		uuid, nodes := uuidA, []string{address(1), address(2)}
		if name == "beta" {
			uuid, nodes = uuidB, []string{address(3), address(2)}
		}
		return cluster{name: name, uuid: uuid, seqno: seqno, memory: memory, path: "cl_" + name, tables: []string{table}, nodes: nodes}
	}
	in := three(
		node{number: 1, clusters: []cluster{c("alpha", "ta", -1, 22)}, tables: map[string]table{"ta": {tid: 21}}}.files(),
		node{number: 2, clusters: []cluster{c("alpha", "ta", 8, 0), c("beta", "tb", 14, 0)}, tables: map[string]table{"ta": {tid: 7}, "tb": {tid: 13}}}.files(),
		node{number: 3, clusters: []cluster{c("beta", "tb", 31, 0)}, tables: map[string]table{"tb": {tid: 30}}}.files(),
	)
	clusters := run(t, in, analyze.Options{})
	require.Len(t, clusters, 2)
	for i, want := range []string{"n1", "n3"} {
		require.Equal(t, []string{want}, clusters[i].Verdict.MostRecent)
		require.Len(t, clusters[i].Plans, 1)
		require.Equal(t, want, clusters[i].Plans[0].Base)
	}
	assert.Equal(t, clusters[0].Plans[0].Steps, clusters[1].Plans[0].Steps)
	after := run(t, analyzetest.CarryOut(t, clusters[0].Plans[0], analyzetest.Memory(in)), analyze.Options{})
	require.Len(t, after, 2)
	var promised []string
	for _, p := range clusters[0].Plans[0].Promise {
		promised = append(promised, p.Cluster+"/"+p.Node)
		i := slices.IndexFunc(after, func(c analyze.Cluster) bool { return c.Name == p.Cluster })
		require.GreaterOrEqual(t, i, 0, p.Cluster)
		assert.True(t, p.Kept(analyzetest.NodeOf(t, after[i], p.Node).Position), "%s in %s", p.Node, p.Cluster)
	}
	slices.Sort(promised)
	assert.Equal(t, []string{"alpha/n1", "alpha/n2", "beta/n2", "beta/n3"}, promised)
	begins := map[string]string{"alpha": "n1", "beta": "n3"}
	for _, c := range after {
		for _, n := range c.Nodes {
			assert.Equal(t, begins[c.Name] == n.Name, n.Start.Error == "", "%s in %s: %s", n.Name, c.Name, n.Start.Error)
		}
	}
}

// TestNodesThatJoinAreAsked: one after another, each with a command that starts it
// again where it got no answer at its start and stays closed. At last all get the
// whole list of nodes.
func TestNodesThatJoinAreAsked(t *testing.T) {
	commands := one(t, three(posts(1, 30, nil), posts(2, 12, nil), posts(3, 12, nil))).Plans[0].Commands
	commands = slices.DeleteFunc(commands, func(c analyze.Command) bool { return c.Changes })
	require.Greater(t, len(commands), 5)
	commands = commands[len(commands)-5:]
	for i, node := range []string{"n2", "n3"} {
		started, asked := commands[2*i], commands[2*i+1]
		assert.Equal(t, node, started.Node)
		assert.Equal(t, analyze.Starts, started.Server())
		assert.Equal(t, node, asked.Node)
		assert.True(t, asked.Check)
		assert.Contains(t, asked.Spec.Code.Until(), `" = primary ]`, "a script can tell")
		for said, restarts := range map[string]int{"primary": 0, "recovery-required": 1, "": 0, "disconnected": 0, "non-primary": 0} {
			assert.Equal(t, restarts, restartsWhen(t, asked.Run, said, "cluster 'posts', failed to fetch donor user from any node"), "%q", said)
		}
		assert.Equal(t, 1, restartsWhen(t, asked.Run, "recovery-required", "cluster 'posts', no nodes available(10.0.0.1:9312), error:"))
		assert.Zero(t, restartsWhen(t, asked.Run, "recovery-required", ""))
		assert.Zero(t, restartsWhen(t, asked.Run, "recovery-required", failedLogin))
	}
	assert.Contains(t, commands[4].Run, "UPDATE nodes")
}

func TestJoinersAreEditedAfterTheBootstrap(t *testing.T) {
	commands := one(t, three(posts(1, 30, nil), posts(2, 12, nil), posts(3, 12, nil))).Plans[0].Commands

	var order []string
	for _, c := range commands {
		if c.Changes {
			order = append(order, "edit "+c.Node)
		} else if c.LetsServerWrite() {
			order = append(order, "start "+c.Node)
		}
	}
	assert.Equal(t, []string{"edit n1", "start n1", "edit n2", "start n2", "edit n3", "start n3"}, slices.Compact(order))
}

const failedLogin = "auth failed: invalid encrypted length"

// restartsWhen runs a printed line beside a server whose first answer is said, with a last error, and
// which says primary after that. It counts how often the line starts it again.
func restartsWhen(t *testing.T, line, said, lastError string) int {
	t.Helper()
	dir := t.TempDir()
	for name, script := range map[string]string{
		"mysql": `case $* in *last_error*) printf '%s' "$ERROR"; exit;; esac; ` +
			`if [ -e ` + dir + `/asked ]; then printf 'cluster_posts_status\tprimary\n'; else printf '%s' "$SAID"; fi; : > ` + dir + `/asked`,
		"systemctl": `[ $1 = is-active ] || echo "$*" >> ` + dir + `/restarts`,
		"sleep":     "",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700))
	}
	cmd := exec.Command("sh", "-c", line)
	if said != "" {
		said = "cluster_posts_status\t" + said + "\n"
	}
	cmd.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"), "SAID="+said, "ERROR="+lastError)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, string(out))
	if lastError == failedLogin {
		assert.Contains(t, string(out), "STOP: "+failedLogin)
		assert.NotContains(t, string(out), "primary")
	} else {
		assert.Contains(t, string(out), "primary")
	}
	restarts, err := os.ReadFile(filepath.Join(dir, "restarts"))
	if err == nil {
		assert.Equal(t, "restart manticore\n", string(restarts))
	}
	return strings.Count(string(restarts), "\n")
}

// TestClustersBeginInOrder: a node looks for its other clusters only once, when
// it starts. One that had to start too early is restarted, but not before the
// cluster that it begins has its whole list: with an empty one it is refused.
func TestClustersBeginInOrder(t *testing.T) {
	on := func(number, alpha, beta int) fstest.MapFS {
		n := node{number: number, tables: map[string]table{}}
		for name, tid := range map[string]int{"alpha": alpha, "beta": beta} {
			if tid > 0 {
				uuid := map[string]string{"alpha": uuidA, "beta": uuidB}[name]
				n.clusters = append(n.clusters, cluster{name: name, uuid: uuid, seqno: tid + 1, path: "cl_" + name, tables: []string{"t" + name}, nodes: []string{address(1), address(2), address(3)}})
				n.tables["t"+name] = table{tid: tid}
			}
		}
		return n.files()
	}
	steps := func(hosts map[string]fstest.MapFS) (out []string) {
		for _, c := range run(t, hosts, analyze.Options{})[0].Plans[0].Commands {
			for _, what := range []string{"systemctl start", "ALTER CLUSTER alpha", "ALTER CLUSTER beta"} {
				if strings.Contains(c.Run, what) {
					out = append(out, strings.TrimPrefix(what, "systemctl ")+" on "+c.Node)
				}
			}
		}
		return out
	}
	assert.Equal(t, []string{"start on n3", "start on n1", "start on n2", "ALTER CLUSTER alpha on n1", "ALTER CLUSTER beta on n3"},
		steps(three(on(1, 30, 12), on(2, 12, 12), on(3, 0, 30))))
	assert.Equal(t, []string{"start on n1", "start on n2", "ALTER CLUSTER alpha on n1", "start on n1", "ALTER CLUSTER beta on n2"},
		steps(map[string]fstest.MapFS{"n1": on(1, 30, 12), "n2": on(2, 12, 30)}))
}

// TestNothingIsRepairedThatStarts: the only member left begins by itself.
func TestNothingIsRepairedThatStarts(t *testing.T) {
	c := one(t, map[string]fstest.MapFS{"n1": posts(1, 9, func(n *node) {
		clean(n)
		n.clusters[0].nodes, n.clusters[0].safe, n.clusters[0].alone = []string{address(1)}, 1, true
	})})
	require.Len(t, c.Plans, 1)
	assert.Equal(t, "start", c.Plans[0].ID)
	for _, x := range c.Plans[0].Commands {
		assert.NotContains(t, x.Run, "mv ")
	}
}

// TestUndecidedPlansSayWhatTheyLose: one for each candidate.
func TestUndecidedPlansSayWhatTheyLose(t *testing.T) {
	c := one(t, three(posts(1, 40, wrote(30, "left")), posts(2, 38, wrote(30, "right")), posts(3, 22, wrote(30, ""))))
	require.False(t, c.Verdict.Decided)
	require.Len(t, c.Plans, 2)
	for i, want := range []analyze.Loss{
		{Node: "n2", Entries: 9, Text: "transactions 30 to 38 of table t1"},
		{Node: "n1", Entries: 11, Text: "transactions 30 to 40 of table t1"},
	} {
		assert.Equal(t, []analyze.Loss{want}, c.Plans[i].Loses)
	}
}

// TestLossesCountOnce: several nodes hold the same transactions.
func TestLossesCountOnce(t *testing.T) {
	c := run(t, three(posts(1, 30, nil), posts(2, 25, nil), posts(3, 12, nil)), analyze.Options{Choose: "n3"})[0]
	i := slices.IndexFunc(c.Plans, func(p analyze.Plan) bool { return p.Base == "n3" })
	require.GreaterOrEqual(t, i, 0)
	lost := uint64(0)
	for _, l := range c.Plans[i].Loses {
		lost += l.Entries - l.Uncounted
	}
	assert.Equal(t, uint64(18), lost)
}

// TestHostileNames: what is in the files, and the names of nodes, never
// become commands.
func TestHostileNames(t *testing.T) {
	const name = "x; rm -rf $(" + analyzetest.Hostile + ") `" + analyzetest.Hostile + "` '"
	hosts := three(posts(1, 9, nil), posts(2, 9, nil), posts(3, 4, nil))
	for i := range 3 {
		hosts[fmt.Sprintf("n%d", i+1)] = posts(i+1, 9-i, func(n *node) {
			n.clusters[0].name, n.clusters[0].nodes = name, []string{address(1), name, address(3)}
		})
	}
	clusters := judge(t, analyzetest.Memory(hosts).Rename(), analyze.Options{})
	require.NotEmpty(t, clusters[0].Plans)
	require.NotEmpty(t, clusters[0].Plans[0].Commands)
	analyzetest.AssertCommands(t, clusters)
	for _, name := range fixtures.Cases("manticore") {
		nodes, _ := analyzetest.Case(t, "manticore", name)
		analyzetest.AssertCommands(t, judge(t, nodes.Rename(), analyze.Options{}))
	}
}
