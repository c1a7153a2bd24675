package answer_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// TestStepsEndWithConfirmation: the last step checks the members, and for Galera the
// history and position, also where a manager starts the other nodes.
func TestStepsEndWithConfirmation(t *testing.T) {
	const history = "4b745218-e609-11f1-81e7-6ab4a564cbbd"
	for _, test := range []struct {
		product, kind, history string
		nodes, run             string
		want                   analyze.Target
	}{
		{"mariadb", "systemd", history, "n1, n2", "cluster_s|last_committed", analyze.Target{Members: 2, History: history, Position: 40}},
		{"mariadb", "pacemaker", history, "n1", "cluster_s|last_committed", analyze.Target{Members: 2, History: history, Position: 40}},
		{"mariadb", "docker", "00000000-0000-0000-0000-000000000000", "n1", "docker exec", analyze.Target{Members: 2}},
		{"incus", "systemd", "", "n1, n2", "incus cluster list", analyze.Target{Members: 2}},
	} {
		first, second := recovery.NewHost("n1", test.product, "n1", test.kind, ""), recovery.NewHost("n2", test.product, "n2", test.kind, "")
		c := cluster(analyze.Plan{Base: "n1", Commands: recovery.Commands([]recovery.Action{
			{Op: recovery.Bootstrap, Host: first},
			{Op: recovery.Check, Host: first, Text: "SELECT 1", Expect: recovery.Said{Query: "SELECT 1", AtLeast: 40}, Later: true},
			{Op: recovery.Start, Host: second, Later: true},
		})})
		c.Nodes[0].Position = analyze.Position{History: test.history, Index: 42, Bound: analyze.Exact}
		steps := len(c.Plans[0].Commands)
		answer.Answer(c, nil, "", false)
		then := answer.Answer(c, nil, "", false).Then
		require.Len(t, c.Plans[0].Commands, steps+1, "one confirmation, however often the answer is made")
		last := then[len(then)-1]
		assert.Equal(t, test.nodes, last.Node)
		assert.Contains(t, last.Run, test.run)
		assert.Equal(t, &test.want, last.Work.Confirms)
	}
}
