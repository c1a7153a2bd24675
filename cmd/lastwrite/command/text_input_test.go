package command_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

const listingWithGap = `root@n1:~# ls /var/lib/incus/database/global
0000000000000001-0000000000000041  0000000000000078-0000000000000113  metadata1
`

// pipe runs a command with text on its standard input.
func pipe(t *testing.T, text string, args ...string) (stdout, stderr string, status int) {
	t.Helper()
	var out, complaints bytes.Buffer
	temp := t.TempDir()
	status = command.Main(args, invocation.Env{
		Stdin: strings.NewReader(text), Stdout: &out, Stderr: &complaints, Getenv: func(string) string { return "" },
		Terminal: func(io.Writer) (int, bool) { return 0, false }, TempDir: temp,
	})
	left, err := os.ReadDir(temp)
	require.NoError(t, err)
	assert.Empty(t, left, "temporary files")
	return out.String(), complaints.String(), status
}

func TestPastedText(t *testing.T) {
	file := filepath.Join(t.TempDir(), "n1.txt")
	require.NoError(t, os.WriteFile(file, []byte(listingWithGap), 0o600))
	for _, path := range []string{"-", file, "n7=" + file} {
		stdout, stderr, status := pipe(t, listingWithGap, "analyze", "--no-progress", path)
		assert.Equal(t, invocation.ExitIncomplete, status, stderr)
		assert.Contains(t, strings.Join(strings.Fields(stdout), " "), "Indexes 42 to 77 are missing (36 entries)", path)
	}
	_, stderr, status := pipe(t, "", "analyze", "--no-progress", "-")
	assert.Equal(t, invocation.ExitIncomplete, status, stderr)
	_, stderr, status = pipe(t, "", "plan", file, "-o", filepath.Join(t.TempDir(), "plan.json"))
	assert.Equal(t, invocation.ExitUsage, status)
	assert.Contains(t, stderr, "plan needs data directories")
}

