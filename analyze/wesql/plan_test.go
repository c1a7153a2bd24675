package wesql_test

import (
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/wesql"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/consensuslog"
)

// kept analyses what a plan made and holds it against the promise.
func kept(t *testing.T, in analyzetest.Nodes) (analyze.Plan, analyzetest.Nodes) {
	t.Helper()
	clusters := run(t, in, analyze.Options{})
	require.Len(t, clusters, 1)
	require.NotEmpty(t, clusters[0].Plans, clusters[0].Verdict.Reason)
	p := clusters[0].Plans[0]
	out := analyzetest.Memory(analyzetest.CarryOut(t, p, in))
	again := run(t, out, analyze.Options{})
	require.Len(t, again, 1)
	for _, want := range p.Promise {
		i := slices.IndexFunc(again[0].Nodes, func(n *analyze.Node) bool { return n.Name == want.Node })
		require.GreaterOrEqual(t, i, 0, want.Node)
		n := again[0].Nodes[i]
		assert.True(t, want.Kept(n.Position), "%s is at %v", n.Name, n.Position)
		assert.Equal(t, analyze.Clean, n.Start.Outcome, "%s: %s", n.Name, n.Start.Error)
	}
	return p, out
}

// commands are lines of "node: command".
func commands(list []analyze.Command) string {
	var b strings.Builder
	for _, c := range list {
		b.WriteString(c.Node + ": " + c.Run + "\n")
	}
	return b.String()
}

func TestPlansMendLogs(t *testing.T) {
	rotten := filled(2, 20)
	rotten.Bytes[rotten.Offsets[5]+300] ^= 4
	torn := filled(2, 20)
	torn.Bytes = torn.Bytes[:len(torn.Bytes)-30]
	shifted := consensuslog.New(3, 1)
	shifted.Leader = 1
	shifted.NoOp(2, 1, 0)
	shifted.Mark("master-bin.000001")
	shifted.Fill(2, 2, 20)
	for _, c := range []struct {
		name string
		n2   fstest.MapFS
		last uint64
		kind analyze.AnswerKind
		run  string
	}{
		{"a damaged entry", build(2, rotten), 20, analyze.Repair, "cp -a OUT/n2/master-bin.000001 /var/lib/wesql/"},
		{"a torn tail", build(2, torn), 19, analyze.Begin, "n1, n2, n3: systemctl start mysqld"},
		{"an empty index", edit(build(2, filled(2, 20)), func(m fstest.MapFS) { put(m, index, "") }), 20, analyze.Edit, "&& printf '%s\\n' ./master-bin.000001 > /var/lib/wesql/master-bin.index"},
		{"a missing last file", edit(build(2, filled(2, 20)), func(m fstest.MapFS) { put(m, index, "./master-bin.000001\n./master-bin.000002\n") }), 20, analyze.Edit, "&& printf '%s\\n' ./master-bin.000001 > /var/lib/wesql/master-bin.index"},
		{"absolute paths", edit(build(2, filled(2, 20)), func(m fstest.MapFS) { put(m, index, "/srv/mysql/master-bin.000001\n") }), 20, analyze.Edit, "&& printf '%s\\n' ./master-bin.000001 > /var/lib/wesql/master-bin.index"},
		{"force options", build(2, filled(2, 20), "raft_replication_force_single_mode=ON"), 20, analyze.Edit, "my.cnf.before-recovery"},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := analyzetest.Nodes{"n1": build(1, shifted), "n2": c.n2, "n3": build(3, shifted)}
			p, out := kept(t, in)
			assert.Equal(t, c.kind, p.Kind, p.Title)
			assert.Contains(t, commands(p.Commands), c.run)
			for _, f := range run(t, out, analyze.Options{})[0].Findings {
				assert.NotEqual(t, analyze.Error, f.Severity, "%s %s", f.ID, f.Detail)
			}
			i := slices.IndexFunc(p.Promise, func(x analyze.Promise) bool { return x.Node == "n2" })
			require.GreaterOrEqual(t, i, 0)
			assert.Equal(t, c.last, p.Promise[i].Index)
		})
	}
}

