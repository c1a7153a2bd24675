package serverlog

import (
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/sieve"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// heads are in every line of Galera, of the code around it, and of InnoDB, also of
// those that no rule knows: an unknown error counts too.
var heads = []string{"WSREP", "InnoDB", "Galera]", "INFO: ", "WARN: ", "ERROR: ", "FATAL: "}

// lines has the texts of which a line needs one to match any rule: a head, or the
// longest text in the pattern of one. Nearly all lines of a large log have none.
// within has those that come after the name of a program or of a file.
var (
	lines, within sieve.Set

	_ = lines.Rule(logline.MySQLStart + "|" + oneOf(slices.Concat(heads, full, serverTexts(), withinTexts())))
	_ = within.Rule(oneOf(withinTexts()))
)

// Tells reports whether Read may find an event in a line.
func Tells(line []byte) bool { return !lines.Look(line).None() }

func withinTexts() (texts []string) {
	for _, a := range anywhere {
		texts = append(texts, a.marker)
	}
	return texts
}

func serverTexts() (texts []string) {
	for _, r := range serverRules {
		texts = append(texts, longest(r.pattern))
	}
	return texts
}

// oneOf returns an expression for any of some texts.
func oneOf(texts []string) string {
	quoted := make([]string, len(texts))
	for i, text := range texts {
		quoted[i] = regexp.QuoteMeta(text)
	}
	return strings.Join(quoted, "|")
}

// longest returns the longest text between the verbs of a pattern.
func longest(pattern string) (text string) {
	for i, part := range strings.Split(pattern, "%") {
		if i > 0 {
			part = part[1:] // the verb
		}
		if len(part) > len(text) {
			text = part
		}
	}
	return text
}
