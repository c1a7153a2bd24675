package analyzetest

import (
	"bytes"
	"io/fs"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
)

// CarryOut makes the directories of a plan in memory. Plans with steps on
// databases and archives need package repair.
func CarryOut(t testing.TB, p analyze.Plan, in Nodes) map[string]fstest.MapFS {
	t.Helper()
	out := map[string]fstest.MapFS{}
	for _, s := range p.Steps {
		if s.Op == analyze.LeaveOut {
			continue
		}
		require.NotContains(t, []analyze.StepOp{analyze.SQL, analyze.Archive}, s.Op)
		if out[s.Node] == nil {
			out[s.Node] = fstest.MapFS{}
		}
		require.NotContains(t, out[s.Node], s.File, "written twice")
		var b []byte
		for _, part := range s.Parts {
			if part.Node == "" {
				b = append(b, part.Data...)
				continue
			}
			from, err := fs.ReadFile(in[part.Node], part.File)
			require.NoError(t, err)
			end := int64(len(from))
			if part.Length >= 0 {
				end = part.Offset + part.Length
			}
			b = append(b, from[part.Offset:end]...)
		}
		out[s.Node][s.File] = &fstest.MapFile{Data: b, Mode: 0o600}
	}
	return out
}

// Hostile is in every name that Rename gives, where a shell would take it for
// a command.
const Hostile = "pwned"

// Rename gives the nodes names that a shell must never see outside of quotes.
func (n Nodes) Rename() Nodes {
	out := Nodes{}
	for name, dir := range n {
		out[name+" it's $("+Hostile+") `"+Hostile+"`;"+Hostile] = dir
	}
	return out
}

// AssertCommands holds the commands of all plans and answers against a real
// shell: each line is whole, and no name from the evidence stands outside of
// quotes. Such names have to contain Hostile.
func AssertCommands(t testing.TB, clusters []analyze.Cluster) {
	t.Helper()
	var lines []string
	add := func(lists ...[]analyze.Command) {
		for _, c := range slices.Concat(lists...) {
			if c.Run != "" && !slices.Contains(lines, c.Run) {
				lines = append(lines, c.Run)
			}
		}
	}
	for _, c := range clusters {
		add(c.Never, c.Answer.Now, c.Answer.Then, c.Answer.Never)
		for _, p := range c.Plans {
			add(p.Commands, p.Placement, p.Never)
		}
	}
	for _, line := range lines {
		assert.NotContains(t, Unquoted(line), Hostile, "a name outside of quotes: %s", line)
		sh := exec.Command("sh", "-n")
		sh.Stdin = strings.NewReader(line)
		out, err := sh.CombinedOutput()
		assert.NoError(t, err, "%s: %s", line, out)
	}
}

// Unquoted returns what a shell may change in a line. It leaves out characters
// after a backslash, and quoted texts in which nothing is replaced: those in single
// quotes, and those in double quotes without $, ` or a backslash.
func Unquoted(line string) string {
	var out, open []byte // open has the double quotes and the parentheses that have not ended
	for line != "" {
		c, rest := line[0], line[1:]
		line = rest
		isInQuotes := bytes.HasSuffix(open, []byte(`"`))
		switch {
		case c == '\\':
			line = rest[min(1, len(rest)):]
			continue
		case !isInQuotes && (c == '\'' || c == '"'):
			text, after, closed := strings.Cut(rest, string(c))
			if closed && (c == '\'' || !strings.ContainsAny(text, "$`\\")) {
				line = after
				continue
			}
			open = append(open, c)
		case c == '(' && (!isInQuotes || bytes.HasSuffix(out, []byte("$"))):
			open = append(open, c)
		case c == '"', c == ')' && !isInQuotes && len(open) > 0:
			open = open[:len(open)-1]
		}
		out = append(out, c)
	}
	return string(out)
}
