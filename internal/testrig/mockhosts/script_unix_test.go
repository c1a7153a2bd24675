//go:build unix

package mockhosts

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/report/script"
)

// A scriptHost is one host of a dead cluster, with the script.
type scriptHost struct {
	*testing.T
	shell       []string
	name, data  string
	dir, script string // of all hosts
	env         []string
	answers     string // what the person types
}

// anyHost is in the script of deadScript for the folder of all hosts.
const anyHost = "/srv/of-the-test"

// deadScript writes the script for a cluster whose node2 is to be bootstrapped
// after edits on node1 and node2, and returns it with the nodes' directories.
func deadScript(t *testing.T) (text string, nodes []scriptNode) {
	return scriptOf(t, "grastate-deleted")
}

// A scriptNode has what a script looks at of a data directory: the beginnings of the files
// at its root.
type scriptNode struct {
	Name  string
	heads fstest.MapFS
}

// scriptOf writes the script for the nodes of a case.
func scriptOf(t *testing.T, name string, options ...string) (text string, nodes []scriptNode) {
	return shareScript(fmt.Sprint(name, options), func() (string, []scriptNode) {
		return scriptOfNodes(t, openMeasured(t, "galera", name), options...)
	})
}

func scriptOfNodes(t *testing.T, directories []fixtures.Node, options ...string) (text string, nodes []scriptNode) {
	paths, nodes := copiedHosts(t, directories)
	return scriptText(t, append(paths, options...)...), nodes
}

func copiedHosts(t *testing.T, directories []fixtures.Node) (args []string, nodes []scriptNode) {
	dir := t.TempDir()
	for _, n := range directories {
		host := filepath.Join(dir, n.Name)
		require.NoError(t, os.MkdirAll(filepath.Join(host, "etc/mysql"), 0o700))
		data := filepath.Join(host, anyHost, n.Name)
		moveNode(t, n, data)
		require.NoError(t, os.WriteFile(filepath.Join(host, "etc/mysql/my.cnf"), []byte("[mysqld]\ndatadir="+anyHost+"/"+n.Name+"\n"), 0o600))
		args, nodes = append(args, host), append(nodes, scriptNode{n.Name, fileHeads(t, data)})
	}
	return args, nodes
}

// moveNode moves an unpacked directory. A copy would write out its holes, which are most of its 100 MB.
func moveNode(t *testing.T, n fixtures.Node, to string) {
	require.NoError(t, os.MkdirAll(filepath.Dir(to), 0o700))
	require.NoError(t, os.Rename(n.Path, to))
}

func scriptText(t *testing.T, args ...string) string {
	file := filepath.Join(t.TempDir(), "recover.sh")
	status, out, errs := cli.Run(t, append([]string{"plan", "-o", file}, args...)...)
	require.Equal(t, 0, status, "%s%s", out, errs)
	written, err := os.ReadFile(file)
	require.NoError(t, err)
	return string(written)
}

func fileHeads(t *testing.T, dir string) fstest.MapFS {
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	heads := fstest.MapFS{}
	for _, e := range entries {
		if e.Type().IsRegular() {
			f, err := os.Open(filepath.Join(dir, e.Name()))
			require.NoError(t, err)
			head, err := io.ReadAll(io.LimitReader(f, script.HeadBytes))
			require.NoError(t, err)
			require.NoError(t, f.Close())
			heads[e.Name()] = &fstest.MapFile{Data: head}
		}
	}
	return heads
}

// withScript calls test for every shell, with the hosts of a dead cluster.
func withScript(t *testing.T, text string, nodes []scriptNode, test func(host func(name string) *scriptHost)) {
	withShells(t, fixtures.ShellsFor(t), text, nodes, test)
}

// watchInterval is the test with which a script surveys the other hosts every 10 seconds of a step.
const watchInterval = "ticks % 10"

// forBusyCores lengthens two times that no mocked step reaches on idle cores. On busy ones, the limit
// would end a comparison, and the surveys would add to the load.
var forBusyCores = strings.NewReplacer("${compare_seconds:-60}", "${compare_seconds:-600}", watchInterval, "ticks % 120")

