package servers

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// TestEncryptedGalera: without the keys nobody can read the position of a node
// whose pages, or pages and redo log, are encrypted. The report claims none,
// its bound holds, and the node that a person chooses is started by the server,
// which finds the position itself.
func TestEncryptedGalera(t *testing.T) {
	server := realserver.Available(t)
	for name, log := range map[string]string{"pages": "OFF", "pages and log": "ON"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			c := server.NewCluster(t, 1, realserver.Options{Encrypted: true, Settings: map[string]string{"innodb_encrypt_log": log}})
			n := c.Nodes[0]
			require.NoError(t, c.Start(ctx))
			load := galeraWrites(t, c, 300)
			c.Kill()
			load.Stop()
			want, _, err := n.RecoverCopy(ctx)
			require.NoError(t, err)

			input := n.Name + "=" + n.Dir // the keys lie beside it
			got := readGalera(t, input)
			assert.Contains(t, []string{"", want.String()}, got.node(t, n.Name).facts.RecoveredPosition)
			if got.node(t, n.Name).facts.RecoveredPosition == "" {
				assert.LessOrEqual(t, int64(got.node(t, n.Name).Position.Index), want.Seqno, "the last acknowledged write set is a lower bound")
				assert.Contains(t, findingIDs(got), "LWG027")
				assert.LessOrEqual(t, want.Seqno, got.node(t, n.Name).facts.cache().Last, "the newest write set received is an upper bound")
			}

			dir := t.TempDir()
			plan, out := filepath.Join(dir, "plan.json"), filepath.Join(dir, "out")
			commandOutput(t, "plan", input, "--choose", n.Name, "-o", plan)
			commandOutput(t, "repair", plan, input, "--out", out)
			require.NoError(t, n.Adopt(ctx, filepath.Join(out, n.Name)))
			position, _, err := n.RecoverCopy(ctx) // as galera_recovery of the service does
			require.NoError(t, err)
			assert.Equal(t, want, position)
			require.NoError(t, n.Bootstrap(ctx, "--wsrep_start_position="+position.String()))
			status, err := n.Status(ctx)
			require.NoError(t, err)
			assert.GreaterOrEqual(t, status.LastCommitted(), want.Seqno)
		})
	}
}

func findingIDs(r galeraReport) (out []string) {
	for _, f := range r.cluster.Findings {
		out = append(out, f.ID)
	}
	return out
}
