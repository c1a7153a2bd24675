package command_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// analyzeFiles returns the screen for a directory of texts, in one line, and the names of its nodes.
func analyzeFiles(t *testing.T, files map[string]string) (screen, nodes string) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "ticket")
	for name, text := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	screen, _, _ = pipe(t, "", "analyze", "--no-progress", dir)
	document, _, _ := pipe(t, "", "analyze", "--no-progress", "-o", "json", dir)
	var report struct {
		Clusters []struct{ Nodes []struct{ Name string } }
	}
	require.NoError(t, json.Unmarshal([]byte(document), &report))
	for _, c := range report.Clusters {
		for _, n := range c.Nodes {
			nodes += " " + n.Name
		}
	}
	return strings.Join(strings.Fields(strings.ReplaceAll(screen, dir, "ticket")), " "), strings.TrimSpace(nodes)
}

func TestLogsAlone(t *testing.T) {
	fixtures.FullTier(t)
	log := func(name string) string { return string(fixtures.Log(t, name)) }
	stopped := fixtures.Open(t, "galera", "clean-stop-one-by-one")
	stoppedLog := func(node string) string {
		text, err := os.ReadFile(filepath.Join(stopped.Node(t, node).Path, "error.log"))
		require.NoError(t, err)
		return string(text)
	}
	stamped := func(text string) string {
		return regexp.MustCompile(`(?m)^`).ReplaceAllString(text, "2026-12-24T10:00:00.123456789Z ")
	}
	const (
		crashed = "# GALERA saved state\nversion: 2.1\nuuid:    a521246c-0092-11f2-bf0d-bf355811eb12\nseqno:   -1\nsafe_to_bootstrap: 0\n"
		pods    = "must-gather.local.1/image/namespaces/db/pods/"
		damaged = "Error: Failed to start dqlite server: raft_start(): io: load closed segment 0000000000000042-0000000000000077: found 3 entries (expected 36)\n" +
			"root@n1:~# ls /var/lib/incus/database/global\n0000000000000042-0000000000000077\n0000000000000078-0000000000000113\nmetadata1\n"
	)
	tests := []struct {
		name       string
		files      map[string]string
		nodes      string
		has, lacks string // expressions
	}{
		{"clean stops", map[string]string{"a.log": stoppedLog("node1"), "b.log": stoppedLog("node2"), "c.log": stoppedLog("node3")},
			"node1 node2 node3", `lastwrite collect .* node1.* seqno 672 .* node2.* seqno 673 .* node3.* seqno 674 `,
			`most advanced|Nothing is lost|galera_new_cluster`},
		{"the last to leave is missing", map[string]string{"a.log": stoppedLog("node1"), "b.log": stoppedLog("node2")},
			"node1 node2", "lastwrite collect .* node2.* seqno 673 ", "galera_new_cluster|most advanced"},
		{"the most advanced does not start", map[string]string{"a.log": stoppedLog("node2"), "b.log": stoppedLog("node3") +
			"2026-11-22  4:00:00 0 [Note] Starting MariaDB 10.11.19-MariaDB source revision 1 as process 1\n" +
			"2026-11-22  4:00:02 0 [ERROR] InnoDB: Invalid log header checksum\n2026-11-22  4:00:02 0 [ERROR] Aborting\n"},
			"node2 node3", "node3, a start failed", "galera_new_cluster"},
		{"one cannot join", map[string]string{"a.log": log("port-4567-member"), "b.log": log("port-4567-joiner")},
			"db1 db3", "db3, a start failed, probably because .* 4567.* Never Bootstrap .* Keep every Primary node running.* db1.* was up", "galera_new_cluster|systemctl stop"},
		{"an IST hangs", map[string]string{"b.log": log("port-4568-hanging")}, "ticket", "has not completed .* ports 4568", "galera_new_cluster|systemctl"},
		{"port 4444 is blocked", map[string]string{"a.log": log("port-4444-donor"), "b.log": log("port-4444-joiner")},
			"node1 node2", "node1, a node could not join because .* port 4444", "galera_new_cluster"},
		{"no peer was reached", map[string]string{"b.log": log("cluster-name-joiner")}, "ticket", `for p in \S+/4567 .*/dev/tcp`, "galera_new_cluster|size of at least"},
		{"an unknown error ends the start", map[string]string{"t.txt": "2026-03-02 08:00:01 0 [ERROR] out of sprockets\n2026-03-02 08:00:01 0 [ERROR] Aborting\n"},
			"ticket", `^From text only .*SELECT 1.* journalctl -b -u 'mariadb.*"out of sprockets"`, "galera_new_cluster|systemctl start"},
		{"no page knows any line", map[string]string{"t.txt": "# lxd --debug\nmount failed: password=x1y2z3 is wrong\n"},
			"ticket", `^LXD, .* lxd sql global.* journalctl .* lastwrite collect.* "mount failed`, "x1y2z3"},
		{"the start has not completed", map[string]string{"t.txt": "[Sun Aug 24 13:32:00.231 2025] [25] starting daemon version '7.0.1' ...\n"},
			"ticket", "has not completed.* whether the server runs", "systemctl st"},
		{"the cause is in the donor's log", map[string]string{"a.log": log("sst-password-donor"), "b.log": log("sst-password-joiner")},
			"db1 db3", "could not join because the donor rejects.*Access denied for user 'sst'", "galera_new_cluster"},
		{"or in that of its backup", map[string]string{"mariabackup.backup.log": log("backup-stray-directory"), "b.log": log("sst-password-joiner")},
			"db3", `a backup failed because .*Can't open dir \./exports`, "galera_new_cluster"},
		{"without quorum", map[string]string{"db1.log": log("no-quorum")}, "ticket", `had no quorum.* lastwrite collect`, "galera_new_cluster|systemctl|pc.bootstrap"},
		{"a note is the cause", map[string]string{"db3.log": log("expired-certificate")}, "ticket", "certificate .* has expired.* Renew", "firewall"},
		{"sosreports", map[string]string{
			"sosreport-x-1/hostname": "ctl1.example.org\n", "sosreport-x-1/var/lib/mysql/grastate.dat": crashed, "sosreport-x-1/var/log/mariadb/mariadb.log": log("port-4567-member"),
			"sosreport-x-2/hostname": "ctl2\n", "sosreport-x-2/var/lib/mysql/grastate.dat": crashed,
		}, "ctl1 ctl2", "Do not bootstrap yet", "galera_new_cluster"},
		{"must-gather", map[string]string{
			pods + "db-0/galera/galera/logs/current.log": stamped(stoppedLog("node1")), pods + "db-2/galera/galera/logs/previous.log": stamped(stoppedLog("node3")),
			pods + "db-2/galera/galera/logs/current.log": stamped("2026-12-24 10:00:00 0 [Note] Starting MariaDB 10.11.19-MariaDB source revision 1 as process 1\n"),
		}, "db-0 db-2", "db-2.* seqno 674", "unnamed-"},
		{"an error and a listing", map[string]string{"t.txt": damaged + "snapshot-1-100-5\nsnapshot-1-100-5.meta\n"}, "n1", "0077 is damaged. Back up the directory. If the snapshot at index 100 is intact", "do not show"},
		{"which no snapshot covers", map[string]string{"t.txt": damaged + "snapshot-1-50-5\nsnapshot-1-50-5.meta\n"}, "n1", "do not delete the segment", "covers it"},
		{"MicroK8s", map[string]string{"t.txt": "Jun 03 08:15:21 h microk8s.daemon-k8s-dqlite[5]: Error: unknown flag: --gone\n"}, "ticket", "^MicroK8s, .* failed because .* flag.* --gone", "explain t"},
		{"Manticore", map[string]string{"t.txt": "[Sun Aug 24 13:32:00.231 2025] [25] FATAL: bind() failed on 10.0.0.1: Address already in use\n"},
			"ticket", "^From text only .* failed because another process holds its port", "explain t"},
		{"WeSQL", map[string]string{"t.txt": "2026-03-01T04:00:00.1Z 0 [ERROR] [MY-000000] [Server] WeSQL: Couldn't get object store lease lock\n2026-03-01T04:00:00.2Z 0 [ERROR] [MY-010119] [Server] Aborting\n"},
			"ticket", "^WeSQL, .* failed because another node holds", "explain t"},
		{"secrets", map[string]string{"t.txt": "2026-03-02 08:00:01 2 [ERROR] mariadbd: unknown variable 'sst_password=x1y2z3'\n2026-03-02 08:00:01 0 [ERROR] Aborting\n"},
			"ticket", "sst_password", "x1y2z3"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			screen, nodes := analyzeFiles(t, tt.files)
			assert.ElementsMatch(t, strings.Fields(tt.nodes), strings.Fields(nodes))
			assert.Regexp(t, tt.has, screen)
			assert.NotRegexp(t, tt.lacks, screen)
		})
	}
}

// TestLogsOfSplitBrain: the seqnos of two Primary Components do not compare.
func TestLogsOfSplitBrain(t *testing.T) {
	stopped := fixtures.Open(t, "galera", "clean-stop-one-by-one")
	text, err := os.ReadFile(filepath.Join(stopped.Node(t, "node3").Path, "error.log"))
	require.NoError(t, err)
	other := strings.NewReplacer(":673\n", ":600\n", "Server node3", "Server node2").Replace(string(text))
	screen, _ := analyzeFiles(t, map[string]string{"a.log": string(text), "b.log": other})
	assert.Regexp(t, `different views at seqno 600.* split brain.*"View: id: \S+:600`, screen)
}
