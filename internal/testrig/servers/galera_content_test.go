package servers

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

const createShop = `USE shop;
	CREATE TABLE items (id INT PRIMARY KEY, order_id INT, FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE ON UPDATE CASCADE);
	INSERT INTO items SELECT id, id FROM orders;
	CREATE TABLE notes (id INT PRIMARY KEY, item_id INT, FOREIGN KEY (item_id) REFERENCES items (id) ON DELETE SET NULL);
	INSERT INTO notes SELECT id, id FROM orders;
	CREATE TABLE prices (id INT PRIMARY KEY, cents INT) SELECT id, id AS cents FROM orders;
	CREATE TABLE events (what INT);
	CREATE TRIGGER noted AFTER UPDATE ON orders FOR EACH ROW INSERT INTO events VALUES (NEW.id);`

// fallBehind stops the first node once it has all writes, and lets the last one go on.
func (r *rowsTrial) fallBehind(statements string) {
	r.orders()
	require.NoError(r.t, r.Nodes[0].Stop(r.t.Context()))
	r.sql(len(r.Nodes)-1, "USE shop;"+statements)
}

// bundled returns the answer for bundles that are made of each copy alone, as on its host.
func (r *rowsTrial) bundled() analyze.Cluster {
	var bundles []string
	for _, path := range r.paths {
		bundles = append(bundles, filepath.Join(r.t.TempDir(), "bundle.tar.zst"))
		commandOutput(r.t, "bundle", path, "-o", bundles[len(bundles)-1])
	}
	return readGalera(r.t, bundles...).cluster
}

func TestGaleraRowsOfAHealthyNodeThatIsBehind(t *testing.T) {
	r := newRowsTrial(t, 2)
	r.sql(0, createShop+`CREATE TABLE terms (id INT PRIMARY KEY, days INT) WITH SYSTEM VERSIONING;
		INSERT INTO terms SELECT id, id FROM orders; UPDATE terms SET days = 0 WHERE id < 9; DELETE FROM terms WHERE id > 40;
		CREATE SEQUENCE numbers NOCACHE; INSERT INTO events VALUES (NEXTVAL(numbers));`)

	for _, missed := range []string{
		"DO 0;",
		"UPDATE terms SET days = 1; INSERT INTO events VALUES (NEXTVAL(numbers));",
		"DELETE FROM orders WHERE id < 5; UPDATE orders SET id = id + 100 WHERE id BETWEEN 5 AND 9;",
		"SET wsrep_trx_fragment_size = 1; BEGIN; UPDATE prices SET cents = 0; UPDATE orders SET amount = 1; COMMIT; BEGIN; DELETE FROM prices; ROLLBACK;",
		"TRUNCATE events; ALTER TABLE prices ADD tax INT DEFAULT 7; CREATE TABLE copy SELECT * FROM orders; UPDATE orders SET amount = 2;",
		"RENAME TABLE copy TO swap, events TO copy, swap TO events; SET binlog_row_image = MINIMAL; UPDATE prices SET cents = 3;",
	} {
		r.fallBehind(missed)
		for _, c := range []analyze.Cluster{r.stop(), r.bundled()} {
			assert.Equal(t, "nothing is lost", c.Answer.Loses.Text, missed)
			assert.Equal(t, analyze.FateKept, c.Plans[0].FateOf("node1"), missed)
		}
		require.NoError(t, r.StartFrom(t.Context(), r.Nodes[1]))
	}
}

func TestGaleraOwnRowsOfANodeThatIsBehind(t *testing.T) {
	r := newRowsTrial(t, 3)
	r.sql(0, createShop+"SET wsrep_on = 0; UPDATE prices SET cents = 0 WHERE id = 7; INSERT INTO orders VALUES (999, 1);")
	r.fallBehind("DELETE FROM orders WHERE id = 1;")
	r.sql(1, "SELECT 1;")
	require.NoError(t, r.Nodes[1].Stop(t.Context()))
	r.sql(2, "UPDATE shop.orders SET amount = 0;")

	c := r.stop()
	require.False(t, c.Verdict.Decided)
	assert.Contains(t, detailOf(c, "LWG015"), "shop.orders and shop.prices")
	assert.Contains(t, detailOf(r.bundled(), "LWG015"), "in shop.prices.", "a bundle has no row images for the other table")

	require.NoError(t, r.StartFrom(t.Context(), r.Nodes[2]))
	control := r.orders()
	require.NotEqual(t, control[2], control[0], "an IST leaves the difference")

	plan := c.Plans[slices.IndexFunc(c.Plans, func(p analyze.Plan) bool { return p.Base == "node3" })]
	assert.Equal(t, analyze.FateKept, plan.FateOf("node2"), "it is only behind")
	r.follow(plan)
	assert.Equal(t, slices.Repeat(control[2:], 3), r.orders())
}

func TestGaleraAddedColumnOfANodeThatIsBehind(t *testing.T) {
	r := newRowsTrial(t, 2)
	r.sql(0, createShop+addTimestamp+"ALTER TABLE prices ADD token CHAR(36) DEFAULT UUID();")
	r.fallBehind("UPDATE orders SET amount = 0 WHERE id < 9; INSERT INTO orders (id) VALUES (51);")

	c := r.stop()
	assert.True(t, c.Verdict.Decided)
	assert.Contains(t, detailOf(c, "LWG202"), "shop.orders.seen and shop.prices.token")
}

// extract runs that command on the copies, and returns its screen and its manifest.
func (r *rowsTrial) extract(out string, flags ...string) (string, handback.Summary) {
	screen := commandOutput(r.t, slices.Concat([]string{"extract", "--out", out}, r.paths, flags)...)
	manifest, err := os.ReadFile(filepath.Join(out, "MANIFEST.json"))
	require.NoError(r.t, err)

	var s handback.Summary
	require.NoError(r.t, json.Unmarshal(manifest, &s))
	return string(screen), s
}

