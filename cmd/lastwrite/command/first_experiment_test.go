package command

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

const (
	experimentUUID = "6b2f1c9e-36df-11e9-a84e-eb09d14b8ea7"
	crashedState   = "# GALERA saved state\nversion: 2.1\nuuid:    " + experimentUUID + "\nseqno:   -1\nsafe_to_bootstrap: 0\n"
)

func recoveredLine(seqno int) string {
	return fmt.Sprintf("2027-01-04  3:00:01 0 [Note] WSREP: Recovered position: %s:%d\n", experimentUUID, seqno)
}

// enterFiles makes a new directory with these files the working directory.
func enterFiles(t *testing.T, files map[string]string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, content := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, []byte(content), 0o644))
	}
}

func onlyClusterOf(t *testing.T, paths string) analyze.Cluster {
	t.Helper()
	screen, _ := typeLine(t, testEnv(t), "analyze -o json "+paths)
	var document report.Document
	require.NoError(t, json.Unmarshal([]byte(screen), &document), screen)
	require.Len(t, document.Clusters, 1)
	return document.Clusters[0]
}

func TestLogsBesideStateFiles(t *testing.T) {
	enterFiles(t, map[string]string{
		"t/db1/grastate.dat": crashedState, "t/db1.log": recoveredLine(11),
		"t/db2/grastate.dat": crashedState, "t/db2-error.log": recoveredLine(12),
	})
	for _, paths := range []string{"t", "t/db1 t/db2 t/db1.log t/db2-error.log"} {
		c := onlyClusterOf(t, paths)
		assert.Len(t, c.Nodes, 2, paths)
		assert.Equal(t, []string{"db2"}, c.Verdict.MostRecent, paths)
	}
}

func TestPrefixesSeparateNodes(t *testing.T) {
	for prefix, first := range map[string]string{
		"app_db.0.x0gaev27l2b@db%d    | ": "db1", "db.%d.x0gaev27l2b@host | ": "db.1-host", "db%d.log:": "db1", "logs/db%d.err:12:": "db1",
		"db%d/error.log:": "db1", "/backup/db%d/var/log/mysql/error.log:": "db1", "db-%d/mariadb: ": "db-1",
	} {
		enterFiles(t, map[string]string{"text": fmt.Sprintf(prefix, 1) + recoveredLine(12) + fmt.Sprintf(prefix, 2) + recoveredLine(11)})
		c := onlyClusterOf(t, "text")
		assert.Len(t, c.Nodes, 2, prefix)
		assert.Contains(t, lists.Map(c.Nodes, invocation.NodeName), first, prefix)
	}
}

func TestBareSeqnosGetOneRequest(t *testing.T) {
	line := "It is pxc-%d.pxc.default.svc.cluster.local node with sequence number (seqno): %d\n"
	enterFiles(t, map[string]string{"text": fmt.Sprintf(line, 0, 18) + fmt.Sprintf(line, 1, 19)})

	screen, _ := typeLine(t, testEnv(t), "analyze text")
	assert.Equal(t, []string{"lastwrite collect --kubernetes NAMESPACE/STATEFULSET --out incident"}, suggestedLines(screen, "collect"))
	assert.Empty(t, suggestedLines(screen, "bundle"))
	assert.NotContains(t, screen, "USR1")
}

func TestPlanOffersNothingThatItRefuses(t *testing.T) {
	enterFiles(t, map[string]string{"t/db1/grastate.dat": crashedState, "t/db2/grastate.dat": crashedState})
	screen, status := typeLine(t, testEnv(t), "plan t -o recover.sh")
	assert.Equal(t, invocation.ExitUsage, status)
	assert.NotContains(t, screen, "--plan")
	assert.Contains(t, screen, "lastwrite collect")
}

func TestUnreadableSmallFilesAreNamed(t *testing.T) {
	zeros := strings.Repeat("\x00", 113)
	enterFiles(t, map[string]string{
		"g/db1/grastate.dat": "", "g/db2/grastate.dat": zeros, "c/n1/cluster.yaml": "- Address: [\n", "m/n1/manticore.json": `{"clusters": {`,
		"w/leader/my.cnf": "[mysqld]\nraft_replication_cluster_id=1\n",
	})

	screen, _ := typeLine(t, testEnv(t), "analyze g")
	assert.NotContains(t, screen, "seqno -1")
	assert.Contains(t, screen, "LWG013")

	for dir, want := range map[string]string{"c": "cluster.yaml cannot be parsed", "m": "manticore.json cannot be parsed", "w": "option file of WeSQL"} {
		screen, _ := typeLine(t, testEnv(t), "analyze "+dir)
		assert.Contains(t, strings.Join(strings.Fields(screen), " "), want)
	}
}

func TestCauseAfterTheStartScript(t *testing.T) {
	enterFiles(t, map[string]string{"text": `Jan 04 03:00:01 db1 systemd[1]: Starting mysql.service - Percona XtraDB Cluster...
Jan 04 03:00:03 db1 mysql-systemd[99]:  ERROR! mysqld_safe with PID 98 has already exited: FAILURE
Jan 04 03:00:03 db1 systemd[1]: mysql.service: Control process exited, code=exited, status=1/FAILURE
Jan 04 03:00:03 db1 systemd[1]: Failed to start mysql.service - Percona XtraDB Cluster.
2027-01-04T03:00:02.000000Z 0 [ERROR] WSREP: It may not be safe to bootstrap the cluster from this node. It was not the last one to leave the cluster.
2027-01-04T03:00:02.000000Z 0 [ERROR] Aborting
`})
	screen, _ := typeLine(t, testEnv(t), "analyze text")
	assert.Contains(t, screen, "may not be safe to bootstrap")
	assert.NotContains(t, screen, "ExecStartPre")
}
