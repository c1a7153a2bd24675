//go:build trials

package deaths

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// misledServer runs the real server on an old copy, whatever directory the step names.
const misledServer = `#!/bin/sh
touch /run/misled
exec /usr/sbin/mariadbd "$@" --datadir=/srv/old
`

// TestLowPositions lets the recovery return the seqno of an old directory, on each node in turn.
func TestLowPositions(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	d := newDesk(t, "dead-galera trixie", func(h hosts) { h.boot(nil) }, 3)
	defer d.logJournalsOnFailure()
	d.run("load", "2")
	d.everywhere("systemctl stop mariadb && cp -a " + dataDir + " /srv/old && systemctl start mariadb")

	for _, isRedHat := range []bool{false, true} {
		if isRedHat {
			d.useRedHatUnit()
		}

		d.dieUnderLoad(0)
		d.recoverWithMisledServers("restore-primary-component")

		d.under(6*time.Second, func() { d.run("kill", "node2", "node3"); time.Sleep(time.Second); d.run("kill") })
		d.wake(d.machines...)
		d.recoverWithMisledServers("$(lastwrite analyze -o json incident | grep -o 'continue-from-node.' | sed q)")
	}
}

// recoverWithMisledServers runs a plan until it succeeds. After each refusal it corrects the hosts that have caused it, and analyzes again.
func (d *desk) recoverWithMisledServers(plan string) {
	const wrapper = "/usr/local/sbin/mariadbd"
	d.plan("--plan " + plan)
	d.everywhere(recovery.Line("printf %%s %s >%s && chmod 755 %s", misledServer, wrapper, wrapper))

	for misled := slices.Clone(d.machines); len(misled) > 0; {
		assert.Contains(d, d.must(4, "sh recover.sh --yes"), "STOP: the position does not fit")

		before := len(misled)
		misled = slices.DeleteFunc(misled, func(host string) bool {
			d.asRoot(host, "! pgrep -x mariadbd && grep 'seqno: *-1' "+dataDir+"/grastate.dat", 0)
			status, _ := d.on(host, "rm /run/misled && rm "+wrapper)
			return status == 0
		})
		require.Less(d, len(misled), before)
		d.plan("--plan " + plan)
	}

	d.must(0, "sh recover.sh --yes")
	d.assertAllWrites()
}

// TestContainerOptionsAndSurvivor recovers containers whose options have separate values, spaces and a host name.
// Then the last of them returns under a new UUID, which is no loss.
func TestContainerOptionsAndSurvivor(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	d := newDesk(t, "dead-containers trixie docker", func(h hosts) { h.boot(nil) }, 3)
	composeOutages()[0].cause(d)
	d.must(0, `set -e; cd ~/shop
		sed -i -E "s/--wsrep-node-name=(db.)/--server-id 2 --bind-address \1 --innodb-buffer-pool-size 64M --init-connect 'DO 1' &/" compose.yaml
		docker compose down
		docker compose create`)
	d.recoverFrom(collectedOutage{script: "--datadir=", serversRun: true}, "incident")

	d.under(10*time.Second, func() {
		d.must(0, "docker stop -t 60 shop-db1-1 && docker stop -t 60 shop-db3-1 && sleep 2")
		d.run("crash", "db2")
	})
	for i, containers := range []string{"shop-db2-1", "shop-db1-1 shop-db3-1"} {
		for name := range strings.FieldsSeq(containers) {
			d.must(0, "export since=$(date +%s); docker start "+name+"; "+retried("docker logs --since $since "+name+" 2>&1 | grep -q 'joined -> synced'"))
		}

		d.enter("rm -rf now; lastwrite collect --docker --out now")
		_, report := d.enter("lastwrite analyze now -o json | grep -E -e '\"decided\"|restore a backup|LWX012|LWX021|\"earlier\"'")
		assert.Contains(t, report, `"decided": true`)
		assert.NotRegexp(t, `restore a backup|LWX021|"earlier": "\w`, report)
		assert.Equal(t, i > 0, strings.Contains(report, "LWX012"), "the cluster has a new UUID")
	}

	counts := writesThere.FindAllStringSubmatch(d.run("report"), -1)
	require.Len(t, counts, 3)
	for _, m := range counts {
		assert.Equal(t, m[2], m[1], m[0])
	}
}