// replay loads a replay.sql on the first node, and returns what the client prints.
func (r *rowsTrial) replay(out string) string {
	sql, err := os.Open(filepath.Join(out, "replay.sql"))
	require.NoError(r.t, err)
	defer sql.Close()

	words := r.Nodes[0].Client()
	client := exec.CommandContext(r.t.Context(), words[0], words[1:]...)
	client.Stdin = sql
	printed, _ := client.CombinedOutput() // the callers test the message and the rows
	return string(printed)
}

func insertOrders(first, last int) (statements string) {
	for id := first; id <= last; id++ {
		statements += fmt.Sprintf("INSERT INTO shop.orders VALUES (%d, 0);", id)
	}
	return statements
}

func TestGaleraExtractAfterHistoriesMetAgain(t *testing.T) {
	r := newRowsTrial(t, 2)
	ctx, stray := t.Context(), r.Nodes[1]
	r.orders()
	require.NoError(t, stray.Stop(ctx))
	require.NoError(t, stray.Shell(ctx, "sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' "+filepath.Join(stray.Dir, "grastate.dat")))
	require.NoError(t, stray.Bootstrap(ctx, "--wsrep-cluster-name=apart"))
	r.sql(1, insertOrders(101, 105))
	require.NoError(t, stray.Stop(ctx))

	r.sql(0, insertOrders(201, 230))
	require.NoError(t, stray.Join(ctx))
	r.sql(1, insertOrders(301, 303))
	r.orders()
	r.stop()

	out := filepath.Join(t.TempDir(), "lost")
	_, s := r.extract(out, "--node", "node2", "--not-in", "node1")
	assert.EqualValues(t, 5, s.Transactions)
	assert.EqualValues(t, 5, s.Replayable)
	assert.Greater(t, s.Shared, int64(20))

	require.NoError(t, r.Nodes[0].Shell(ctx, "sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' "+filepath.Join(r.Nodes[0].Dir, "grastate.dat")))
	require.NoError(t, r.Nodes[0].Bootstrap(ctx))
	assert.Empty(t, r.replay(out))
	assert.Equal(t, "88", strings.TrimSpace(r.sql(0, "SELECT COUNT(*) FROM shop.orders;")))
}

func TestGaleraReplayIsFinishedAfterChangedRows(t *testing.T) {
	r := newRowsTrial(t, 2)
	r.sql(0, createShop)
	r.fallBehind(`UPDATE prices SET cents = 100 WHERE id = 1;
		INSERT INTO orders VALUES (60, 600);
		UPDATE prices SET cents = 200 WHERE id = 2;
		UPDATE prices SET cents = 300 WHERE id = 3;
		INSERT INTO items VALUES (60, 60);
		UPDATE prices SET cents = 400 WHERE id = 4;`)
	r.stop()

	require.NoError(t, r.Nodes[0].Shell(t.Context(), "sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' "+filepath.Join(r.Nodes[0].Dir, "grastate.dat")))
	require.NoError(t, r.Nodes[0].Bootstrap(t.Context()))
	r.sql(0, "INSERT INTO shop.orders VALUES (60, 7); UPDATE shop.prices SET cents = 7 WHERE id = 3;")

	out := filepath.Join(t.TempDir(), "lost")
	screen, _ := r.extract(out, "--node", "node2", "--not-in", "node1")
	for range 2 {
		stop := regexp.MustCompile(`seqno (\d+)`).FindStringSubmatch(r.replay(out))
		require.NotNil(t, stop)

		printed := regexp.MustCompile(`(?m)^lastwrite (extract .*)$`).FindStringSubmatch(screen)
		require.NotNil(t, printed, screen)
		words := strings.Fields(strings.Replace(printed[1], "SEQNO", stop[1], 1))
		screen, out = string(commandOutput(t, words...)), words[len(words)-1]
	}

	assert.Contains(t, r.replay(out), "summary.txt lists", "it reaches its end, and says that it is incomplete")
	assert.Equal(t, "100,200,7,400", strings.TrimSpace(r.sql(0, "SELECT GROUP_CONCAT(cents ORDER BY id) FROM shop.prices WHERE id < 5;")))
	assert.Empty(t, r.sql(0, "SELECT * FROM shop.items WHERE id = 60;"), "that order is now another one")
}

func TestGaleraDamagedPageInEveryCommand(t *testing.T) {
	r := newRowsTrial(t, 2)
	r.orders()
	r.stop()

	table := filepath.Join(r.originals["node2"], "shop", "orders.ibd")
	content, err := os.ReadFile(table)
	require.NoError(t, err)
	content[3<<14+200] ^= 1
	require.NoError(t, os.WriteFile(table, content, 0o600))

	c := readGalera(t, r.paths...).cluster
	for _, c := range []analyze.Cluster{c, r.bundled()} {
		assert.Contains(t, detailOf(c, "LWG049"), "shop/orders.ibd")
		assert.Equal(t, "node1", c.Plans[0].Base)
	}

	out := filepath.Join(t.TempDir(), "out")
	status, stdout, _ := cli.Run(t, slices.Concat([]string{"repair", "--choose", "node2", "--out", out}, r.paths)...)
	assert.Equal(t, 1, status)
	assert.Contains(t, string(stdout), "NOT every database is intact")

	status, stdout, _ = cli.Run(t, "verify", out, "--manifest", filepath.Join(out, "MANIFEST.txt"))
	assert.Equal(t, 1, status)
	assert.Contains(t, string(stdout), "orders.ibd")

	r.follow(c.Plans[0])
	assert.Len(t, strings.Split(strings.TrimSpace(r.orders()[1]), "\n"), 50)
}
