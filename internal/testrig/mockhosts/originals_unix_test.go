//go:build unix

package mockhosts

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestNoEditWithoutItsBackup(t *testing.T) {
	t.Parallel()
	text, nodes := scriptOf(t, "all-killed-under-load", "--plan", "continue-from-node1")
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		two := host("node2")
		two.program("cp", `case $3 in "$KEEP"/*) exit 1 ;; esac; PATH=${PATH#*:} exec cp "$@"`)
		before := two.files()

		two.run(1, "--yes")
		assert.Equal(t, before, two.files())
		assert.Equal(t, stopped, two.calls())
	})
}

func TestCleanupNeedsATypedYesAndEndsUndo(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		two := host("node2")
		two.env = []string{"SIZE=3"}
		two.run(0, "--yes", "--after", "2")
		withOriginals := two.files()

		two.answers = "\n"
		two.run(5, "cleanup")
		assert.Equal(t, withOriginals, two.files())

		two.answers = "yes\n"
		two.run(0, "cleanup")
		cleaned := two.files()
		assert.Less(t, len(cleaned), len(withOriginals))

		two.do("power_off")
		assert.Contains(t, two.run(4, "undo"), "cleanup has deleted")
		assert.Equal(t, cleaned, two.files())
	})
}