func edit(m fstest.MapFS, change func(fstest.MapFS)) fstest.MapFS {
	change(m)
	return m
}

// TestTailIsSaved: what is cut from a log is in a file beside it.
func TestTailIsSaved(t *testing.T) {
	torn := filled(2, 20)
	torn.Bytes = torn.Bytes[:len(torn.Bytes)-30]
	_, out := kept(t, three(build(2, torn)))
	tail, err := fs.ReadFile(out["n2"], first+".tail.saved")
	require.NoError(t, err)
	assert.Equal(t, torn.Bytes[torn.Offsets[20]:], tail)
}

// TestBridge: a file that is there and not listed is put back, and counts.
func TestBridge(t *testing.T) {
	in := bridged()
	clusters := run(t, in, analyze.Options{})
	assert.ElementsMatch(t, []string{"n1", "n2", "n3"}, clusters[0].Verdict.MostRecent)
	_, out := kept(t, in)
	list, err := fs.ReadFile(out["n2"], index)
	require.NoError(t, err)
	assert.Equal(t, "./master-bin.000001\n./master-bin.000002\n./master-bin.000003\n", string(list))
}

// TestSplitLayout: the log in a directory of its own, beside the data.
func TestSplitLayout(t *testing.T) {
	m := fstest.MapFS{}
	for name, f := range tables(build(1, filled(1, 20)), row{term: 2, members: list3 + "@1", applied: 20, workers: 4}) {
		switch {
		case name == "my.cnf":
		case strings.HasPrefix(name, "master-bin"):
			m["binlogs/"+name] = f
		default:
			m["data/"+name] = f
		}
	}
	put(m, "my.cnf", "[mysqld]\ndatadir=/data\nlog_bin=/binlogs/master-bin\n")
	put(m, "binlogs/master-bin.index", "/binlogs/master-bin.000001\n")
	clusters := run(t, analyzetest.Nodes{"n1": m}, analyze.Options{})
	require.Len(t, clusters, 1)
	require.Len(t, clusters[0].Nodes, 1)
	n := clusters[0].Nodes[0]
	assert.EqualValues(t, 20, n.Position.Index)
	assert.Equal(t, analyze.Clean, n.Start.Outcome, n.Start.Error)
	assert.Equal(t, "10.0.0.1:13306", n.Identity.Address)
}

// TestHoleDoesNotCount: a log with a hole is left out, however far it goes.
func TestHoleDoesNotCount(t *testing.T) {
	l := filled(2, 18)
	l.Transaction(2, 40, 0, "far away")
	v := run(t, three(build(2, l)), analyze.Options{})[0].Verdict
	assert.True(t, v.Decided)
	assert.Equal(t, []string{"n1", "n3"}, v.MostRecent)
	assert.Contains(t, v.Reason, "n2 continues to term 2, entry 40")
}

// TestArchiveAhead: the store is the newest, and a node is made of it.
func TestArchiveAhead(t *testing.T) {
	c := run(t, analyzetest.Nodes{"n1": build(1, filled(1, 12)), "n2": build(2, filled(2, 12)), "n3": build(3, filled(3, 12)), "store": archive(filled(1, 20), 5, 8, 20)}, analyze.Options{})[0]
	assert.Equal(t, []string{"store"}, c.Verdict.MostRecent)
	require.Len(t, c.Plans, 1)
	assert.Contains(t, commands(c.Plans[0].Commands), "force-single-mode")
}

