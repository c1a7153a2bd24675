//go:build unix

package command

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A setAsideCase is a cluster of which one node is on a machine of its own.
type setAsideCase struct {
	*testing.T
	env        invocation.Env
	node, data string
	peers      []invocation.Argument
}

// newSetAsideCase moves the folder of a node to a path of the machine. data is the directory that a recovery would rename.
func newSetAsideCase(t *testing.T, family, fixture, node, folder, data string) *setAsideCase {
	c := &setAsideCase{T: t, env: testEnv(t), node: node}
	c.env.Root = filepath.Join(t.TempDir(), "root")
	c.data = filepath.Join(c.env.Root, data)
	for _, n := range fixtures.Open(t, family, fixture).Nodes {
		if n.Name != node {
			c.peers = append(c.peers, invocation.Argument{Name: n.Name, Path: n.Path})
			continue
		}
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(c.env.Root, folder)), 0o700))
		require.NoError(t, os.Rename(n.Path, filepath.Join(c.env.Root, folder)))
	}
	return c
}

func (c *setAsideCase) write(name, content string) {
	require.NoError(c, os.MkdirAll(filepath.Dir(name), 0o700))
	require.NoError(c, os.WriteFile(name, []byte(content), 0o600))
}

// answers analyzes the node from a copy of its machine, and as collect reads a directory of it.
func (c *setAsideCase) answers(collected string) map[string]analyze.Cluster {
	evidence, err := readOnHost(c.env, c.Context(), c.node, filepath.Join(c.env.Root, collected), nil, analyze.PageBudget{})
	require.NoError(c, err)
	defer evidence.Close()
	stored := filepath.Join(c.TempDir(), "node.tar.zst")
	require.NoError(c, os.WriteFile(stored, evidence.Bundle, 0o600))
	answers := map[string]analyze.Cluster{}
	for way, arg := range map[string]invocation.Argument{"copied": {Name: c.node, Path: c.env.Root}, "collected": {Path: stored}} {
		clusters := analyseTest(c.T, append(slices.Clip(c.peers), arg)).Result.Clusters
		require.Len(c, clusters, 1, way)
		require.NotEmpty(c, clusters[0].Plans, way)
		answers[way] = clusters[0]
	}
	return answers
}

func (c *setAsideCase) commands(cluster analyze.Cluster) string {
	own := lists.Where(cluster.Plans[0].Commands, func(x analyze.Command) bool { return x.On(c.node) })
	return strings.Join(lists.Map(own, func(x analyze.Command) string { return x.Run }), "\n")
}

func (c *setAsideCase) position(cluster analyze.Cluster) uint64 {
	at := slices.IndexFunc(cluster.Nodes, func(n *analyze.Node) bool { return n.Name == c.node })
	require.GreaterOrEqual(c, at, 0)
	return cluster.Nodes[at].Position.Index
}

// The switch was cut between its two renames.
func TestSetAsideDirectoryIsTheNode(t *testing.T) {
	fixtures.FullTier(t)
	const microceph = "var/snap/microceph/common/state"
	for _, tt := range []struct{ family, fixture, node, folder, data, collected, other string }{
		{"galera", "clean-stop-one-by-one", "node3", "var/lib/mysql", "var/lib/mysql", "var/lib/mysql", ""},
		{"manticore", "stale-clean-versus-crashed", "n1", "", "var/lib/manticore", "var/lib/manticore", ""},
		{"wesql-synthetic", "three-node-leader-crash", "node2", "var/lib/wesql", "var/lib/wesql", "var/lib/wesql", ""},
		{"cowsql", "clean-stop", "n1", microceph + "/database", microceph + "/database", microceph, microceph + "/daemon.yaml"},
		{"cowsql", "clean-stop", "n1", "var/lib/juju/dqlite", "var/lib/juju/dqlite", "var/lib/juju", ""},
		{"cowsql", "clean-stop", "n1", "var/snap/k8s/common/var/lib/k8s-dqlite", "", "", ""},
		{"cowsql", "clean-stop", "n1", "var/snap/microk8s/current/var/kubernetes/backend", "", "", ""},
		{"cowsql", "clean-stop", "n1", "var/lib/rancher/k3s/server/db/state.dqlite", "", "", ""},
	} {
		if tt.data == "" {
			tt.data, tt.collected = tt.folder, tt.folder
		}
		t.Run(filepath.Base(tt.data), func(t *testing.T) {
			t.Parallel()
			c := newSetAsideCase(t, tt.family, tt.fixture, tt.node, tt.folder, tt.data)
			if tt.other != "" {
				c.write(filepath.Join(c.env.Root, tt.other), "name: n1\n")
			}
			before := c.answers(tt.collected)
			require.NoError(t, os.Rename(c.data, c.data+analyze.Aside))
			for way, after := range c.answers(tt.collected) {
				assert.Equal(t, c.position(before[way]), c.position(after), way)
				assert.Equal(t, before[way].Plans[0].Base, after.Plans[0].Base, way)
				assert.Equal(t, before[way].Answer.Loses, after.Answer.Loses, way)
				assert.Contains(t, after.Answer.Headline, "An earlier recovery of "+tt.node+" is unfinished", way)
				assert.Regexp(t, `mv -nT \S*/`+tt.data+analyze.Aside+` \S*/`+tt.data+" ", c.commands(after), way)
			}
		})
	}
}

