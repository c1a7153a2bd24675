//go:build trials

package deaths

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestConfirmations recovers one cluster by script and by hand, lets the clients overwrite its gcaches, and asks for the confirmation.
// The operator's login shells are tcsh on node2 and fish on node3.
func TestConfirmations(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	site := newDesk(t, "dead-galera trixie", func(h hosts) { h.addSSH("tcsh", "fish"); h.boot(nil) }, 3)
	site.sql("node1", "CREATE DATABASE shop; USE shop; CREATE TABLE orders (id INT PRIMARY KEY, n INT); INSERT INTO orders SELECT seq, 0 FROM seq_1_to_50")
	site.asRoot("node2", "chsh -s /usr/bin/tcsh ops", 0)
	site.asRoot("node3", "chsh -s /usr/bin/fish ops", 0)

	for _, part := range []situation{
		{"a bootstrap by script", confirmScriptedBootstrap},
		{"a join by hand", confirmTypedJoin},
		{"a comparison without a plan", compareWithoutPlan},
		{"two survivors without a quorum", promoteOneOfTwoSurvivors},
	} {
		require.True(t, t.Run(part.name, func(t *testing.T) {
			d := *site
			d.T = t
			part.run(&d)
		}))
	}
}

// overwriteCaches pushes all earlier write sets out of every gcache. Each update has two images of its row.
func (d *desk) overwriteCaches() {
	d.sql("node1", "CREATE TABLE shop.pictures (id INT PRIMARY KEY, b LONGBLOB); INSERT INTO shop.pictures VALUES (1, '');"+
		strings.Repeat("UPDATE shop.pictures SET b = REPEAT(UUID(), 100000);", 25)+"DROP TABLE shop.pictures")
}

func confirmScriptedBootstrap(d *desk) {
	d.run("stop", "node3")
	d.sql("node1", "UPDATE shop.orders SET n = n + 1 WHERE id = 1")
	d.run("stop", "node2")
	d.run("stop", "node1")
	d.plan("")
	d.must(0, "sh recover.sh --yes")

	d.overwriteCaches()
	assert.Contains(d, d.verdict(0, "--previous incident"), "The recovery is confirmed")
}

// confirmTypedJoin lets node3 join at a seqno that was written by hand, which proves nothing about its rows.
func confirmTypedJoin(d *desk) {
	d.asRoot("node3", "systemctl stop mariadb && sed -i 's/^seqno:.*/seqno: -1/' /var/lib/mysql/grastate.dat", 0)
	d.sql("node1", "UPDATE shop.orders SET n = n + 1 WHERE id = 2")
	d.enter("rm -rf incident; lastwrite collect " + d.targets + " --out incident >/dev/null")
	d.typeSteps("incident")
	d.awaitSynced()
	d.overwriteCaches()

	page := d.verdict(0, "--previous incident")
	require.Contains(d, page, "its data was not compared")
	printed := regexp.MustCompile(`(?m)^lastwrite plan .*--compare.*`).FindString(page)
	assert.Contains(d, lastLine(d.must(0, printed)), "Rows compared on node1, node2, node3: equal in")
	assert.Contains(d, d.verdict(0, "--previous incident"), "The recovery is confirmed")

	d.asRoot("node3", "systemctl restart mariadb", 0)
	d.awaitSynced()
	assert.NotContains(d, d.verdict(0, "--previous incident"), "The recovery is confirmed", "the comparison is older than this start")
}

func compareWithoutPlan(d *desk) {
	const update = "SET wsrep_on = 0; UPDATE shop.orders SET n = n + %s WHERE id = 30"
	d.sql("node2", strings.Replace(update, "%s", "7", 1))
	assert.Contains(d, d.verdict(0, ""), "is healthy")

	d.must(0, "lastwrite plan now --compare -o healthy.sh")
	assert.Contains(d, d.must(3, "sh healthy.sh cleanup"), "only compares rows")
	assert.Contains(d, d.must(1, "sh healthy.sh"), "shop.orders: node1, node3 against node2")
	assert.Contains(d, d.verdict(1, ""), "LWX027")

	d.sql("node2", strings.Replace(update, "%s", "-7", 1))
	d.must(0, "sh healthy.sh")
	assert.Contains(d, d.verdict(0, ""), "is healthy")
}

// promoteOneOfTwoSurvivors gives node3 the weight of a majority, and switches it off for good.
func promoteOneOfTwoSurvivors(d *desk) {
	d.sql("node3", "SET GLOBAL wsrep_provider_pc_weight = 3")
	d.sql("node1", "UPDATE shop.orders SET n = 99 WHERE id = 3")
	d.run("kill", "node3")
	for _, host := range []string{"node1", "node2"} {
		d.asRoot(host, retried(`mariadb -e "SHOW STATUS LIKE 'wsrep_cluster_status'" | grep non-Primary`), 0)
	}

	d.machines, d.targets = d.machines[:2], "--ssh node1,node2"
	d.plan("--lost node3")
	out := d.must(0, "sh recover.sh --yes")
	assert.Contains(d, out, "pc.bootstrap")
	assert.NotContains(d, out, "Another recovery script")

	d.sql("node2", "UPDATE shop.orders SET n = n + 1 WHERE id = 3")
	assert.Equal(d, "100", d.sql("node1", "SET wsrep_sync_wait = 1; SELECT n FROM shop.orders WHERE id = 3"))
	assert.Contains(d, d.verdict(0, "--previous incident --lost node3"), "The recovery is confirmed")
}