// TestForgottenMembers: a node whose raft row is that of a new one is told the
// whole list again, with its place in it.
func TestForgottenMembers(t *testing.T) {
	in := three(tables(build(2, filled(2, 20)), row{term: 1, applied: 20, workers: 4}))
	p := run(t, in, analyze.Options{})[0].Plans[0]
	assert.Equal(t, "Start n1, n2 and n3", p.Title)
	list := commands(p.Commands)
	assert.Contains(t, list, "n2: systemctl set-environment \"MYSQLD_OPTS=--raft-replication-force-change-meta=ON --raft-replication-cluster-id=42 --raft-replication-cluster-info='"+list3+"@2' --raft-replication-current-term=3\" && systemctl start mysqld")
}

// TestNodeWithoutTables: the newest log is in a directory that lacks
// ibdata1. It does not win; the winner gets its log, and nothing is lost.
func TestNodeWithoutTables(t *testing.T) {
	whole := func(n int) fstest.MapFS {
		return tables(build(n, filled(n, 18)), row{term: 2, members: list3 + fmt.Sprintf("@%d", n), applied: 18, workers: 4})
	}
	in := analyzetest.Nodes{"n1": whole(1), "n2": without("ibdata1"), "n3": whole(3)}
	c := run(t, in, analyze.Options{})[0]
	assert.Equal(t, []string{"n1", "n3"}, c.Verdict.MostRecent)
	assert.Contains(t, c.Verdict.Reason, "n2 continues to term 2, entry 20, but its tables are unusable")
	p, out := kept(t, in)
	assert.Contains(t, p.Title, "Copy the consensus log of n2 to n1, ")
	assert.Empty(t, p.Loses)
	assert.EqualValues(t, 20, run(t, out, analyze.Options{})[0].Nodes[0].Position.Index)
	assert.Contains(t, commands(p.Commands), "cp -a OUT/n1/master-bin.000001 /var/lib/wesql/")
}

// TestTitleWithBorrowedLogNamesRebuild: the base has no readable metadata row, so no copy of it can replace n2.
func TestTitleWithBorrowedLogNamesRebuild(t *testing.T) {
	in := analyzetest.Nodes{"n1": build(1, filled(1, 18)), "n2": without("ibdata1"), "n3": build(3, filled(3, 18))}
	plans := run(t, in, analyze.Options{})[0].Plans
	require.NotEmpty(t, plans)
	assert.Contains(t, plans[0].Title, "start n1 first, then rebuild n2")
}

// TestSecondLeaderNeedsOnlyAQuorum: fencing one of four other members is not enough.
func TestSecondLeaderNeedsOnlyAQuorum(t *testing.T) {
	const five = list3 + ";10.0.0.4:13306;10.0.0.5:13306"
	n1 := tables(build(1, filled(1, 18)), row{term: 2, members: five + "@1", applied: 18, workers: 4})
	var detail string
	for _, f := range run(t, analyzetest.Nodes{"n1": n1}, analyze.Options{})[0].Findings {
		if f.ID == "LWW059" {
			detail = f.Detail
		}
	}
	assert.Contains(t, detail, "Any 3 of them")
}

// TestCopiesVote: no finding says that nobody can be elected, or that a node leads
// alone, where the plan makes a majority by replacing a node by a copy.
func TestCopiesVote(t *testing.T) {
	whole := tables(build(1, filled(1, 18)), row{term: 2, members: list3 + "@1", applied: 18, workers: 4})
	c := run(t, analyzetest.Nodes{"n1": whole, "n2": without("ibdata1")}, analyze.Options{Lost: []string{"10.0.0.3"}})[0]
	assert.Contains(t, c.Plans[0].Title, "Copy the consensus log of n2 to n1, ")
	assert.NotContains(t, commands(c.Plans[0].Commands), "force-single-mode")
	for _, f := range c.Findings {
		assert.NotContains(t, []string{"LWW026", "LWW059"}, f.ID, f.Detail)
	}
}

