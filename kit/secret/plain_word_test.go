package secret

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// FuzzPlainWord: no rule changes what Redact returns unread.
func FuzzPlainWord(f *testing.F) {
	for _, seed := range []string{"shop/password.ibd", "password('x')", "password=x", "secret:x", "AKIAABCDEFGHIJKLMNOP", "bearer\tabcdefgh"} {
		f.Add(seed)
	}
	for _, seed := range []string{"no secret here", "pa\u017f\u017fword = x", "api \u212aey: x", "\xff pass=\xff", "a\nIDENTIFIED\nBY 'x'", "(using password: NO)"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		assert.Equal(t, restore.Replace(applyRules(protect.Replace(text))), Redact(text))
	})
}
