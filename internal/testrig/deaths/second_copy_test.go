//go:build trials

package deaths

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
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

// TestSecondCopy recovers clusters whose joiners both need an SST from node3. Whatever is wrong with that donor, all nodes end with
// the rows of an idle table, as the servers counted them before the outage.
func TestSecondCopy(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	situations := []situation{
		{"sound", soundDonor}, {"damaged", damagedDonor}, {"unchecked", uncheckedDonor}, {"mount point", secondCopyOnMountPoint},
		{"no room", secondCopyWithoutRoom}, {"lost IST", cacheMovesOn}, {"dying", dyingDonor},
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
	gap := lostRange.FindStringSubmatch(d.asRoot("node3", "lastwrite dump --live-ok /var/lib/mysql --table shop.archive --out /srv/rows", 1))
	require.NotNil(d, gap)
	d.must(0, "ssh node2 sudo lastwrite dump /var/lib/mysql --table shop.archive --into old_rows | ssh node3 sudo mariadb")

	d.asRoot("node3", `mariadb -e 'SET foreign_key_checks = 0; DROP TABLE shop.archive' &&
		cat /srv/rows/*.sql | mariadb --init-command='SET @lastwrite_allow_partial = 1' &&
		mariadb -e 'SET foreign_key_checks = 0;
		INSERT INTO shop.archive SELECT * FROM old_rows.archive WHERE id > `+gap[1]+` AND id < `+gap[2]+`;
		FLUSH TABLES shop.archive FOR EXPORT; UNLOCK TABLES; DROP DATABASE old_rows'`, 0)
}

func soundDonor(d *desk) {
	d.leaveBehind()
	d.plan("")

	assert.NotContains(d, d.must(0, "echo | sh recover.sh"), "read all tables")
	d.asRoot("node2", "test ! -e /var/lib/mysql.before-recovery", 0)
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

// uncheckedDonor has damage that only the read before the first SST finds.
func uncheckedDonor(d *desk) {
	d.leaveBehind()
	d.asRoot("node3", damageArchive(14), 0)
	d.targets += " --check-pages 0"
	d.plan("")
	d.must(1, "sh recover.sh --yes")
	for _, host := range d.machines[:2] {
		d.asRoot(host, "innochecksum /var/lib/mysql/shop/archive.ibd", 0)
	}

	page := d.collectAndRead("damaged", "", 1)
	assert.Contains(d, page, "LWX023")
	assert.Contains(d, page, "shop/archive.ibd")
	assert.NotContains(d, page, "Nothing is lost")

	d.reloadArchive()
	d.must(0, "sh recover.sh --yes")
	assert.NotContains(d, d.collectAndRead("reloaded", "", 0), "LWX023")
}

// leaveBehindRunningBase starts node3 again. Its buffer pool could hide damage, so the plan renames the second copy.
func (d *desk) leaveBehindRunningBase() {
	d.leaveBehind()
	d.asRoot("node3", "galera_new_cluster", 0)
}

func secondCopyOnMountPoint(d *desk) {
	const oldTables = "find /var/lib/mysql/ -mindepth 3 -name archive.ibd"
	d.leaveBehindRunningBase()
	unmount := d.mountDataDirectory("node2")
	d.plan("")
	d.must(0, "sh recover.sh --yes")
	d.asRoot("node2", "innochecksum $("+oldTables+")", 0)

	d.must(0, "sh recover.sh cleanup --yes")
	assert.Empty(d, d.asRoot("node2", oldTables, 0))
	unmount()
}

func secondCopyWithoutRoom(d *desk) {
	d.leaveBehind()
	d.asRoot("node3", damageArchive(16)+" && galera_new_cluster", 0)
	unmount := d.mountDataDirectory("node2")
	d.asRoot("node2", `cd /var/lib/mysql && mount -o remount,size=$(($(du -sm . | cut -f 1) + 67))m .`, 0)
	d.plan("")

	d.must(1, "sh recover.sh --yes")
	d.asRoot("node2", "innochecksum /var/lib/mysql/shop/archive.ibd", 0)
	d.reloadArchive()
	d.must(0, "sh recover.sh --yes")
	unmount()
}

// cacheMovesOn plans ISTs from a donor whose clients then write more than its gcache holds.
func cacheMovesOn(d *desk) {
	for _, host := range d.machines {
		d.run("stop", host)
	}
	d.asRoot("node3", damageArchive(18)+" && rm -f /var/lib/mysql/ib_buffer_pool && galera_new_cluster", 0)
	d.plan("")
	d.asRoot("node3", writePastCache, 0)

	d.must(1, "sh recover.sh --yes")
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

	// An empty host takes its place, so all rows come from the second copy.
	d.wake("node3")
	d.everywhere("ip neighbour flush all")
	d.asRoot("node3", "find /var/lib/mysql -mindepth 1 -delete && "+rejoin, 0)
}
