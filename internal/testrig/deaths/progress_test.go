//go:build trials

package deaths

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

func newProgressDesk(t *testing.T) *desk {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	d := newDesk(t, "dead-galera trixie", func(h hosts) { h.boot(nil) }, 3)
	d.sql("node1", "CREATE DATABASE shop; USE shop; CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, note TEXT); "+
		"CREATE TABLE items (id INT PRIMARY KEY, n INT); INSERT INTO items SELECT seq, seq FROM seq_1_to_20000")

	// An upload would take longer than the collection.
	d.enter(`for host in node2 node3; do ssh $host 'sudo install -m 755 /dev/stdin /usr/local/bin/lastwrite' </usr/local/bin/lastwrite; done`)
	return d
}

// background runs a line on a host until the returned function is called.
func (d *desk) background(host, unit, line string) (stop func()) {
	d.asRoot(host, recovery.Line("systemd-run --quiet --collect --unit %s sh -c %s", unit, line), 0)
	return func() { d.asRoot(host, "systemctl stop "+unit, 0, 5) }
}

// writeOn lets a client insert rows as fast as it can. Their text must not appear in any output.
func (d *desk) writeOn(hosts ...string) (stop func()) {
	stops := make([]func(), len(hosts))
	for i, host := range hosts {
		stops[i] = d.background(host, "writer", `while :; do yes "INSERT INTO shop.orders (note) VALUES ('private-note'); DO SLEEP(0.01);" | mariadb; sleep 1; done`)
	}
	return func() {
		for _, stop := range stops {
			stop()
		}
	}
}

// page collects, and returns the output in one line. It also searches the bundles for the text of statements.
func (d *desk) page(status int) string {
	d.Helper()
	out := d.must(status, "rm -rf now; lastwrite collect "+d.targets+" --out now")
	bundles := d.must(0, "for file in now/*.tar.zst; do lastwrite analyze -o json --redact none $file; done | grep -ci 'private.note'; true")
	assert.Equal(d, "0", lastLine(bundles))
	return strings.Join(strings.Fields(out), " ")
}

func (d *desk) awaitSynced() {
	d.everywhere(retried(`mariadb -NBe "SET wsrep_sync_wait = 15; SHOW STATUS LIKE 'wsrep_local_state_comment'" | grep -w Synced`))
}

// TestProgress holds the commits of a running cluster in several ways. The first parts leave it healthy, and the last ones each build on the one before.
func TestProgress(t *testing.T) {
	site := newProgressDesk(t)
	for _, part := range []situation{
		{"a long schema change", holdBySchemaChange},
		{"a global read lock", holdByLock},
		{"a node returns during the collection", returnDuringCollection},
		{"two sides take writes", writeOnTwoSides},
		{"an arbitrator on a former data host", replaceByArbitrator},
		{"a stopped replica", replaceByReplica},
	} {
		t.Run(part.name, func(t *testing.T) {
			d := *site
			d.T = t
			part.run(&d)
		})
	}
}

func holdBySchemaChange(d *desk) {
	// The size of the table, and the check of each row, let the statement outlast two collections.
	const rows, slowCheck = "3000", "LENGTH(SHA2(REPEAT(id, 700000), 512)) > 0"
	d.sql("node1", "USE shop; CREATE TABLE big (id INT PRIMARY KEY); INSERT INTO big SELECT seq FROM seq_1_to_"+rows)
	defer d.background("node2", "alter", recovery.Line("mariadb -e %s",
		"ALTER TABLE shop.big COMMENT 'private-note', ADD CHECK ("+slowCheck+"), ALGORITHM = COPY"))()
	time.Sleep(3 * time.Second)

	assert.Contains(d, d.page(1), "node1, node2 and node3 cannot commit because a schema change (ALTER TABLE) has run for", "idle")

	stop := d.writeOn("node1")
	page := d.page(1)
	assert.Contains(d, page, "a schema change (ALTER TABLE) has run for")
	assert.Contains(d, page, "Kill the schema change, or stop or restart any node")
	stop()

	d.awaitSynced()
	assert.Contains(d, d.page(0), "The cluster is healthy")
}

