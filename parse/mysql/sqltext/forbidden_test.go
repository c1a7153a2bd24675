package sqltext

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// FuzzForbidden requires the sieve, which otherwise sees single lines, to agree with package regexp on any text.
func FuzzForbidden(f *testing.F) {
	for _, text := range []string{"", "a\n \nDELIMITER\n", "a delimiter b", "--", "--\n", "--a", "a\u017felect", "\xffselect\xff", "_select", "/*", "\x00"} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		require.Equal(t, forbidden.Regexp().Match(text), forbidden.In(clauseRules.Look(text)))
	})
}
