package cowsql_test

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// Incus and LXD members keep their addresses in four places: the log, local.db
// (raft_nodes and config), and the table nodes, which only SQL reaches.
func TestMovedHostsOfIncus(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "cowsql", "incus-layout")
	c := nodes.Run(t, systems.All(), analyze.Options{Addresses: map[string]string{"server1": "10.9.0.1", "2": "10.9.0.2:9443"}})[0]
	require.NotEmpty(t, c.Plans)
	p := c.Plans[0]
	assert.Contains(t, p.Title, "the new addresses")
	for name, address := range map[string]string{"server1": "10.9.0.1:21220", "server2": "10.9.0.2:9443"} {
		i := slices.IndexFunc(p.Steps, func(s analyze.Step) bool { return s.Node == name && s.Op == analyze.SQL })
		require.GreaterOrEqual(t, i, 0)
		assert.Contains(t, p.Steps[i].SQL, "UPDATE config SET value = '"+address+"' WHERE key = 'cluster.https_address'")
		i = slices.IndexFunc(p.Steps, func(s analyze.Step) bool { return s.Node == name && s.File == "database/patch.global.sql" })
		require.GreaterOrEqual(t, i, 0)
		patch, damage := hostlayout.ParsePatch("", p.Steps[i].Parts[0].Data)
		assert.Empty(t, damage)
		assert.Equal(t, []string{"10.9.0.1:21220", "10.9.0.2:9443"}, patch.Addresses[:2])
	}
	analyzetest.AssertCommands(t, []analyze.Cluster{c})
}

// microcluster returns three members of it, which start.
func microcluster() map[string]fstest.MapFS {
	dirs := map[string]fstest.MapFS{}
	for i := 1; i <= 3; i++ {
		d := below("database", healthy(i))
		d["daemon.yaml"] = file(fmt.Appendf(nil, "name: m%d\naddress: %s\nservers: {}\n", i, address(i)))
		for j := 1; j <= 3; j++ {
			d[fmt.Sprintf("truststore/m%d.yaml", j)] = file(fmt.Appendf(nil, "name: m%d\naddress: '%s'\ncertificate: |\n  -----BEGIN CERTIFICATE-----\n  eA==\n  -----END CERTIFICATE-----\n", j, address(j)))
		}
		dirs[fmt.Sprintf("m%d", i)] = d
	}
	return dirs
}

// What the application refuses is mended first, from what the log says.
func TestFilesWithWhichTheApplicationRefuses(t *testing.T) {
	for name, text := range map[string][]byte{
		"daemon.yaml":           []byte("name: m1\naddress: 10.9.0.1:9000\nservers: {}\n"),
		"database/info.yaml":    nil,
		"database/cluster.yaml": []byte("- ["),
		"truststore/m2.yaml":    nil,
	} {
		t.Run(name, func(t *testing.T) {
			dirs := microcluster()
			was := dirs["m1"][name].Data
			dirs["m1"][name] = file(text)
			in := analyzetest.Memory(dirs)
			p := in.Run(t, systems.All(), analyze.Options{})[0].Plans[0]
			assert.Equal(t, "Fix "+path.Base(name)+" on m1, then start all 3 nodes", p.Title)
			assert.Equal(t, analyze.Edit, p.Kind)
			p.Steps = slices.DeleteFunc(slices.Clone(p.Steps), func(s analyze.Step) bool { return s.Op == analyze.Archive })
			made := analyzetest.CarryOut(t, p, in)
			for _, line := range strings.Split(strings.TrimSpace(string(was)), "\n") { // in the order of another writer
				assert.Contains(t, string(made["m1"][name].Data), strings.TrimLeft(line, "- "))
			}
			c := judge(t, made)
			assert.Equal(t, analyze.Fine, answer.Answer(&c, nil, "", false).Kind)
		})
	}
}

// Members of microcluster have a file for themselves and one for each other.
func TestMovedHostsOfMicrocluster(t *testing.T) {
	in := analyzetest.Memory(microcluster())
	c := in.Run(t, systems.All(), analyze.Options{Addresses: map[string]string{"m1": "10.9.0.1", "m2": "fd00::2"}})[0]
	require.NotEmpty(t, c.Plans)
	p := c.Plans[0]
	p.Steps = slices.DeleteFunc(slices.Clone(p.Steps), func(s analyze.Step) bool { return s.Op == analyze.Archive })
	out := analyzetest.CarryOut(t, p, in)
	text := func(node, file string) string { return string(out[node][""+file].Data) }
	assert.Equal(t, "name: m1\naddress: 10.9.0.1:9000\nservers: {}\n", text("m1", "daemon.yaml"))
	assert.Equal(t, "name: m2\naddress: \"[fd00::2]:9000\"\ncertificate: |\n  -----BEGIN CERTIFICATE-----\n  eA==\n  -----END CERTIFICATE-----\n", text("m1", "truststore/m2.yaml"))
	assert.Equal(t, "name: m3\naddress: '10.0.0.3:9000'\ncertificate: |\n  -----BEGIN CERTIFICATE-----\n  eA==\n  -----END CERTIFICATE-----\n", text("m1", "truststore/m3.yaml"))
	assert.Contains(t, text("m3", "patch.global.sql"), `UPDATE core_cluster_members SET address = "10.9.0.1:9000" WHERE name = "m1";`)
	assert.Contains(t, text("m3", "database/cluster.yaml"), "[fd00::2]:9000")
}

func TestUnfinishedAddressChangeIsContinued(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "cowsql", "incus-layout")
	moved := nodes.Run(t, systems.All(), analyze.Options{Addresses: map[string]string{"server1": "10.9.0.1", "server2": "10.9.0.2"}})[0].Plans[0]
	moved.Steps = slices.DeleteFunc(moved.Steps, func(s analyze.Step) bool { return s.Node != "server1" || !strings.HasPrefix(s.File, globalDir) })
	hosts := nodes.Load(t)
	halfway := analyzetest.CarryOut(t, moved, nodes)["server1"]
	for name, content := range hosts["server1"] {
		halfway[strings.Replace(name, "global/", "global.before-recovery/", 1)] = content
	}
	hosts["server1"] = halfway

	p := judge(t, hosts).Plans[0]
	assert.Contains(t, p.Title, "the new addresses")
	patch := slices.IndexFunc(p.Steps, func(s analyze.Step) bool { return s.Node == "server3" && s.File == "database/patch.global.sql" })
	require.GreaterOrEqual(t, patch, 0)
	assert.Contains(t, string(p.Steps[patch].Parts[0].Data), "10.9.0.2:")
}
