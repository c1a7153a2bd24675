//go:build trials

package deaths

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestVerdicts asks for "healthy" and "confirmed" on one cluster whose servers all answer as Synced members. Each part leaves it healthy.
func TestVerdicts(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	site := newDesk(t, "dead-galera trixie", func(h hosts) { h.boot(nil) }, 3)
	site.sql("node1", "CREATE DATABASE shop; USE shop; CREATE TABLE orders (id INT PRIMARY KEY, n INT); INSERT INTO orders SELECT seq, 0 FROM seq_1_to_50")

	for _, part := range []situation{
		{"a join", confirmJoin},
		{"closed to clients", closeToClients},
		{"a repair by the next plan", repairByPlan},
		{"a repair by hand", repairByHand},
	} {
		require.True(t, t.Run(part.name, func(t *testing.T) {
			d := *site
			d.T = t
			part.run(&d)
		}))
	}
}

// verdict collects into a new folder, and returns the page.
func (d *desk) verdict(status int, options string) string {
	d.Helper()
	d.enter("rm -rf now; lastwrite collect " + d.targets + " --out now >/dev/null")
	return d.must(status, "lastwrite analyze now "+options)
}

// planJoin lets a node miss a write, and plans its join.
func (d *desk) planJoin(host string) {
	d.Helper()
	d.run("stop", host)
	d.sql("node1", "UPDATE shop.orders SET n = n + 1 WHERE id = 1")
	d.plan("")
}

func confirmJoin(d *desk) {
	d.planJoin("node3")
	d.must(0, "sh recover.sh --yes")
	assert.Contains(d, d.verdict(0, "--previous incident"), "The recovery is confirmed")

	d.overwriteCaches()
	assert.Contains(d, d.verdict(0, "--previous incident"), "The recovery is confirmed")
}

func closeToClients(d *desk) {
	d.sql("node2", "SET GLOBAL wsrep_reject_queries = ALL")
	assert.Contains(d, d.verdict(1, ""), "node2 rejects queries")

	d.sql("node2", "SET GLOBAL wsrep_reject_queries = NONE; SET GLOBAL read_only = ON")
	d.sql("node3", "SET GLOBAL read_only = ON")
	assert.Contains(d, d.verdict(0, ""), "is healthy")

	d.sql("node1", "SET GLOBAL read_only = ON")
	assert.Contains(d, d.verdict(1, "--previous incident"), "NOT confirmed: no member takes writes")
	d.everywhere("mariadb -e 'SET GLOBAL read_only = OFF'")
}

// joinWithOtherRow ends with a script that has found node2 different.
func (d *desk) joinWithOtherRow() {
	d.Helper()
	d.sql("node2", "SET wsrep_on = 0; UPDATE shop.orders SET n = 7 WHERE id = 20")
	d.planJoin("node2")
	d.must(1, "sh recover.sh --yes")

	assert.Contains(d, d.verdict(1, ""), "LWX027")
	assert.Contains(d, d.verdict(1, "--previous incident"), "NOT confirmed")
	assert.NotContains(d, d.must(1, "lastwrite plan now -o next.sh"), "nothing to recover")
}

func repairByPlan(d *desk) {
	d.joinWithOtherRow()

	d.run("stop", "node2")
	d.plan("")
	d.must(0, "sh recover.sh --yes")
	assert.Equal(d, "0", d.sql("node2", "SELECT n FROM shop.orders WHERE id = 20"))
	assert.Contains(d, d.verdict(0, ""), "is healthy")
	assert.Contains(d, d.verdict(0, "--previous incident"), "The recovery is confirmed")
}

// repairByHand follows the script's advice, but not to its end: a restart by IST repairs nothing, and one after the SST undoes nothing.
func repairByHand(d *desk) {
	d.joinWithOtherRow()
	restart := func(between string) {
		d.asRoot("node2", "systemctl stop mariadb && "+between+" && systemctl start mariadb", 0)
		d.awaitSynced()
	}

	restart("true")
	d.verdict(1, "")

	restart("rm /var/lib/mysql/grastate.dat")
	restart("true")
	assert.Contains(d, d.verdict(0, ""), "is healthy")
}
