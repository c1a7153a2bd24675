package wesql_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
	"github.com/lastwrite/lastwrite/analyze/wesql"
)

func TestRebuildContinuesFromTheLeadersList(t *testing.T) {
	const (
		lost    = "10.0.0.1:13306"
		leader  = "10.0.0.3:13306"
		loggers = "10.0.0.2:13306," + leader
	)
	logger := func(n int) fstest.MapFS { return build(n, filled(n, 18), "raft_replication_log_type_node=ON") }
	for name, c := range map[string]struct {
		voters, learners string
		hasDataNode      bool
		calls            string
	}{
		"nothing is done":        {lost + "," + loggers, "", false, "downgrade_follower upgrade_learner"},
		"it is demoted":          {loggers, lost, false, "upgrade_learner"},
		"it is dropped":          {loggers, "", false, "add_learner upgrade_learner"},
		"the new node runs":      {loggers, "", true, "add_learner upgrade_learner"},
		"the new node is added":  {loggers, lost, true, "upgrade_learner"},
		"the new node has voted": {lost + "," + loggers, "", true, ""},
	} {
		t.Run(name, func(t *testing.T) {
			dirs := analyzetest.Nodes{"l2": logger(2), "l3": logger(3)}
			options := analyze.Options{Lost: []string{lost}}
			if c.hasDataNode {
				dirs["n1"] = build(1, filled(1, 18))
			}
			if c.hasDataNode || c.voters == loggers { // the guide's second step shows which node is lost
				options.Lost = nil
			}
			nodes := plantest.Read(t, wesql.System{}, dirs, options).Nodes
			for _, n := range nodes {
				values := map[string]string{"leader": leader}
				if n.Name == "l3" {
					values["voters"], values["learners"] = c.voters, c.learners
				}
				n.Running = true
				n.Observed = analyze.Observation{
					Running: true, Opened: true,
					Facts: &nodestate.Facts{Storage: analyzetest.EmptyDisk(), Reply: &nodestate.Reply{State: nodestate.Serving, Values: values}},
				}
			}

			clusters, err := wesql.System{}.Judge(t.Context(), nodes, options)
			require.NoError(t, err)
			p := clusters[0].Plans[0]

			var calls []string
			for _, command := range p.Commands {
				if match := procedureCall.FindStringSubmatch(command.Run); match != nil {
					assert.Equal(t, "l3", command.Node)
					assert.Equal(t, lost, match[2])
					assert.Regexp(t, `_global (WHERE SERVER_ID = 0 OR|HAVING) `, command.Run, "a former leader's empty row must not skip the call")
					calls = append(calls, match[1])
				}
			}
			assert.Equal(t, c.calls, strings.Join(calls, " "))
			assert.Equal(t, c.calls == "", p.Kind == analyze.Fine, p.Title)
			assert.False(t, answer.TakesCopies(&p))
			if c.calls != "" {
				assert.Empty(t, answer.NoScriptFor(&clusters[0], &p))
				assert.Regexp(t, `SELECT CURRENT_LEADER .* = `+leader, p.Commands[0].Spec.Code.Until(), "a leading logger never has the ROLE Leader")
			}
		})
	}
}

func TestLoggersWithoutAutomaticTransfer(t *testing.T) {
	for setting, needsCall := range map[string]bool{"OFF": true, "0": true, "ON": false} {
		logger := func(n int) fstest.MapFS {
			return build(n, filled(n, 18), "raft_replication_log_type_node=ON", "raft_replication_auto_leader_transfer="+setting)
		}
		const transfer = "change_leader"

		rebuild := run(t, analyzetest.Nodes{"l2": logger(2), "l3": logger(3)}, analyze.Options{Lost: []string{"10.0.0.1:13306"}})[0].Plans[0]
		before, afterPromotion, _ := strings.Cut(commands(rebuild.Commands), "upgrade_learner")
		assert.NotContains(t, before, transfer)
		assert.Equal(t, needsCall, strings.Contains(afterPromotion, transfer), setting)
		assert.NotContains(t, commands(rebuild.Commands), "SERVER_ID = 0", "of several possible leaders, the others skip the call")

		restart := run(t, analyzetest.Nodes{"n1": build(1, filled(1, 18)), "l2": logger(2), "l3": logger(3)}, analyze.Options{})[0].Plans[0]
		assert.Equal(t, needsCall, strings.Contains(strings.Join(restart.Warnings, " "), transfer+"('10.0.0.1:13306')"), setting)
	}
}

func TestPrintedOptionsHaveNoCredentials(t *testing.T) {
	logger := func(n int) fstest.MapFS {
		return build(n, filled(n, 18), "raft_replication_log_type_node=ON", "objectstore_endpoint=https://admin:hunter2@minio:9000",
			"objectstore_access_key=hunter2", "objectstore_secret_key=hunter2")
	}
	p := run(t, analyzetest.Nodes{"l2": logger(2), "l3": logger(3)}, analyze.Options{Lost: []string{"10.0.0.1:13306"}})[0].Plans[0]
	assert.Contains(t, commands(p.Commands), "objectstore_endpoint=ENDPOINT")
	assert.NotContains(t, commands(p.Commands), "hunter2")
}