func holdByLock(d *desk) {
	defer d.writeOn("node1")()
	unlock := d.background("node2", "lock", `(echo 'FLUSH TABLES WITH READ LOCK;'; sleep 600) | mariadb`)
	time.Sleep(3 * time.Second)
	assert.Contains(d, d.page(0), "node2 is desynced, and applies none of the", "it may be set apart for backups")

	defer d.writeOn("node2")()
	time.Sleep(3 * time.Second)
	page := d.page(1)
	assert.Contains(d, page, "node2 is running, but cannot commit")
	assert.Contains(d, page, "FLUSH TABLES WITH READ LOCK")

	unlock()
	d.awaitSynced()
	assert.Contains(d, d.page(0), "The cluster is healthy")
}

// replicationRules adds or deletes the rules that drop Galera's packets in the network namespace of a host. ssh still works.
func replicationRules(verb string) string {
	return "for end in sport dport; do ip rule " + verb + " ipproto tcp $end 4567 blackhole; done"
}

func (d *desk) isolate(host string) {
	d.asRoot(host, replicationRules("add"), 0)
	d.asRoot(host, retried(`mariadb -NBe "SHOW STATUS LIKE 'wsrep_cluster_status'" | grep non-Primary`), 0)
	d.asRoot("node1", retried(`mariadb -NBe "SHOW STATUS LIKE 'wsrep_cluster_size'" | grep -w 2`), 0)
}

func returnDuringCollection(d *desk) {
	d.isolate("node3")

	// This ssh reaches the other hosts only after node3 was read, and has returned.
	const slowSSH = `#!/bin/sh
case "$*" in *"-- node3 "*) ;; *"-- node"*) until [ -e /tmp/returned ]; do sleep 0.2; done ;; esac
exec /usr/bin/ssh "$@"`
	d.must(0, recovery.Line("mkdir -p slow && echo %s >slow/ssh && chmod +x slow/ssh", slowSSH))
	heal := recovery.Line("ssh node3 %s", recovery.Line("sudo sh -c %s; ", replicationRules("del"))+
		retried(`sudo mariadb -NBe "SHOW STATUS LIKE 'wsrep_local_state_comment'" | grep -w Synced`))

	out := d.must(0, "(sleep 6; "+heal+"; touch /tmp/returned) & rm -rf now; PATH=$PWD/slow:$PATH lastwrite collect "+d.targets+" --out now")
	assert.Regexp(d, `reading .*node3 again`, out)
	assert.Contains(d, out, "The cluster is healthy")
}

func writeOnTwoSides(d *desk) {
	d.isolate("node3")
	defer d.asRoot("node3", replicationRules("del"), 0)
	d.sql("node3", "SET GLOBAL wsrep_provider_pc_bootstrap = ON")
	d.asRoot("node3", retried(`mariadb -e "INSERT INTO shop.orders (note) VALUES ('right')"`), 0)
	d.sql("node1", "INSERT INTO shop.orders (note) VALUES ('left')")

	assert.Contains(d, d.page(1), "Split brain: take node3 away from the clients now.")
}

func replaceByArbitrator(d *desk) {
	d.asRoot("node3", `systemctl disable --now mariadb && printf 'GALERA_NODES="10.0.0.1:4567"\nGALERA_GROUP=real\n' >/etc/default/garb && systemctl start garb`, 0)
	d.asRoot("node1", retried(`mariadb -NBe "SHOW STATUS LIKE 'wsrep_cluster_size'" | grep -w 3`), 0)

	page := d.page(0)
	assert.Contains(d, page, "node3: collected /etc/default/garb")
	assert.Contains(d, page, "The cluster is healthy")
}

