package servers

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const createStore = `CREATE DATABASE shop; USE shop;
	CREATE TABLE customers (id INT PRIMARY KEY, email VARCHAR(40) UNIQUE, balance INT);
	CREATE TABLE stock (id INT PRIMARY KEY, quantity INT);
	CREATE TABLE orders (id INT PRIMARY KEY, customer INT, state VARCHAR(10), FOREIGN KEY (customer) REFERENCES customers (id));
	INSERT INTO customers SELECT seq, CONCAT('c', seq), 1000 FROM seq_1_to_20;
	INSERT INTO stock SELECT seq, 100 FROM seq_1_to_10;
	INSERT INTO orders SELECT seq, seq, 'paid' FROM seq_1_to_20;`

func newStoreTrial(t *testing.T) *rowsTrial {
	r := &rowsTrial{galeraRepair{Cluster: realserver.Available(t).NewCluster(t, 3, realserver.Options{LogInDataDir: true})}, t}
	require.NoError(t, r.Start(t.Context()))
	r.sql(0, createStore)
	return r
}

const selectStore = "USE shop; SELECT * FROM customers ORDER BY id; SELECT * FROM stock ORDER BY id; SELECT * FROM orders ORDER BY id;"

// holdOnOthers keeps the locks of some statements on all nodes but the first, until release is called.
func (r *rowsTrial) holdOnOthers(name, statements string) (release func()) {
	t := r.t
	var holders sync.WaitGroup
	sessions := map[*realserver.Node]string{}
	sleep := "DO SLEEP(300), '" + name + "'"
	find := "SELECT id FROM information_schema.processlist WHERE state = 'User sleep' AND info LIKE '%" + name + "%';"
	for _, n := range r.Nodes[1:] {
		holders.Go(func() { _, _ = n.SQL(t.Context(), statements+sleep) }) // it ends by KILL
		require.Eventually(t, func() bool {
			sessions[n], _ = n.SQL(t.Context(), find)
			return sessions[n] != ""
		}, time.Minute, 100*time.Millisecond)
	}

	return func() {
		for n, id := range sessions {
			_, err := n.SQL(t.Context(), "KILL "+id)
			require.NoError(t, err)
		}
		holders.Wait()
	}
}

// awaitMajority waits until the other nodes have a view without the first. Their status shows it only when their appliers get there.
func (r *rowsTrial) awaitMajority() {
	for _, n := range r.Nodes[1:] {
		require.Eventually(r.t, func() bool {
			log, _ := n.Log()
			_, lastView, _ := strings.CutLast(log, "members    = ")
			return strings.HasPrefix(lastView, "2/2")
		}, time.Minute, 100*time.Millisecond)
	}
}

