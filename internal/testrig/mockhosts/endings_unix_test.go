//go:build unix

package mockhosts

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/fixtures"
)

func TestAnotherPositionEndsWithANewAnalysis(t *testing.T) {
	t.Parallel()
	withSite(t, "all-killed-under-load", jointStart, func(s sshSite) {
		s.env = append(s.env, "RECOVERS=900")
		assert.NotContains(t, s.runBeside(4, "--yes"), "Fix the cause")
		s.assertServing("")
	})
}

func TestOnlyABaseThatIsDownMustNotBeStarted(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	withSite(t, "all-killed-under-load", "continue-from-node1", func(s sshSite) {
		s.host("node3").serveAt(949)
		assert.Contains(t, s.runBeside(4, "--yes"), "NEVER start node1")

		s.serveAt(949)
		assert.NotContains(t, s.runBeside(4, "--yes"), "NEVER start")
	})
}

func TestAJointStartThatCompletesDuringTheOfferIsFinished(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	withSite(t, "all-killed-under-load", jointStart, func(s sshSite) {
		s.do(`: >"$HOST/../node2/waits"; : >"$HOST/../node3/waits"`)
		s.do(`echo 'until [ -e "$HOST/../node2/unit" ] && [ -e "$HOST/../node3/unit" ]; do (command -p sleep 0.2); done' >"$HOST/failure"`)

		status, out := s.converse(func(prompt string) {
			if !strings.Contains(prompt, "[Enter] bootstrap") {
				return
			}
			for name := range strings.FieldsSeq(allNodes) {
				s.host(name).do(`rm -f "$HOST/unit"`)
				s.host(name).serveAt(949)
			}
		})

		assert.Zero(t, status, out)
		assert.NotContains(t, s.calls(), "bootstrap")
		s.assertServing(allNodes)
	})
}
