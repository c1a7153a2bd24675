package sqltext_test

import (
	"encoding/hex"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

func TestCheckClause(t *testing.T) {
	for _, text := range []string{"`a;#` - -1", `concat('it\'s; -- ', 'a''b\\')`, "(`select`)", "`a\\b``c`"} {
		assert.NoError(t, sqltext.CheckClause(text), text)
	}
	for _, text := range []string{"1; DO 1", `1 \! id`, "1) x (", "(1", `'a\'`, "`a\\`", `"a"`, "1 -- ", "1 #", "/*!1*/", "x SELECT 1", "\ndelimiter x", "'\r'"} {
		assert.ErrorIs(t, sqltext.CheckClause(text), sqltext.ErrUnsafe, text)
	}
}

// FuzzAppendText requires one literal on one line that stands for the input.
func FuzzAppendText(f *testing.F) {
	for _, special := range []string{"", "'", `\`, "\n", "\x7f", "\x00", "\x1b", "\xff", "é", `é\'`, "\u202e"} {
		for n := range 9 {
			f.Add(strings.Repeat("a", n) + special + "bcdefghi")
		}
	}
	unescape := strings.NewReplacer(`''`, `'`, `\\`, `\`, `\n`, "\n", `\r`, "\r", `\t`, "\t", `\Z`, "\x1a")
	f.Fuzz(func(t *testing.T, text string) {
		literal := string(sqltext.AppendText(nil, []byte(text), sqltext.Unicode))
		require.NoError(t, sqltext.CheckClause(literal))
		require.True(t, sqltext.IsPlain([]byte(strings.ReplaceAll(literal, `\`, "")), sqltext.Unicode))
		if literal[0] == 'X' {
			require.Equal(t, "X'"+hex.EncodeToString([]byte(text))+"'", literal)
		} else {
			require.Equal(t, text, unescape.Replace(literal[1:len(literal)-1]))
		}
	})
}
