package command

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// TestFallbacksRunAfterAFailedJointStart runs the steps of each node on the state files that starts, stops and recoveries leave.
func TestFallbacksRunAfterAFailedJointStart(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	sh := pasteShells(t)[0]
	nodes := fixtures.Open(t, "galera", "all-killed-under-load").Nodes
	a := analyseTest(t, lists.Map(nodes, func(n fixtures.Node) invocation.Argument { return invocation.Argument{Name: n.Name, Path: n.Path} }))
	fallbacks := a.Result.Clusters[0].Plans[0].Procedure.Fallbacks
	require.Len(t, fallbacks, 2)

	for _, p := range fallbacks {
		for _, n := range a.Nodes() {
			steps := lists.Where(p.Commands, func(c analyze.Command) bool { return c.On(n.Name) && (c.Changes || c.LetsServerWrite()) })
			h := newPasteHost(t, sh, t.TempDir(), n, steps[0].Work.Sites[0])
			h.assertRefusesOtherPositions(steps[0])
			h.mustRun(steps)

			require.NoError(t, os.Remove(filepath.Join(h.data, "gvwstate.dat")))
			require.NoError(t, os.WriteFile(filepath.Join(h.data, "ib_logfile0"), []byte("rewritten"), 0o600))
			for _, left := range []struct{ seqno, flag int }{{-1, 0}, {949, 0}, {949, 1}} {
				file := filepath.Join(h.data, "grastate.dat")
				text := fmt.Appendf(nil, "uuid:    %s\nseqno:   %d\nsafe_to_bootstrap: %d\n", n.Position.History, left.seqno, left.flag)
				require.NoError(t, os.WriteFile(file, text, 0o600))
				h.mustRun(steps)

				state, err := os.ReadFile(file)
				require.NoError(t, err)
				assert.Contains(t, string(state), "seqno:   949\n")
			}
		}
	}
}

func (h *pasteHost) mustRun(commands []analyze.Command) {
	for _, c := range commands {
		out, err := h.run(c.Run)
		require.NoError(h, err, out)
	}
}

func (h *pasteHost) assertRefusesOtherPositions(step analyze.Command) {
	at := h.node.Position
	for _, position := range []string{fmt.Sprint(at.History, ":", at.Index-1), fmt.Sprint(at.History, ":", at.Index+1), fmt.Sprint("other:", at.Index)} {
		h.assertRefuses("POSITION="+position+"\n"+step.Run, position)
	}
}
