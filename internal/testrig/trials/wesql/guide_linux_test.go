//go:build trials

package wesql

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
)

var (
	walksGuide = flag.Bool("guide", false, "walk the guide on a test host")
	program    = flag.String("program", "", "the statically linked lastwrite to test (default: build it)")
)

// The members of the case, which ran on one machine. The second logger leads.
const (
	dataAddress   = "127.0.0.1:23301"
	leaderAddress = "127.0.0.1:23303"
	dataDir       = "/u01/mysql_data_leader"
	onLeader      = "mysql -uroot -S /u01/mysql_data_logger2_tmp/mysqld.sock -e "
)

var storeOptions = map[string]string{
	"objectstore_provider": "aws", "objectstore_region": "us-west-1", "objectstore_bucket": "wesql-storage",
	"repo_objectstore_id": "shop", "branch_objectstore_id": "main",
}

func optionFile(dir string, port int) string {
	text := fmt.Sprintf("[mysqld]\nlog_bin=master-bin\nport=%d\ndatadir=%s\nsocket=%[2]s_tmp/mysqld.sock\n", port, dir)
	for name, value := range storeOptions {
		text += name + "=" + value + "\n"
	}
	return text
}

func callOnLeader(procedure string) string {
	return onLeader + `"CALL dbms_consensus.` + procedure + `('` + dataAddress + `')"`
}

// guide has the commands of the guide, and what an answer after each has to do: its calls, and the start of the new node.
var guide = []struct{ name, command, remaining string }{
	{"1: find the leader", onLeader + "'SELECT CURRENT_LEADER FROM INFORMATION_SCHEMA.WESQL_CLUSTER_LOCAL'", "downgrade_follower mysqld upgrade_learner"},
	{"2: demote", callOnLeader("downgrade_follower"), "mysqld upgrade_learner"},
	{"2: remove", callOnLeader("drop_learner"), "mysqld add_learner upgrade_learner"},
	{"3: my.cnf", "mkdir -p " + dataDir + " " + dataDir + "_tmp && cp /srv/my.cnf " + dataDir, "mysqld add_learner upgrade_learner"},
	{"4: start", "mysqld --defaults-file=" + dataDir + "/my.cnf --daemonize --raft-replication-force-change-meta=ON " +
		"--raft-replication-cluster-info=" + dataAddress, "add_learner upgrade_learner"},
	{"5: add", callOnLeader("add_learner"), "upgrade_learner"},
	{"5: promote", callOnLeader("upgrade_learner"), ""},
}

type walk struct {
	*testing.T
	host        *testhost.Host
	desk        *operator.Desk
	collections int
}

// TestGuide asks after every step of the guide, and follows each answer. The directories are real, and the servers are a mock:
// the test shows that lastwrite finds, asks and addresses the right servers, and not that WeSQL restores a node.
func TestGuide(t *testing.T) {
	if !*walksGuide {
		t.Skip("the guide is walked only with -guide")
	}
	if os.Geteuid() != 0 {
		t.Skip("missing prerequisite: root")
	}
	w := newWalk(t)

	for done, step := range guide {
		w.reset(done + 1)
		r := w.ask(w.collect(), done == 0) // the demotion shows which node is lost
		require.Equal(t, step.remaining, actionsOf(r), "after step %s", step.name)
		if step.remaining == "" {
			require.Equal(t, analyze.Fine, r.Answer.Kind)
			continue
		}
		w.follow(r, done%2 == 0)
	}

	// Copies do not name the leader, so the script has to find it.
	w.reset(1)
	require.NoError(t, w.desk.Run(t.Context(), "mkdir copies && cp -r "+w.host.Path("/u01")+"/mysql_data_logger[12] copies"))
	w.follow(w.ask("copies --running mysql_data_logger1 --running mysql_data_logger2", true), true)
}

