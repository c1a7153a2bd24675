package servers

import (
	"cmp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// TestNodeLeftBeforeTheZeroUUID starts crashed servers without their position, as containers do.
func TestNodeLeftBeforeTheZeroUUID(t *testing.T) {
	c := realserver.Available(t).NewCluster(t, 3, realserver.Options{LogInDataDir: true})
	ctx, survivors, stale := t.Context(), c.Nodes[:2], c.Nodes[2]
	require.NoError(t, c.Start(ctx))
	galeraRows(t, stale, 5, 10)

	stale.Kill()
	require.NoError(t, survivors[0].WaitMembers(ctx, 2))
	galeraRows(t, survivors[0], 5, 10)
	awaitRows(t, survivors[1], "10")
	c.Kill()

	for _, n := range survivors {
		require.NoError(t, n.Launch())
	}
	for _, n := range survivors {
		require.NoError(t, n.WaitSynced(ctx))
	}
	galeraRows(t, survivors[0], 5, 10)
	awaitRows(t, survivors[1], "15")

	// A clean stop deletes the saved views, so only the logs show that the survivors went on without the third node.
	for _, n := range survivors {
		require.NoError(t, n.Stop(ctx))
	}
	state, err := realserver.ReadState(survivors[0].Dir)
	require.NoError(t, err)
	require.Equal(t, realserver.ZeroUUID, state.UUID)

	r := galeraRepair{Cluster: c}
	r.keepOriginals(t)
	cluster := readGalera(t, r.paths...).cluster
	require.True(t, cluster.Verdict.Decided, cluster.Answer.Headline)
	assert.NotEqual(t, stale.Name, cluster.Plans[0].Base)
	for _, loss := range cluster.Plans[0].Loses {
		assert.NotEqual(t, stale.Name, loss.Node, loss.Text)
	}

	r.carryOut(t)
	base := lists.First(c.Nodes, func(n *realserver.Node) bool { return n.Name == r.file.Plan.Base })
	for _, n := range c.Nodes {
		require.NoError(t, n.Adopt(ctx, cmp.Or(r.data(t, n), t.TempDir())))
	}
	require.NoError(t, c.StartFrom(ctx, base))

	for _, n := range c.Nodes {
		awaitRows(t, n, "15")
	}
	status, err := base.Status(ctx)
	require.NoError(t, err)
	assert.NotEqual(t, realserver.ZeroUUID, status["wsrep_cluster_state_uuid"])
}

// awaitRows requires a number of the rows of galeraRows, once the node has applied all write sets.
func awaitRows(t *testing.T, n *realserver.Node, want string) {
	t.Helper()
	count, err := n.SQL(t.Context(), "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM big.t;")
	require.NoError(t, err)
	require.Equal(t, want, strings.TrimSpace(count), n.Name)
}