// TestLeaderLostItsEnd: the others hold entries that a node wrote as the leader
// and has no more. It is no follower as it is.
func TestLeaderLostItsEnd(t *testing.T) {
	torn := filled(2, 15).InUse()
	torn.Bytes = torn.Bytes[:len(torn.Bytes)-30]
	n := func(i int, l *consensuslog.Log) fstest.MapFS {
		return tables(build(i, l), row{term: 2, members: list3 + fmt.Sprintf("@%d", i), applied: 9, workers: 4})
	}
	in := analyzetest.Nodes{"n1": n(1, filled(1, 20)), "n2": n(2, torn), "n3": n(3, filled(3, 20))}
	c := run(t, in, analyze.Options{})
	analyzetest.AssertFound(t, c, at("LWW035", "n2", first))
	assert.Equal(t, "Start n1 and n3, then rebuild n2 from n1", c[0].Plans[0].Title)
	assert.NotEmpty(t, c[0].Plans[0].Unproven)
}

// TestCopyMakesTheMajority: the node that is left alone leads only with a copy
// of itself, so that comes first.
func TestCopyMakesTheMajority(t *testing.T) {
	n := func(i int, m fstest.MapFS) fstest.MapFS {
		return tables(m, row{term: 2, members: list3 + fmt.Sprintf("@%d", i), applied: 20, workers: 4})
	}
	in := analyzetest.Nodes{"n2": n(2, build(2, filled(2, 4))), "n3": n(3, purged(3, 10, 20))}
	p := run(t, in, analyze.Options{Lost: []string{"10.0.0.1"}})[0].Plans[0]
	assert.Equal(t, "Rebuild n2 from n3, start n3 with it, then replace 10.0.0.1:13306", p.Title)
	i := slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return c.Check })
	assert.Contains(t, p.Commands[i].Run, "wesql_cluster_local")
	assert.False(t, p.Commands[i].Later)
	last := commands(p.Commands[i:])
	assert.Regexp(t, "10.0.0.1:13306: .*rsync -as --exclude=/auto.cnf -- 10.0.0.3:/var/lib/wesql/ ", last, "a new node for the member that is lost")
	assert.Contains(t, last, "--raft-replication-cluster-info='"+list3+"@1'")
}

// TestNobodyHasTables: a data node whose dictionary is gone, beside loggers. No
// logger becomes the source of its tables.
func TestNobodyHasTables(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "wesql", "serverless-kill9-data-node-and-loggers")
	in := nodes.Load(t)
	delete(in["node1"], "mysql.ibd")
	c := run(t, analyzetest.Memory(in), analyze.Options{})[0]
	assert.Empty(t, c.Plans)
	analyzetest.AssertFound(t, []analyze.Cluster{c}, at("LWW034", "", ""))
}

// TestLoggersAlone: where the tables are in an object store, loggers are no lost
// cluster.
func TestLoggersAlone(t *testing.T) {
	logger := func(n int) fstest.MapFS { return build(n, filled(n, 18), "raft_replication_log_type_node=ON") }
	c := run(t, analyzetest.Nodes{"n2": logger(2), "n3": logger(3)}, analyze.Options{Lost: []string{"10.0.0.1:13306"}})[0]
	require.Len(t, c.Plans, 1)
	assert.Equal(t, "rebuild-data-node", c.Plans[0].ID)
	assert.Contains(t, c.Plans[0].Unproven, "object store")

	c = run(t, analyzetest.Nodes{"n2": logger(2)}, analyze.Options{Lost: []string{"10.0.0.1:13306", "10.0.0.3:13306"}})[0]
	assert.Equal(t, "give-the-store", c.Plans[0].ID, "without a quorum, the rebuild would discard the log")
}