func newWalk(t *testing.T) *walk {
	cluster := fixtures.Open(t, "wesql", "serverless-kill9-data-node-and-loggers")

	network := &testhost.Network{
		Dir: filepath.Join(testhost.WorkDir(), fmt.Sprint("wesql-guide-", os.Getpid())), Prefix: "db",
		Root: testhost.SharedRoot("bookworm", "manticore", "systemd-sysv", "iproute2", "procps"),
	}
	t.Cleanup(func() { assert.NoError(t, network.Destroy()) })
	require.NoError(t, network.Create(t.Context(), 1))
	w := &walk{T: t, host: network.Host(1)}
	var err error
	w.desk, err = operator.NewDesk(postmortem.TempDir(t), build.ProgramOr(t, *program), func(text string) { t.Log(text) })
	require.NoError(t, err)
	w.desk.User = "wesql"
	require.NoError(t, w.desk.Connect(t.Context(), network.Hosts()))

	mock, err := os.Executable()
	require.NoError(t, err)
	require.NoError(t, w.host.Run(t.Context(), "mkdir /u01 && useradd --create-home wesql"))
	for source, target := range map[string]string{
		mock: "/usr/local/bin/mysqld", cluster.Node(t, "node1").Path: snapshotDir,
		cluster.Node(t, "node2").Path: "/u01/mysql_data_logger1", cluster.Node(t, "node3").Path: "/u01/mysql_data_logger2",
	} {
		require.NoError(t, w.desk.Run(t.Context(), "cp -r --sparse=always "+source+" "+w.host.Path(target)))
	}
	require.NoError(t, w.host.Run(t.Context(), "cd /usr/local/bin && ln -s mysqld mysql && ln -s mysqld mariadb && chown -R wesql: /u01 /srv"))
	w.writeFile("/srv/my.cnf", optionFile(dataDir, 3006))

	w.reset(0)
	for n := 1; n <= 2; n++ {
		dir := fmt.Sprint("/u01/mysql_data_logger", n)
		w.writeFile(dir+"/my.cnf", optionFile(dir, 3006+n)+"raft_replication_log_type_node=ON\n")
		w.run(fmt.Sprintf("mkdir %[1]s_tmp && mysqld --defaults-file=%[1]s/my.cnf --daemonize --raft-replication-cluster-info=127.0.0.1:%[2]d", dir, 23301+n))
	}
	return w
}

// run runs a script as the user of the servers.
func (w *walk) run(script string) {
	w.Helper()
	out, status := w.desk.Shell(w.Context(), "ssh -- db1 "+recovery.Quote(script))
	require.Zero(w, status, out)
}

func (w *walk) writeFile(name, text string) { w.run("printf %s " + recovery.Quote(text) + " >" + name) }

// reset destroys the data node, and does the first steps of the guide.
func (w *walk) reset(steps int) {
	w.run(`for pid in $(pidof mysqld); do ! grep -q ` + dataDir + ` /proc/$pid/cmdline || kill $pid; done; rm -rf ` + dataDir + "*")
	text, err := json.Marshal(state{
		Leader: leaderAddress, Running: map[string]bool{},
		Roles: map[string]string{dataAddress: "Follower", "127.0.0.1:23302": "Follower", leaderAddress: "Follower"},
	})
	require.NoError(w, err)
	w.writeFile(stateFile, string(text))
	for _, step := range guide[:steps] {
		w.run(step.command)
	}
}

func (w *walk) collect() (dir string) {
	w.collections++
	dir = fmt.Sprint("incident-", w.collections)
	w.desk.Shell(w.Context(), "lastwrite collect --ssh db1 --out "+dir)
	return dir
}

func (w *walk) ask(arguments string, isLost bool) operator.Report {
	if isLost {
		arguments += " --lost " + dataAddress
	}
	r, err := w.desk.Analyze(w.Context(), arguments)
	require.NoError(w, err)
	w.desk.Shell(w.Context(), "lastwrite analyze "+arguments)
	return r
}

var action = regexp.MustCompile(`dbms_consensus\.(\w+)|^(mysqld) `)

func actionsOf(r operator.Report) string {
	var actions []string
	for _, c := range slices.Concat(r.Answer.Now, r.Answer.Then) {
		if match := action.FindStringSubmatch(c.Run); match != nil {
			actions = append(actions, match[1]+match[2])
		}
	}
	return strings.Join(actions, " ")
}

// follow types the steps, or runs recover.sh. All nodes are on one host. It must end as the guide does.
func (w *walk) follow(r operator.Report, byScript bool) {
	commands := slices.Concat(r.Answer.Now, r.Answer.Then)
	if byScript {
		var targets []string
		for _, c := range r.Plans[0].Commands {
			for _, node := range c.Nodes() {
				targets = append(targets, " --ssh "+node+"=db1")
			}
		}
		slices.Sort(targets)
		name := fmt.Sprintf("recover-%d.sh", w.collections)
		require.NoError(w, w.desk.Run(w.Context(), "rm -f "+name+"; lastwrite plan "+r.Arguments+strings.Join(slices.Compact(targets), "")+" -o "+name))
		out, status := w.desk.Shell(w.Context(), "sh "+name+" --yes")
		require.Zero(w, status, out)
	} else {
		for _, c := range commands {
			w.run(recovery.Pasted(c))
		}
	}

	after := w.ask(w.collect(), false)
	require.Equal(w, analyze.Fine, after.Answer.Kind, after.Answer.Headline)
	w.run("grep -q '\"Leader\":\"" + dataAddress + "' " + stateFile + " && cmp " + snapshotDir + "/master-bin.000001 " + dataDir + "/master-bin.000001")
}
