package command_test

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// TestRefusedDumpLeavesFailingSQL: a client takes an empty input for success. The tests with servers load these texts.
func TestRefusedDumpLeavesFailingSQL(t *testing.T) {
	backup := fixtures.Unpack(t, "cases/backups/until-at-the-time-of-a-mistake")
	outputs := map[string]func() (r, w *os.File){
		"pipe": func() (r, w *os.File) {
			r, w, err := os.Pipe()
			require.NoError(t, err)
			return r, w
		},
		"file": func() (r, w *os.File) {
			w, err := os.Create(filepath.Join(t.TempDir(), "out.sql"))
			require.NoError(t, err)
			r, err = os.Open(w.Name())
			require.NoError(t, err)
			return r, w
		},
	}
	refused := map[string]string{"pipe": `^SELECT [^;]*\(\n$`, "file": `^'lastwrite: this file was not written`}
	complete := map[string]string{"pipe": `(?s)^SELECT [^;]*\(\n0\);\n.*End of the dump.\n$`, "file": `(?s)^[/-].*End of the dump.\n$`}

	for kind, open := range outputs {
		run := func(args ...string) (status int, text string) {
			r, w := open()
			defer r.Close()
			status = command.Main(append([]string{"dump"}, args...), invocation.Env{
				Stdout: w, Stderr: io.Discard, Getenv: func(string) string { return "" }, TempDir: t.TempDir(),
				Terminal: func(io.Writer) (int, bool) { return 0, false },
			})
			require.NoError(t, w.Close())
			content, err := io.ReadAll(r)
			require.NoError(t, err)
			return status, string(content)
		}

		for _, args := range [][]string{
			{}, {"--tabel", "shop.jobs", backup}, {backup + "-missing"}, {backup, "--format", "SQL"}, {backup, "--table", "shop.none"},
			{backup, "--until", "2026-12-05 14:05Z"},
		} {
			status, text := run(args...)
			assert.NotZero(t, status, args)
			assert.Regexp(t, refused[kind], text, args)
		}
		for _, args := range [][]string{{backup, "--list"}, {backup + "-missing", "--format", "jsonl"}, {"--help"}} {
			_, text := run(args...)
			assert.NotRegexp(t, refused[kind], text, args)
		}

		status, text := run("--table", "shop.jobs", backup)
		assert.Zero(t, status)
		assert.Regexp(t, complete[kind], text)
	}
}

// TestNobodyReads: a reader that goes away ends the output quietly; the exit
// status is that of the command, and what goes to files is written.
func TestNobodyReads(t *testing.T) {
	fixtures.FullTier(t)
	nodes := fixtures.Open(t, "cowsql", "closed-segment-checksum-middle").Dir
	file := filepath.Join(t.TempDir(), "report.json")
	tests := []struct {
		args   []string
		status int
	}{
		{[]string{"analyze", nodes}, invocation.ExitFindings},
		{[]string{"analyze", nodes, "-o", "text", "-o", "json=" + file}, invocation.ExitFindings},
		{[]string{"rank", nodes}, invocation.ExitOK},
		{[]string{"verify", filepath.Join(nodes, "n1")}, invocation.ExitFindings},
		{[]string{"explain"}, invocation.ExitOK},
		{[]string{"help", "recovery", "galera"}, invocation.ExitOK},
		{[]string{"inspect", nodes, "--limit", "0"}, invocation.ExitOK},
		{[]string{"--help"}, invocation.ExitOK},
		{[]string{"version"}, invocation.ExitOK},
	}
	for _, tt := range tests {
		r, w, err := os.Pipe()
		require.NoError(t, err)
		require.NoError(t, r.Close())
		var complaints bytes.Buffer
		status := command.Main(tt.args, invocation.Env{
			Stdout: w, Stderr: &complaints, Getenv: func(string) string { return "" },
			Terminal: func(io.Writer) (int, bool) { return 0, false },
		})
		assert.NoError(t, w.Close())
		assert.Equal(t, tt.status, status, tt.args)
		assert.Empty(t, complaints.String(), tt.args)
	}
	assert.FileExists(t, file)
}