func TestGaleraWriterIsVotedOut(t *testing.T) {
	const differingRow = "INSERT INTO shop.stock VALUES (11, 100);"
	r := newStoreTrial(t)
	r.sql(1, selectStore)
	r.sql(2, selectStore)
	r.sql(0, "SET wsrep_on=0;"+differingRow)

	// The majority fails on the first and the third transaction, and commits the second. All three must be committed before the
	// first vote. Galera loses a vote that falls into a change of the view, and hangs, so the second waits until node1 has left.
	releaseSecond := r.holdOnOthers("row", "SET wsrep_on=0; BEGIN; SELECT id FROM shop.customers WHERE id = 7 FOR UPDATE;")
	releaseFirst := r.holdOnOthers("tables", "FLUSH TABLES WITH READ LOCK;")
	acknowledged := r.sql(0, `USE shop;
		BEGIN; INSERT INTO orders SELECT seq, 1, 'new' FROM seq_101_to_107; UPDATE stock SET quantity = 93 WHERE id = 11; COMMIT;
		UPDATE customers SET email = 'moved' WHERE id = 7;
		BEGIN; UPDATE customers SET balance = balance - 70 WHERE id = 1; UPDATE orders SET state = 'paid' WHERE id = 101; COMMIT;`+selectStore)
	releaseFirst()
	r.awaitMajority()
	releaseSecond()
	for _, n := range r.Nodes[1:] {
		require.NoError(t, n.WaitMembers(t.Context(), 2))
	}
	majority := r.sql(1, selectStore)
	require.Contains(t, majority, "moved")
	require.NotContains(t, majority, "930")
	require.Equal(t, majority, r.sql(2, selectStore))

	require.NoError(t, r.Nodes[0].Stop(t.Context()))
	r.keepOriginals(t)
	serving := readGalera(t, append(r.paths, "--running", "node2", "--running", "node3")...).cluster
	assert.EqualValues(t, 2, serving.Answer.Loses.Entries, "while the others serve")

	c := r.stop()
	plan := c.Plans[0]
	assert.EqualValues(t, 2, c.Answer.Loses.Entries)
	assert.Equal(t, analyze.FateEmptied, plan.FateOf("node1"))
	assert.Equal(t, plan.Loses, readGalera(t, r.bundle()).cluster.Plans[0].Loses, "from bundles")

	out := filepath.Join(t.TempDir(), "lost")
	commandOutput(t, append([]string{"extract", "--node", "node1", "--not-in", plan.Base, "--out", out}, r.paths...)...)
	withheld, err := os.ReadFile(filepath.Join(out, "withheld.sql"))
	require.NoError(t, err)

	r.follow(plan)
	require.Equal(t, majority, r.sql(0, selectStore), "the SST has erased both transactions")
	isGuard := func(line string) bool { return strings.Contains(line, "review this file and delete this line") }
	r.sql(1, differingRow+"\n"+strings.Join(slices.DeleteFunc(strings.Split(string(withheld), "\n"), isGuard), "\n"))
	for i := range r.Nodes {
		assert.Equal(t, acknowledged, r.sql(i, selectStore))
	}

	later := r.stop()
	assert.Equal(t, analyze.LosesNothing, later.Answer.Loses.Kind)
	assert.True(t, later.Answer.Loses.Known, "the vote is no doubt of a later outage")
	assert.Equal(t, analyze.Info, lists.First(later.Findings, func(f analyze.Finding) bool { return f.ID == "LWG210" }).Severity)
}

// bundle returns a bundle of the copies.
func (r *rowsTrial) bundle() string {
	file := filepath.Join(r.t.TempDir(), "bundle.tar.zst")
	commandOutput(r.t, append([]string{"bundle", "-o", file}, r.paths...)...)
	return file
}

func TestGaleraApplierIsVotedOut(t *testing.T) {
	r := newStoreTrial(t)
	r.sql(0, "SET wsrep_on=0; DELETE FROM shop.stock WHERE id = 3;")
	r.sql(1, "USE shop; BEGIN; UPDATE customers SET balance = 0 WHERE id = 2; UPDATE stock SET quantity = 99 WHERE id = 3; COMMIT;")
	require.NoError(t, r.Nodes[1].WaitMembers(t.Context(), 2))
	acknowledged := r.sql(2, selectStore)

	c := r.stop()
	assert.Equal(t, analyze.LosesNothing, c.Answer.Loses.Kind)
	assert.Empty(t, detailOf(c, "LWG210"))

	r.follow(c.Plans[0])
	assert.Equal(t, acknowledged, r.sql(0, selectStore))
}

func TestGaleraRowsAfterARandomKey(t *testing.T) {
	r := newRowsTrial(t, 3)
	r.sql(0, "ALTER TABLE shop.orders ADD uid CHAR(36) NOT NULL DEFAULT UUID(); ALTER TABLE shop.orders DROP PRIMARY KEY, ADD PRIMARY KEY (uid);")
	rows := r.orders()
	require.NotEqual(t, rows[0], rows[1])
	r.Kill()

	c := r.stop()
	assert.Empty(t, detailOf(c, "LWG015"))
	assert.Contains(t, detailOf(c, "LWG202"), "shop.orders.uid")
	assert.Contains(t, detailOf(readGalera(t, r.bundle()).cluster, "LWG202"), "shop.orders.uid")

	r.follow(c.Plans[0])
	r.sql(0, "UPDATE shop.orders SET amount = amount + 1;")
	rows = r.orders()
	assert.Equal(t, slices.Repeat(rows[:1], 3), rows, "no node is voted out")
}