// TestStripped: the server starts with an empty smartengine directory, and
// without the tables that were in it.
func TestStripped(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "wesql", "serverless-kill9-data-node-and-loggers")
	in := nodes.Load(t)
	for name := range in["node2"] {
		if strings.HasPrefix(name, "smartengine") {
			delete(in["node2"], name)
		}
	}
	put(in["node2"], "my.cnf", "[mysqld]\nserverless=OFF\nraft_replication_log_type_node=OFF\n")
	c := run(t, analyzetest.Memory(in), analyze.Options{})[0]
	analyzetest.AssertFound(t, []analyze.Cluster{c}, at("LWW043", "node2", "smartengine"))
	assert.NotContains(t, c.Verdict.MostRecentStartable, "node2")
}

// TestLogThatIsGone: the tables may be ahead of what is left of a log, so that
// nobody can say that nothing is lost.
func TestLogThatIsGone(t *testing.T) {
	n2 := without(first)
	put(n2, first, string(filled(2, 12).Bytes))
	put(n2, index, "./master-bin.000001\n./master-bin.000002\n")
	p := run(t, three(n2), analyze.Options{})[0].Plans[0]
	assert.Equal(t, "the last part of the log of n2 is missing", p.Unproven)
}

// TestFindsLogsBesideData: hosts whose log lies elsewhere are one node each, also
// when all of them are in one input.
func TestFindsLogsBesideData(t *testing.T) {
	for _, dirs := range [][2]string{{"data", "binlog"}, {"var/lib/mysql", "var/log/mysql"}, {"datadir", "disk2/log/wesql"}} {
		all := fstest.MapFS{}
		for _, host := range []string{"h1", "h2"} {
			for name, f := range without("my.cnf") {
				dir := dirs[0]
				if strings.HasPrefix(name, "master-bin") {
					dir = dirs[1]
				}
				all[host+"/"+dir+"/"+name] = f
			}
			put(all, host+"/"+dirs[1]+"/"+index, "/mnt/"+dirs[1]+"/"+first+"\n")
		}
		clusters := run(t, analyzetest.Nodes{"all": all}, analyze.Options{})
		require.Len(t, clusters, 1, dirs)
		require.Len(t, clusters[0].Nodes, 2, dirs)
		for _, n := range clusters[0].Nodes {
			assert.Equal(t, analyze.Clean, n.Start.Outcome, "%s %s", dirs, n.Start.Error)
			assert.EqualValues(t, 20, n.Position.Index)
		}
	}
}

// TestOneHalfOfEachNode: a copy of the data directories alone, or of the logs that
// lie beside them, is no lost cluster.
func TestOneHalfOfEachNode(t *testing.T) {
	data, logs := analyzetest.Nodes{}, analyzetest.Nodes{}
	for i := 1; i <= 3; i++ {
		name := fmt.Sprintf("n%d", i)
		d := tables(build(i, filled(i, 20)), row{term: 2, members: list3 + fmt.Sprintf("@%d", i), applied: 20, workers: 4})
		noEngine(d)
		l := fstest.MapFS{first: d[first], index: d[index]}
		delete(d, first)
		delete(d, index)
		data[name], logs[name] = d, l
	}
	for what, in := range map[string]analyzetest.Nodes{"the consensus log": data, "the data directory": logs} {
		c := run(t, in, analyze.Options{})[0]
		require.Len(t, c.Plans, 1)
		assert.Equal(t, analyze.Wait, c.Plans[0].Kind)
		assert.Equal(t, "Do not start anything yet: copy "+what+" of n1, n2 and n3 too", c.Plans[0].Title)
	}
}

