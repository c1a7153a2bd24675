package command_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

func TestInspectProvesTheCodeOfAScript(t *testing.T) {
	for _, input := range []string{"example.tar.zst", "cowsql/closed-segment-checksum-middle/nodes.tar.zst", "manticore/stale-clean-versus-crashed/nodes.tar.zst"} {
		t.Run(input, func(t *testing.T) {
			script := filepath.Join(t.TempDir(), "recover.sh")
			_, stderr, status := run(0, "plan", "../../../fixtures/"+input, "-o", script)
			require.Zero(t, status, stderr)
			stdout, stderr, status := run(0, "inspect", script)
			require.Zero(t, status, stderr)
			assert.Regexp(t, `lines \d+ to \d+ are the unchanged code`, stdout)

			data, err := os.ReadFile(script)
			require.NoError(t, err)
			text := string(data)
			for change, edited := range map[string]string{
				"an edited function": strings.Replace(text, "\nmark_done() {\n", "\nmark_done() {\n\ttrue\n", 1),
				"an appended line":   text + "rm -r data\n",
				"a truncated file":   text[:len(text)/3],
				"other line ends":    strings.ReplaceAll(text, "\n", "\r\n"),
				"other parts":        strings.ReplaceAll(text, " hosts ", " "),
			} {
				require.NoError(t, os.WriteFile(script, []byte(edited), 0o600))
				stdout, stderr, status := run(0, "inspect", script)
				assert.Equal(t, invocation.ExitFindings, status, change)
				assert.Contains(t, stderr, "is NOT as lastwrite", change)
				assert.Empty(t, stdout, change)
			}
		})
	}
}

func TestADirectoryIsNotNamedLikeAnSQLFile(t *testing.T) {
	out := filepath.Join(t.TempDir(), "rows.SQL")
	for _, line := range []string{"dump", "undo --at 1", "extract"} {
		_, stderr, status := run(0, append(strings.Fields(line), "../../../fixtures/example.tar.zst", "-o", out)...)
		assert.Equal(t, invocation.ExitUsage, status, line)
		assert.Contains(t, stderr, "names a new directory", line)
		assert.NoDirExists(t, out)
	}
}
