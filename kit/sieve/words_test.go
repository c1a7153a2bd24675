package sieve

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestWords: what is looked for first is in every text that the rules match.
func TestWords(t *testing.T) {
	set := &Set{}
	rules := []*Rule{
		set.Rule(`(?i)error|eror|fatal|fail|killed|not safe|past last snapshot|wsrep_(ready|connected)\W+OFF`), set.Rule(`starting as process|Starting MariaDB`),
		set.Rule(`^x+(?:abcd|bcde)$`), set.Rule(`(?:longer){2}`),
	}
	aside := set.Aside(`[Nn]ote`)
	require.NotNil(t, newWords(set.rules))
	pieces := []string{
		"error", "ERR", "OR", "e", "fat", "al", "KILL", "\u212aill", "ed", "not ", "safe", "\u017fafe", "past last snapshot", "wsrep_", "ready", " = ", "off", "Starting ", "MariaDB", "x",
		"abcd", "bcde", "longer", " ", "Note", "ü",
	}
	random := rand.New(rand.NewPCG(5, 6))
	matched := 0
	for range 50000 {
		var b strings.Builder
		for range random.IntN(6) {
			b.WriteString(pieces[random.IntN(len(pieces))])
		}
		text := b.String()
		found, any := set.Look([]byte(text)), false
		for _, r := range rules {
			want := r.compiled().MatchString(text)
			any = any || want
			assert.Equal(t, want, r.In(found), "%s in %q", r.expression, text)
		}
		assert.Equal(t, any && aside.compiled().MatchString(text), aside.In(found), text)
		if any {
			matched++
		}
	}
	assert.Greater(t, matched, 5000)

	set = &Set{}
	set.Rule(`abcdef`)
	set.Rule(`[a-z]+:`)
	assert.Nil(t, newWords(set.rules), "one can match without a text")
}

// TestLongWords: the filter finds a word at every alignment, and at both ends of a text.
func TestLongWords(t *testing.T) {
	set := &Set{}
	rule := set.Rule(`New COMPONENT: |: ready for connections`)
	w := newWords(set.rules)
	require.NotNil(t, w.grams)
	const filler = "New COMPONENT; : ready for connection "
	for _, word := range []string{"New COMPONENT: ", ": ready for connections", ""} {
		for before := range len(filler) {
			for after := range 10 {
				text := []byte(filler[:before] + word + filler[:after])
				want := append(rule.compiled().FindIndex(text), -1)[0]
				assert.Equal(t, want, w.index(text), "%q", text)
			}
		}
	}
}