// onMockedProcesses lets $SERVERS name the processes in which a script looks for users of the data directory. A list of the whole machine
// would include those of all other tests at each look. The search for orphans and the guards of the steps still list them all.
var onMockedProcesses = strings.NewReplacer(
	`users "$data"`, `users "$data" "${SERVERS:+/proc/$$/fd $SERVERS}"`,
	"\tls -l /proc/[0-9]*/fd ", "\tls -l ${2:-/proc/[0-9]*/fd} ",
)

// holdOpen opens a file until the test ends. The script has to find that among all processes of the machine.
func (h *scriptHost) holdOpen(name string) {
	f, err := os.Open(name)
	require.NoError(h, err)
	h.Cleanup(func() { f.Close() })
	h.env = append(h.env, "SERVERS=")
}

// withShells is withScript for some of the shells.
func withShells(t *testing.T, shells []string, text string, nodes []scriptNode, test func(host func(name string) *scriptHost)) {
	fixtures.Linux(t)
	text = onMockedProcesses.Replace(forBusyCores.Replace(text))

	for _, shell := range shells {
		t.Run(shell, func(t *testing.T) {
			words := strings.Fields(shell)
			if _, err := exec.LookPath(words[0]); err != nil {
				t.Skip(err)
			}
			dir := t.TempDir()
			for _, n := range nodes {
				require.NoError(t, os.CopyFS(filepath.Join(dir, n.Name), n.heads))
				require.NoError(t, os.MkdirAll(filepath.Join(dir, "hosts", n.Name), 0o700))
			}
			script := filepath.Join(dir, "recover.sh")
			mocked := strings.NewReplacer(anyHost, dir, "=/etc/systemd/system", "=$HOST/systemd", "=/run/lastwrite", "=$HOST/run")
			require.NoError(t, os.WriteFile(script, []byte(mocked.Replace(text)), 0o600))
			require.NoError(t, os.Mkdir(filepath.Join(dir, "bin"), 0o700))
			for name, text := range hostPrograms() {
				require.NoError(t, os.WriteFile(filepath.Join(dir, "bin", name), []byte(galeraHost+text+"\n"), 0o700))
			}
			test(func(name string) *scriptHost {
				return &scriptHost{T: t, shell: words, name: name, data: filepath.Join(dir, name), dir: dir, script: script}
			})
		})
	}
}

// run runs the script where only the host's own directory is, and returns what it
// printed.
func (h *scriptHost) run(status int, args ...string) string {
	h.Helper()
	for _, other := range []string{"node1", "node2", "node3"} {
		if dir := filepath.Join(h.dir, other); other != h.name {
			require.NoError(h, os.Rename(dir, dir+".away"))
			defer func() { require.NoError(h, os.Rename(dir+".away", dir)) }()
		}
	}
	return h.runBeside(status, args...)
}

// runBeside runs the script where the directories of all hosts are.
func (h *scriptHost) runBeside(status int, args ...string) string {
	h.Helper()
	got, out := h.try(args...)
	require.Equal(h, status, got, "%s", out)
	assert.NotRegexp(h, `\.sh: (line )?\d+: \w+: (command )?not found`, out)
	return out
}

// try runs the script, and returns its status and what it printed.
func (h *scriptHost) try(args ...string) (int, string) {
	cmd := exec.Command(h.shell[0], slices.Concat(h.shell[1:], []string{h.script, "--keep", filepath.Join(h.dir, "keep", h.name)}, args)...)
	cmd.Env, cmd.Stdin = h.environment(), strings.NewReader(h.answers)
	out, _ := cmd.CombinedOutput()
	return cmd.ProcessState.ExitCode(), string(out)
}

// root is the directory with the state of the mocked host.
func (h *scriptHost) root() string { return filepath.Join(h.dir, "hosts", h.name) }

func (h *scriptHost) environment() []string {
	return slices.Concat(os.Environ(), []string{
		"PATH=" + filepath.Join(h.dir, "bin") + ":" + os.Getenv("PATH"), "CALLS=" + filepath.Join(h.dir, "calls"),
		"DATA=" + h.data, "HOST=" + h.root(), "KEEP=" + filepath.Join(h.dir, "keep", h.name),
		fmt.Sprintf("SERVERS=/proc/%d/fd", os.Getpid()),
	}, h.env)
}

// calls are what the programs of all hosts were asked for.
func (h *scriptHost) calls() string {
	text, err := os.ReadFile(filepath.Join(h.dir, "calls"))
	if err != nil {
		require.ErrorIs(h, err, fs.ErrNotExist)
	}
	return string(text)
}

