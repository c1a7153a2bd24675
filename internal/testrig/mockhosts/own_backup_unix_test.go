//go:build unix

package mockhosts

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

func TestScriptFromBundlesAsksForTheBackupOfEachJoiner(t *testing.T) {
	t.Parallel()
	copies := fixtures.Open(t, "manticore", "split-brain-every-type").Dir
	bundle := filepath.Join(t.TempDir(), "ticket.tar.zst")
	status, _, stderr := cli.Run(t, "bundle", "-o", bundle, copies)
	require.Zero(t, status, stderr)

	fromCopies, text := scriptText(t, copies, "--plan", "continue-from-node3"), scriptText(t, bundle, "--plan", "continue-from-node3")
	steps, backups := regexp.MustCompile(`(?m)^step \d.*`), regexp.MustCompile(`(?m)^expect_backup \d.*iB\)`)
	assert.Equal(t, steps.FindAllString(fromCopies, -1), steps.FindAllString(text, -1))
	assert.NotRegexp(t, backups, fromCopies)

	_, afterBootstrap, _ := strings.Cut(text, "\nrun forms")
	assert.Len(t, backups.FindAllString(afterBootstrap, -1), 2)
}

// The script stops the servers, and changes no file until the operator has the backup. The mocked cluster needs none, so the test adds the request.
func TestScriptWaitsForTheBackup(t *testing.T) {
	t.Parallel()
	text, nodes := scriptOf(t, "all-killed-under-load", append(sshTargets(), "--plan", jointStart)...)
	text = strings.Replace(text, "\nstep 2 ", "\nexpect_backup 2 '1 2 3' 'back up'\nstep 2 ", 1)

	// Over ssh, a second run asks about the completed step again.
	for answers, options := range map[string][]string{"s\n\n\nq\n": nil, "s\n\nq\n": {"--node", "node1"}} {
		withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
			h := withSSH(host("node1"))
			before := h.files()
			h.answers = "\nq\n"
			assert.Contains(t, h.runBeside(5, options...), "Make the backup")
			assert.Contains(t, h.calls(), "stop")
			assert.Equal(t, before, h.files())

			h.answers = answers
			assert.Contains(t, h.runBeside(5, options...), "point of no return")

			h.answers = "s\n\nq\n"
			assert.NotContains(t, h.runBeside(5, options...), "the backup is complete")
		})
	}
}
