package servers

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const (
	createOrders = "CREATE DATABASE shop; USE shop; CREATE TABLE orders (id INT PRIMARY KEY, amount INT); INSERT INTO orders SELECT seq, seq FROM seq_1_to_50;"
	addTimestamp = "ALTER TABLE shop.orders ADD seen DATETIME(6) DEFAULT CURRENT_TIMESTAMP(6);"
)

// A rowsTrial is a cluster whose rows the servers themselves compare.
type rowsTrial struct {
	galeraRepair
	t *testing.T
}

func newRowsTrial(t *testing.T, nodes int) *rowsTrial {
	r := &rowsTrial{galeraRepair{Cluster: realserver.Available(t).NewCluster(t, nodes, realserver.Options{})}, t}
	require.NoError(t, r.Start(t.Context()))
	r.sql(0, createOrders)
	return r
}

func (r *rowsTrial) sql(node int, statements string) string {
	out, err := r.Nodes[node].SQL(r.t.Context(), "SET wsrep_sync_wait=15; "+statements)
	require.NoError(r.t, err)
	return out
}

func (r *rowsTrial) orders() (byNode []string) {
	for i := range r.Nodes {
		byNode = append(byNode, r.sql(i, "SELECT * FROM shop.orders ORDER BY id;"))
	}
	return byNode
}

// stop stops the nodes in their order, copies them, and returns the answer for the copies.
func (r *rowsTrial) stop() analyze.Cluster {
	for _, n := range lists.Where(r.Nodes, (*realserver.Node).Running) {
		require.NoError(r.t, n.Stop(r.t.Context()))
	}
	r.paths = nil
	r.keepOriginals(r.t)
	return readGalera(r.t, r.paths...).cluster
}

// follow installs the directories that repair writes for a plan, and starts the nodes as its commands say.
func (r *rowsTrial) follow(p analyze.Plan) {
	t := r.t
	r.Kill()
	r.out = filepath.Join(t.TempDir(), "out")
	commandOutput(t, append([]string{"repair", "--plan", p.ID, "--out", r.out}, r.paths...)...)

	for _, start := range galeraStarts(&repair.File{Plan: p}) {
		n := lists.First(r.Nodes, func(n *realserver.Node) bool { return n.Name == start.node })
		require.NoError(t, n.Adopt(t.Context(), cmp.Or(r.data(t, n), t.TempDir())))
		if start.bootstrap {
			require.NoError(t, n.Bootstrap(t.Context(), start.args...))
		} else {
			require.NoError(t, n.Join(t.Context(), start.args...))
		}
	}
}

func detailOf(c analyze.Cluster, id string) string {
	return lists.First(c.Findings, func(f analyze.Finding) bool { return f.ID == id }).Detail
}

func TestGaleraRowsAfterAnAddedTimestamp(t *testing.T) {
	r := newRowsTrial(t, 3)
	r.sql(2, addTimestamp+"UPDATE shop.orders SET amount = 0 WHERE id = 1;")
	r.orders()
	require.NoError(t, r.Nodes[0].Stop(t.Context()))
	r.sql(1, "INSERT INTO shop.orders (id) VALUES (51), (52);")

	c := r.stop()
	require.True(t, c.Verdict.Decided)
	require.Len(t, c.Plans, 2)
	assert.Contains(t, c.Answer.Headline, "shop.orders.seen")

	require.NoError(t, r.StartFrom(t.Context(), r.Nodes[2]))
	control := r.orders()
	require.NotEqual(t, control[2], control[0], "an IST leaves the difference")
	require.NotEqual(t, control[2], control[1])

	r.follow(c.Plans[0])
	assert.Equal(t, control, r.orders(), "each node keeps its rows")

	r.follow(c.Plans[1])
	assert.Equal(t, slices.Repeat(control[2:], 3), r.orders(), "all nodes have the rows of the base")
	assert.Empty(t, detailOf(r.stop(), "LWG202"))
}

func TestGaleraRowsThatDifferInOtherWays(t *testing.T) {
	r := newRowsTrial(t, 2)
	r.sql(0, addTimestamp+`USE shop;
		CREATE TABLE tokens (id INT PRIMARY KEY) SELECT id FROM orders;
		ALTER TABLE tokens ADD COLUMN Token CHAR(36) DEFAULT UUID(), ADD (made TIMESTAMP(6) NULL DEFAULT NOW(6)), ALGORITHM=COPY;
		CREATE TABLE visits (id INT PRIMARY KEY, token CHAR(36) DEFAULT UUID());
		INSERT INTO visits (id) SELECT id FROM orders;`)
	r.orders()
	c := r.stop()
	assert.True(t, c.Verdict.Decided)
	assert.Contains(t, detailOf(c, "LWG202"), "shop.orders.seen, shop.tokens.Token and shop.tokens.made")

	r.follow(c.Plans[0])
	r.sql(0, `USE shop; SET wsrep_on=0;
		UPDATE orders SET seen = seen + INTERVAL 1 SECOND WHERE id = 1;
		UPDATE tokens SET id = 99 WHERE id = 1;
		UPDATE visits SET token = UUID();`)
	c = r.stop()
	assert.False(t, c.Verdict.Decided)
	assert.Contains(t, c.Answer.Headline, "shop.orders.seen, shop.tokens and shop.visits")
}

func TestGaleraRowsAfterATimestampAddedInAnotherZone(t *testing.T) {
	r := newRowsTrial(t, 2)
	r.sql(1, "SET GLOBAL time_zone = '+00:00';")
	r.sql(0, "SET time_zone = '+05:45';"+addTimestamp+"UPDATE shop.orders SET amount = 0 WHERE id = 1; INSERT INTO shop.orders (id) VALUES (51);")
	const hour = "SELECT HOUR(seen) FROM shop.orders WHERE id = 2;"
	require.NotEqual(t, r.sql(0, hour), r.sql(1, hour))

	c := r.stop()
	require.True(t, c.Verdict.Decided)
	assert.Contains(t, detailOf(c, "LWG202"), "shop.orders.seen")

	r.follow(c.Plans[0])
	r.sql(0, "SET wsrep_on=0; UPDATE shop.orders SET seen = seen + INTERVAL 1 SECOND WHERE id = 2;")
	assert.False(t, r.stop().Verdict.Decided)
}

func TestGaleraRowsAboveTheBudget(t *testing.T) {
	r := newRowsTrial(t, 2)
	r.sql(0, "CREATE TABLE shop.archive (id INT PRIMARY KEY, filler MEDIUMBLOB);")
	for id := range analyze.MaxComparedBytes>>20 + 4 {
		r.sql(0, fmt.Sprintf("INSERT INTO shop.archive VALUES (%d, REPEAT('x', 1 << 20));", id))
	}
	r.sql(0, "UPDATE shop.orders SET amount = 0;")
	before := r.orders()

	c := r.stop()
	assert.Equal(t, "nothing is lost", c.Answer.Loses.Text)
	assert.Contains(t, detailOf(c, "LWG203"), "shop.archive")
	r.follow(c.Plans[0])
	assert.Equal(t, before, r.orders())

	r.sql(0, "SET wsrep_on=0; UPDATE shop.orders SET amount = 7 WHERE id = 1;")
	c = r.stop()
	assert.False(t, c.Verdict.Decided)
	assert.Contains(t, c.Answer.Headline, "shop.orders.amount")
}
