package galera_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
)

func answerToText(t *testing.T, paste string) (analyze.Cluster, analyze.Answer) {
	t.Helper()
	sources := []analyze.Source{text(paste)}
	result, err := pipeline.Run(context.Background(), sources, []analyze.System{galera.System{}}, analyze.Options{})
	require.NoError(t, err)
	require.Len(t, result.Clusters, 1)

	c := &result.Clusters[0]
	answer := answer.Answer(c, []string{"paste.txt"}, "", false)
	return *c, answer
}

func recoveredAt(seqno int) string {
	return fmt.Sprintf("2026-11-21 23:51:00 0 [Note] WSREP: Recovered position: %s:%d\n", shop, seqno)
}

func TestStatusAndLogsGiveNoOrder(t *testing.T) {
	const (
		sizeOnly = "root@db2:~# mariadb -e \"SHOW STATUS LIKE 'wsrep_cluster_size'\"\nwsrep_cluster_size\t2\n"
		start    = "2026-11-21 23:51:04 0 [Note] Starting MariaDB 10.11.19-MariaDB source revision 1 as process 1\n"
	)
	primaryOfTwo := strings.Replace(statusOf("db1", 25, "Primary"), "size | 1", "size | 2", 1)

	tests := map[string]struct{ paste, headline string }{
		"an isolated node": {statusOf("db3", 25, "non-Primary"), "The status of db3 is non-Primary."},
		"two isolated nodes": {statusOf("db2", 20, "non-Primary") + statusOf("db3", 25, "non-Primary"),
			"The status of db2 and db3 is non-Primary."},
		"a short query": {primaryOfTwo + sizeOnly, "The status of db1 is Primary. Text"},
		"a stale bootstrap": {statusOf("db1", 25, "Primary") + stateOf("db2", shop, -1, 0),
			"Compare the data before another node joins"},
		"two components":             {statusOf("db1", 25, "Primary") + statusOf("db2", 30, "Primary"), "split brain"},
		"a start after the recovery": {"db1:\n" + recoveredAt(155) + start, "A start has not completed"},
		"starts on two nodes": {"db1:\n" + recoveredAt(155) + start + "db2:\n" + recoveredAt(150) + start,
			"A start has not completed"},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			c, answer := answerToText(t, tt.paste)

			assert.True(t, c.FromText)
			assert.NotEmpty(t, c.Quotes)
			assert.False(t, c.Verdict.Decided)
			assert.Empty(t, c.Verdict.MostRecent)
			assert.Equal(t, analyze.LossUnstated, answer.Loses.Kind)
			assert.Contains(t, answer.Headline, tt.headline)
			assert.Empty(t, c.Plans[0].Script, "plan refuses a text")
			for _, command := range c.Plans[0].Commands {
				assert.NotRegexp(t, `systemctl|pc.bootstrap|galera_new_cluster`, command.Run)
			}
		})
	}
}

func TestSecondQueryIsNoSecondNode(t *testing.T) {
	const query = "MariaDB [(none)]> SHOW STATUS LIKE 'wsrep_cluster_status';\n| wsrep_cluster_status | %s |\n"
	c, _ := answerToText(t, fmt.Sprintf(query+"\nA minute later it says\n"+query, "Primary", "non-Primary"))

	assert.Len(t, c.Nodes, 1)
	assert.Empty(t, c.Product, "no line names it")
	require.Len(t, c.Quotes, 1)
	assert.Equal(t, "wsrep_cluster_status Primary, wsrep_cluster_status non-Primary", c.Quotes[0].Text)
	assert.Empty(t, c.Quotes[0].Source)
}

func TestErrorBesideStateFiles(t *testing.T) {
	const prefix = "2026-11-21 23:51:00 0 "
	states := stateOf("db1", shop, 672, 0) + stateOf("db2", shop, 673, 0)

	for log, nodes := range map[string]int{
		prefix + "[ERROR] WSREP: It may not be safe to bootstrap the cluster from this node.\n": 2,
		prefix + "[Note] WSREP: Synchronized with group, ready for connections\n":               3,
		recoveredAt(700) + prefix + "[ERROR] Aborting\n":                                        3,
	} {
		c, _ := answerToText(t, log+states)
		assert.Len(t, c.Nodes, nodes, log)
		assert.NotEqual(t, nodes == 3, c.Verdict.Recommended == "db2", log)
	}
}

func TestBootstrapOrderNeedsTheLastMember(t *testing.T) {
	member := func(n int) string { return fmt.Sprintf("0000000%d-e604-11f1-b617-1e0bf65a9bc5", n) }
	crashed := func(n, seqno int) string {
		name := fmt.Sprint("db", n)
		view := fmt.Sprintf("root@%s:~# cat /var/lib/mysql/gvwstate.dat\nmy_uuid: %s\n#vwbeg\nview_id: 3 %s 5\n"+
			"bootstrap: 0\nmember: %s 0\nmember: %s 0\nmember: %s 0\n#vwend\n",
			name, member(n), member(1), member(1), member(2), member(3))
		return stateOf(name, shop, -1, 0) + view + recoveredAt(seqno)
	}
	twoStopped := stateOf("db1", shop, 672, 0) + stateOf("db2", shop, 673, 0)

	for paste, headline := range map[string]string{
		twoStopped: `^Only if these 2 are all nodes of the cluster, .* bootstrap db2\.`,
		twoStopped + stateOf("db3", shop, 698, 1):                   `^Bootstrap db3, unless `,
		stateOf("db1", shop, 672, 1) + stateOf("db2", shop, 698, 1): `^Only if .* Several nodes are marked`,
		stateOf("db1", shop, 0, 1):                                  `^Do not bootstrap yet`,
		twoStopped + stateOf("db3", zero, -1, 0) + recoveredAt(700): `^Do not bootstrap yet: with a zero UUID`,
		twoStopped + stateOf("db3", shop, 600, 1):                   `^Only if these 3 .* bootstrap db2\.`,
		twoStopped + stateOf("db3", zero, -1, 1):                    `^Do not bootstrap yet`,
		stateOf("db1", shop, 672, 0):                                `^Do not bootstrap db1 yet: another node may be ahead`,
		crashed(1, 7) + crashed(2, 9):                               `^Only if these 2 .* bootstrap db2\. Its last view had 3 members`,
		crashed(1, 7) + crashed(2, 9) + crashed(3, 8):               `^Set safe_to_bootstrap: 1 on db2, then bootstrap it, unless `,
	} {
		_, answer := answerToText(t, paste)
		assert.Regexp(t, headline, answer.Headline)
	}
}
