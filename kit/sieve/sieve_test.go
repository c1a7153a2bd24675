package sieve

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// expressions have everything that expressions can have: places, words, counts, lazy
// repetitions, letters in both cases, and characters beyond ASCII.
var expressions = []string{
	`^==> (.+) <==\s*$`, `WSREP|InnoDB: `, `(?i)\bfrom\b`, `(?:^|[\s>:|])(seqno:\s*[\w.-]*)\s*$`, `^[\W_]*([\w.-]*\w)[\W_]+([0-9a-f]{4}-[0-9a-f]{2})$`,
	`(?m)^ab+?c$`, `a.c`, `[^\s\d/._-]+ \d`, `\Bx`, `’|–`, `^$`, `(?i)k`, `[[:alpha:]]\z`, `(?s)a.b`,
}

// compare asks a set and the expressions themselves.
func compare(t *testing.T, set *Set, rules []*Rule, text string) {
	found := set.Look([]byte(text))
	for i, r := range rules {
		want := r.compiled().FindStringSubmatch(text)
		assert.Equal(t, want, r.Groups(found), "%s in %q", expressions[i], text)
		assert.Equal(t, want != nil, r.In(found), "%s in %q", expressions[i], text)
		if found.None() {
			assert.Nil(t, want, "%s in %q", expressions[i], text)
		}
	}
}

func newSet() (*Set, []*Rule) {
	set, rules := &Set{}, []*Rule{}
	for _, e := range expressions {
		rules = append(rules, set.Rule(e))
	}
	return set, rules
}

// TestSet: a set finds what its expressions find, in any text.
func TestSet(t *testing.T) {
	set, rules := newSet()
	pieces := []string{
		"a", "b", "c", "x", " ", "\n", "\r", "\t", "0", "12", "ab-12", "seqno:", "WSREP", "from", "FROM", "==> ", " <==", "_", "-", ">", "K", "’", "–", "ü", "\xff", "K", "InnoDB: ",
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 20000 {
		var text strings.Builder
		for range random.IntN(8) {
			text.WriteString(pieces[random.IntN(len(pieces))])
		}
		compare(t, set, rules, text.String())
	}
}

func FuzzSet(f *testing.F) {
	set, rules := newSet()
	for _, seed := range []string{"", "==> a/b <==", "x from y", "ab-12 ab12-34", "seqno: –1"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) { compare(t, set, rules, text) })
}

// TestManyStates: a text that leads to more states than are kept is still read right.
func TestManyStates(t *testing.T) {
	set := &Set{}
	rule := set.Rule(`a[ab]{14}c`) // its states tell the places of all a's
	random := rand.New(rand.NewPCG(3, 4))
	alone := regexp.MustCompile(`a[ab]{14}c`)
	for range 100 {
		var text strings.Builder
		for range 100 {
			text.WriteByte("ab"[random.IntN(2)])
		}
		text.WriteString("c")
		assert.Equal(t, alone.MatchString(text.String()), rule.In(set.Look([]byte(text.String()))))
	}
}

// TestManyRules: a set takes more rules than a result has bits.
func TestManyRules(t *testing.T) {
	set := &Set{}
	var rules []*Rule
	for i := range 2 * most {
		rules = append(rules, set.Rule(fmt.Sprintf("<%d>", i)))
	}
	for i := range rules {
		found := set.Look(fmt.Appendf(nil, "a <%d> b", i))
		for j, r := range rules {
			assert.Equal(t, i == j, r.In(found), "%d in %d", j, i)
		}
	}
	assert.True(t, set.Look([]byte("<x>")).None())
}

// TestManyCharacters: rules that tell more characters apart than a program does are
// asked themselves.
func TestManyCharacters(t *testing.T) {
	set := &Set{}
	var rules []*Rule
	for i := range 300 {
		rules = append(rules, set.Rule(string(rune(0x4e00+i))+"{2}"))
	}
	found := set.Look([]byte(strings.Repeat(string(rune(0x4e00+7)), 2)))
	for i, r := range rules {
		assert.Equal(t, i == 7, r.In(found), "%d", i)
	}
}

func BenchmarkLook(b *testing.B) {
	set, _ := newSet()
	line := []byte("2026-11-22 10:00:00 4711 [Warning] Access denied for user 'app7'@'10.0.3.4' (using password: YES)")
	b.SetBytes(int64(len(line)))
	for b.Loop() {
		set.Look(line)
	}
}
