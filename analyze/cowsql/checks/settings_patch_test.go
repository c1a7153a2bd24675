package checks

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

func localDB(cluster, core string) *hostlayout.LocalDB {
	return &hostlayout.LocalDB{ClusterAddress: hostlayout.Value[string]{V: cluster}, CoreAddress: hostlayout.Value[string]{V: core}}
}

func TestMoveDaemon(t *testing.T) {
	for _, c := range []struct{ cluster, core, address, wantCore string }{
		{"10.0.0.1:8443", "10.0.0.1:8443", "10.0.0.9:9443", "10.0.0.9:9443"},
		{"10.0.0.1:8443", "10.0.0.1", "10.0.0.9:8443", "10.0.0.9:8443"},
		{"10.0.0.1", "10.0.0.1:", "10.0.0.9:9443", "10.0.0.9:9443"},
		{"10.0.0.1:9443", "10.0.0.1", "10.0.0.9:9443", "10.0.0.9:8443"},
		{"db1", "db1:443", "[fd00::9]:8443", "[fd00::9]:443"},
		{"[fd00::1]:8443", "fd00:0::1", "[fd00::9]:8443", "[fd00::9]:8443"},
		{"fd00::1", "[FD00::1]:443", "10.0.0.9:8443", "10.0.0.9:443"},
		{"[fd00::1]", "[fd00::1]", "[fd00::9]:8443", "[fd00::9]:8443"},

		// These are not the member's old address, and stay.
		{"10.0.0.1", "192.168.5.7", "10.0.0.9:8443", ""},
		{"fd00::1", "fd00::2", "[fd00::9]:8443", ""},
		{"10.0.0.1", ":8443", "10.0.0.9:8443", ""},
		{"10.0.0.1", "[::]", "10.0.0.9:8443", ""},
		{"10.0.0.1", "", "10.0.0.9:8443", ""},
	} {
		want := []string{"UPDATE config SET value = '" + c.address + "' WHERE key = 'cluster.https_address'"}
		if c.wantCore != "" {
			want = append(want, "UPDATE config SET value = '"+c.wantCore+"' WHERE key = 'core.https_address'")
		}
		assert.Equal(t, want, MoveDaemon(localDB(c.cluster, c.core), c.address), "%+v", c)
	}

	assert.Empty(t, MoveDaemon(localDB("10.0.0.1", "10.0.0.1"), "10.0.0.1:8443"), "the default port is no move")
}
