//go:build trials

package deaths

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	sumOfArchive   = `mariadb -NBe 'SELECT COUNT(*), SUM(CRC32(note)) FROM shop.archive'`
	writePastCache = `for i in $(seq 12); do mariadb -e "REPLACE INTO shop.filler VALUES (1, REPEAT(UUID(), 15000))"; done`
)

// damageArchive returns the command for a leaf page. Each situation has its own: damage in a page that an earlier one has logged is known at once.
func damageArchive(page int) string {
	return fmt.Sprintf("printf damage | dd of=/var/lib/mysql/shop/archive.ibd bs=1 seek=%d conv=notrunc", page<<14+3392)
}

// TestSetAside recovers clusters whose joiners need an SST. Whatever is wrong with the donor, all nodes end with
// the rows of an idle table, as the servers counted them before the outage.
func TestSetAside(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	situations := []situation{
		{"sound", soundDonor}, {"way back", returnToKeptDirectory}, {"routine", routineSST}, {"damaged", damagedDonor}, {"unchecked", uncheckedDonor},
		{"mount point", oldDataOnMountPoint}, {"no room", joinerWithoutRoom}, {"lost IST", cacheMovesOn}, {"dying", dyingDonor},
	}
	for _, method := range []string{"mariabackup", "rsync"} {
		t.Run(method, func(parent *testing.T) {
			site := newArchiveSite(parent, method)
			want := site.run("on", "node1", sumOfArchive)

			for _, s := range situations {
				require.True(parent, parent.Run(s.name, func(t *testing.T) {
					d := *site
					d.T = t
					defer d.logJournalsOnFailure()

					s.run(&d)
					for _, host := range d.machines {
						assert.Equal(t, want, d.run("on", host, sumOfArchive), host)
					}
					d.assertAllWrites()
					d.everywhere("rm -rf /var/lib/mysql.before-recovery* /srv/rows")
				}))
			}
		})
	}
}

func newArchiveSite(t *testing.T, method string) *desk {
	options := filepath.Join(t.TempDir(), "99-sst.cnf")
	text := "[mysqld]\nwsrep_sst_method=" + method + "\nwsrep_sst_auth=mysql:\nwsrep_provider_options=gcache.size=4M\n"
	require.NoError(t, os.WriteFile(options, []byte(text), 0o600))

	d := newDesk(t, "dead-galera trixie", func(h hosts) { h.addSSH("mariadb-backup"); h.boot([]string{options}) }, 3)
	for _, host := range d.machines[1:] {
		d.must(0, "ssh "+host+" 'sudo install /dev/stdin /usr/local/bin/lastwrite' </usr/local/bin/lastwrite")
	}
	d.asRoot("node1", `mariadb -e 'CREATE DATABASE IF NOT EXISTS shop; USE shop; CREATE TABLE filler (id INT PRIMARY KEY, pad LONGTEXT);
		CREATE TABLE archive (id INT PRIMARY KEY, note TEXT); INSERT INTO archive SELECT seq, MD5(seq) FROM seq_1_to_9000'`, 0)
	d.run("load", "1")
	return d
}

// leaveBehind stops node1 and node2, lets node3 write past its gcache, and stops it too.
func (d *desk) leaveBehind() {
	d.run("stop", "node1")
	d.run("stop", "node2")
	d.asRoot("node3", writePastCache, 0)
	d.run("stop", "node3")

	// A server that preloads the damaged page would log it.
	d.asRoot("node3", "rm -f /var/lib/mysql/ib_buffer_pool", 0)
}

var lostRange = regexp.MustCompile(`LOST in shop.archive: the rows after id=(\d+) and before id=(\d+)`)

// reloadArchive does what the page LWX023 says, with the data directory of node2 as the older copy.
func (d *desk) reloadArchive() {
	d.sql("node3", "SET GLOBAL innodb_max_purge_lag_wait = 0; DO SLEEP(2)") // so that no file changes during the dump
	gap := lostRange.FindStringSubmatch(d.asRoot("node3", "lastwrite dump --live-ok /var/lib/mysql --table shop.archive --out /srv/rows", 1))
	require.NotNil(d, gap)
	d.must(0, "ssh node2 sudo lastwrite dump /var/lib/mysql --table shop.archive --into old_rows | ssh node3 sudo mariadb")

	d.asRoot("node3", `mariadb -e 'SET foreign_key_checks = 0; DROP TABLE shop.archive' &&
		cat /srv/rows/*.sql | mariadb --init-command='SET @lastwrite_allow_partial = 1' &&
		mariadb -e 'SET foreign_key_checks = 0;
		INSERT INTO shop.archive SELECT * FROM old_rows.archive WHERE id > `+gap[1]+` AND id < `+gap[2]+`;
		FLUSH TABLES shop.archive FOR EXPORT; UNLOCK TABLES; DROP DATABASE old_rows'`, 0)
}

