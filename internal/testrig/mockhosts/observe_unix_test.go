//go:build unix

package mockhosts

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
)

// held reports whether the script keeps the host's unit from starting.
func (h *scriptHost) held() bool {
	_, err := os.Stat(filepath.Join(h.root(), "systemd/mariadb.service.d/zz-lastwrite-hold.conf"))
	return err == nil
}

// sh runs a command line on the host, with the functions of the mock.
func (h *scriptHost) sh(line string) error {
	cmd := exec.Command("sh", "-c", galeraHost+line)
	cmd.Env = h.environment()
	return cmd.Run()
}

func (h *scriptHost) do(line string) { require.NoError(h, h.sh(line), line) }

// serveAt starts the host's server without the script, at a seqno.
func (h *scriptHost) serveAt(seqno int) {
	h.do(fmt.Sprintf(`sed -i 's/^seqno:.*/seqno: %d/' "$DATA/grastate.dat" && start`, seqno))
}

// TestStartAfterPowerCut: a start resets the seqno in grastate.dat. Started again like that,
// the most advanced node would count as the oldest. Only a new analysis can tell what to do.
func TestStartAfterPowerCut(t *testing.T) {
	t.Parallel()
	for _, plan := range []string{"restore-primary-component", "continue-from-node1"} {
		text, nodes := scriptOf(t, "all-killed-under-load", "--plan", plan)
		withScript(t, text, nodes, func(host func(string) *scriptHost) {
			one := host("node1")
			one.env = []string{"CUT=yes"}
			one.run(-1, "--yes", "--after", "4")
			one.env = nil
			require.Error(t, one.sh("start"), "the boot must not start the server")
			before, calls := one.files(), one.calls()
			assert.Contains(t, one.run(4, "--yes"), "\nlastwrite collect ")
			assert.True(t, one.held())
			assert.Equal(t, before, one.files())
			assert.Equal(t, calls, one.calls())
		})
	}
}

// TestBootstrapIsNotRepeated: the connection drops while the bootstrap goes through, and
// another node joins.
func TestBootstrapIsNotRepeated(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, operator.WithFaults(t, text, "fault"), nodes, func(host func(string) *scriptHost) {
		one, two := host("node1"), host("node2")
		two.env = []string{"FAULT=6 kill"}
		two.run(-1, "--yes", "--after", "2")
		two.env = nil
		one.runBeside(0, "--node", "node1", "--yes", "--after", "4")
		assert.Contains(t, two.run(0, "--yes"), "Step 3 is not repeated")
		assert.Equal(t, "stop\nbootstrap\nstop\nstart\n", two.calls())
	})
}

func TestNoBootstrapBesideLivePeer(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		two := host("node2")
		host("node3").serveAt(427)
		assert.Contains(t, two.run(4, "--yes", "--after", "2"), "a Galera node is running at node3:4567")
		assert.Equal(t, "stop\n", two.calls())
	})
}

// TestServingNodeIsNotStopped runs the script where the cluster has come back by itself.
func TestServingNodeIsNotStopped(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	for name, test := range map[string]struct {
		seqno  int
		env    string
		asRead bool // the files are those of the analysis: it was of a running server
		status int
		says   string
	}{
		"all members":            {700, "SIZE=3", false, 4, "This script did not start it"},
		"analyzed while it ran":  {700, "SIZE=3", true, 4, "does not stop it"},
		"without the right node": {700, "SIZE=2", false, 4, "NEVER start node2"},
		"on older data":          {427, "SIZE=3", false, 4, "NEVER start node2"},
		"out of connections":     {700, "FULL=yes", true, 1, "may be serving clients"},
		"root has a password":    {700, "PASSWORD=x", true, 1, "export MYSQL_PWD"},
	} {
		t.Run(name, func(t *testing.T) {
			withScript(t, text, nodes, func(host func(string) *scriptHost) {
				three := host("node3")
				analyzed := three.files()
				three.serveAt(test.seqno)
				for name, content := range analyzed {
					if test.asRead {
						require.NoError(t, os.WriteFile(name, []byte(content), 0o600))
					}
				}
				before := three.files()
				three.env = []string{test.env}
				assert.Contains(t, three.run(test.status, "--yes", "--after", "1"), test.says)
				assert.Empty(t, three.calls())
				assert.Equal(t, before, three.files())
				assert.False(t, three.held())
			})
		})
	}
}