// TestMajorityIsGone: one of three members leads alone. The others are shut out
// before it starts, and added again from its copy.
func TestMajorityIsGone(t *testing.T) {
	clusters := run(t, analyzetest.Nodes{"n1": build(1, filled(1, 20))}, analyze.Options{Lost: []string{"10.0.0.2:13306", "10.0.0.3:13306"}})
	require.NotEmpty(t, clusters[0].Plans)
	p := clusters[0].Plans[0]
	assert.Equal(t, "Make n1 the only member", p.Title)
	assert.Equal(t, "only 1 of 3 members was read", p.Unproven)
	const others = "10.0.0.2:13306, 10.0.0.3:13306: "
	assert.Regexp(t, "^"+others+"systemctl mask --now mysqld\n"+others+".*mv .*before-recovery.*\nn1: .*force-single-mode=ON.*systemctl start",
		commands(p.Commands))
	assert.Regexp(t, "10.0.0.3:13306: .*rsync -as --exclude=/auto.cnf --exclude=/my.cnf -- 10.0.0.1:/var/lib/wesql/ ", commands(p.Commands))
	assert.Empty(t, clusters[0].Verdict.Missing)
	assert.False(t, clusters[0].Verdict.Provisional)
}

// TestRebuild fills the checklist from the evidence.
func TestRebuild(t *testing.T) {
	logger := func(n int) fstest.MapFS {
		return build(n, filled(n, 18), "raft_replication_log_type_node=ON", "objectstore_provider=aws", "objectstore_bucket=bucket", "server_id_on_objectstore=s"+string(rune('0'+n)))
	}
	in := analyzetest.Nodes{"l2": logger(2), "l3": logger(3), "store": archive(filled(1, 20), 5, 8, 13)}
	clusters := run(t, in, analyze.Options{Lost: []string{"10.0.0.1:13306"}})
	require.Len(t, clusters, 1)
	require.NotEmpty(t, clusters[0].Plans)
	p := clusters[0].Plans[0]
	assert.Equal(t, "rebuild-data-node", p.ID)
	assert.Regexp(t, `(?s)^l2, l3: systemctl start mysqld.*downgrade_follower.*13306: systemctl stop.*wesql.*before-recovery.*/etc/my.cnf.before-recovery.*> /etc/my.cnf.*`+
		`force-change-meta=ON.*cluster-id=42.*cluster-info=10.0.0.1:13306.*wesql_cluster_local.*upgrade_learner.*`+
		`systemctl restart mysqld\n10.0.0.1:13306: .*wesql_cluster_local`, commands(p.Commands))
	conf, err := fs.ReadFile(analyzetest.CarryOut(t, p, in)["rebuilt-data-node"], "my.cnf")
	require.NoError(t, err)
	for _, line := range []string{"objectstore_provider=aws", "objectstore_bucket=bucket", "repo_objectstore_id=repo", "branch_objectstore_id=main", "server_id_on_objectstore=s1", "log_bin=master-bin", "raft_replication_cluster_id=42"} {
		assert.Contains(t, string(conf), line+"\n")
	}
	assert.True(t, slices.ContainsFunc(p.Warnings, func(w string) bool { return strings.Contains(w, "14 to 18") }))

	check := regexp.MustCompile(`(?s)> /etc/my.cnf.*grep -cE '([^']*)' /etc/my.cnf.*force-change-meta`).FindStringSubmatch(commands(p.Commands))
	require.NotNil(t, check, "the option file is checked between its installation and the start")
	placeholders := regexp.MustCompile(`(?m)^\w+(=[A-Z_]{4,})$`).FindAllStringSubmatch(string(conf), -1)
	require.NotEmpty(t, placeholders)
	for _, placeholder := range placeholders {
		assert.Regexp(t, check[1], placeholder[1])
	}

	running := run(t, in, analyze.Options{Lost: []string{"10.0.0.1:13306"}, Running: []string{"l2"}})[0].Plans[0]
	assert.Regexp(t, `^l3: systemctl start mysqld`, commands(running.Commands))
}

