//go:build trials

package deaths

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// TestAcceptedLossInLocalTime lets an SST erase writes on hosts in Tokyo, whose error logs name no zone. The record of the
// script that announces it settles that loss, and not the next one.
func TestAcceptedLossInLocalTime(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	d := newDesk(t, "dead-galera trixie", func(h hosts) { h.run("up", "2") }, 2)
	defer d.logJournalsOnFailure()
	if program, _, _ := strings.Cut(*releasedPrograms, ","); program != "" {
		d.install(program, "released")
	}
	d.everywhere("ln -sf /usr/share/zoneinfo/Asia/Tokyo /etc/localtime && date +%z | grep -x +0900")
	d.asRoot("node1", "mariadb -e 'CREATE DATABASE marks; CREATE TABLE marks.t (id SERIAL PRIMARY KEY)'", 0)

	d.overwriteSecondNode()
	require.Contains(d, d.collectAndRead("first", "", 1), "an SST has")
	d.plan("")
	d.must(0, "yes yes | sh recover.sh")
	_, record := d.on("node2", "cat /var/lib/lastwrite/*/*/record")
	d.Log(record)
	assert.Regexp(d, `loss-key (overwrite|erasure) `, record)

	d.collectAndRead("serving", "", 0)
	d.stopInOrder("node2", "node1")
	page := d.collectAndRead("settled", "", 0)
	assert.Contains(d, page, "Nothing is lost.")
	d.plan("")
	d.must(0, "yes yes | sh recover.sh")

	d.overwriteSecondNode()
	assert.Contains(d, d.collectAndRead("second", "", 1), "an SST has")
}

func (d *desk) stopInOrder(machines ...string) {
	for _, host := range machines {
		d.asRoot(host, "systemctl stop mariadb", 0)
	}
}

// overwriteSecondNode bootstraps node1 although node2 has later writes, lets node2 join by an SST, and stops both.
func (d *desk) overwriteSecondNode() {
	insert := func(host string, count int) {
		d.asRoot(host, recovery.Line("mariadb -e %s", strings.Repeat("INSERT INTO marks.t VALUES ();", count)), 0)
	}

	d.stopInOrder("node1")
	insert("node2", 30)
	d.stopInOrder("node2")

	d.asRoot("node1", "sed -i 's/^safe_to_bootstrap: 0/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster", 0)
	insert("node1", 3)
	d.asRoot("node2", "for try in 1 2 3; do systemctl reset-failed mariadb; systemctl start mariadb && break; done; true", 0)
	d.stopInOrder("node2", "node1")
}