// TestFolderOfLogs: each log is of another node, unless it names the same one; of
// rotated logs the latest counts.
func TestFolderOfLogs(t *testing.T) {
	const line = "%s 0 [Note] WSREP: Recovered position: 63162fcd-e604-11f1-b617-1e0bf65a9bc5:%d\n"
	dir := t.TempDir()
	for name, text := range map[string]string{
		"db1.log":    fmt.Sprintf(line, "2026-11-21 23:51:00", 700),
		"db1.log.1":  fmt.Sprintf(line, "2026-11-20 23:51:00", 600),
		"db2.log.gz": fmt.Sprintf(line, "2026-11-21 23:51:00", 650),
	} {
		if strings.HasSuffix(name, ".gz") {
			var b bytes.Buffer
			w := gzip.NewWriter(&b)
			_, err := io.WriteString(w, text)
			require.NoError(t, errors.Join(err, w.Close()))
			text = b.String()
		}
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	stdout, stderr, _ := pipe(t, "", "analyze", "--no-progress", dir)
	assert.Contains(t, stdout, "Only if these 2 are all nodes of the cluster, and no second cluster", stderr)
	assert.Contains(t, stdout, "db1   seqno 700  most advanced")
	assert.Contains(t, stdout, "db2   seqno 650")
	assert.Contains(t, stdout, `grep -qwE 'seqno:\s*(700|-1)' grastate.dat || die`)
}

func TestExplainLog(t *testing.T) {
	const log = "2026-03-01  4:00:02 0 [ERROR] InnoDB: Upgrade after a crash is not supported. \x1b[31m\n2026-03-01  4:00:02 0 [ERROR] Aborting\n"
	file := filepath.Join(t.TempDir(), "error.log")
	require.NoError(t, os.WriteFile(file, []byte(log), 0o600))
	for _, argument := range []string{"-", file, log} {
		stdout, stderr, status := pipe(t, log, "explain", argument)
		assert.Equal(t, invocation.ExitOK, status, stderr)
		assert.Contains(t, stdout, "The redo log was written by another version")
		assert.NotContains(t, stdout, "\x1b", "text from a log is hostile")
	}
	_, stderr, status := pipe(t, "hello\n", "explain", "-")
	assert.Equal(t, invocation.ExitUsage, status)
	assert.Contains(t, stderr, "no page explains any line")
}

// TestExplainPastedForms: explain prints the answer of analyze for any form of text.
func TestExplainPastedForms(t *testing.T) {
	const (
		note     = "2026-03-01  4:00:01 0 [Note] WSREP: Prepared SST request: mariabackup"
		failed   = "WSREP_SST: [ERROR] Error while getting data from donor node: exit codes: 137 0"
		watchdog = "[Sun Aug 24 13:32:00.231 2025] [25] watchdog: main process 26 crashed via CRASH_EXIT (exit code 2), will be restarted\n"
		routine  = "260301 04:00:01 mysqld_safe Logging to '/var/log/mysql/error.log'.\n"
	)
	for _, text := range []string{
		note + " " + failed + "\n",
		"Time of the failure: 07:46:08 AM\n2026-03-01  4:00:01 0 [Note] WSREP: Start replication\n",
		watchdog,
		routine,
		"# GALERA saved state\nversion: 2.1\nseqno: -1\n",
	} {
		explained, stderr, status := pipe(t, text, "explain", "-")
		assert.Equal(t, invocation.ExitOK, status, stderr)

		analyzed, _, _ := pipe(t, text, "analyze", "-")
		answer, _, _ := strings.Cut(analyzed, "Add -v") // explain has no such flag
		assert.NotEmpty(t, answer)
		assert.Contains(t, explained, answer)
		assert.NotContains(t, explained, "Add -v")
	}
}

// TestLogWithoutItsStart has the lines of MariaDB 10.11.19 for an empty aria_log_control. The system tables are intact.
func TestLogWithoutItsStart(t *testing.T) {
	const (
		at    = "2027-01-02 19:51:10 0 "
		start = at + "[Note] Starting MariaDB 10.11.19-MariaDB source revision 5843d847 as process 19538\n"
		cause = at + "[ERROR] mariadbd: Got error 'Size of control file is smaller than expected' when trying to use aria control file 'aria_log_control'\n"
		end   = at + `[ERROR] Could not open mysql.plugin table: "Unknown storage engine 'Aria'". Some plugins may be not loaded` + "\n" +
			at + "[ERROR] Failed to initialize plugins.\n" + at + "[ERROR] Aborting\n"
	)
	for text, asksForLog := range map[string]bool{start + cause + end: false, cause + end: true, end: true} {
		stdout, _, _ := pipe(t, text, "analyze", "-")
		assert.Equal(t, asksForLog, strings.Contains(stdout, "| lastwrite analyze -"), stdout)
		assert.NotContains(t, stdout, "system tables are missing")
		assert.NotContains(t, stdout, "lastwrite explain")
	}
}

// TestTextInEveryFormat: each output has the quoted line as text, and none has a table of nodes or a plan.
func TestTextInEveryFormat(t *testing.T) {
	const log = "2026-03-01  4:00:02 0 [ERROR] WSREP: 1<2 sprockets are out, password=x1y2z3\n2026-03-01  4:00:02 0 [ERROR] Aborting\n"
	for format, quoted := range map[string]string{
		"text": `"1<2 sprockets are out`, "markdown": "`1<2 sprockets are out", "html": "<code>1&lt;2 sprockets are out",
	} {
		stdout, stderr, status := pipe(t, log, "analyze", "--no-progress", "-v", "-o", format, "-")
		assert.Equal(t, invocation.ExitIncomplete, status, stderr)
		assert.Contains(t, stdout, quoted, format)
		assert.NotRegexp(t, `x1y2z3|node analyzed|position unknown|Forecast|give-the-files|Incident summary|lastwrite plan`, stdout, format)
	}
}
