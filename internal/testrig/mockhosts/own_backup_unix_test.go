//go:build unix

package mockhosts

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// TestScriptFromBundlesWaitsForTheBackup: it stops the servers, and changes no file until the operator has one.
func TestScriptFromBundlesWaitsForTheBackup(t *testing.T) {
	t.Parallel()
	paths, nodes := copiedHosts(t, openMeasured(t, "galera", "all-killed-under-load"))
	fromCopies := scriptText(t, append(sshTargets(), paths...)...)
	assert.NotContains(t, fromCopies, "expect_backup")

	bundle := filepath.Join(t.TempDir(), "ticket.tar.zst")
	status, _, stderr := cli.Run(t, append([]string{"bundle", "-o", bundle}, paths...)...)
	require.Zero(t, status, stderr)
	text := scriptText(t, append(sshTargets(), bundle)...)

	steps := regexp.MustCompile(`(?m)^step \d.*`)
	assert.Equal(t, steps.FindAllString(fromCopies, -1), steps.FindAllString(text, -1))

	// Over ssh, a second run asks about the completed step again.
	for answers, options := range map[string][]string{"\n\nq\n": nil, "\nq\n": {"--node", "node1"}} {
		withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
			h := withSSH(host("node1"))
			before := h.files()
			h.answers = "\nq\n"
			assert.Contains(t, h.runBeside(5, options...), "Make the backup")
			assert.Contains(t, h.calls(), "stop")
			assert.Equal(t, before, h.files())

			h.answers = answers
			assert.Contains(t, h.runBeside(5, options...), "point of no return")
		})
	}
}
