package command

import (
	"bytes"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// analysisTranscript captures the arguments and the output of a guide's example. The transcripts of collect and recover.sh need hosts.
var analysisTranscript = regexp.MustCompile("(?s)```text\n\\$ lastwrite (analyze [^\n]*)\n(.*?)```")

func TestGuidesShowWhatATerminalPrints(t *testing.T) {
	stored := fixtures.Stored(t)
	for guide, example := range map[string]string{
		"containers":    "galera/operator-recovers-by-itself",
		"lost-majority": "cowsql/microk8s-survivor-still-runs",
		"one-node-down": "galera/restart-on-a-full-disk",
	} {
		t.Run(guide, func(t *testing.T) {
			transcript := analysisTranscript.FindStringSubmatch(readPage(t, "docs/"+guide+".md"))
			require.NotNil(t, transcript)
			i := slices.IndexFunc(stored, func(c fixtures.StoredCase) bool { return c.Name == example })
			require.GreaterOrEqual(t, i, 0, example)
			t.Chdir(stored[i].Unpack(t))

			assertTerminalShows(t, transcript[1], transcript[2])
		})
	}
}

func TestReadmeShowsWhatATerminalPrints(t *testing.T) {
	example := regexp.MustCompile("(?s)go run ./cmd/lastwrite (analyze [^\n]*)\n.*?```text\n(.*?)```").FindStringSubmatch(readPage(t, "README.md"))
	require.NotNil(t, example)

	t.Chdir("../../..")
	assertTerminalShows(t, example[1], example[2])
}

// assertTerminalShows runs a command on a terminal of 80 columns. In the excerpt, "[...]" stands for omitted lines.
func assertTerminalShows(t *testing.T, arguments, excerpt string) {
	t.Helper()
	var screen bytes.Buffer
	env := testEnv(t)
	env.Stdout = &screen
	env.Terminal = func(w io.Writer) (int, bool) { return 80, w == &screen }
	status := Main(append(strings.Fields(arguments), "--color=never", "--no-pager"), env)
	require.Contains(t, []int{invocation.ExitOK, invocation.ExitFindings, invocation.ExitIncomplete}, status)

	rest := screen.String()
	for part := range strings.SplitSeq(excerpt, "[...]\n") {
		require.Contains(t, rest, part)
		_, rest, _ = strings.Cut(rest, part)
	}
}