// TestHungUnit: a server that waits for its cluster ignores SIGTERM.
func TestHungUnit(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		two, three := host("node2"), host("node3")
		two.do(`echo activating >"$HOST/unit"`)
		two.answers = "\nq\n"
		assert.Contains(t, two.run(5, "--step", "--after", "1"), "[Enter] kill it")
		assert.Empty(t, two.calls())
		assert.Contains(t, two.run(5, "--yes"), "A held service does not start")
		assert.Equal(t, "kill\nstop\n", two.calls())
		require.Error(t, two.sh("start"))
		two.run(0, "release")
		assert.False(t, two.held())

		three.do(`start && rm "$HOST/primary" && echo activating >"$HOST/unit"`) // it restarts in a loop, and writes
		assert.Contains(t, three.run(4, "--yes"), "systemctl stop --no-block mariadb.service; systemctl kill -s KILL mariadb.service")
	})
}

// TestScriptAfterItsEnd: what the script does once it has finished.
func TestScriptAfterItsEnd(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		two := host("node2")
		older := filepath.Join(two.data, "grastate.dat.before-recovery-1")
		require.NoError(t, os.WriteFile(older, nil, 0o600))
		assert.Contains(t, two.run(1, "cleanup", "--yes"), "not finished")
		two.env = []string{"ENABLED=disabled"}
		out := two.run(0, "--yes", "--after", "2")
		assert.Contains(t, out, "The cluster is not complete yet")
		assert.Contains(t, out, "systemctl enable mariadb.service")
		assert.False(t, two.held())
		assert.Contains(t, two.run(1, "cleanup", "--yes"), "the cluster is not complete")
		assert.Contains(t, two.run(1, "undo"), "Do not stop it")

		two.env = []string{"SIZE=3"}
		out = two.run(0, "--yes")
		assert.Contains(t, out, "Serving on node2")
		assert.NotContains(t, out, "on the other hosts")
		two.run(0, "cleanup", "--yes")
		kept, err := filepath.Glob(filepath.Join(two.data, "*.before-recovery*"))
		require.NoError(t, err)
		assert.Equal(t, []string{older}, kept, "a file is deleted only if a script has kept it")

		two.do("power_off")
		assert.Regexp(t, `finished here at 2\d{3}-.*\n.*new outage`, two.run(4, "--yes"))
		assert.Equal(t, "stop\nbootstrap\n", two.calls())
	})
}

// TestDamagedScript: a script that was changed on its way says how.
func TestDamagedScript(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	for says, damaged := range map[string]string{"CRLF": strings.ReplaceAll(text, "\n", "\r\n"), "truncated": text[:len(text)/2]} {
		withScript(t, damaged, nodes, func(host func(string) *scriptHost) {
			out := host("node2").run(3, "--yes")
			assert.Contains(t, out, says)
			assert.NotContains(t, out, "not found")
		})
	}
	piped := exec.Command("sh")
	piped.Stdin = strings.NewReader(text)
	out, err := piped.CombinedOutput()
	require.Error(t, err)
	assert.Contains(t, string(out), "was piped")
}