// writeWithoutReplication gives a node 50 rows that no position counts.
func (d *desk) writeWithoutReplication(host string) {
	d.asRoot(host, "mariadb shop -e 'SET wsrep_on = OFF; INSERT INTO archive SELECT seq, \"only here\" FROM seq_9001_to_9050'", 0)
}

// assertRowsAreKept dumps those rows from the old data of a node.
func (d *desk) assertRowsAreKept(host string) {
	const dump = `old=$(dirname "$(find /var/lib/mysql*/ -path '*before*recovery*' -name ibdata1)") && lastwrite dump "$old" --table shop.archive`
	assert.Equal(d, "50", strings.TrimSpace(d.asRoot(host, dump+" 2>/dev/null | grep -o 'only here' | wc -l", 0)))
}

// assertArchiveSurvives passes if a host has the intact table, in its data directory or in the one that was set aside.
func (d *desk) assertArchiveSurvives(host string) {
	d.asRoot(host, `find /var/lib/mysql*/ -name archive.ibd -size +500k -exec innochecksum {} \; -print | grep -q archive`, 0)
}

func soundDonor(d *desk) {
	d.writeWithoutReplication("node1")
	d.writeWithoutReplication("node2")
	d.leaveBehind()
	d.plan("")

	assert.NotContains(d, d.must(0, "echo | sh recover.sh"), "read all tables")
	d.assertRowsAreKept("node1")
	d.assertRowsAreKept("node2")

	d.must(0, "sh recover.sh cleanup --yes")
	d.everywhere("test ! -e /var/lib/mysql.before-recovery")
}

// returnToKeptDirectory follows the guide from a finished recovery back to the old data of node1.
func returnToKeptDirectory(d *desk) {
	d.writeWithoutReplication("node1")
	d.leaveBehind()
	d.plan("--choose node3") // the rows of node1 and node2 differ
	d.must(0, "sh recover.sh --yes")

	for _, host := range d.machines {
		d.run("stop", host)
	}
	d.asRoot("node1", "mv -T /var/lib/mysql /var/lib/mysql.recovered && mv -T /var/lib/mysql.before-recovery /var/lib/mysql", 0)
	d.plan("--choose node1")
	d.must(0, "sh recover.sh --yes")

	for _, host := range d.machines {
		assert.Equal(d, "50", d.sql(host, "SELECT COUNT(*) FROM shop.archive WHERE note = 'only here'"), host)
	}
	d.sql("node1", "DELETE FROM shop.archive WHERE note = 'only here'")
	d.asRoot("node1", "rm -r /var/lib/mysql.recovered", 0)
}

var selectedDonor = regexp.MustCompile(`Selected \S+ \((\w+)\)\S* as donor`)

// routineSST joins one node to two that serve. The servers count their reads.
func routineSST(d *desk) {
	const countReads = `mariadb -NBe "SHOW GLOBAL STATUS LIKE 'Com_checksum'"`
	d.writeWithoutReplication("node2")
	d.leaveBehindRunningBase()
	d.asRoot("node1", "systemctl start mariadb", 0)
	before := map[string]string{"node1": d.run("on", "node1", countReads), "node3": d.run("on", "node3", countReads)}

	d.plan("")
	d.must(0, "sh recover.sh --yes")
	d.assertRowsAreKept("node2")

	donor := selectedDonor.FindStringSubmatch(d.asRoot("node2", "journalctl -u mariadb | grep 'as donor' | tail -n 1", 0))
	require.NotNil(d, donor)
	isByRsync := strings.Contains(d.run("on", "node2", "mariadb -NBe 'SELECT @@wsrep_sst_method'"), "rsync")
	for host, reads := range before {
		assert.Equal(d, isByRsync && host == donor[1], reads != d.run("on", host, countReads), "whether %s was read", host)
	}
}

// damagedDonor has damage that collect finds.
func damagedDonor(d *desk) {
	d.leaveBehind()
	d.asRoot("node3", damageArchive(12), 0)
	d.plan("")
	d.must(5, "sh recover.sh --yes")
	d.asRoot("node2", "innochecksum /var/lib/mysql/shop/archive.ibd", 0)

	d.reloadArchive()
	d.must(0, "yes yes | sh recover.sh")
	d.asRoot("node2", "innochecksum /var/lib/mysql.before-recovery/shop/archive.ibd", 0)
	d.must(0, "sh recover.sh cleanup --yes")
}

// uncheckedDonor has damage that only mariabackup finds, or the read before an SST by rsync.
func uncheckedDonor(d *desk) {
	d.leaveBehind()
	d.asRoot("node3", damageArchive(14), 0)
	d.targets += " --check-pages 0"
	d.plan("")
	d.must(1, "sh recover.sh --yes")
	for _, host := range d.machines[:2] {
		d.assertArchiveSurvives(host)
	}

	page := d.collectAndRead("damaged", "", 1)
	assert.Contains(d, page, "LWX023")
	assert.Contains(d, page, "shop/archive.ibd")
	assert.NotContains(d, page, "Nothing is lost")

	d.reloadArchive()
	d.must(0, "sh recover.sh --yes")
	assert.NotContains(d, d.collectAndRead("reloaded", "", 0), "LWX023")
}