// files are all files of the host's data directory with their content.
func (h *scriptHost) files() map[string]string {
	out := map[string]string{}
	require.NoError(h, filepath.WalkDir(h.data, func(name string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		text, err := os.ReadFile(name)
		out[name] = string(text)
		return err
	}))
	return out
}

const stopped = "stop\n"

// TestScriptBringsClusterBack runs the script on all hosts, in the order that it
// asks for.
func TestScriptBringsClusterBack(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		one, two, three := host("node1"), host("node2"), host("node3")
		assert.Contains(t, one.run(5, "--yes"), "step 1 on node2, node3")
		two.run(5, "--yes", "--after", "1")
		three.run(5, "--yes", "--after", "1")
		assert.Equal(t, strings.Repeat(stopped, 3), one.calls(), "every server is stopped before one starts")
		two.run(0, "--yes", "--after", "2")
		assert.Contains(t, two.files()[two.data+"/grastate.dat"], "safe_to_bootstrap: 1")
		one.run(0, "--yes", "--after", "4")
		assert.Contains(t, three.run(0, "--yes", "--after", "5"), "Serving on node3: Primary, Synced, cluster size 3")
		all := strings.Repeat(stopped, 3) + "bootstrap\nstart\nstart\n"
		assert.Equal(t, all, one.calls())

		two.run(0, "--yes")
		assert.Equal(t, all, one.calls(), "a second time it does nothing")
		two.do("power_off")
		before := two.files()
		assert.Contains(t, two.run(4, "undo"), "Nothing was restored")
		assert.Equal(t, before, two.files())
	})
}

// TestScriptExplainsEachCommand: in a step with several actions, each explanation precedes its command.
func TestScriptExplainsEachCommand(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		for _, args := range [][]string{{"--dry-run"}, {"--yes", "--after", "2"}} {
			out := host("node2").run(0, args...)
			assert.Regexp(t, `\n3  node2: [^.]*grastate\.dat, and set safe_to_bootstrap: 1; bootstrap the cluster\n   [A-Z]`, out)
			assert.Contains(t, out, "\n   Bootstrap the cluster. ")
			showsShell := regexp.MustCompile(`\n   Bootstrap the cluster\. .*\n(\( die.*\n(  .*\n)+  )?galera_new_cluster`).MatchString(out)
			assert.Equal(t, args[0] == "--dry-run", showsShell, "a run leaves the shell to its log")
			assert.Equal(t, args[0] == "--dry-run", strings.Contains(out, "die()"), "only a dry run shows the guards")
		}

		logs, err := filepath.Glob(filepath.Join(host("node2").dir, "keep/*/*/*/log"))
		require.NoError(t, err)
		require.Len(t, logs, 1)
		log, err := os.ReadFile(logs[0])
		require.NoError(t, err)
		assert.Contains(t, string(log), "galera_new_cluster")
	})
}

func TestScriptIsUndone(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		one := host("node1")
		before := one.files()
		one.run(5, "--yes", "--after", "1")
		assert.NotEqual(t, before, one.files())
		one.run(0, "undo")
		assert.Equal(t, before, one.files())
		assert.False(t, one.held())
		one.run(0, "undo")
		one.run(5, "--yes", "--after", "1")
		assert.Contains(t, one.files()[one.data+"/grastate.dat"], "seqno:   681")
	})
}

