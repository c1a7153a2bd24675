//go:build unix

package mockhosts

import (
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

// converse runs the script step by step.
func (h *scriptHost) converse(atPrompt func(text string), args ...string) (status int, out string) {
	cmd := exec.CommandContext(h.Context(), h.shell[0], slices.Concat(h.shell[1:], []string{h.script, "--step", "--keep", filepath.Join(h.dir, "keep")}, args)...)
	cmd.Env = h.environment()
	return operator.Converse(h.T, cmd, atPrompt)
}

const byHand = `rm -rf "$HOST/systemd"; sed -i 's/^seqno:.*/seqno: 9999/' "$DATA/grastate.dat"; start`

type surprise struct{ name, plan, prompt, node, change string }

// TestSurpriseAtAPrompt changes a member while the script waits for the operator. No further
// server is stopped or started then.
func TestSurpriseAtAPrompt(t *testing.T) {
	t.Parallel()
	assertStopsAt(t, []surprise{
		{"a bootstrap before the stop", "restore-primary-component", "systemctl stop", "node3", byHand},
		{"a server ran and is down again", "continue-from-node1", "galera_new_cluster", "node3", byHand + "; power_off"},
		{"a host is unreachable", "continue-from-node1", "galera_new_cluster", "node3", `mv "$DATA" "$DATA.away"`},
	})
}

// TestMoreSurprisesAtAPrompt repeats the foreign start of TestSurpriseAtAPrompt and the lost donor of TestSurpriseDuringAWait at other moments.
func TestMoreSurprisesAtAPrompt(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	assertStopsAt(t, []surprise{
		{"a bootstrap before a joint start", "restore-primary-component", "systemctl start", "node3", byHand},
		{"the donor loses power", "continue-from-node1", "systemctl start", "node1", "power_off"},
		{"the donor loses its quorum", "continue-from-node1", "systemctl start", "node1", `rm "$HOST/primary"`},
	})
}

func assertStopsAt(t *testing.T, surprises []surprise) {
	for _, s := range surprises {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			text, nodes := scriptOf(t, "all-killed-under-load", append(sshTargets(), "--plan", s.plan)...)
			withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
				one, calls := withSSH(host("node1")), "the prompt never came"
				status, out := one.converse(func(text string) {
					if strings.Contains(text, "\n"+s.prompt) || strings.Contains(text, "\n  "+s.prompt) {
						host(s.node).do(s.change)
						calls = one.calls()
					}
				})
				isUnreachable := strings.Contains(s.change, ".away")
				assert.Equal(t, map[bool]int{true: 1, false: 4}[isUnreachable], status, out)
				assert.Equal(t, isUnreachable, strings.Contains(out, "run the same command again"))
				assert.Equal(t, calls, one.calls())
				assert.Contains(t, out, "\nlastwrite collect --ssh node1=root@node1,node2=ops@node2,node3=root@node3 --out incident-2\n")
				assert.Regexp(t, `\n  node1: \w+.*\n  node2: down`, out)
			})
		})
	}
}

// TestSurpriseDuringAWait: the donor loses power while the start of a joiner blocks. The run on
// the joiner ends with the one that started it.
func TestSurpriseDuringAWait(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	text, nodes := scriptOf(t, "grastate-deleted", sshTargets()...)
	require.Contains(t, text, watchInterval)
	text = strings.Replace(text, watchInterval, "ticks % 5", 1)

	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		one := withSSH(host("node1"))
		one.program("systemctl", `if [ "$1" = start ]; then
(HOST=$HOST/../node2; power_off)
while [ -d "$HOST" ]; do command -p sleep 1; done; exit 1
fi
`+hostPrograms()["systemctl"])
		assert.Contains(t, one.runBeside(4, "--yes"), "The server of node2 went down")
		locks, err := filepath.Glob(filepath.Join(one.dir, "keep/*/*/*/busy"))
		require.NoError(t, err)
		assert.Empty(t, locks)
	})
}

func TestKillOverSSHNeedsConsent(t *testing.T) {
	t.Parallel()
	text, nodes := scriptOf(t, "grastate-deleted", sshTargets()...)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		one := withSSH(host("node1"))
		one.do(`echo activating >"$HOST/unit"`)
		one.answers = "\nq\n"
		assert.Contains(t, one.runBeside(5, "--step"), "[Enter] kill it")
		assert.NotContains(t, one.calls(), "kill")
		one.answers = "\n\nq\n"
		one.runBeside(5, "--step")
		assert.Equal(t, "kill\n"+strings.Repeat(stopped, 3), one.calls())
	})
}

func TestSudoNeedsAPassword(t *testing.T) {
	t.Parallel()
	text, nodes := scriptOf(t, "grastate-deleted", sshTargets()...)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		one := withSSH(host("node1"))
		one.env = append(one.env, "SUDO_ASKS=yes")
		assert.Contains(t, one.runBeside(1, "--yes"), "ssh -t ops@node2 sudo sh recover.sh --node 2")
		assert.Empty(t, one.calls())
	})
}

// TestReleaseOfAnotherScript: holds and recorded masks are removed by any script, other masks by none.
func TestReleaseOfAnotherScript(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		one := host("node1")
		one.program("systemctl", `[ "$1" != unmask ] || echo unmask >>"$CALLS"; `+hostPrograms()["systemctl"])
		one.do(`d=$HOST/systemd/mariadb.service.d; mkdir -p "$d" && : >"$d/zz-lastwrite-hold.conf"`)
		one.run(0, "release")
		assert.False(t, one.held())
		assert.Empty(t, one.calls())
		one.do(`mkdir -p "$KEEP/masks" && : >"$KEEP/masks/mariadb.service"`)
		one.run(0, "release")
		assert.Equal(t, "unmask\n", one.calls())
	})
}

func TestLostHostIsForbidden(t *testing.T) {
	t.Parallel()
	nodes := openMeasured(t, "galera", "all-killed-under-load")
	args := []string{nodes[0].Path, nodes[1].Path, "--lost", "node3"}
	for _, command := range [][]string{{"analyze"}, {"plan", "-o", filepath.Join(t.TempDir(), "recover.sh")}} {
		_, out, errs := cli.Run(t, append(command, args...)...)
		assert.Contains(t, strings.Join(strings.Fields(string(out)), " "), "if it returns (node3)", "%s", errs)
	}
}