// replaceByReplica uses a source without a binary log, which refuses its replica with error 1236.
func replaceByReplica(d *desk) {
	d.sql("node1", "CREATE USER copier IDENTIFIED BY 'private-note'; GRANT REPLICATION SLAVE ON *.* TO copier")
	d.asRoot("node3", `systemctl stop garb && rm /etc/default/garb $(grep -rl '^wsrep_cluster_address' /etc/mysql) && `+
		`printf '[mysqld]\nserver_id=7\n' >/etc/mysql/conf.d/replica.cnf && rm -f /var/lib/mysql/g*.dat /var/lib/mysql/galera.cache && systemctl start mariadb`, 0)
	d.sql("node3", "CHANGE MASTER TO MASTER_HOST = '10.0.0.1', MASTER_USER = 'copier', MASTER_PASSWORD = 'private-note', MASTER_SSL = 0; START SLAVE")
	d.asRoot("node3", retried(`mariadb -e 'SHOW SLAVE STATUS\G' | grep 'Last_IO_Errno: 1236'`), 0)

	_, out := d.enter("rm -rf now; lastwrite collect " + d.targets + " --out now")
	assert.Contains(d, strings.Join(strings.Fields(out), " "), "The replica node3 receives nothing from its source, after error 1236")
}

// TestNoFalseAlarm collects a healthy cluster 20 times. With -released PROGRAM, it compares the durations with those of that program.
func TestNoFalseAlarm(t *testing.T) {
	site := newProgressDesk(t)
	programs := []string{"tested"}
	site.everywhere("ln /usr/local/bin/lastwrite /usr/local/bin/tested")
	if control, _, _ := strings.Cut(*releasedPrograms, ","); control != "" {
		site.install(control, "control")
		site.enter(`for host in node2 node3; do ssh $host 'sudo install -m 755 /dev/stdin /usr/local/bin/control' </usr/local/bin/control; done`)
		programs = append(programs, "control")
	}

	t.Run("idle", func(t *testing.T) {
		d := *site
		d.T = t
		d.collectHealthy(5, programs)
	})

	t.Run("busy", func(t *testing.T) {
		d := *site
		d.T = t
		defer d.writeOn(d.machines...)()
		defer d.background("node1", "alter", `while sleep 2; do mariadb -e 'ALTER TABLE shop.items FORCE, ALGORITHM = COPY' && echo >>/run/alters; done`)()
		defer d.background("node2", "backup", `while sleep 1; do mariadb-backup --backup --user=root --stream=xbstream >/dev/null 2>&1 && echo >>/run/backups; done`)()

		d.collectHealthy(15, programs)
		d.asRoot("node1", "wc -l /run/alters; mariadb -NBe 'SELECT COUNT(*) FROM shop.orders'", 0)
		d.asRoot("node2", "wc -l </run/backups", 0)
	})
}

// collectHealthy lets the programs take turns. The first must call the cluster healthy, and take at most two seconds longer than the second.
func (d *desk) collectHealthy(rounds int, programs []string) {
	durations := make([][]time.Duration, len(programs))
	for range rounds {
		for i, program := range programs {
			d.everywhere(fmt.Sprintf("ln -f /usr/local/bin/%s /usr/local/bin/lastwrite || true", program)) // ln refuses the same file

			start := time.Now()
			status, out := d.enter("rm -rf now; lastwrite collect " + d.targets + " --out now")
			durations[i] = append(durations[i], time.Since(start).Round(100*time.Millisecond))
			if i == 0 {
				assert.Zero(d, status)
				assert.Contains(d, out, "The cluster is healthy")
			}
		}
	}

	for i, program := range programs {
		slices.Sort(durations[i])
		d.Logf("durations of the %s program: %v", program, durations[i])
	}
	if len(programs) > 1 { // single ones vary by more on shared processors
		require.LessOrEqual(d, durations[0][rounds/2], durations[1][rounds/2]+2*time.Second, "the medians")
	}
}
