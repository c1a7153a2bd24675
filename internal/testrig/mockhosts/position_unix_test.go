//go:build unix

package mockhosts

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// recoveringServer is mariadbd --wsrep-recover on $DATA. It prints the position that a real server printed for those
// files, or that with the seqno $RECOVERS. With $REWRITES it changes the redo log, as the real one does.
const recoveringServer = `[ -z "$REWRITES" ] || dd if=/dev/urandom of="$DATA/ib_logfile0" bs=512 seek=8 count=1 conv=notrunc 2>/dev/null
[ "$RECOVERS" != nothing ] || exec echo "[ERROR] Aborting"
position=$(cat "$DATA/measured-position")
echo "[Note] WSREP: Recovered position: ${position%:*}:${RECOVERS:-${position#*:}}" >&2`

// openMeasured returns the nodes of a case, each with the file that recoveringServer reads.
func openMeasured(t *testing.T, family, name string) []fixtures.Node {
	c := fixtures.Open(t, family, name)
	for _, n := range c.Nodes {
		if position := c.RecoveredPosition(t, n.Name); position != "" {
			require.NoError(t, os.WriteFile(filepath.Join(n.Path, "measured-position"), []byte(position), 0o600))
		}
	}
	return c.Nodes
}

// The analysis has all three nodes at seqno 949.
func TestTheServerHasTheLastWord(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	const doesNotFit, didNotRun = "STOP: the position does not fit", "STOP: the server did not run"

	for plan, cases := range map[string][]struct{ node, recovers, stop string }{
		"continue-from-node1": {
			{"node1", "950", ""}, {"node1", "948", doesNotFit},
			{"node2", "949", ""}, {"node2", "948", doesNotFit}, {"node2", "950", doesNotFit}, {"node2", "-1", doesNotFit},
		},
		"restore-primary-component": {{"node3", "950", ""}, {"node3", "948", doesNotFit}, {"node3", "nothing", didNotRun}},
	} {
		text, nodes := scriptOf(t, "all-killed-under-load", "--plan", plan)
		for _, c := range cases {
			withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
				h := host(c.node)
				h.env = []string{"RECOVERS=" + c.recovers, "REWRITES=yes"}
				_, out := h.try("--yes", "--node", c.node)

				state := h.files()[h.data+"/grastate.dat"]
				assert.Equal(t, c.stop == doesNotFit, strings.Contains(out, doesNotFit), out)
				assert.Equal(t, c.stop == didNotRun, strings.Contains(out, didNotRun), out)
				if c.stop == "" {
					assert.Contains(t, state, "seqno:   "+c.recovers)
				} else {
					assert.Contains(t, state, "seqno:   -1\nsafe_to_bootstrap: 0")
					assert.NotContains(t, h.calls(), "start")
					assert.NotContains(t, h.calls(), "bootstrap")
				}
			})
		}
	}
}

func TestPodsStartAfterTheirRecoveryHasRewrittenFiles(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	script, volumes := podScript(t)
	withPods(t, script, volumes, func(c *podCluster) {
		c.env = []string{"REWRITES=yes"}
		c.run(0, "--yes")
	})
}

func TestScriptRunsAgainAfterTheUndoOfARecovery(t *testing.T) {
	t.Parallel()
	text, nodes := scriptOf(t, "all-killed-under-load", "--plan", "continue-from-node1")
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		h := host("node2")
		h.env = []string{"REWRITES=yes"}
		before := h.files()[h.data+"/grastate.dat"]

		for range 2 {
			h.run(5, "--yes")
			assert.Contains(t, h.files()[h.data+"/grastate.dat"], "seqno:   949")
			assert.Contains(t, h.run(0, "undo"), "crash recovery")
			assert.Equal(t, before, h.files()[h.data+"/grastate.dat"])
		}
	})
}