// TestForecasts are the measured words of starts.
func TestForecasts(t *testing.T) {
	for _, c := range []struct {
		name    string
		m       fstest.MapFS
		outcome analyze.Outcome
		words   string
	}{
		{"whole", build(2, filled(2, 20)), analyze.Clean, ""},
		{"goes back", build(2, func() *consensuslog.Log { l := filled(2, 9); l.Transaction(2, 4, 0, "x"); return l }()), analyze.Refuses, "between positions"},
		{"missing", edit(build(2, filled(2, 20)), func(m fstest.MapFS) { delete(m, first) }), analyze.Refuses, "Could not open log file."},
		{"empty", edit(build(2, filled(2, 20)), func(m fstest.MapFS) { put(m, first, ""); put(m, "smartengine/LOCK", "") }), analyze.Refuses, "I/O error reading the header from the binary log."},
		{"cut in front of its first entry", edit(build(2, filled(2, 20)), func(m fstest.MapFS) { put(m, first, string(filled(2, 3).Bytes[:200])) }), analyze.Refuses, "Consensus log file do not contain prev_consensus_log_ev, file: './master-bin.000001'"},
		{"tables ahead", tables(build(2, filled(2, 20)), row{term: 2, members: list3 + "@2", applied: 133, workers: 4}), analyze.Crashes, "Failed to find next transaction index. index: 133"},
		{"stopped leader ahead", tables(build(2, filled(2, 20)), row{term: 2, recover: 1, start: 133, members: list3 + "@2", workers: 4}), analyze.Crashes, "Failed to find next transaction index. index: 133"},
		{"index lost", edit(tables(build(2, filled(2, 20)), row{term: 2, members: list3 + "@2", applied: 20, workers: 4}), func(m fstest.MapFS) { delete(m, index) }), analyze.Crashes, "Failed to find next transaction index. index: 20"},
		{"elsewhere", edit(build(2, filled(2, 20)), func(m fstest.MapFS) { put(m, index, "/srv/mysql/master-bin.000001\n") }), analyze.Refuses, "Could not open log file."},
		{"no data.lock", edit(inside(build(2, filled(2, 20), "serverless=ON")), func(m fstest.MapFS) { delete(m, ".local_objectstore_region/bucket/repo/main/data.lock") }), analyze.Refuses, "Failed to verify the ID of data directory"},
		{"no dictionary", without("mysql.ibd"), analyze.Refuses, "Failed to find valid data directory."},
		{"no system tablespace", without("ibdata1"), analyze.Refuses, "File ./ibdata1: 'open' returned OS error 71. Cannot continue operation"},
		{"no redo log", without("#innodb_redo"), analyze.Refuses, "Neither found #innodb_redo subdirectory"},
		{"an empty dictionary", edit(without(""), func(m fstest.MapFS) { put(m, "mysql.ibd", "") }), analyze.Refuses, "Failed to initialize DD Storage Engine"},
		{"an empty system tablespace", edit(without(""), func(m fstest.MapFS) { put(m, "ibdata1", "") }), analyze.Refuses, "data file './ibdata1' is of a different size 0 pages"},
		{"no engine", edit(without(""), func(m fstest.MapFS) { put(m, "my.cnf", "[mysqld]\nserverless=ON\n") }), analyze.Crashes, "Failed to read consensus meta"},
		{"the only log file is gone, and no option file tells", edit(without(first), func(m fstest.MapFS) { delete(m, "my.cnf") }), analyze.Refuses, "Could not open log file."},
		{"behind damage", build(2, func() *consensuslog.Log { l := filled(2, 20); l.Bytes[l.Offsets[6]+11] = 0xff; return l }()), analyze.Discards, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.words == "Could not open log file." || c.name == "empty" {
				put(c.m, "smartengine/CURRENT", "0.checkpoint:1.manifest:0\n")
				put(c.m, "smartengine/0.checkpoint", strings.Repeat("\x00", 2<<20))
				put(c.m, "smartengine/1.manifest", "")
			}
			clusters := run(t, analyzetest.Nodes{"n2": c.m}, analyze.Options{})
			require.Len(t, clusters, 1)
			s := clusters[0].Nodes[0].Start
			assert.Equal(t, c.outcome, s.Outcome, s.Error)
			assert.Contains(t, s.Error, c.words)
		})
	}
}

