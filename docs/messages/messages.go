// Package messages holds what lastwrite answers to a line that somebody pastes
// out of a log: what it means, whether data is in danger, and what to do next.
//
// The answers are the sections of the pages beside this file. A section begins
// with the texts that it explains, as an indented block, and ends with the
// findings that say more:
//
//	## The bootstrap was refused
//
//	    It may not be safe to bootstrap the cluster
//	    Failed to open channel * at *
//
//	What the line means, in one or more paragraphs.
//
//	Data: whether something is in danger.
//
//	Next: what to do.
//
//	See LWG003, LWG018
//
// A section about a cause that the operator can remove has more paragraphs, which
// [LastRun] uses:
//
//	Cause: a clause that follows "failed to start because"
//
//	Fix: One imperative sentence.
//
//	Stage: connect, transfer
//
//	Unless: `a text`, `another text`
//
// "Probable cause:" marks lines that ordinary outages print too. With a stage,
// even a note explains a later error of the same stage; sections without a cause
// name the stage of their errors. A line with a text of "Unless:" refutes the cause.
//
// An asterisk stands for anything. Case, quotes and blanks don't count. The
// page's name begins with the family; the texts of a page whose name ends with
// "-consequences" only pass an error on, and count where nothing else fits.
// What then is left, "-unknown" tells whose it is.
package messages

import (
	"embed"
	"math"
	"slices"
	"strings"
	"sync"
)

//go:embed *-*.md manticore.md wesql.md
var pages embed.FS

// An Answer explains some lines of a server.
type Answer struct {
	Family      string // "galera", "cowsql", "manticore" or "wesql"
	Title       string
	Meaning     string // Markdown, one or more paragraphs
	Data        string // is data in danger
	Next        string // what to do
	Findings    []string
	Consequence bool // the line only passes an error on
	Unknown     bool // the answer only knows whose line it is

	texts    []text
	cause    string
	fix      string
	probable bool
	stages   stage
	unless   []text
}

// A stage is a set of the steps in which a Galera node joins.
type stage uint8

const (
	connecting stage = 1 << iota
	transferring
)

var stageNames = map[string]stage{"connect": connecting, "transfer": transferring}

// HasStage reports whether the answer is about a stage of a Galera node's join: "connect" or "transfer".
func (a *Answer) HasStage(name string) bool { return a.stages&stageNames[name] != 0 }

// isNormal reports whether healthy servers print the answer's lines.
func (a *Answer) isNormal() bool {
	return strings.HasSuffix(a.Title, "this is normal") || strings.HasSuffix(a.Title, "this is harmless")
}

// All returns the answers in the order of the pages.
func All() []*Answer { return base().answers }

// A library is the parsed pages.
type library struct {
	answers []*Answer
	byWord  map[string][]candidate // the texts that can't match without this word
}

type candidate struct {
	answer *Answer
	text   *text
}

var base = sync.OnceValue(func() *library {
	l := &library{byWord: map[string][]candidate{}}
	entries, _ := pages.ReadDir(".") // the root of an embedded tree can be read
	for _, e := range entries {
		page, _ := pages.ReadFile(e.Name())
		name := strings.TrimSuffix(e.Name(), ".md")
		family, part, _ := strings.Cut(name, "-")
		for _, section := range strings.Split(string(page), "\n## ")[1:] {
			a := parseSection(section)
			a.Family, a.Consequence, a.Unknown = family, part == "consequences", part == "unknown"
			l.answers = append(l.answers, a)
			for i := range a.texts {
				t := &a.texts[i]
				l.byWord[t.word] = append(l.byWord[t.word], candidate{a, t})
			}
		}
	}
	return l
})

