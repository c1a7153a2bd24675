//go:build trials

package deaths

import (
	"time"

	"github.com/stretchr/testify/assert"
)

// servesUnheld holds on a node that accepts writes, and would start at a boot.
const servesUnheld = `mariadb -e "SHOW STATUS LIKE 'wsrep_ready'" | grep ON && ! systemctl cat mariadb | grep lastwrite-hold`

func joinerHasWrongOption(d *desk) {
	const file = "/etc/mysql/mariadb.conf.d/99-typo.cnf"
	d.under(6*time.Second, func() { d.run("stop", "node3"); d.run("kill") })
	d.wake(d.machines...)
	d.plan("")
	d.asRoot("node3", `printf '[mysqld]\n`+lateOption+` = 9\n' >`+file, 0)

	d.must(4, "yes yes | sh recover.sh")
	d.asRoot("node1", servesUnheld, 0)
	d.asRoot("node2", servesUnheld, 0)

	// The abort has erased its position, so only a new plan may start it.
	d.asRoot("node3", "rm "+file, 0)
	d.must(4, "sh recover.sh --yes")
	d.plan("")
	d.must(0, "sh recover.sh --yes")
}

// joinerFailedEarlier has a cause that a step removes, so the script must not ask for that.
func joinerFailedEarlier(d *desk) {
	const file = "/etc/mysql/mariadb.conf.d/99-typo.cnf"
	d.asRoot("node3", `printf '[mysqld]\nmax_conections = 9\n' >`+file+"; systemctl restart mariadb", 1)
	d.under(3*time.Second, func() { d.run("kill", "node1", "node2") })
	d.wake("node1", "node2")
	d.plan("")

	assert.Contains(d, d.must(0, "sh recover.sh --yes"), "only if the start fails again")
	d.asRoot("node3", "rm "+file, 0)
}

// jointMemberFails breaks the unit of the plan's base after the analysis. The other members then hang in their starts.
func jointMemberFails(d *desk) {
	d.run("load", "2")
	d.run("kill")
	d.wake(d.machines...)
	defer d.configureUnit("[Service]\nExecStartPre=/bin/sh -c 'if [ -e /srv/broken ]; then sleep 5; false; fi'")()
	d.plan("--plan restore-primary-component")

	d.asRoot("node1", "touch /srv/broken", 0)
	d.must(1, "yes | sh recover.sh")
	d.asRoot("node2", servesUnheld, 0)
	d.asRoot("node3", servesUnheld, 0)

	d.asRoot("node1", "rm /srv/broken", 0)
	d.must(0, "sh recover.sh --yes")
}

// daemonExitsOnce kills the first daemon that the script starts on a host.
func daemonExitsOnce(d *desk) {
	d.dieUnderLoad(0)
	d.plan("")
	d.asRoot("server2", `systemd-run sh -c 'until pgrep -f "incusd wait[r]eady" && systemctl kill --kill-who=main -s KILL incus; do sleep 0.02; done'`, 0)
	assert.Contains(d, d.must(0, "sh recover.sh --yes"), "members online: 3")
}

func joinerHasNoRoom(d *desk) {
	d.under(6*time.Second, func() { d.run("stop", "node3"); d.run("kill") })
	d.wake(d.machines...)
	unmount := d.mountDataDirectory("node3")
	d.asRoot("node3", `cd /var/lib/mysql && truncate -s 1M ibdata1 && mount -o remount,size=$(($(du -sm . | cut -f 1) + 67))m .`, 0)
	d.plan("")

	assert.Contains(d, d.must(1, "sh recover.sh --yes"), "--in-place node3")
	d.asRoot("node1", servesUnheld, 0)
	d.asRoot("node2", servesUnheld, 0)

	d.must(0, "sh recover.sh --yes --in-place node3")
	unmount()
}

// survivorIsTakenForDown plans from copies, which do not show that a server still runs.
func survivorIsTakenForDown(d *desk) {
	d.under(6*time.Second, func() { d.run("kill", "node2", "node3") })
	d.wake("node2", "node3")
	d.asRoot("node1", retried(`mariadb -e "SHOW STATUS LIKE 'wsrep_cluster_status'" | grep non-Primary`)+"; ip neighbour flush all", 0)
	server := d.asRoot("node1", "pgrep -x mariadbd", 0)

	d.enter("rm -f recover.sh; for host in node1 node2 node3; do ssh $host sudo tar -C /var/lib/mysql -cS . >$host.tar; done")
	d.must(0, "lastwrite plan node?.tar --ssh node1=node1 --ssh node2=node2 --ssh node3=node3 -o recover.sh && rm node?.tar")
	assert.Contains(d, d.must(4, "sh recover.sh --yes"), "Leave it running")

	d.plan("")
	d.must(0, "sh recover.sh --yes")
	assert.Equal(d, server, d.asRoot("node1", "pgrep -x mariadbd", 0))
}
