// Package prose puts English together: numbers with their nouns, lists, the
// verbs that belong to them. Every text that a person reads is built with it.
package prose

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/dustin/go-humanize"
)

// Integer is any type that counts or numbers things.
type Integer interface {
	~int | ~int32 | ~int64 | ~uint | ~uint32 | ~uint64
}

// Count returns "1 entry" or "2 entries".
func Count[N Integer](n N, noun string) string {
	if n != 1 {
		noun = Plural(noun)
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// Plural returns the regular plural of a noun; all nouns of reports have one.
func Plural(noun string) string {
	for _, end := range []string{"s", "x", "ch", "sh"} {
		if strings.HasSuffix(noun, end) {
			return noun + "es"
		}
	}
	if stem, ok := strings.CutSuffix(noun, "y"); ok && stem != "" && !strings.ContainsAny(stem[len(stem)-1:], "aeiou") {
		return stem + "ies"
	}
	return noun + "s"
}

// Join returns "a", "a and b", or "a, b and c".
func Join(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// Verb returns the form of a verb, or any other word, that goes with n things:
// Verb(len(nodes), "was", "were").
func Verb[N Integer](n N, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}

// Number writes the number of a place in a history for people: a seqno, an index, a
// TID. All of them pass here, so that another form is a change of this line. What
// servers print, files hold and commands take keeps the form that it has there.
func Number[N Integer](n N) string { return fmt.Sprint(n) }

// Range returns "index 7" or "indexes 7 to 9".
func Range[N Integer](noun string, first, last N) string {
	if first == last {
		return noun + " " + Number(first)
	}
	return Plural(noun) + " " + Number(first) + " to " + Number(last)
}

// maxRuns is how many runs of numbers a sentence lists.
const maxRuns = 8

// Places returns "seqno 7" or "seqnos 3, 7 to 9". The numbers are in order.
func Places[N Integer](noun string, sorted []N) string {
	if len(sorted) == 1 {
		return noun + " " + Number(sorted[0])
	}
	var runs []string
	for i := 0; i < len(sorted); {
		last := i
		for last+1 < len(sorted) && sorted[last+1] == sorted[last]+1 {
			last++
		}
		run := Number(sorted[i])
		if last > i {
			run += " to " + Number(sorted[last])
		}
		runs = append(runs, run)
		i = last + 1
	}
	if len(runs) > maxRuns {
		runs = append(runs[:maxRuns], fmt.Sprintf("and more (%d in all)", len(sorted)))
	}
	return Plural(noun) + " " + strings.Join(runs, ", ")
}

// Seqno names a place in a history of write sets: "seqno 711".
func Seqno[N Integer](seqno N) string { return "seqno " + Number(seqno) }

// Entry names a place in a raft log: "term 3, entry 79". The term is first, as it
// counts first.
func Entry[N Integer](term, entry N) string {
	return fmt.Sprintf("term %d, entry %s", term, Number(entry))
}

// Place names a place of which only the numbers are known: write sets have no term.
func Place[N Integer](term, number N) string {
	if term == 0 {
		return Seqno(number)
	}
	return Entry(term, number)
}

// Size returns a number of bytes as people read it: "231 KiB".
func Size[N Integer](n N) string { return humanize.IBytes(uint64(n)) }

// Clause returns a sentence as the part of another one, with a small letter at its
// beginning.
func Clause(text Text) Text {
	r, n := utf8.DecodeRuneInString(text)
	if n == 0 {
		return text
	}
	return string(unicode.ToLower(r)) + text[n:]
}

// Sentence returns text with a capital letter at its beginning, unless it
// begins with the name of a file or an option: these have a dot, an underscore
// or a digit in them.
func Sentence(text Text) Text {
	first, _, _ := strings.Cut(text, " ")
	r, n := utf8.DecodeRuneInString(text)
	if n == 0 || strings.ContainsAny(strings.TrimRight(first, ".:,"), "._0123456789") {
		return text
	}
	return string(unicode.ToUpper(r)) + text[n:]
}

// FirstSentence returns a text up to the first full stop that is outside quotes.
func FirstSentence(text Text) Text {
	isQuoted := false
	for i, r := range text {
		isQuoted = isQuoted != (r == '"')
		if !isQuoted && strings.HasPrefix(text[i:], ". ") {
			return text[:i+1]
		}
	}
	return text
}

// If returns a text where it is true, and "" elsewhere.
func If(yes bool, format string, args ...any) string {
	if !yes {
		return ""
	}
	return fmt.Sprintf(format, args...)
}

// Either returns one of two texts.
func Either(yes bool, one, other string) string {
	if yes {
		return one
	}
	return other
}

// wordOrNumber matches a name that would read as part of a sentence, such as "now" or "1".
var wordOrNumber = regexp.MustCompile(`^([a-z.]+|[0-9]+)$`)

// Name returns the name of a node for use in a sentence, in quotes if it does not look like a name.
func Name(name string) string { return Either(wordOrNumber.MatchString(name), `"`+name+`"`, name) }

// JoinFirst is Join for a list that may be long: it names at most that many, and counts the rest.
func JoinFirst(names []string, most int) string {
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return Join(names)
}