// leaveBehindRunningBase starts node3 again. No page of a running server is checked.
func (d *desk) leaveBehindRunningBase() {
	d.leaveBehind()
	d.asRoot("node3", "galera_new_cluster", 0)
}

func oldDataOnMountPoint(d *desk) {
	const oldTables = "find /var/lib/mysql/ -mindepth 3 -name archive.ibd"
	d.writeWithoutReplication("node2")
	d.leaveBehindRunningBase()
	unmount := d.mountDataDirectory("node2")
	d.plan("")
	d.must(0, "sh recover.sh --yes")
	d.asRoot("node2", "innochecksum $("+oldTables+")", 0)
	d.assertRowsAreKept("node2")

	d.must(0, "sh recover.sh cleanup --yes")
	assert.Empty(d, d.asRoot("node2", oldTables, 0))
	unmount()
}

// joinerWithoutRoom has a disk that is 70 % full, and a damaged donor.
func joinerWithoutRoom(d *desk) {
	d.writeWithoutReplication("node2")
	d.leaveBehind()
	d.asRoot("node3", damageArchive(16)+" && galera_new_cluster", 0)
	unmount := d.mountDataDirectory("node2")

	// Without more data, the fixed reserve of an SST would exceed the whole disk.
	d.asRoot("node2", "cd /var/lib/mysql && mount -o remount,size=1g . && head -c 100M /dev/zero >export.bin", 0)
	d.asRoot("node2", `cd /var/lib/mysql && mount -o remount,size=$(($(du -sm . | cut -f 1) * 10 / 7))m .`, 0)
	d.plan("")

	d.must(1, "sh recover.sh --yes")
	d.asRoot("node2", "innochecksum /var/lib/mysql/shop/archive.ibd", 0)
	d.reloadArchive()

	assert.Contains(d, d.must(1, "sh recover.sh --yes"), "--in-place node2")
	assert.Contains(d, d.run("on", "node1", "mariadb -NBe \"SHOW STATUS LIKE 'wsrep_cluster_size'\""), "2")
	d.asRoot("node2", "grep -rl --include=archive.ibd 'only here' /var/lib/mysql/lost+found", 0)

	d.must(0, "sh recover.sh --yes --in-place node2")
	unmount()
}

// cacheMovesOn plans ISTs from a donor whose clients then write more than its gcache holds.
func cacheMovesOn(d *desk) {
	for _, host := range d.machines {
		d.run("stop", host)
	}
	d.asRoot("node3", damageArchive(18)+" && rm -f /var/lib/mysql/ib_buffer_pool && galera_new_cluster", 0)
	d.plan("")

	// A running server frees its cache only after many transactions. Until then it writes page files, and can still send an IST.
	d.asRoot("node3", `yes "REPLACE INTO shop.filler VALUES (1, REPEAT(UUID(), 500));" | head -n 1500 | mariadb`, 0)

	assert.Contains(d, d.must(1, "sh recover.sh --yes"), "A new plan sets those files aside first")
	d.everywhere("test ! -e /var/lib/mysql.before-recovery && test -f /var/lib/mysql/shop/archive.ibd")

	d.plan("")
	d.must(1, "sh recover.sh --yes")
	d.assertArchiveSurvives("node1")
	d.asRoot("node2", "innochecksum /var/lib/mysql/shop/archive.ibd", 0)
	d.reloadArchive()
	d.must(0, "sh recover.sh --yes")
}

// dyingDonor loses node3 for good during the first transfer.
func dyingDonor(d *desk) {
	d.leaveBehind()
	d.plan("")
	d.asRoot("node3", slowNetwork, 0)

	var status int
	var script sync.WaitGroup
	script.Go(func() { status, _ = d.enter("sh recover.sh --yes") })
	d.asRoot("node3", retried("pgrep -f 'role.*dono[r]'")+"; sleep 12", 0)
	d.run("kill", "node3")
	script.Wait()
	require.NotZero(d, status)
	d.asRoot("node2", "innochecksum /var/lib/mysql/shop/archive.ibd", 0)

	survivors := *d
	survivors.machines, survivors.targets = d.machines[:2], "--ssh node1,node2"
	survivors.plan("--lost node3")
	survivors.must(0, "sh recover.sh --yes")

	// An empty host takes its place, so all rows come from the files of node2.
	d.wake("node3")
	d.everywhere("ip neighbour flush all")
	d.asRoot("node3", "find /var/lib/mysql -mindepth 1 -delete && "+rejoin, 0)
}
