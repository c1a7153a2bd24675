//go:build trials

package backups

import (
	"context"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// runOnOwnHost restores a running server from a backup on its host and the logs in its data directory. The server has
// a database that the point lacks, and the power fails during the replay, when the logs have been set aside.
func (d *drill) runOnOwnHost(random *rand.Rand) {
	t := d.t
	d.hosts, d.desk = d.install(t)
	h := d.hosts[0]
	d.backedUp = h
	d.db = d.connectTo(h)
	require.NoError(t, d.commit(drillSchema))
	d.takeBackups(random)
	want, until := d.writeOn()
	mustRun(t, h, "mariadb -e 'CREATE DATABASE `pay-roll`; CREATE TABLE `pay-roll`.staff (id INT)'")
	require.NoError(t, d.db.Close())

	// The plan has relative paths, so that they fit the root directory of the host too.
	mustShell(t, `mkdir -p "$2/var/lib" && cp -r "$1/backup" "$2" && cp -r "$1/var/lib/mysql" "$2/var/lib"`, h.Path(""), d.folder)
	t.Chdir(d.folder)
	file := filepath.Join(t.TempDir(), "recover.sh")
	status, out := lastwrite("plan", "backup", "var/lib/mysql", "--until", until, "-o", file)
	require.Zero(t, status, out)
	require.Contains(t, out, "pay-roll")
	script, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, h.WriteFiles(map[string]string{"/recover.sh": string(script)}))

	refusal, err := h.Command(t.Context(), "cd / && "+runScript).CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(refusal), "\n   pay@002droll\n")
	mustRun(t, h, "mariadb -e 'SELECT * FROM `pay-roll`.staff'")

	const restore = "cd / && " + runScript + " --discard pay@002droll"
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	ended := make(chan string, 1)
	go func() {
		out, _ := h.Command(ctx, restore).CombinedOutput() // it is meant to fail
		ended <- string(out)
	}()
	d.awaitMarker(h, recovery.MarkerReplaying, ended)
	require.NoError(t, h.PowerOff())
	<-ended
	require.NoError(t, d.boot(h))

	mustRun(t, h, "[ ! -e /var/lib/mysql/mysql-bin.000001 ]")
	resumed, err := h.Command(ctx, restore).CombinedOutput()
	require.NoError(t, err, "%s", resumed)
	t.Logf("%s", resumed)
	d.assertRows(d.hosts, want)
	mustRun(t, h, "[ ! -e /var/lib/mysql/pay@002droll ] && [ -e /var/lib/mysql.before-recovery/pay@002droll/staff.ibd ]")
}
