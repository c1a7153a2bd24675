//go:build trials

package backups

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

// TestDumpOntoNewerRelease runs recover.sh on a test host with MariaDB 11.8, for a dump and the logs of this machine's 10.11.
func TestDumpOntoNewerRelease(t *testing.T) {
	if *drills == 0 {
		t.Skip("this trial needs root, and a test host with MariaDB 11.8; it runs only with -drills")
	}

	old, dir := &loadTrial{plainServer: startPlainServer(t, "mariadbd")}, scratch(t)
	require.Contains(t, old.must(t, "$client -e 'SELECT VERSION()'"), "10.11.")
	old.run(t, cascadingSchema+"; CREATE USER clerk@localhost IDENTIFIED BY 'secret'; GRANT SELECT ON shop.* TO clerk@localhost")
	old.must(t, "mkdir %s/backup && mariadb-dump $login -A --single-transaction --master-data=2 --routines --events > %[1]s/backup/all.sql", dir)
	old.run(t, "USE shop;"+laterWrites+"; GRANT EXECUTE ON shop.* TO clerk@localhost; CREATE FUNCTION one() RETURNS INT NO SQL RETURN 1; FLUSH BINARY LOGS")
	old.must(t, "cp %s.0* %s/backup", old.path("data/bin"), dir)

	// The plan has relative paths, so that they fit the root directory of the host too.
	t.Chdir(dir)
	status, out := lastwrite("restore", "backup", "-o", "recover.sh")
	require.Zero(t, status, out)

	network := clusters.NewGalera("trixie").Network
	network.Dir = filepath.Join(testhost.WorkDir(), "newer-release")
	require.NoError(t, network.Destroy())
	t.Cleanup(func() { require.NoError(t, network.Destroy()) })
	require.NoError(t, network.Create(t.Context(), 1))
	h := network.Host(1)
	require.NoError(t, os.CopyFS(h.Path("/restore"), os.DirFS(dir)))
	mustRun(t, h, "systemctl start mariadb")

	mustRun(t, h, "cd /restore && "+runScript)
	db := connect(t, h.Path("/run/mysqld/mysqld.sock"))
	defer db.Close()
	want, err := contentOf(old.db)
	require.NoError(t, err)
	assert.NoError(t, compareContent(db, want))

	mustRun(t, h, `mariadb -e 'SELECT VERSION()' | grep '^11[.]8[.]'`)
	mustRun(t, h, `mariadb -uclerk -psecret shop -e 'CALL count_orders(); SELECT one(), COUNT(*) FROM large'`)
	mustRun(t, h, `systemctl restart mariadb && ! journalctl -u mariadb -o cat _SYSTEMD_INVOCATION_ID="$(systemctl show -P InvocationID mariadb)" | grep ERROR`)
}
