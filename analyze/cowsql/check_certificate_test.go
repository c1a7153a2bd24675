package cowsql_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"math/big"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func certificate(t *testing.T, serial int64, years int) []byte {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	made := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	c := &x509.Certificate{SerialNumber: big.NewInt(serial), NotBefore: made, NotAfter: made.AddDate(years, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, c, c, key.Public(), key)
	require.NoError(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

// certified returns the servers of a cluster with these certificates.
func certified(t *testing.T, certificates [3][]byte) map[string]fstest.MapFS {
	t.Helper()
	dirs := map[string]fstest.MapFS{}
	for i, server := range []string{"server1", "server2", "server3"} {
		dirs[server] = loaded(t, "incus-layout", server, "")
		dirs[server]["cluster.crt"] = file(certificates[i])
	}
	return dirs
}

// TestTrust: the database of all members is whole, and they refuse each other.
func TestTrust(t *testing.T) {
	own, other, bought := certificate(t, 1, 10), certificate(t, 2, 10), certificate(t, 3, 1)
	for name, c := range map[string]struct {
		certificates [3][]byte
		title        string
		check        bool
	}{
		"the same":    {[3][]byte{own, own, own}, "Start all 3 nodes as they are", false},
		"one differs": {[3][]byte{own, other, own}, "Replace the cluster certificate of server2 with that of server1, then start all 3 nodes", false},
		"one emptied": {[3][]byte{own, nil, own}, "Replace the cluster certificate of server2 with that of server3, then start all 3 nodes", false},
		"a year":      {[3][]byte{bought, bought, bought}, "Start all 3 nodes as they are", true},
	} {
		t.Run(name, func(t *testing.T) {
			got := analyzetest.Memory(certified(t, c.certificates)).Run(t, systems.All(), analyze.Options{})
			p := got[0].Plans[0]
			assert.Equal(t, c.title, p.Title)
			assert.Equal(t, c.check, p.Commands[0].Check)
		})
	}
}

// Incus 6.17 and 6.0.6 start with an expired certificate, so the plan does not check its date.
func TestExpiryCheckDependsOnTheRelease(t *testing.T) {
	bought, server := certificate(t, 3, 1), standalone(t)
	for _, tt := range []struct {
		name, dir  string
		extensions int
		isChecked  bool
	}{
		{"Incus 6.16", "incus", 473, true},
		{"Incus 6.17", "incus", 477, false},
		{"LXD", "lxd", 477, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			rows := withRows(t, server, fmt.Sprintf("UPDATE nodes SET api_extensions = %d", tt.extensions))
			dirs := map[string]fstest.MapFS{}
			for n := 1; n <= 3; n++ {
				d := below(globalDir, node(n, 1, []raftlog.Entry{change(1, voters(3))}))
				d[globalDir+"open-1"], d["cluster.crt"] = rows[globalDir+"open-1"], file(bought)
				dirs[fmt.Sprint("n", n)] = below(tt.dir, d)
			}
			c := judge(t, dirs)
			analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWC086", Node: "n1"})
			assert.Equal(t, tt.isChecked, strings.Contains(runs(c.Plans[0], "n1"), "-checkend"))
		})
	}
}

func TestTenYearCertificateExpires(t *testing.T) {
	own := certificate(t, 1, 10)
	for year, want := range map[int]struct{ isChecked, leads bool }{2030: {}, 2035: {isChecked: true}, 2036: {true, true}} {
		dirs := certified(t, [3][]byte{own, own, own})
		dirs["server2"][globalDir+"metadata1"].ModTime = time.Date(year, 6, 1, 0, 0, 0, 0, time.UTC)
		c := judge(t, dirs)
		assert.Equal(t, want.isChecked, strings.Contains(runs(c.Plans[0], c.Plans[0].Base), "-checkend"), year)
		assert.Equal(t, want.leads, len(c.StartFailures) > 0, year)
	}
}

// TestEmptyPairs: a power cut left nothing in a file without which the daemon ends.
func TestEmptyPairs(t *testing.T) {
	own := certificate(t, 1, 10)
	for name, c := range map[string]struct{ file, title, command string }{
		"the key of the cluster": {"cluster.key", "Replace the cluster certificate of server2 with that of server3, then " +
			"start all 3 nodes", "copy cluster.crt and cluster.key of server3"},
		"its own certificate": {"server.crt", "Replace server.crt of server2, then start all 3 nodes", "Restore server.crt and server.key"},
		"its own key":         {"server.key", "Replace server.key of server2, then start all 3 nodes", "Restore server.crt and server.key"},
	} {
		t.Run(name, func(t *testing.T) {
			dirs := certified(t, [3][]byte{own, own, own})
			dirs["server2"][c.file] = file(nil)
			got := analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{})
			analyzetest.AssertFound(t, got, analyzetest.Want{ID: "LWC054", Node: "server2", File: c.file, Says: "failed to find any PEM data"})
			p := got[0].Plans[0]
			assert.Equal(t, c.title, p.Title)
			assert.Contains(t, p.Commands[0].Run, c.command)
		})
	}
}

// TestEmptyPairOfTheCluster: whoever has it whole gives it to the others, however few they
// are. If nobody has, one host makes a new one for all.
func TestEmptyPairOfTheCluster(t *testing.T) {
	own := certificate(t, 1, 10)
	for name, c := range map[string]struct {
		emptied  []string
		title    string
		commands []string
	}{
		"two": {[]string{"server1", "server2"}, "Replace the cluster certificate of server1 and server2 with that of server3, then " +
			"start all 3 nodes", nil},
		"all": {[]string{"server1", "server2", "server3"}, "Replace cluster.key of server1, server2 and server3, then start all 3 nodes", []string{" openssl req -x509 ", "server2, server3 # Copy the new cluster.crt and cluster.key of server1"}},
		"most": {[]string{"server1", "server3"}, "Replace the cluster certificate of server1 and server3 with that of server2, then " +
			"start all 3 nodes", nil},
	} {
		t.Run(name, func(t *testing.T) {
			dirs := certified(t, [3][]byte{own, own, own})
			for _, server := range c.emptied {
				dirs[server]["cluster.key"] = file(nil)
			}
			p := analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{})[0].Plans[0]
			assert.Equal(t, c.title, p.Title)
			commands := strings.Join(lists.Map(p.Commands, func(x analyze.Command) string { return x.Node + " " + x.Run }), "\n")
			for _, command := range c.commands {
				assert.Contains(t, commands, command)
			}
		})
	}
}

// TestEmptyPairsAlone: nobody else knows a lone host by its certificate, so it gets a new one.
func TestEmptyPairsAlone(t *testing.T) {
	for path, c := range map[string]struct{ file, command string }{
		"var/lib/incus/database/global/":                    {"var/lib/incus/server.crt", "mv -T /var/lib/incus/server.crt "},
		"var/snap/microk8s/current/var/kubernetes/backend/": {"var/snap/microk8s/current/var/kubernetes/backend/cluster.crt", "openssl req -x509 "},
	} {
		host := loaded(t, "single-node-past-last-snapshot", "n1", path)
		host[c.file] = file(nil)
		got := analyzetest.Memory(map[string]fstest.MapFS{"host": host}).Run(t, systems.All(), analyze.Options{})
		commands := lists.Map(got[0].Plans[0].Commands, func(x analyze.Command) string { return x.Run })
		assert.Contains(t, strings.Join(commands, "\n"), c.command)
	}
}
