package command_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/fixtures"
)

const ticketProse = "Hello,\n\nour MariaDB cluster fails since the update to version: 10.6.12\nWe tried a restart, and it failed with an error too.\n" +
	"My colleague has set safe_to_bootstrap: 1\n\n"

// A textResult is what a report concludes from a text.
type textResult struct {
	Nodes    int
	Products []string
	Findings []string // their IDs
	Quotes   []string // of the findings about logs
}

func analyzeText(t *testing.T, path, stdin string) (r textResult) {
	t.Helper()
	document, stderr, _ := pipe(t, stdin, "analyze", "--no-progress", "-o", "json", path)
	var report struct {
		Clusters []struct {
			Product  string
			Nodes    []struct{}
			Findings []struct {
				ID       string
				Evidence []struct{ Quote string }
			}
		}
	}
	require.NoError(t, json.Unmarshal([]byte(document), &report), stderr)
	for _, c := range report.Clusters {
		r.Nodes += len(c.Nodes)
		r.Products = append(r.Products, c.Product)
		for _, f := range c.Findings {
			r.Findings = append(r.Findings, f.ID)
			if strings.HasSuffix(f.ID, "110") && len(f.Evidence) > 0 {
				r.Quotes = append(r.Quotes, f.Evidence[0].Quote)
			}
		}
	}
	return r
}

// TestEveryFormOfALog: alone, in a directory and in a ticket, a log is one node, with the cause that the reader of data directories finds.
func TestEveryFormOfALog(t *testing.T) {
	fixtures.FullTier(t)
	stored, err := filepath.Glob("../../../fixtures/logs/*.log.gz")
	require.NoError(t, err)
	require.NotEmpty(t, stored)
	for _, file := range fixtures.Sample(stored, 4) {
		name := strings.TrimSuffix(filepath.Base(file), ".log.gz")
		t.Run(name, func(t *testing.T) {
			log := string(fixtures.Log(t, name))
			alone := analyzeText(t, "-", log)
			assert.Equal(t, 1, alone.Nodes)

			dir := t.TempDir()
			require.NoError(t, os.WriteFile(filepath.Join(dir, "error.log"), []byte(log), 0o600))
			assert.Equal(t, alone, analyzeText(t, dir, ""), "in a directory")
			assert.Equal(t, alone, analyzeText(t, "-", ticketProse+log+"\nWhat fails here? Please help.\n"), "in a ticket")

			run, err := startlog.ReadLastRun(strings.NewReader(log), int64(len(log)))
			require.NoError(t, err)
			if run.Cause != nil {
				require.Len(t, alone.Quotes, 1)
				assert.Contains(t, alone.Quotes[0], strings.Fields(run.Cause.Text)[1], "the time of the line")
				explained, _, _ := pipe(t, log, "explain", "-")
				assert.Contains(t, strings.Join(strings.Fields(explained), " "), run.Cause.Clause)
			}
		})
	}
}

func TestProseAlone(t *testing.T) {
	assert.Zero(t, analyzeText(t, "-", ticketProse))
	screen, _ := analyzeFiles(t, map[string]string{"mail.txt": ticketProse})
	assert.NotContains(t, screen, "from text only")
	screen, _, _ = pipe(t, ticketProse, "analyze", "--no-progress", "-")
	assert.Contains(t, screen, "journalctl")
}

func TestRotatedLogsAreNoDataDirectory(t *testing.T) {
	files := map[string]string{}
	for day := range 5 {
		files[fmt.Sprintf("mysqld.log.%d", day)] = fmt.Sprintf("2026-03-0%d 08:00:01 0 [Note] WSREP: Synchronized with group\n", day+1)
	}
	screen, nodes := analyzeFiles(t, files)
	assert.Equal(t, "ticket", nodes)
	assert.NotContains(t, screen, "LWG046")
}