// TestScriptRefuses uses the script wrongly, or on hosts that are not as they have
// to be: no file changes, and no server starts.
func TestScriptRefuses(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	for name, test := range map[string]struct {
		node   string
		before func(h *scriptHost)
		args   []string
		status int
		says   string
		calls  string
	}{
		"another host": {"node2", func(h *scriptHost) {
			require.NoError(h, os.RemoveAll(h.data))
			require.NoError(h, os.CopyFS(h.data, os.DirFS(filepath.Join(h.dir, "node3"))))
		}, []string{"--yes"}, 4, "none of the analyzed data directories", ""},
		"no data": {"node2", func(h *scriptHost) {
			require.NoError(h, os.RemoveAll(h.data))
			require.NoError(h, os.Mkdir(h.data, 0o700)) // its disk is not mounted
		}, []string{"--yes"}, 4, "none of the analyzed data directories", ""},
		"changed since": {"node2", func(h *scriptHost) {
			f, err := os.OpenFile(h.data+"/ib_logfile0", os.O_WRONLY, 0)
			require.NoError(h, err)
			_, err = f.WriteAt([]byte("a new checkpoint"), 4096)
			require.NoError(h, err)
			require.NoError(h, f.Close())
		}, []string{"--yes"}, 4, "ib_logfile0", ""},
		"a joiner first":     {"node3", nil, []string{"--yes", "--after", "1"}, 5, "Before step", stopped},
		"a stop out of turn": {"node3", nil, []string{"--yes"}, 5, "Before step 1", ""},
		"a joiner alone":     {"node3", nil, []string{"--yes", "--after", "5"}, 1, "so it would hang", stopped},
		"the server still runs": {"node2", func(h *scriptHost) {
			h.holdOpen(h.data + "/ibdata1")
		}, []string{"--yes", "--after", "2"}, 1, "still use", stopped},
		"no room to keep anything": {"node2", nil, []string{"--yes", "--after", "2", "--keep", "/dev/null/keep"}, 1, "cannot write to", ""},
		"no room for the server":   {"node3", func(h *scriptHost) { h.env = []string{"FREE=100"} }, []string{"--yes", "--after", "5"}, 1, "is full", stopped},
		"a command fails":          {"node1", func(h *scriptHost) { h.env = []string{"CHOWN=1"} }, []string{"--yes", "--after", "1"}, 1, "files were restored", stopped},
		"nobody answers":           {"node1", nil, nil, 5, "To continue, run", ""},
	} {
		t.Run(name, func(t *testing.T) {
			withScript(t, text, nodes, func(host func(string) *scriptHost) {
				h := host(test.node)
				h.env = nil
				if test.before != nil {
					test.before(h)
				}
				before := h.files()
				assert.Contains(t, h.run(test.status, test.args...), test.says)
				assert.Equal(t, before, h.files())
				assert.Equal(t, test.calls, h.calls())
			})
		})
	}
}

// TestScriptIsInterrupted kills the script in the middle of a command.
func TestScriptIsInterrupted(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		one := host("node1")
		before := one.files()
		one.env = []string{"KILL=yes"}
		one.run(-1, "--yes", "--after", "1")
		one.env = nil
		one.run(5, "--yes", "--after", "1")
		assert.Contains(t, one.files()[one.data+"/grastate.dat"], "seqno:   681")
		one.run(0, "undo")
		assert.Equal(t, before, one.files())
	})
}

// TestScriptIsClean has shellcheck read the script.
func TestScriptIsClean(t *testing.T) {
	t.Parallel()
	check := fixtures.Program(t, "shellcheck")
	text, _ := deadScript(t)
	cmd := exec.Command(check, "--shell", "sh", "-")
	cmd.Stdin = strings.NewReader(text)
	out, err := cmd.CombinedOutput()
	assert.NoError(t, err, "%s", out)
}

// TestPositionDecides: a bootstrapped node that lacks transactions stops the rest.
func TestPositionDecides(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		two := host("node2")
		two.env = []string{"REACHES=680"}
		assert.Contains(t, two.run(4, "--yes", "--after", "2"), "Do not continue on the other hosts")
	})
}

// TestJoinersTakeTurns: a host that joins waits for those before it in the same step.
// Hosts that start together wait for nobody, and say so.
func TestJoinersTakeTurns(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	text, nodes := scriptOf(t, "all-killed-under-load", "--plan", "continue-from-node1")
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		two, three := host("node2"), host("node3")
		host("node1").serveAt(949)
		assert.Contains(t, three.run(5, "--yes", "--after", "6"), "step 7 on node2: start the service")
		assert.Contains(t, two.run(0, "--yes", "--after", "6"), "step 7 on node3: start the service")
		three.run(0, "--yes", "--after", "7")
		assert.Equal(t, strings.Repeat(stopped, 2)+strings.Repeat("start\n", 2), two.calls())
	})
	text, nodes = scriptOf(t, "all-killed-under-load", "--plan", "restore-primary-component")
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		three := host("node3")
		three.env = []string{"SIZE=3"}
		assert.Contains(t, three.run(0, "--yes", "--after", "4"), "Run this script there now, without waiting for this host")
	})
}
