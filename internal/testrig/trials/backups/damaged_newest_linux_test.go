//go:build trials

package backups

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// TestDamagedNewestBackup restores three nodes without any choice. The newer of two full backups has a damaged page that no log changes.
func TestDamagedNewestBackup(t *testing.T) {
	if *drills == 0 {
		t.Skip("set -drills")
	}
	random := rand.New(rand.NewPCG(*seed, 0))
	s := scenario{suite: "trixie", nodes: 3, isGalera: true, others: "crashed", until: "newest", options: backupSST + "log_bin = mysql-bin\nlog_slave_updates\n"}
	d := &drill{scenario: s, folder: scratch(t), source: &source{t: t, random: random}}
	d.hosts, d.desk = d.install(t)
	d.backedUp, d.db = d.hosts[0], d.connectTo(d.hosts[0])
	require.NoError(t, d.commit(drillSchema))
	for _, h := range d.hosts[1:] {
		mustRun(t, h, "systemctl start mariadb")
	}

	// After a checkpoint, --prepare cannot rebuild the page from the redo log.
	d.onBackedUp("mkdir /backup && mariadb -e 'SET GLOBAL innodb_max_dirty_pages_pct = 0' && sleep 5")
	for _, night := range []string{"night1", "night2"} {
		d.writeSome(3)
		d.onBackedUp("sleep 2 && mariadb-backup --backup --user=root --target-dir=/backup/" + night)
	}
	d.onBackedUp("printf damage | dd of=/backup/night2/shop/bulk.ibd bs=1 seek=$((100 * 16384 + 500)) conv=notrunc")
	d.writeSome(3)
	require.NoError(t, d.commit("FLUSH LOCAL BINARY LOGS"))
	want := d.now()
	d.fetchBackups(random)
	require.NoError(t, d.db.Close())
	present, _ := d.fail(random)

	status, out := lastwrite("verify", d.folder)
	require.Equal(t, 1, status, out)
	script := filepath.Join(t.TempDir(), "recover.sh")
	status, out = lastwrite("restore", d.folder, "--ssh", strings.Join(lists.Map(present, func(h *testhost.Host) string { return h.Name }), ","), "-o", script)
	require.Zero(t, status, out)
	require.Regexp(t, `(?s)night2.*shop/bulk.ibd.*night1`, out)
	t.Log(out)

	text, err := os.ReadFile(script)
	require.NoError(t, err)
	require.NoError(t, d.desk.WriteFiles(map[string]string{"/home/ops/recover.sh": string(text)}))
	require.Contains(t, d.mustEnter(runScript), allDone)
	d.assertRows(present, want)
}
