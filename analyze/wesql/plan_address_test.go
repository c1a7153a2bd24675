package wesql_test

import (
	"fmt"
	"regexp"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
	"github.com/lastwrite/lastwrite/analyze/wesql"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var procedureCall = regexp.MustCompile(`dbms_consensus\.(\w+)\('([^']*)'`)

// TestScenarioRebuildDataNode follows WeSQL's guide "Rebuild a WeSQL Cluster Data Node".
func TestScenarioRebuildDataNode(t *testing.T) {
	const old, moved = "10.0.0.1:13306", "10.0.0.9:13306"
	logger := func(n int) fstest.MapFS { return build(n, filled(n, 18), "raft_replication_log_type_node=ON") }
	dataNode := func(n int) fstest.MapFS { return build(n, filled(n, 18)) }
	onStore := analyzetest.Nodes{"l2": logger(2), "l3": logger(3), "store": archive(filled(1, 20), 5, 8, 13)}
	atNewAddress := []string{"downgrade_follower " + old, "drop_learner " + old, "add_learner " + moved, "upgrade_learner " + moved}
	for name, c := range map[string]struct {
		nodes     analyzetest.Nodes
		addresses map[string]string
		calls     []string
	}{
		"same address":          {onStore, nil, []string{"downgrade_follower " + old, "upgrade_learner " + old}},
		"new address":           {onStore, map[string]string{old: "10.0.0.9"}, atNewAddress},
		"tables on local disks": {analyzetest.Nodes{"n2": dataNode(2), "n3": dataNode(3)}, map[string]string{old: moved}, atNewAddress},
		"a survivor moves too": {onStore, map[string]string{old: moved, "l2": "10.0.0.8"}, // their starts replace the list
			[]string{"downgrade_follower " + moved, "upgrade_learner " + moved}},
	} {
		t.Run(name, func(t *testing.T) {
			plans := run(t, c.nodes, analyze.Options{Lost: []string{old}, Addresses: c.addresses})[0].Plans
			require.NotEmpty(t, plans)
			text := commands(plans[0].Commands)
			assert.Equal(t, c.calls, lists.Map(procedureCall.FindAllStringSubmatch(text, -1), func(m []string) string { return m[1] + " " + m[2] }), text)
			if c.addresses != nil {
				assert.Empty(t, lists.Where(plans[0].Commands, func(x analyze.Command) bool { return x.On(old) }), "nothing runs on the lost host")
			}
		})
	}
}

func TestBackupIsInstalledFirst(t *testing.T) {
	nodes := plantest.Read(t, wesql.System{}, three(build(2, filled(2, 20))), analyze.Options{}).Nodes
	nodes[0].BackupSet = &analyze.BackupSet{}
	clusters, err := wesql.System{}.Judge(t.Context(), nodes, analyze.Options{})
	require.NoError(t, err)
	p := clusters[0].Plans[0]
	assert.NotEmpty(t, p.Commands[0].Task())
	assert.True(t, p.Commands[0].On(nodes[0].Name))
	assert.NotEmpty(t, p.Unproven)
}

func TestRebuildOnHostsOfTheGuide(t *testing.T) {
	logger := func(n int) fstest.MapFS {
		return build(n, filled(n, 18), "raft_replication_log_type_node=ON", "port=3306", "sync_relay_log=1", "raft_replication_auto_leader_transfer=ON",
			"objectstore_use_https=ON", "lower_case_table_names=1",
			fmt.Sprintf("datadir=/u01/logger%d\nsocket=/u01/logger%[1]d_tmp/mysqld.sock", n))
	}
	p := run(t, analyzetest.Nodes{"l2": logger(2), "l3": logger(3)}, analyze.Options{Lost: []string{"10.0.0.1:13306"}})[0].Plans[0]
	text := commands(p.Commands)
	assert.NotRegexp(t, `systemctl|/etc/my.cnf|13306: .*/u01/logger`, text)
	assert.Contains(t, text, "--defaults-file=/u01/logger3/my.cnf")
	assert.Regexp(t, `-S /u01/logger2_tmp/mysqld.sock .*upgrade_learner`, text)
	assert.NotContains(t, text, "OUT/")
	last := p.Commands[len(p.Commands)-1]
	assert.True(t, last.Check)
	assert.Contains(t, last.Run, "-S /u01/mysql_data_leader_tmp/mysqld.sock")
	for _, line := range []string{
		"datadir=/u01/mysql_data_leader", "socket=/u01/mysql_data_leader_tmp/mysqld.sock", "port=3306", "sync_relay_log=1",
		"objectstore_use_https=ON", "lower_case_table_names=1",
	} {
		assert.Contains(t, text, " "+line+" ")
	}
}
