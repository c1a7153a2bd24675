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

// TestRankWorkIsLinear counts the statements that rank executes, with the counters of a
// coverage build: ten times the segment files may cost at most twelve times the work.
func TestRankWorkIsLinear(t *testing.T) {
	fixtures.FullTier(t)
	instrumented := build.Program(t, "-cover", "-covermode=atomic", "-coverpkg="+module+"...")

	few, many := rankWork(t, instrumented, 300), rankWork(t, instrumented, 3000)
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

// rankWork returns the number of statements executed in each block of source code.
func rankWork(t *testing.T, instrumented string, segments int) map[string]int64 {
	t.Helper()
	node, counters := t.TempDir(), t.TempDir()
	require.NoError(t, large.Names(node, segments))
	rank := exec.Command(instrumented, "rank", node)
	rank.Env = append(os.Environ(), "GOCOVERDIR="+counters)
	out, err := rank.CombinedOutput()
	require.NoError(t, err, string(out))

	profile := filepath.Join(t.TempDir(), "profile")
	out, err = exec.Command("go", "tool", "covdata", "textfmt", "-i="+counters, "-o="+profile).CombinedOutput()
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