func TestStructureOfLogs(t *testing.T) {
	fixtures.FullTier(t)
	const (
		first  = "63162fcd-e604-11f1-b617-1e0bf65a9bc5"
		second = "0368e650-e605-11f1-b08b-57d4347f33b0"
		note   = "2026-03-02 08:00:01 0 [Note] WSREP: "
		failed = "2026-03-02 08:00:02 0 [ERROR] "
		start  = "2026-03-02 08:00:00 0 [Note] Starting MariaDB 10.11.19-MariaDB source revision 1 as process 1\n" + note + "gcomm: connecting to group 'shop'\n"
		joiner = start + note + "New COMPONENT: primary = yes, bootstrap = no, my_idx = 1, memb_num = 2\n" + note + "Shifting PRIMARY -> JOINER (TO: 91)\n"
		ending = "WSREP_SST: [ERROR] Error while getting data from donor node: exit codes: 1 1\nWSREP_SST: [ERROR] Cleanup after exit with status: 2\n" +
			"WSREP_SST: [ERROR] Removing /d/.sst/xtrabackup_galera_info file due to signal\n" + failed + "WSREP: Will never receive state. Need to abort.\n"
		reversed = start + failed + "WSREP: Reversing history: 140 -> 100, this member has applied 40 more events than the primary component.\n" +
			note + "mariadbd: Terminated.\n"
		searchd = "[Tue Nov  3 09:00:01.110 2026] [701] "
	)
	serving := func(uuid string, seqno int) string {
		return start + fmt.Sprintf("%[1]sRecovered position: %[2]s:%[3]d\n%[1]sSynchronized with group, ready for connections\n", note, uuid, seqno)
	}
	record := func(file, message string) string {
		return fmt.Sprintf(`{"log":"2026-03-02T08:00:01.000000Z 0 %s\n","file":"/var/lib/mysql/%s.log"}`+"\n", message, file)
	}
	const process = "[System] [MY-010116] [Server] /usr/sbin/mysqld (mysqld 8.0.35-27.1) starting as process 1"
	tests := []struct {
		name       string
		logs       []string
		has, lacks string // expressions
	}{
		{"a full disk before the cleanup", []string{joiner + "/usr/bin/mbstream: Error writing file './ibdata1' (Errcode: 28 \"No space left on device\")\n" + ending},
			"because the disk is full", "due to signal"},
		{"an error of socat", []string{joiner + "2026/03/02 08:00:02 socat[7] E read(6, 0x55, 8192): Connection reset by peer\n" + ending}, `> [^"]*"[^"]*reset by peer`, "due to signal"},
		{"an unknown error of a helper", []string{joiner + "qpress: error in block 7\n" + ending}, `"qpress: error in block 7`, "due to signal"},
		{"ahead, and then another failure", []string{reversed + joiner + ending}, "was 40 transactions ahead .* Copy its data directory", "systemctl start"},
		{"ahead, and then overwritten", []string{reversed + joiner + note + "SST received: " + first + ":101\n" + note + "Synchronized with group, ready for connections\n"},
			"was 40 transactions ahead .* an SST has overwritten it", "Copy its data directory"},
		{"two Primary UUIDs", []string{serving(first, 90), serving(second, 3)}, "split brain", "galera_new_cluster"},
		{"one Primary UUID", []string{serving(first, 90), serving(first, 93)}, "db2.*was up at that time", "split brain|UUID"},
		{"a new UUID", []string{serving(first, 90) + serving(second, 1)}, "changed its cluster UUID after seqno 90", "split brain"},
		{"no error", []string{note + "the moon is full\n"}, "No line .* known cause.*wsrep_cluster_status.*journalctl", "galera_new_cluster"},
		{"a join without its first line", []string{strings.SplitAfterN(joiner, "\n", 2)[1]}, "has not completed", "was up at|ends in a Primary"},
		{"a view is no service", []string{note + "New COMPONENT: primary = yes, bootstrap = no, my_idx = 1, memb_num = 2\n"}, "in a Primary Component", "was up"},
		{"searchd on a console", []string{searchd + "starting daemon version '7.4.6' ...\naccepting connections\n" + searchd + "prereading 0 tables\n"},
			"was up", "not completed"},
		{"words that look like a listing", []string{"root@n1:/# cat searchd.log\n" + searchd + "accepting connections\n" + searchd +
			"[BUDDY] Loaded plugins:\n  core: backup, insert\n  local:\n  extra:\n\n" + searchd + "WARNING: No persistent state found.\n[M\n"},
			"from text only|From text only", "Do not start"},
		{"a debug message", []string{"INFO[11-02|07:46:11] LXD 4.7 is starting in normal mode\nDBUG[11-02|07:46:11] failed to set an identifier\n"}, "journalctl", "error was logged|failed to set"},
		{"a donor's status", []string{"| wsrep_local_state_comment | Donor/Desynced |\n"}, "Donor/Desynced.* sent a state transfer.*wsrep_cluster_status", "galera_new_cluster"},
		{"a pod with a temporary server", []string{"+ exec mysqld\n" + record("mysqld-error", process) + record("mysqld.post.processing", process) +
			record("mysqld.post.processing", "[System] [MY-010910] [Server] /usr/sbin/mysqld: Shutdown complete") +
			record("mysqld-error", "[Note] [MY-000000] [WSREP] Synchronized with group, ready for connections")},
			"^Galera, .* was up at that time", "(?i)mariadb|LWG069"},
		{"Percona after a reboot", []string{"Mar 02 08:00:00 db1 mysql-systemd[6]:  WARNING: Node has been rebooted, /var/lib/mysql/grastate.dat: seqno = -1, " +
			"mysql service has not been started automatically\n"}, "^Galera, .* five minutes", "galera_new_cluster"},
		{"a start does not cure a table", []string{searchd + "starting daemon version '7.4.6' ...\n" + searchd +
			"WARNING: table 'products': prealloc: failed to open /d/products.meta: Permission denied - NOT SERVING\n" + searchd + "accepting connections\n"},
			"table 'products'", "no known error"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := map[string]string{}
			for i, log := range tt.logs {
				files[fmt.Sprintf("db%d.log", i+1)] = log
			}
			screen, nodes := analyzeFiles(t, files)
			assert.Len(t, strings.Fields(nodes), len(tt.logs))
			assert.Regexp(t, tt.has, screen)
			assert.NotRegexp(t, tt.lacks, screen)
		})
	}
}
