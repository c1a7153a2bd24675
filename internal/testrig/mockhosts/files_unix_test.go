//go:build unix

package mockhosts

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// TestScriptCarriesRepairedFiles: a host gets the file that repair would write for
// it out of the script, and the old one back with undo. What only a person can do
// is asked for.
func TestScriptCarriesRepairedFiles(t *testing.T) {
	t.Parallel()
	fixtures.Linux(t)
	programs := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(programs, "sync"), []byte("#!/bin/sh\n"), 0o700))

	for _, shell := range fixtures.ShellsFor(t) {
		t.Run(shell, func(t *testing.T) {
			words := strings.Fields(shell)
			if _, err := exec.LookPath(words[0]); err != nil {
				t.Skip(err)
			}
			dir := t.TempDir()
			nodes := filepath.Join(dir, "nodes")
			for _, n := range fixtures.Open(t, "cowsql", "closed-segment-checksum-middle").Nodes {
				fixtures.CopyTo(t, filepath.Join(nodes, n.Name), n.Path)
			}
			script, plan, out := filepath.Join(dir, "recover.sh"), filepath.Join(dir, "PLAN.json"), filepath.Join(dir, "OUT")
			for _, args := range [][]string{{"plan", nodes, "-o", script}, {"plan", nodes, "-o", plan}, {"repair", plan, nodes, "--out", out}} {
				status, stdout, stderr := cli.Run(t, args...)
				require.Zero(t, status, "%s%s", stdout, stderr)
			}
			text, err := os.ReadFile(script)
			require.NoError(t, err)
			assert.Contains(t, string(text), "# This script contains database content")
			run := func(status int, answers string, args ...string) string {
				cmd := exec.Command(words[0], append(append(words[1:len(words):len(words)], script, "--keep", filepath.Join(dir, "keep"), "--node", "n1"), args...)...)
				cmd.Env = append(os.Environ(), "PATH="+programs+":"+os.Getenv("PATH"))
				cmd.Stdin = strings.NewReader(answers)
				text, _ := cmd.CombinedOutput()
				require.Equal(t, status, cmd.ProcessState.ExitCode(), "%s", text)
				return string(text)
			}
			before, err := cli.ReadTree(nodes)
			require.NoError(t, err)
			assert.Contains(t, run(5, "", "--yes"), "This step is manual: stop the application that uses this database")

			const damaged = "n1/0000000000000002-0000000000000041"
			assert.Contains(t, run(0, "\nyes\nyes\n"), "NOT confirmed")
			repaired, err := os.ReadFile(filepath.Join(out, damaged))
			require.NoError(t, err)
			now, err := os.ReadFile(filepath.Join(nodes, damaged))
			require.NoError(t, err)
			assert.Equal(t, repaired, now)

			assert.Contains(t, run(0, "", "undo"), "files are restored")
			after, err := cli.ReadTree(nodes)
			require.NoError(t, err)
			for name := range before { // directories got another time
				assert.Empty(t, cmp.Diff(before[name].Digest, after[name].Digest), name)
			}
			assert.Len(t, after, len(before))
		})
	}
}

// TestScriptKnowsEmptyHost: somebody deleted the database of a host, which is known
// by what lies around it.
func TestScriptKnowsEmptyHost(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	args := []string{"plan", "-o", filepath.Join(dir, "recover.sh")}
	nodes := fixtures.Open(t, "cowsql", "incus-layout").Nodes
	for i, n := range nodes {
		host := filepath.Join(dir, n.Name)
		fixtures.CopyTo(t, host, n.Path)
		if i == 0 {
			require.NoError(t, os.RemoveAll(filepath.Join(host, "database/global")))
		}
		args = append(args, host)
	}
	status, out, errs := cli.Run(t, args...)
	require.Zero(t, status, "%s%s", out, errs)
	text, err := os.ReadFile(filepath.Join(dir, "recover.sh"))
	require.NoError(t, err)
	assert.Regexp(t, `(?m)^node \d `+nodes[0].Name+` \S+/database <<'END'\n[0-9a-f]{64} local.db$`, string(text))
	assert.Regexp(t, `(?m)^node \d `+nodes[1].Name+` \S+/database/global <<'END'$`, string(text))
}
