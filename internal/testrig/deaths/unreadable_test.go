//go:build trials

package deaths

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

const hasOldData = "ls -d /var/lib/mysql.before-recovery*/shop/archive.ibd"

// TestUnreadableAfterRestore damages a page of a backup after its script was written, as a bad disk or a bad copy can.
func TestUnreadableAfterRestore(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	d := newArchiveSite(t, "rsync")
	defer d.logJournalsOnFailure()
	want := d.run("on", "node1", sumOfArchive)

	d.asRoot("node1", "systemctl restart mariadb", 0) // otherwise the redo log could still rebuild the page
	d.asRoot("node1", "mariadb-backup --backup --galera-info --user=root --target-dir=/srv/backup 2>/dev/null && chown -R ops /srv/backup", 0)
	d.must(0, "lastwrite restore /srv/backup "+d.targets+" -o restore.sh")
	d.must(0, "cp /srv/backup/shop/archive.ibd intact.ibd && "+strings.Replace(damageArchive(12), "/var/lib/mysql", "/srv/backup", 1))

	for range 2 {
		status, out := d.enter("sh restore.sh --yes")
		assert.Equal(d, 1, status)
		assert.Contains(d, out, "shop.archive")
	}
	status, _ := d.enter("sh restore.sh cleanup --yes")
	assert.Equal(d, 1, status)
	d.everywhere(hasOldData)

	d.Log("the same script with the intact file")
	d.run("stop", "node1")
	d.must(0, "sh restore.sh undo --yes && cp intact.ibd /srv/backup/shop/archive.ibd")
	d.everywhere("rm -rf /var/lib/mysql.restore*")
	d.must(0, "sh restore.sh --yes")
	d.must(0, "sh restore.sh cleanup --yes")
	for _, host := range d.machines {
		assert.Equal(d, want, d.run("on", host, sumOfArchive), host)
		d.asRoot(host, hasOldData, 2)
	}
}

// TestUnreadableAfterRecovery damages a table of node1 after a script has replaced the data of that node. No write set names the table.
func TestUnreadableAfterRecovery(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	d := newArchiveSite(t, "rsync")
	defer d.logJournalsOnFailure()
	whileStopped := func(line string) {
		d.run("stop", "node1")
		d.asRoot("node1", line+" && rm -f /var/lib/mysql/ib_buffer_pool && systemctl start mariadb", 0)
	}

	d.run("stop", "node1")
	d.asRoot("node1", "rm /var/lib/mysql/ibdata1", 0)
	d.plan("")
	d.must(0, "sh recover.sh --yes")
	d.run("stop", "node1")
	d.asRoot("node1", "cp -p /var/lib/mysql/shop/archive.ibd /srv/intact.ibd && systemctl start mariadb", 0)

	for _, damage := range []string{damageArchive(12), "rm /var/lib/mysql/shop/archive.ibd"} {
		whileStopped(damage)

		d.Log("no comparison has reached the table")
		d.asRoot("node1", "sh /home/ops/recover.sh cleanup --local --yes", 1)
		d.asRoot("node1", hasOldData, 0)

		d.Log("a comparison meets it, and later runs remember that")
		assert.Regexp(d, "UNREADABLE|DIFFERENT", d.must(1, "sh recover.sh compare --checksums"))
		d.must(1, "sh recover.sh --yes")
		d.must(1, "sh recover.sh cleanup --yes")
		d.asRoot("node1", hasOldData, 0)

		whileStopped("cp -p /srv/intact.ibd /var/lib/mysql/shop/archive.ibd")
		d.must(0, "sh recover.sh compare")
	}

	d.must(0, "sh recover.sh cleanup --yes")
	d.asRoot("node1", hasOldData, 2)
}
