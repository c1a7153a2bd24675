//go:build unix

package mockhosts

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

const otherRunNotice = "Another recovery script is unfinished"

// changeID turns the script into another one with the same steps.
func (h *scriptHost) changeID() { h.do(`sed -i 's/^id=/id=0/' ` + h.script) }

func TestAnUnfinishedRunIsResumedByThePrintedLines(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	withSite(t, "all-killed-under-load", "continue-from-node1", func(s sshSite) {
		s.pauseAfterBootstrap()
		s.changeID()

		lines := regexp.MustCompile(`\(umask .*\nsh .*`).FindString(s.runBeside(4, "--yes"))
		require.NotEmpty(t, lines)
		s.do(`cd "$DIR" && ` + strings.Replace(lines, "; ssh ", "; ssh -- ", 1) + " --yes")
		s.assertServing(allNodes)

		assert.NotContains(t, s.runBeside(4, "--yes"), otherRunNotice)
	})
}

func TestAResumedRunListsTheFinishedSteps(t *testing.T) {
	t.Parallel()
	const notice = "resumes an earlier one"
	t.Run("one host", func(t *testing.T) {
		text, nodes := deadScript(t)
		withScript(t, text, nodes, func(host func(string) *scriptHost) {
			three := host("node3")
			assert.NotContains(t, three.run(5, "--yes", "--after", "1"), notice)
			assert.Regexp(t, notice+`.*\n  done: steps? 1\b`, three.run(5, "--yes", "--after", "1"))
		})
	})
	t.Run("ssh", func(t *testing.T) {
		fixtures.FullTier(t)
		withSite(t, "all-killed-under-load", "continue-from-node1", func(s sshSite) {
			s.pauseAfterBootstrap()
			assert.Regexp(t, notice+`.*\n(  done on .*\n)*  done on node1: steps 1, `, s.runBeside(0, "--yes"))
			s.assertServing(allNodes)
		})
	})
}

func TestASingleHostNamesTheUnfinishedScript(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		three := host("node3")
		three.run(5, "--yes", "--after", "1")
		assert.NotContains(t, three.run(0, "--status"), otherRunNotice)
		three.do(`cp ` + three.script + ` "$HOST/first.sh"`)
		three.changeID()

		resume := regexp.MustCompile(`(?m)^sh \S+/recover-\w+\.sh .*`).FindString(three.run(0, "undo"))
		require.NotEmpty(t, resume)
		assert.Contains(t, three.run(0, "--dry-run"), resume)

		// Released scripts stored no copy on a single host.
		three.do(`mv "$KEEP"/recover-*.sh "$HOST"`)
		search := regexp.MustCompile(`grep -l .*`).FindString(three.run(5))
		three.do(`cd "$HOST" && ` + search + ` | grep -x first.sh && mv recover-*.sh "$KEEP"`)

		three.do(resume + " undo")
		assert.False(t, three.held())
		assert.NotContains(t, three.run(0, "--dry-run"), otherRunNotice)
	})
}
