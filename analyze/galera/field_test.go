package galera

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures"
)

// An outcome is what a person reads first about a cluster from the field, and a
// finding that has to be there.
type outcome struct{ title, finding, node string }

// outcomes are the answers to clusters of other releases, and to those that people
// described in public.
func outcomes() map[string]outcome {
	return map[string]outcome{
		"aria-and-tc-files-emptied-by-power-loss": {"Edit files on 3 nodes, recover the seqno on 3 nodes, empty c-global_priv-MAI-empty, bootstrap a-control-empty, then start the others", "LWG054", "a-control-empty"},
		"crashed-then-started-by-newer-server":    {"Apply the redo log with MariaDB 10.5 on mariadb-0, recover the seqno on mariadb-0, then bootstrap mariadb-0", "LWG055", "mariadb-0"},
		"empty-node-claims-safe-to-bootstrap":     {"Edit grastate.dat on pod-2, recover the seqno on pod-0 and pod-1, bootstrap pod-0, then start the others", "LWG006", "pod-2"},
		"joiner-alone-with-sst-leftovers":         {"Empty pod-0, then start it: another member sends a full SST", "LWG005", "pod-0"},
		"kubernetes-volumes-bitnami":              {"Recover the seqno on all 3 nodes, bootstrap mysql-data-mysql-mariadb-galera-0-pvc-876725bc-84e3-45f0-81ac-b8cd74c2175f, then start the others", "LWG031", ""},
		"m105-clean-stop":                         {"Bootstrap node3, then start the others", "LWG002", "node1"},
		"m105-hand-edited-grastate":               {"Recover the seqno on node1 and node3, then start them at the same time. Afterwards, start node2. Do not bootstrap: a joint start restores the saved Primary Component", "LWG011", "node2"},
		"m105-joiner-killed-in-rsync-sst":         {"Recover the seqno on node1 and node2, empty node3, then start node1 and node2 at the same time. Afterwards, start node3. Do not bootstrap: a joint start restores the saved Primary Component", "LWG005", "node3"},
		"m105-killed-after-schema-changes":        {"Recover the seqno on node1, then bootstrap node1", "LWG008", "node1"},
		"m105-redo-log-deleted":                   {"Recover the seqno on node1 and node3, empty node2, bootstrap node3, then start the others", "LWG018", "node2"},
		"m105-upgraded-before-recovery":           {"Apply the redo log with MariaDB 10.5 on node1, recover the seqno on node1, bootstrap node1, apply the redo log with MariaDB 10.5 on node2 and node3, recover the seqno on node2 and node3, then start the others", "LWG055", "node1"},
		"m118-clean-stop-4k-pages":                {"Bootstrap node3, then start the others", "LWG002", "node1"},
		"m118-encrypted-binary-log":               {"Recover the seqno on node1, then bootstrap node1", "LWG028", "node1"},
		"m118-encrypted-tablespaces":              {"Recover the seqno on node1 and node2, then start them at the same time. Afterwards, start node3. Do not bootstrap: a joint start restores the saved Primary Component", "LWG022", "node3"},
		"m118-killed-one-by-one-binlog-gtid":      {"Recover the seqno on node2 and node3, then start them at the same time. Afterwards, start node1. Do not bootstrap: a joint start restores the saved Primary Component", "LWG022", "node1"},
		"m118-prepared-backup":                    {"Restore the backup named node1, then bootstrap the restored node", "LWG057", "node1"},
		"mariadb-operator-volumes-bootstrap-left": {"Recover the seqno on all 3 nodes, bootstrap storage-mariadb-galera-0, then start the others", "LWG044", "storage-mariadb-galera-0"},
		"one-member-of-three-at-hand":             {"Recover the seqno on n1, then bootstrap n1", "LWG035", ""},
		"pxc-all-killed-newest-in-redo":           {"Recover the seqno on n2, bootstrap n2, empty n1 and n3, then start the others", "LWG022", "n1"},
	}
}

// TestField holds positions and winners against what the real servers said.
func TestField(t *testing.T) {
	fixtures.FullTier(t)
	for name, want := range outcomes() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes, measured := analyzetest.Field(t, "galera", name)
			var tr truth
			require.NoError(t, json.Unmarshal(measured, &tr))
			c := judgedAs(t, nodes, analyze.Options{})
			for _, n := range c.Nodes {
				assertNode(t, n, tr.Nodes[n.Name])
			}
			if len(tr.MostRecent) > 0 {
				assert.ElementsMatch(t, tr.MostRecent, c.Verdict.MostRecent)
			}
			require.NotEmpty(t, c.Plans)
			assert.Equal(t, want.title, c.Plans[0].Title)
			analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: want.finding, Node: want.node})
			analyzetest.AssertCommands(t, []analyze.Cluster{c})
		})
	}
}
