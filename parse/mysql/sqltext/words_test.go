package sqltext_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

func TestEveryByteAtEveryPlaceOfAWord(t *testing.T) {
	escape := strings.NewReplacer("\t", `\t`, "\n", `\n`, "\r", `\r`, "\x1a", `\Z`, `\`, `\\`, `'`, `''`)
	for b := range 256 {
		for place := range 100 {
			text := strings.Repeat("a", place%10) + string([]byte{byte(b)}) + strings.Repeat("é", place/10)
			expected := "'" + escape.Replace(text) + "'"
			if (b < ' ' || b > '~') && escape.Replace(text) == text {
				expected = fmt.Sprintf("X'%x'", text)
			}
			require.Equal(t, "("+expected, string(sqltext.AppendText([]byte("("), []byte(text), sqltext.Unicode)))
		}
	}
}

func TestIsPlainSeesEveryByteOfAWord(t *testing.T) {
	for b := range 256 {
		for place := range 20 {
			text := []byte(strings.Repeat("a", 20))
			text[place] = byte(b)
			require.Equal(t, b >= ' ' && b <= '~' && b != '\\', sqltext.IsPlain(text, sqltext.Unicode), "%q", text)
		}
	}
}
