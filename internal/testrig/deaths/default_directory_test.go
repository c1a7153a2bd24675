//go:build trials

package deaths

import (
	"testing"
	"time"
)

// useNewDefault imitates a package with /var/lib/mariadb built in: no option file and no unit names it. The old directory stays.
const useNewDefault = `systemctl stop mariadb && cp -a /var/lib/mysql /var/lib/mariadb &&
mkdir /usr/real && mv /usr/sbin/mariadbd /usr/real && sed -i 's,DATADIR=/var/lib/mysql,DATADIR=/var/lib/mariadb,' /usr/bin/mariadbd-safe &&
printf '%s\n' '#!/bin/sh' 'case $* in *--datadir*) ;; *) set -- "$@" --datadir=/var/lib/mariadb ;; esac' 'exec /usr/real/mariadbd "$@"' \
	>/usr/sbin/mariadbd && chmod 755 /usr/sbin/mariadbd && systemctl start mariadb`

// TestBuiltInDataDirectory recovers and restores a cluster in which node2 and node3 have that default. node1 is the control.
func TestBuiltInDataDirectory(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	d := newDesk(t, "dead-galera trixie", func(h hosts) { h.boot(nil) }, 3)
	defer d.logJournalsOnFailure()
	d.run("on", "node2", useNewDefault+" && rm -r /var/lib/mysql")
	d.run("on", "node3", useNewDefault)

	d.under(4*time.Second, func() { d.run("kill") })
	d.wake(d.machines...)
	d.enter("lastwrite collect --ssh node1,node2,node3 --out incident")
	d.must(0, "lastwrite plan incident -o recover.sh")
	d.must(0, "yes '' | sh recover.sh")
	d.assertAllWrites()

	// node2 is asked for its directory. node3 is down, so only its program can tell.
	d.run("on", "node1", `mariadb-backup --backup --galera-info --user=root --target-dir=/backup 2>/dev/null && chown -R ops /backup &&
		mariadb -e 'DELETE FROM real_load.writes'`)
	d.run("on", "node3", "systemctl stop mariadb")
	d.must(0, "lastwrite plan /backup --ssh node2,node1,node3 -o restore.sh")
	d.must(0, "sh restore.sh --yes")
	d.assertAllWrites()

	d.run("on", "node1", "[ -d /var/lib/mysql.before-recovery ] && [ ! -e /var/lib/mariadb ]")
	for _, name := range d.machines[1:] {
		d.run("on", name, "[ -d /var/lib/mariadb.before-recovery ] && [ ! -e /var/lib/mysql.before-recovery ]")
	}
}