// TestScriptNeedsRoot runs the script as a user who may not read the data directory.
func TestScriptNeedsRoot(t *testing.T) {
	t.Parallel()
	shells := fixtures.ShellsFor(t)
	if os.Geteuid() == 0 {
		fixtures.Program(t, "setpriv")
		shells = fixtures.StrictShells()
	}

	text, nodes := deadScript(t)
	withShells(t, shells, text, nodes, func(host func(string) *scriptHost) {
		two := host("node2")
		if os.Geteuid() == 0 {
			two.shell = slices.Concat([]string{"setpriv", "--bounding-set=-dac_override,-dac_read_search"}, two.shell)
		}
		require.NoError(t, os.Chmod(two.data, 0))
		defer func() { require.NoError(t, os.Chmod(two.data, 0o700)) }()
		two.env = []string{"USER_ID=1000"}
		assert.Contains(t, two.run(1, "--yes"), "Run this script as root")
	})
}

// TestInterruptedAtEveryCommand kills the script, or cuts the power of its host, before and
// after each command on each host. Run again, it brings the whole cluster back, unless a
// server has run and is down again: then it starts nothing.
func TestInterruptedAtEveryCommand(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	var faults []string
	for point := 1; point <= 18; point++ {
		faults = append(faults, fmt.Sprintf("%d kill", point), fmt.Sprintf("%d power", point))
	}
	shells := fixtures.ShellsFor(t) // they take turns
	for i, fault := range fixtures.ByTier([]string{"3 power", "11 power"}, fixtures.Sample(faults, 3)) {
		t.Run(fault, func(t *testing.T) {
			t.Parallel()
			withShells(t, []string{shells[i%len(shells)]}, operator.WithFaults(t, text, "fault"), nodes, func(host func(string) *scriptHost) {
				interrupted := 0
				for _, turn := range []struct {
					node, after string
					status      int
				}{{"node3", "0", 5}, {"node1", "0", 5}, {"node2", "2", 0}, {"node1", "4", 0}, {"node3", "5", 0}} {
					h := host(turn.node)
					h.env = []string{"FAULT=" + fault}
					args := []string{"--node", h.name, "--yes", "--after", turn.after}
					status, out := h.try(args...)
					if status == -1 {
						interrupted++
						if strings.HasSuffix(fault, "power") {
							require.Error(t, h.sh("start"), "the boot must not start the server")
						}
						hasRun, calls := h.sh(`[ -e "$HOST/innodb" ] && [ ! -e "$HOST/unit" ]`) == nil, h.calls()
						if status, out = h.try(args...); hasRun {
							assert.Equal(t, 4, status, out)
							assert.Equal(t, calls, h.calls())
							return
						}
					}
					require.Equal(t, turn.status, status, "%s: %s", h.name, out)
				}
				assert.Equal(t, 1, interrupted)
				for _, n := range nodes {
					h := host(n.Name)
					h.do(`[ -e "$HOST/primary" ] && [ "$(cat "$HOST/position")" = 681 ]`)
					assert.False(t, h.held())
				}
				if strings.HasSuffix(fault, "kill") {
					assert.Equal(t, 1, strings.Count(host("node1").calls(), "bootstrap"))
				}
			})
		})
	}
}

// TestScriptHeader: the script is private, and says what it does.
func TestScriptHeader(t *testing.T) {
	t.Parallel()
	script := filepath.Join(t.TempDir(), "recover.sh")
	args := []string{"plan", "-o", script, "--choose", "node3"}
	for _, n := range openMeasured(t, "galera", "split-brain-isolated-pc-bootstrap") {
		args = append(args, n.Path)
	}
	status, out, errs := cli.Run(t, args...)
	require.Zero(t, status, "%s%s", out, errs)
	info, err := os.Stat(script)
	require.NoError(t, err)
	assert.Equal(t, os.FileMode(0o600), info.Mode())
	text, err := os.ReadFile(script)
	require.NoError(t, err)
	header, _, _ := strings.Cut(string(text), "line_end=")
	assert.Contains(t, header, ", bootstrap node3")
	assert.Regexp(t, `This plan loses \d+ transactions`, header)
	assert.NotContains(t, header, "Your decision")
	assert.Contains(t, header, "SIGKILL")
	assert.Regexp(t, `\nincident=.*the data of node3 .* \d+ transactions`, string(text))
	assert.NotContains(t, header+string(out), "database content")
}
