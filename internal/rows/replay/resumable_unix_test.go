//go:build unix

package replay

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/galera"
)

// mockClient records its input. It reports the progress $1 until it has got a change, and $2 from then on.
const mockClient = `cat >>received; if grep -q change_ received; then echo "$2"; else echo "$1"; fi`

// resumableFiles returns replay.sql and replay.sh for the seqnos 9 to 11.
func resumableFiles(t *testing.T) (sql, shell string) {
	var text strings.Builder
	w := bufio.NewWriter(&text)
	sql = script(func(s *SQL) {
		r := NewResumable(s, galera.UUID{}, 9)
		for seqno := int64(9); seqno <= 11; seqno++ {
			r.Mark(seqno)
			s.Heading("a block")
			r.Begin(seqno, false)
			s.changeRows(fmt.Append(nil, "change_", seqno), 1)
			r.End(seqno)
		}
		r.Finish(w, "")
	})

	require.NoError(t, w.Flush())
	return sql, text.String()
}

func TestProgressCommitsWithItsChange(t *testing.T) {
	sql, _ := resumableFiles(t)
	transactions := strings.Split(sql, "\nCOMMIT;")
	require.Len(t, transactions, 4)

	assert.Regexp(t, `START TRANSACTION;\nUPDATE .* seqno = 10 WHERE .* seqno = 9 AND pending = 0;\nEXECUTE `+expectOneRow+";\nchange_10;", transactions[1])
}

func TestReplayScriptSendsEachChangeOnce(t *testing.T) {
	sql, shell := resumableFiles(t)
	for _, c := range []struct {
		name, sql     string
		before, after string // the committed seqno and the pending one
		sent          string
		isComplete    bool
	}{
		{"the first run", sql, "8 0", "11 0", "change_9 change_10 change_11", true},
		{"after an interruption", sql, "9 0", "11 0", "change_10 change_11", true},
		{"after its end", sql, "11 0", "11 0", "", true},
		{"the server stops early", sql, "9 0", "10 0", "change_10 change_11", false},
		{"a schema change is in doubt", sql, "9 10", "11 0", "", false},
		{"the progress is unreadable", sql, "ERROR 0", "11 0", "", false},
		{"a cut file", sql[:len(sql)/2], "8 0", "11 0", "", false},
		{"Windows line endings", strings.ReplaceAll(sql, "\n", "\r\n"), "8 0", "11 0", "", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			for name, text := range map[string]string{"replay.sql": c.sql, "replay.sh": shell, "client": mockClient, "received": ""} {
				require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
			}

			cmd := exec.CommandContext(t.Context(), "sh", "replay.sh", "sh", "client", c.before, c.after)
			cmd.Dir = dir
			out, err := cmd.CombinedOutput()
			assert.Equal(t, c.isComplete, err == nil, "%s", out)

			received, err := os.ReadFile(filepath.Join(dir, "received"))
			require.NoError(t, err)
			assert.Equal(t, c.sent, strings.Join(regexp.MustCompile(`change_\d+`).FindAllString(string(received), -1), " "))
			assert.Equal(t, c.isComplete, strings.Contains(string(received), "DROP TABLE"), "only a complete replay removes its marker")
		})
	}
}