// TestClusters: nodes that share nothing are never ranked against each other,
// and neither are plain directories. Those of other servers are not found.
func TestClusters(t *testing.T) {
	other := edit(build(2, filled(2, 20)), func(m fstest.MapFS) {
		l := consensuslog.New(5, 1)
		l.Fill(9, 1, 12)
		put(m, first, string(l.Bytes))
		put(m, "my.cnf", "[mysqld]\nlog_bin=master-bin\nraft_replication_cluster_info=10.9.9.9:13306@1\n")
	})
	plain := fstest.MapFS{}
	put(plain, "mysql.ibd", "")
	put(plain, "ibdata1", "")
	put(plain, "auto.cnf", "")
	put(plain, "#innodb_redo/#ib_redo1", "")
	for name, file := range map[string]string{
		"a node of Galera": "grastate.dat", "an unreadable log": "binlog.000007", "a member of a group": "n1-relay-bin-group_replication_applier.000002",
	} {
		m := edit(fstest.MapFS{}, func(m fstest.MapFS) {
			put(m, "mysql.ibd", "")
			put(m, "auto.cnf", "")
			put(m, "mysql/x", "")
			put(m, file, "\xfebin")
		})
		found, err := wesql.System{}.Find(m)
		require.NoError(t, err)
		assert.Empty(t, found, name)
	}
	clusters := run(t, analyzetest.Nodes{"n1": build(1, filled(1, 20)), "n2": other, "n3": plain}, analyze.Options{})
	var got []string
	for _, c := range clusters {
		for _, n := range c.Nodes {
			got = append(got, c.Product+" "+n.Name)
		}
	}
	assert.Equal(t, []string{"wesql n1", "wesql n2", "mysql n3"}, got)
	require.Len(t, clusters[2].Plans, 1)
	assert.Equal(t, "n3: systemctl start mysqld\n", commands(clusters[2].Plans[0].Commands))
}

// TestHostileEvidence: names, paths, addresses and ids from the evidence never
// leave their quotes.
func TestHostileEvidence(t *testing.T) {
	const bad = "$(pwned)`pwned`'pwned"
	conf := []string{"datadir=/srv/x " + bad, "raft_replication_cluster_id=1 " + bad, "objectstore_bucket=" + bad, "raft_replication_cluster_info=" + strings.ReplaceAll(list3, "10.0.0.", "$(pwned)'") + "@1"}
	hostile := func(n int, to uint64) fstest.MapFS { return build(n, filled(n, to), conf...) }
	lost := edit(hostile(2, 20), func(m fstest.MapFS) { put(m, index, "") })
	store := archive(filled(1, 20), 5, 8, 13)
	for name, nodes := range map[string]analyzetest.Nodes{
		"one is left": {"n1": hostile(1, 20)},
		"three":       {"n1": hostile(1, 20), "n2": lost, "n3": hostile(3, 18)},
		"a store":     {"l2": hostile(2, 20), "l3": hostile(3, 18), "store": store},
	} {
		t.Run(name, func(t *testing.T) {
			clusters := nodes.Rename().Run(t, []analyze.System{wesql.System{}}, analyze.Options{Lost: []string{"$(pwned)'2", "$(pwned)'3"}})
			require.NotEmpty(t, clusters[0].Plans)
			analyzetest.AssertCommands(t, clusters)
		})
	}
}

// TestCommandsOfCases holds the commands of every case against a real shell.
func TestCommandsOfCases(t *testing.T) {
	fixtures.FullTier(t)
	for _, family := range []string{"wesql", "wesql-synthetic"} {
		for _, name := range fixtures.Cases(family) {
			nodes, _ := analyzetest.Case(t, family, name)
			analyzetest.AssertCommands(t, run(t, nodes.Rename(), analyze.Options{}))
		}
	}
}