const memberOptions = "[mysqld]\nwsrep_on=ON\nwsrep_cluster_address=gcomm://node1,node2,node3\n"

func TestEmptiedNodeIsNotRenamedBack(t *testing.T) {
	fixtures.FullTier(t)
	c := newSetAsideCase(t, "galera", "clean-stop-one-by-one", "node1", "var/lib/mysql", "var/lib/mysql")
	c.write(filepath.Join(c.env.Root, "etc/my.cnf"), memberOptions)
	c.write(filepath.Join(c.data, "ibdata1"), "damaged")
	require.NoError(t, os.Rename(c.data, c.data+analyze.Aside))
	require.NoError(t, os.Mkdir(c.data, 0o700))
	for way, after := range c.answers("var/lib/mysql") {
		assert.Equal(t, analyze.FateEmptied, after.Plans[0].FateOf(c.node), way)
		assert.NotContains(t, c.commands(after), "mv ", way)
	}
}

// The most advanced node was emptied by mistake, and its server has waited for a cluster since.
func TestSetAsideDirectoryOfAnEmptyJoinerCanBeTheBase(t *testing.T) {
	fixtures.FullTier(t)
	c := newSetAsideCase(t, "galera", "clean-stop-one-by-one", "node3", "var/lib/mysql", "var/lib/mysql")
	c.write(filepath.Join(c.env.Root, "etc/my.cnf"), memberOptions)
	require.NoError(t, os.Rename(c.data, c.data+analyze.Aside))
	c.write(filepath.Join(c.data, "grastate.dat"), "")
	c.write(filepath.Join(c.data, "galera.cache"), "")
	for way, after := range c.answers("var/lib/mysql") {
		assert.Equal(t, c.node, after.Plans[0].Base, way)
		assert.Contains(t, c.commands(after), "mv -nT /var/lib/mysql /var/lib/mysql.before-recovery-unused", way)
	}
}

func TestLeftoverThatMayBeAheadIsNotAbsent(t *testing.T) {
	fixtures.FullTier(t)
	for _, suffix := range []string{analyze.Aside, analyze.Aside + "-1798549709", ".recovery-staged"} {
		c := newSetAsideCase(t, "galera", "clean-stop-one-by-one", "node3", "var/lib/mysql", "var/lib/mysql")
		require.NoError(t, os.Rename(c.data, c.data+suffix))
		fixtures.CopyTo(t, c.data, c.peers[0].Path)
		for way, after := range c.answers("var/lib/mysql") {
			assert.Len(t, after.Nodes, 3, way)
			assert.False(t, after.Answer.Loses.Known, way)
			assert.Contains(t, after.Plans[0].Provided, "mysql"+suffix+" on node3", way)
		}
	}
}

func TestLeftoversAreReadOnAHostAsInItsCopy(t *testing.T) {
	fixtures.FullTier(t)
	const inVolume = "/.before-recovery-aB3dEf"
	for place, leftover := range map[string]string{"beside": analyze.Aside, "volume": inVolume, "mount point": "/lost+found" + inVolume} {
		t.Run(place, func(t *testing.T) {
			t.Parallel()
			c := newSetAsideCase(t, "galera", "clean-stop-one-by-one", "node3", "var/lib/mysql", "var/lib/mysql")
			c.write(filepath.Join(c.env.Root, "etc/my.cnf"), memberOptions)
			before := c.answers("var/lib/mysql")

			fixtures.CopyTo(t, c.data+leftover, c.peers[0].Path)
			for way, after := range c.answers("var/lib/mysql") {
				assert.Equal(t, before[way].Answer.Headline, after.Answer.Headline, way)
				assert.Equal(t, before[way].Answer.Loses, after.Answer.Loses, way)

				node := lists.First(after.Nodes, func(n *analyze.Node) bool { return n.Name == c.node })
				require.NotNil(t, node.Observed.Leftovers, way)
				require.Len(t, node.Observed.Leftovers.Others, 1, way)
				assert.Equal(t, analyze.Exact, node.Observed.Leftovers.Others[0].Position.Bound, way)
			}
		})
	}
}