// parseSection reads one section, without its "## ".
func parseSection(section string) *Answer {
	title, body, _ := strings.Cut(section, "\n")
	a := &Answer{Title: title}
	for line := range strings.Lines(body) {
		if text, ok := strings.CutPrefix(line, "    "); ok {
			a.texts = append(a.texts, newText(text))
		}
	}
	for _, p := range strings.Split(strings.Trim(body, "\n"), "\n\n") {
		label, value, _ := strings.Cut(p, ": ")
		switch {
		case strings.HasPrefix(p, "    "): // the texts
		case label == "Data":
			a.Data = value
		case label == "Next":
			a.Next = value
		case label == "Cause", label == "Probable cause":
			a.cause, a.probable = value, label != "Cause"
		case label == "Fix":
			a.fix = value
		case label == "Stage":
			for name := range strings.SplitSeq(value, ", ") {
				a.stages |= stageNames[name]
			}
		case label == "Unless":
			for text := range strings.SplitSeq(value, "`, `") {
				a.unless = append(a.unless, newText(text))
			}
		case strings.HasPrefix(p, "See LW"):
			a.Findings = strings.Split(strings.TrimPrefix(p, "See "), ", ")
		case a.Meaning == "":
			a.Meaning = p
		default:
			a.Meaning += "\n\n" + p
		}
	}
	return a
}

// Find returns the answers to a line of a log, with whatever is around the
// message, or to a remembered part of a message. It is one answer, or one for
// each family where several print the same text and the line doesn't tell whose
// it is; none if no page explains it.
func Find(line string) []*Answer {
	plain := normal(line)
	family := familyOf(line, plain)
	found := explaining(plain, family)
	if len(found) == 0 {
		found = remembered(plain, family)
	}
	for i, a := range found {
		found[i] = a.in(family.only)
	}
	return found
}

// in returns the answer as it holds in a program that only shares a library
// with the family of the answer: its commands and findings are others.
func (a *Answer) in(program string) *Answer {
	note := map[string]string{
		"manticore": "Manticore Search prints this line of the Galera library that it shares with MariaDB. Here the server is `searchd`, its state is in `grastate.dat` below `data_dir`, and `searchd --new-cluster` bootstraps.",
		"wesql":     "WeSQL prints this line of the MySQL server that it is built on.",
	}[program]
	if a.Family == program || note == "" {
		return a
	}
	b := *a
	b.Findings, b.Meaning = nil, note+"\n\n"+a.Meaning
	return &b
}

// explaining returns the answers whose texts explain most of a line.
func explaining(plain string, family family) []*Answer {
	l := base()
	var best []*Answer
	most := math.MinInt
	for _, word := range unique(words(plain)) {
		for _, c := range l.byWord[word] {
			if !family.takes(c.answer.Family) || c.answer.Unknown && !family.names() || !c.text.in(plain) {
				continue
			}
			switch n := c.weight(family); {
			case n > most:
				best, most = []*Answer{c.answer}, n
			case n == most && best[0].Family != c.answer.Family:
				best = append(best, c.answer)
			}
		}
	}
	return best
}

// weight orders the texts that explain a line: a cause before what only passes
// an error on, then the family that the line belongs to, then the longer text.
// Lines of the library that Manticore shares are MariaDB's if nothing tells.
func (c candidate) weight(f family) int {
	n := 2 * c.text.weight
	if c.answer.Family == "manticore" {
		n--
	}
	switch {
	case c.answer.Unknown:
		n -= 10_000
	case !c.answer.Consequence:
		n += 10_000
	}
	if c.answer.Family == f.likely {
		n += 1_000
	}
	return n
}

// remembered returns the answer with a text that contains what is asked for: a
// message whose beginning or end is missing. Several answers of one family are
// no answer.
func remembered(plain string, family family) []*Answer {
	const shortest = 8
	if len(plain) < shortest {
		return nil
	}
	var found []*Answer
	for _, a := range base().answers {
		if !family.takes(a.Family) || !slices.ContainsFunc(a.texts, func(t text) bool { return strings.Contains(t.plain, plain) }) {
			continue
		}
		switch {
		case slices.ContainsFunc(found, func(f *Answer) bool { return f.Family == a.Family }):
			return nil
		case a.Family == "manticore" && family.likely != a.Family && len(found) > 0:
			continue // of the library that Manticore shares
		}
		found = append(found, a)
	}
	return found
}

func unique(list []string) []string {
	slices.Sort(list)
	return slices.Compact(list)
}

// Texts returns the messages that an answer explains, where "*" stands for
// anything.
func (a *Answer) Texts() []string {
	var out []string
	for _, t := range a.texts {
		out = append(out, t.plain)
	}
	return out
}
