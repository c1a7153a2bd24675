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
	f.Fuzz(func(t *testing.T, text string) {
		assert.Equal(t, applyRules(text), Redact(text))
	})
}
