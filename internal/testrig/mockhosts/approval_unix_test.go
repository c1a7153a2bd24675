//go:build unix

package mockhosts

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

var approvalTable = regexp.MustCompile(`(?m)^step  hosts .*\n(?:.+\n)+`)

// TestALossNeedsATypedYes continues from one side of a split brain, and reads the record that this leaves.
func TestALossNeedsATypedYes(t *testing.T) {
	t.Parallel()
	text, nodes := scriptOf(t, "split-brain-isolated-pc-bootstrap", append(sshTargets(), "--choose", "node1")...)
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		one := withSSH(host("node1"))
		table := approvalTable.FindString(one.runBeside(0, "--dry-run"))
		assert.Regexp(t, `(?s)\n1 .* yes +stop the service.* no +.*bootstrap the cluster`, table)
		for line := range strings.Lines(strings.ReplaceAll(table, one.dir, anyHost)) {
			assert.Contains(t, text, "\n# "+line, "the header has the same table")
			assert.LessOrEqual(t, len(line), 79)
		}

		one.answers = "\n\n\n"
		assert.Contains(t, one.runBeside(5), table)
		assert.Empty(t, one.calls(), "Enter accepts no loss")

		one.answers = "yes\n\nq\n"
		one.runBeside(5, "--step")
		assert.NotEmpty(t, one.calls())
		files, err := filepath.Glob(filepath.Join(one.dir, "keep/*/*/*/record"))
		require.NoError(t, err)
		require.NotEmpty(t, files)
		content, err := os.ReadFile(files[0])
		require.NoError(t, err)
		assert.Regexp(t, `^lastwrite.record/1\nsystem galera\nplan \S+\nbase node1\nkeeps [-0-9a-f]{36}:\d+\nloss .+\nloss-kind data\nloss-amount .+\n`+
			`loss-entries \d+\nloss-key data [\d ]+\naside-position \d [-0-9a-f]{36}:\d+\n`+
			`refills [\d ]+\nscript \w+\nnode \d\ndata /.+\nbegun \S+Z\nposition [-0-9a-f]{36}:\d+\n$`, string(content))
		_, err = nodestate.ParseRecord(string(content))
		assert.NoError(t, err)
	})
}
