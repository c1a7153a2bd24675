package command_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/findings"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

// explain runs the command on a terminal of the given width; 0 is no terminal.
func explain(width int, args ...string) (stdout, stderr string, status int) {
	var out, complaints bytes.Buffer
	status = command.Main(append([]string{"explain"}, args...), invocation.Env{
		Stdout: &out, Stderr: &complaints, Getenv: func(string) string { return "" },
		Terminal: func(io.Writer) (int, bool) { return width, width > 0 },
	})
	return out.String(), complaints.String(), status
}

func TestExplainLists(t *testing.T) {
	stdout, _, status := explain(0)
	assert.Equal(t, invocation.ExitOK, status)
	lines := strings.Split(strings.TrimSpace(stdout), "\n")
	require.Len(t, lines, len(catalog.All())+1)
	for i, e := range catalog.All() {
		assert.Equal(t, []string{e.ID, e.Severity, e.Title}, strings.SplitN(strings.Join(strings.Fields(lines[i+1]), " "), " ", 3))
		assert.Equal(t, strings.Index(lines[0], "TITLE"), strings.Index(lines[i+1], e.Title), "columns are aligned")
	}
}

func TestExplainPage(t *testing.T) {
	page, ok := findings.Page("LWC013")
	require.True(t, ok)
	stdout, _, status := explain(0, "lwc013")
	assert.Equal(t, invocation.ExitOK, status)
	assert.Equal(t, findings.ForOperators(page), stdout, "plain Markdown where there is no terminal")

	stdout, _, _ = explain(0, "LWC013", "LWC014")
	assert.Equal(t, 1, strings.Count(stdout, "# LWC013 "))
	assert.Equal(t, 1, strings.Count(stdout, "# LWC014 "))
}

func TestExplainOnTerminal(t *testing.T) {
	for _, id := range findings.IDs() {
		stdout, _, status := explain(72, "--color", "never", id)
		assert.Equal(t, invocation.ExitOK, status)
		assert.NotContains(t, stdout, "\x1b")
		assert.NotContains(t, stdout, "##")
		assert.NotContains(t, stdout, "```")
		for line := range strings.Lines(stdout) {
			if line = strings.TrimSuffix(line, "\n"); !strings.HasPrefix(line, "    ") { // messages are not broken
				fits := utf8.RuneCountInString(line) <= 72 || !strings.Contains(strings.TrimLeft(line, " -"), " ") || strings.HasPrefix(line, id)
				assert.True(t, fits, "%s: %q", id, line)
			}
		}
	}
	colored, _, _ := explain(72, "LWC013")
	assert.Contains(t, colored, "\x1b[1mWhat it means\x1b[0m")
	assert.NotContains(t, colored, "`")
}

func TestExplainMessage(t *testing.T) {
	stdout, _, status := explain(0, "past last snapshot")
	assert.Equal(t, invocation.ExitOK, status)
	assert.Contains(t, stdout, "# Entries are missing between the newest snapshot and the log\n")
	assert.Contains(t, stdout, "\n**Next:** Do not delete the file that the message names")
	assert.Contains(t, stdout, "\nMore: `lastwrite explain LWC011`\n")
	unquoted, _, _ := explain(0, "past", "last", "snapshot")
	assert.Equal(t, stdout, unquoted)
}

func TestExplainOtherMessages(t *testing.T) {
	tests := []struct{ name, line, want string }{
		{"several programs print it", "Could not open log file.", "In a log of WeSQL:\n\n# A log file is missing\n"},
		{"only a finding's page quotes it", "# Latest cowsql segment ID: 81", "# LWC059 "},
		{"unknown, and so is the program", "23:12:30.099 [DEBUG]: the moon is full", "# lastwrite does not recognize this line\n\nIt does not identify "},
		{"a note is no error", "2026-03-01 4:05:06 0 [Note] WSREP: the moon is full", "# A note of the server, not an error\n"},
		{"unknown, but the program is known", "WSREP: the moon is full", "# lastwrite does not recognize this line\n\nIt comes from MariaDB, "},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			stdout, stderr, status := explain(0, tt.line)
			assert.Equal(t, invocation.ExitOK, status, stderr)
			assert.Contains(t, stdout, tt.want)
		})
	}
}

// TestExplainRotatedLog: what logrotate compressed is read like the log itself.
func TestExplainRotatedLog(t *testing.T) {
	file := filepath.Join(t.TempDir(), "error.log.1.gz")
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, err := io.WriteString(z, "2026-03-01 4:05:06 0 [ERROR] WSREP: It may not be safe to bootstrap the cluster from this node.\n")
	require.NoError(t, err)
	require.NoError(t, z.Close())
	require.NoError(t, os.WriteFile(file, b.Bytes(), 0o600))
	stdout, stderr, status := explain(0, file)
	assert.Equal(t, invocation.ExitOK, status, stderr)
	assert.Contains(t, stdout, "The bootstrap was refused")
}

func TestExplainRefuses(t *testing.T) {
	tests := []struct {
		name string
		args []string
		want string
	}{
		{"unknown", []string{"LWC7"}, "lastwrite: unknown finding LWC7; the closest are LWC007, LWC017, LWC027\n"},
		{"one of several", []string{"LWC001", "LWC999"}, "unknown finding LWC999"},
		{"no message", []string{"weather report"}, `no page explains "weather report"`},
		{"color", []string{"--color", "blue"}, "--color blue: must be one of auto, always, never"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			stdout, stderr, status := explain(0, tt.args...)
			assert.Equal(t, invocation.ExitUsage, status)
			assert.Empty(t, stdout)
			assert.Contains(t, stderr, tt.want)
		})
	}
}

func TestExplainCompletes(t *testing.T) {
	var out bytes.Buffer
	status := command.Main([]string{"__complete", "explain", "LWC001", ""}, invocation.Env{
		Stdout: &out, Stderr: io.Discard, Getenv: func(string) string { return "" },
		Terminal: func(io.Writer) (int, bool) { return 0, false },
	})
	assert.Equal(t, invocation.ExitOK, status)
	assert.Contains(t, out.String(), "LWC002\tA metadata file cannot be decoded\n")
	assert.NotContains(t, out.String(), "LWC001")
	assert.Contains(t, out.String(), ":4\n", "no file names")
}
