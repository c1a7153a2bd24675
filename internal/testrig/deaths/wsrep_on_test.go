//go:build trials

package deaths

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

const (
	clusterOptions = "/etc/mysql/mariadb.conf.d/70-real.cnf"
	showUUID       = `mariadb -NBe "SHOW STATUS LIKE 'wsrep_cluster_state_uuid'" | cut -f 2`
	sumOfWrites    = `mariadb -NBe 'SET wsrep_sync_wait = 1; SELECT COUNT(*), SUM(CRC32(CONCAT(id, payload))) FROM real_load.writes'`
	zeroUUID       = "00000000-0000-0000-0000-000000000000"
)

// TestUnrecognizedWsrepOn cuts the power of clusters whose unit recovers no position, because its script does not know their
// spelling of wsrep_on. The nodes must come back with equal rows, under their cluster UUID.
func TestUnrecognizedWsrepOn(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	for _, option := range []string{"wsrep_on=True", "loose-wsrep-on=ON"} {
		t.Run(option, func(t *testing.T) {
			d := newSiteWithWsrepOn(t, option)
			defer d.logJournalsOnFailure()
			uuid := d.run("on", "node1", showUUID)
			assert.Contains(d, d.collectAndRead("before", "", 1), "LWG208")

			d.Log("a bootstrap")
			d.dieUnderLoad(0)
			d.plan("--plan continue-from-$(lastwrite analyze -o json incident | sed -n 's/.*\"recommended\": \"\\(.*\\)\".*/\\1/p')")
			d.enter("sh recover.sh --yes")
			d.assertOneHistory(uuid)
			d.assertAllWrites()

			d.Log("a joint start of nodes that are far apart")
			d.everywhere(recovery.Line("sed -i %s "+clusterOptions, "s/^wsrep_on=ON$/"+option+"/")) // the first plan has corrected it
			d.dieWithOneDurableNode()
			d.plan("")
			d.enter("lastwrite analyze incident")
			status, _ := d.enter("sh recover.sh --yes")
			assert.Zero(d, status)
			d.assertOneHistory(uuid)

			d.Log("the advice of the finding")
			d.everywhere(recovery.Line("sed -i %s "+clusterOptions, "s/^"+option+"$/wsrep_on=ON/"))
			assert.NotContains(d, d.collectAndRead("after", "", 0), "LWG208")
		})
	}
}

// TestWaitingWithoutPosition starts two crashed nodes by hand. They may keep waiting for the third only if they have their positions.
func TestWaitingWithoutPosition(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	for option, mayWait := range map[string]bool{"wsrep_on=ON": true, "wsrep_on=True": false} {
		t.Run(option, func(t *testing.T) {
			d := newSiteWithWsrepOn(t, option)
			defer d.logJournalsOnFailure()
			uuid := d.run("on", "node1", showUUID)

			d.dieUnderLoad(0)
			for _, host := range d.machines[:2] {
				d.asRoot(host, "systemctl start --no-block mariadb && "+retried("ss -ltn | grep -q :4567"), 0)
			}
			d.plan("")
			_, page := d.enter("lastwrite analyze incident")
			assert.Equal(d, mayWait, strings.Contains(strings.Join(strings.Fields(page), " "), "restore the cluster"))

			status, _ := d.enter("sh recover.sh --yes")
			assert.Zero(d, status)
			d.assertOneHistory(uuid)
		})
	}
}

// TestBaseAfterZeroUUID lets nodes with different rows start by themselves. Each kind of evidence must lead to node3, which has the most.
func TestBaseAfterZeroUUID(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	situations := []struct {
		name, flags string
		beforeStart func(*desk)
	}{
		{"previous", " --previous incident", func(d *desk) { d.must(0, "lastwrite collect "+d.targets+" --out incident") }},
		{"record", "", abandonScript},
		{"logs", "", func(d *desk) {
			for _, host := range d.machines[:2] {
				d.asRoot(host, "echo innodb_flush_log_at_trx_commit=0 >>"+clusterOptions, 0)
			}
		}},
	}
	for _, s := range situations {
		t.Run(s.name, func(t *testing.T) {
			d := newSiteWithWsrepOn(t, "wsrep_on=True")
			defer d.logJournalsOnFailure()
			d.dieWithOneDurableNode()
			s.beforeStart(d)

			d.everywhere("systemctl start --no-block mariadb")
			d.everywhere(retried(showUUID + " | grep -q " + zeroUUID))
			most := d.run("on", "node3", sumOfWrites)
			require.NotEqual(d, most, d.run("on", "node1", sumOfWrites), "node1 has lost nothing")

			d.enter("lastwrite collect " + d.targets + " --out zero >/dev/null")
			_, page := d.enter("lastwrite analyze zero" + s.flags)
			d.must(0, regexp.MustCompile(`(?m)^lastwrite plan .*`).FindString(page))

			// The script finds the different rows, and asks before it gives up those of the other nodes.
			status, _ := d.enter("yes yes | sh recover.sh")
			assert.Zero(d, status)
			for _, host := range d.machines {
				assert.Equal(d, most, d.run("on", host, sumOfWrites), host)
			}
		})
	}
}

// abandonScript runs a script that cannot recover any seqno, and releases the services.
func abandonScript(d *desk) {
	const wrapper = "/usr/local/sbin/mariadbd"
	d.plan("")
	d.everywhere("printf '#!/bin/sh\\nexit 1\\n' >" + wrapper + " && chmod 755 " + wrapper)
	status, _ := d.enter("sh recover.sh --yes")
	require.NotZero(d, status)

	d.everywhere("rm " + wrapper)
	d.must(0, "sh recover.sh release && rm recover.sh")
}

func newSiteWithWsrepOn(t *testing.T, option string) *desk {
	d := newDesk(t, "dead-galera trixie", func(h hosts) { h.boot(nil) }, 3)
	d.everywhere(recovery.Line("sed -i %s "+clusterOptions, "s/^wsrep_on = ON$/"+option+"/"))
	return d
}

// dieWithOneDurableNode cuts the power while only node3 flushes each commit.
func (d *desk) dieWithOneDurableNode() {
	for _, host := range d.machines[:2] {
		d.asRoot(host, "mariadb -e 'SET GLOBAL innodb_flush_log_at_trx_commit = 0'", 0)
	}
	d.dieUnderLoad(0)
}

// assertOneHistory checks that all nodes have a cluster UUID, and the same rows.
func (d *desk) assertOneHistory(uuid string) {
	var sums []string
	for _, host := range d.machines {
		assert.Equal(d, uuid, d.run("on", host, showUUID), host)
		sums = append(sums, d.run("on", host, sumOfWrites))
	}
	d.Logf("rows and their sum: %q", sums)
	assert.Len(d, slices.Compact(sums), 1, "the rows differ")
}
