//go:build trials

package bench

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/large"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
)

const module = "github.com/lastwrite/lastwrite/"

func TestRankWorkIsLinear(t *testing.T) {
	instrumented := countingProgram(t)
	assertLinear(t, func(files int) map[string]int64 {
		node := t.TempDir()
		require.NoError(t, large.Names(node, files))
		return workOf(t, instrumented, []string{"rank", node})
	})
}

func TestRepairWorkIsLinear(t *testing.T) {
	instrumented := countingProgram(t)
	c := fixtures.Open(t, "galera", "clean-stop-one-by-one")
	node := c.Node(t, "node3").Path
	assertLinear(t, func(files int) map[string]int64 {
		for i := range files {
			require.NoError(t, os.WriteFile(filepath.Join(node, "t", strconv.Itoa(i)+".cfg"), nil, 0o600))
		}
		plan := filepath.Join(t.TempDir(), "plan.json")
		return workOf(t, instrumented, []string{"plan", c.Dir, "-o", plan}, []string{"repair", plan, node, "--node", "node3", "--out", plan + ".out"})
	})
}

// countingProgram counts the statements that it executes, with the counters of a coverage build.
func countingProgram(t *testing.T) string {
	fixtures.FullTier(t)
	return build.Program(t, "-cover", "-covermode=atomic", "-coverpkg="+module+"...")
}

// assertLinear lets ten times the files cost at most twelve times the work.
func assertLinear(t *testing.T, workFor func(files int) map[string]int64) {
	few, many := workFor(300), workFor(3000)
	var fewTotal, manyTotal int64
	for block, count := range many {
		fewTotal, manyTotal = fewTotal+few[block], manyTotal+count
		if count > 100_000 { // a quadratic loop may still be small next to the total
			assert.LessOrEqual(t, count, 20*few[block], block)
		}
	}
	t.Logf("%d statements for 300 files, %d for 3000", fewTotal, manyTotal)
	require.Positive(t, fewTotal)
	assert.LessOrEqual(t, manyTotal, 12*fewTotal)
}

// workOf returns the number of statements executed in each block of source code.
func workOf(t *testing.T, instrumented string, commands ...[]string) map[string]int64 {
	t.Helper()
	counters := t.TempDir()
	for _, args := range commands {
		cmd := exec.Command(instrumented, args...)
		cmd.Env = append(os.Environ(), "GOCOVERDIR="+counters)
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, string(out))
	}

	profile := filepath.Join(t.TempDir(), "profile")
	out, err := exec.Command("go", "tool", "covdata", "textfmt", "-i="+counters, "-o="+profile).CombinedOutput()
	require.NoError(t, err, string(out))
	text, err := os.ReadFile(profile)
	require.NoError(t, err)
	work := map[string]int64{}
	for line := range strings.Lines(string(text)) {
		if fields := strings.Fields(line); len(fields) == 3 { // block, statements, count
			statements, err := strconv.ParseInt(fields[1], 10, 64)
			require.NoError(t, err)
			count, err := strconv.ParseInt(fields[2], 10, 64)
			require.NoError(t, err)
			work[fields[0]] += statements * count
		}
	}
	return work
}
