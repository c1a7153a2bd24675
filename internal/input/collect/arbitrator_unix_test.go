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

func TestARunningGarbdIsAnArbitrator(t *testing.T) {
	const garbd, server = "/usr/bin/garbd\x00-a\x00gcomm://a\x00", "/usr/sbin/mariadbd\x00"
	const arbitrator, data = "etc/default/garb", "var/lib/mysql"

	for name, tt := range map[string]struct {
		first, second, option string
		want                  map[string]string
	}{
		"a former data host":      {garbd, "", "", map[string]string{"db": arbitrator}},
		"garbd is down":           {"", "", "", map[string]string{"db": data}},
		"both run":                {garbd, server, "", map[string]string{"db": data, "db-garb": arbitrator}},
		"garbd has its own port":  {garbd + "-o\x00gmcast.listen_addr=tcp://0.0.0.0:4444\x00", "", "", map[string]string{"db": data, "db-garb": arbitrator}},
		"the server has its own":  {garbd, "", "wsrep_provider_options=base_port=5567\n", map[string]string{"db": data, "db-garb": arbitrator}},
		"a program that names it": {"/usr/bin/man\x00garbd\x00", "", "", map[string]string{"db": data}},
	} {
		root := t.TempDir()
		require.NoError(t, os.CopyFS(root, fstest.MapFS{
			arbitrator: {Data: []byte(`GALERA_NODES="a b"`)}, data + "/ibdata1": {}, data + "/grastate.dat": {},
			"etc/my.cnf":     {Data: []byte("[mysqld]\ndatadir=/" + data + "\nwsrep_cluster_address=gcomm://a,b\n" + tt.option)},
			"proc/7/cmdline": {Data: []byte(tt.first)}, "proc/8/cmdline": {Data: []byte(tt.second)},
		}))

		nodes, err := FindNodes(root, "db")
		require.NoError(t, err, name)
		got := map[string]string{}
		for _, n := range nodes {
			got[n.Name], err = filepath.Rel(root, n.Path)
			require.NoError(t, err)
		}
		assert.Equal(t, tt.want, got, name)
	}
}
