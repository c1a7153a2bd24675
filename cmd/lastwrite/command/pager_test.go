//go:build unix

package command_test

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

func TestLongTextsArePagedOnATerminal(t *testing.T) {
	for _, line := range []string{"help manual dump", "help recovery galera", "help extract", "extract --help", "explain LWG015"} {
		for _, isTerminal := range []bool{true, false} {
			out, err := os.Create(filepath.Join(t.TempDir(), "out"))
			require.NoError(t, err)
			status := command.Main(strings.Fields(line), invocation.Env{
				Stdout: out, Stderr: io.Discard,
				Getenv:   func(name string) string { return map[string]string{"PAGER": "sed 's/^/paged:/'"}[name] },
				Terminal: func(io.Writer) (int, bool) { return 80, isTerminal },
			})
			require.NoError(t, out.Close())
			text, err := os.ReadFile(out.Name())
			require.NoError(t, err)
			lines := strings.Count(string(text), "\n")
			assert.Equal(t, invocation.ExitOK, status, line)
			assert.Greater(t, lines, 20, line)
			assert.Equal(t, map[bool]int{true: lines}[isTerminal], strings.Count(string(text), "paged:"), line)
		}
	}
}
