//go:build unix

package collect

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func link(target string) *fstest.MapFile {
	return &fstest.MapFile{Data: []byte(target), Mode: os.ModeSymlink}
}

func TestServerPlacesBehindLinks(t *testing.T) {
	machine := fstest.MapFS{"var/snap/microk8s/current": link("7"), "var/lib/incus": link("/srv/incus")}
	for dir, want := range map[string]bool{
		"var/snap/microk8s/7/var/kubernetes/backend": true, "var/snap/microk8s/6/var/kubernetes/backend": false,
		"srv/incus/database/global": true, "var/lib/lxd/database/global": true, "backup/var/lib/incus": false,
	} {
		assert.Equal(t, want, IsServerPlace(machine, dir), dir)
	}
}

func TestMovedDataDirectory(t *testing.T) {
	root := t.TempDir()
	options := "[mysqld]\ndatadir=/db\nwsrep_on=ON\nwsrep_cluster_address=gcomm://a,b\n"
	require.NoError(t, os.CopyFS(root, fstest.MapFS{"etc/my.cnf": {Data: []byte(options)}, "var/lib/mysql/ibdata1": {}}))
	assert.Equal(t, "/db", MovedTo(os.DirFS(root), "var/lib/mysql", "mariadb"))
	require.NoError(t, os.Symlink("var/lib/mysql", filepath.Join(root, "db")))
	assert.Empty(t, MovedTo(os.DirFS(root), "var/lib/mysql", "mariadb"))
}

func TestAgentFindsADirectoryWithoutData(t *testing.T) {
	for _, name := range []string{"var/lib/incus", "var/lib/incus/database"} {
		a := &agent{root: t.TempDir()}
		require.NoError(t, os.CopyFS(a.root, fstest.MapFS{name: link("gone")}))
		dirs, err := a.findDataDirs()
		require.NoError(t, err)
		assert.Equal(t, []string{filepath.Join(a.root, "var/lib/incus")}, dirs)
	}
}

func TestAgentFindsAnArbitrator(t *testing.T) {
	for _, tt := range []struct{ setting, file, want string }{
		{`GALERA_NODES="a b"`, "aria_log_control", "etc/default/garb"},
		{`GALERA_NODES="a b"`, "grastate.dat", "var/lib/mysql"},
		{`# GALERA_NODES="a b"`, "aria_log_control", "var/lib/mysql"},
	} {
		a := &agent{root: t.TempDir()}
		require.NoError(t, os.CopyFS(a.root, fstest.MapFS{
			"etc/default/garb": {Data: []byte(tt.setting)}, "var/lib/mysql/ibdata1": {}, "var/lib/mysql/" + tt.file: {},
		}))
		dirs, err := a.findDataDirs()
		require.NoError(t, err)
		assert.Equal(t, []string{filepath.Join(a.root, tt.want)}, dirs)
	}
}

func TestDataDirectoryOfTheUnit(t *testing.T) {
	const dropIn = "etc/systemd/system/mariadb.service.d/a.conf"
	root := t.TempDir()
	require.NoError(t, os.CopyFS(root, fstest.MapFS{
		"etc/my.cnf": {Data: []byte("[mysqld]\ndatadir=/old\nwsrep_cluster_address=gcomm://a,b\n")}, "old/ibdata1": {},
		dropIn: {Data: []byte("[Service]\nEnvironmentFile=/opt/db\n")}, "opt/db": {Data: []byte("MYSQLD_OPTS=--datadir=/new\n")},
	}))

	machine := os.DirFS(root)
	assert.Equal(t, []string{"new", "old"}, searchPlaces(machine)[:2])
	assert.Equal(t, "/new", MovedTo(machine, "old", "mariadb"))

	node := Node{Data: true, Withheld: configurationFiles(machine)}
	assert.False(t, node.HasFile("opt/db") || node.HasFile(dropIn), "they may hold passwords")
}
