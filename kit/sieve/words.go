package sieve

import (
	"regexp/syntax"
	"slices"
	"strings"
	"unicode/utf8"
)

// words are texts of which each match of some expressions has one. To look for them
// takes a step for several bytes, and nearly all lines have none.
type words struct {
	least int // length of the shortest
	// skip says by two characters how far the next word can end at least after them.
	skip    [1 << 14]uint8
	bucket  [1 << 14]uint16 // which of the buckets has the words whose beginning ends with them
	buckets [][]word
	grams   *gramFilter // nil if the words are too short for one
}

type word struct {
	text   string // in small letters if any case counts
	folded bool
}

// mostWords is how many texts an expression may come to.
const mostWords = 100

// newWords returns the words of some expressions, nil if one of them can match without
// a text of some length.
func newWords(rules []*Rule) *words {
	var all []word
	for _, r := range rules {
		if r.aside {
			continue
		}
		parsed, err := syntax.Parse(r.expression, syntax.Perl)
		if err != nil {
			return nil
		}
		list := needed(parsed)
		if list == nil {
			return nil
		}
		all = append(all, list...)
	}
	w := &words{least: shortest(all), buckets: make([][]word, 1), grams: newGramFilter(all)}
	const worthwhile = 3
	if w.least < worthwhile {
		return nil
	}
	w.least = min(w.least, 16)
	for i := range w.skip {
		w.skip[i] = uint8(w.least - 1)
	}
	for _, one := range all {
		for end := 1; end < w.least; end++ {
			for _, pair := range pairs(one.text[end-1:end+1], one.folded) {
				w.skip[pair] = min(w.skip[pair], uint8(w.least-1-end))
				if end == w.least-1 {
					w.put(pair, one)
				}
			}
		}
	}
	return w
}

func (w *words) put(pair uint16, one word) {
	if w.bucket[pair] == 0 {
		w.bucket[pair] = uint16(len(w.buckets))
		w.buckets = append(w.buckets, nil)
	}
	i := w.bucket[pair]
	w.buckets[i] = append(w.buckets[i], one)
}

// pairs returns the numbers of two characters in each case that counts.
func pairs(two string, folded bool) (out []uint16) {
	forms := []string{two}
	if folded {
		up := strings.ToUpper(two)
		forms = append(forms, up, two[:1]+up[1:], up[:1]+two[1:])
		slices.Sort(forms)
		forms = slices.Compact(forms)
	}
	for _, f := range forms {
		out = append(out, pair(f[0], f[1]))
	}
	return out
}

func pair(a, b byte) uint16 { return uint16(a&127)<<7 | uint16(b&127) }

// in reports whether a text has one of the words.
func (w *words) in(text []byte) bool { return w.index(text) >= 0 }

// index returns the offset of the first word in a text, or -1.
func (w *words) index(text []byte) int {
	if w.grams != nil {
		return w.indexByGrams(text)
	}
	for end := w.least - 1; end < len(text); {
		p := pair(text[end-1], text[end])
		if skip := w.skip[p]; skip > 0 {
			end += int(skip)
			continue
		}
		if w.startsWithWord(text[end+1-w.least:], p) {
			return end + 1 - w.least
		}
		end++
	}
	return -1
}

// startsWithWord reports whether a text starts with a word. p is the pair that ends its first w.least bytes.
func (w *words) startsWithWord(text []byte, p uint16) bool {
	for _, one := range w.buckets[w.bucket[p]] {
		if one.begins(text) {
			return true
		}
	}
	return false
}

func (w word) begins(text []byte) bool {
	if len(text) < len(w.text) {
		return false
	}
	for i := range len(w.text) {
		c := text[i]
		if w.folded && 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}
		if c != w.text[i] {
			return false
		}
	}
	return true
}

// needed returns texts of which each match of an expression has one, nil if none are
// known.
func needed(e *syntax.Regexp) []word {
	if list := exact(e); list != nil {
		return list
	}
	switch e.Op {
	case syntax.OpLiteral:
		return longest(e)
	case syntax.OpCapture, syntax.OpPlus:
		return needed(e.Sub[0])
	case syntax.OpRepeat:
		if e.Min > 0 {
			return needed(e.Sub[0])
		}
	case syntax.OpAlternate:
		var out []word
		for _, sub := range e.Sub {
			list := needed(sub)
			if list == nil {
				return nil
			}
			out = append(out, list...)
		}
		return out
	case syntax.OpConcat:
		var best, run []word
		for _, sub := range e.Sub {
			list := exact(sub)
			if run = joined(run, list); run == nil {
				run = list
			}
			for _, candidate := range [][]word{run, needed(sub)} {
				if candidate != nil && shortest(candidate) > shortest(best) {
					best = candidate
				}
			}
		}
		return best
	}
	return nil
}

// isPlain reports whether a rule is one of several texts.
func (r *Rule) isPlain() bool {
	parsed, err := syntax.Parse(r.expression, syntax.Perl)
	return err == nil && exact(parsed) != nil
}

// exact returns all texts that an expression matches, nil if they are too many.
func exact(e *syntax.Regexp) (out []word) {
	switch e.Op {
	case syntax.OpLiteral:
		return literal(e)
	case syntax.OpCapture:
		return exact(e.Sub[0])
	case syntax.OpAlternate:
		for _, sub := range e.Sub {
			list := exact(sub)
			if list == nil {
				return nil
			}
			out = append(out, list...)
		}
	case syntax.OpConcat:
		out = exact(e.Sub[0])
		for _, sub := range e.Sub[1:] {
			out = joined(out, exact(sub))
		}
	}
	return out
}

// literal returns a text.
func literal(e *syntax.Regexp) []word {
	if one := longest(e); len(one) > 0 && utf8.RuneCountInString(one[0].text) == len(e.Rune) {
		return one
	}
	return nil
}

// longest returns the longest part of a text that is itself only: in any case, k and s
// stand for characters beyond ASCII too.
func longest(e *syntax.Regexp) []word {
	folded := e.Flags&syntax.FoldCase != 0
	text := string(e.Rune)
	if folded {
		text = strings.ToLower(text)
	}
	parts := strings.FieldsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf || folded && (r == 'k' || r == 's') })
	if len(parts) == 0 {
		return nil
	}
	return []word{{slices.MaxFunc(parts, func(a, b string) int { return len(a) - len(b) }), folded}}
}

// joined returns each text of one list with each of the next, nil if they are too many
// or don't go together.
func joined(list, next []word) (out []word) {
	if len(list)*len(next) > mostWords {
		return nil
	}
	for _, a := range list {
		for _, b := range next {
			if a.folded != b.folded {
				return nil
			}
			out = append(out, word{a.text + b.text, a.folded})
		}
	}
	return out
}

func shortest(list []word) int {
	if len(list) == 0 {
		return 0
	}
	return len(slices.MinFunc(list, func(a, b word) int { return len(a.text) - len(b.text) }).text)
}
