package findings

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// A Message is something that a server or an application prints, with the
// findings whose pages quote it.
type Message struct {
	// Text has N for every number, UUID for every UUID, PATH for every path,
	// ADDRESSES for a list of them, and * for every quoted word and every value
	// after an equals sign.
	Text  string
	Quote string // as it is in the page of the first finding
	IDs   []string
}

// Messages returns the messages that the pages quote, sorted by text.
func Messages() []Message {
	byText := map[string]*Message{}
	for _, id := range IDs() {
		page, _ := Page(id)
		for _, quote := range quoted(page) {
			text := general(quote)
			m := byText[text]
			if m == nil {
				m = &Message{Text: text, Quote: quote}
				byText[text] = m
			}
			if !slices.Contains(m.IDs, id) {
				m.IDs = append(m.IDs, id)
			}
		}
	}
	var out []Message
	for _, text := range slices.Sorted(maps.Keys(byText)) {
		out = append(out, *byText[text])
	}
	return out
}

// quoted returns the lines of the code blocks in the section about messages.
func quoted(page string) []string {
	var out []string
	inside := false
	for line := range strings.Lines(Section(page, "What the server prints")) {
		switch {
		case strings.HasPrefix(line, "```"):
			inside = !inside
		case inside && strings.TrimSpace(line) != "":
			out = append(out, strings.TrimRight(line, "\n"))
		}
	}
	return out
}

// variables are what differs between two occurrences of a message, in the
// order in which they are replaced.
var variables = []struct {
	pattern *regexp.Regexp
	with    string
}{
	// MySQL puts the number of a message and the part of the server in brackets.
	{regexp.MustCompile(`\[?\b(MY-[0-9]{6})\b\]?(?: \[\w+\])?`), "${1}"},
	{regexp.MustCompile(`[0-9a-fA-F]{8}-(?:[0-9a-fA-F]{4}-){3}[0-9a-fA-F]{12}`), "UUID"},
	{regexp.MustCompile(`gcomm://[^\s)]*`), "gcomm:"},
	{regexp.MustCompile(`"[^" ]*"`), `"*"`},
	{regexp.MustCompile(`'[^' ]*'`), `'*'`},
	{regexp.MustCompile("`[^` ]*`"), "`*`"},
	{regexp.MustCompile(`\((?:[^()\s,]+:[0-9]+,?)+\)`), "(ADDRESSES)"},
	{regexp.MustCompile(`(?:[\w.~+-]*/)+[\w.+-]*[\w+-]`), "PATH"},
	{regexp.MustCompile(`(\w=)[^\s,)"']+`), "${1}*"},
	{regexp.MustCompile(`0x[0-9a-fA-F]+`), "N"},
}

// number is one that differs. LZ4 is a name, and so is the number of a message or of an error.
var number = regexp.MustCompile(`LZ4|MY-[0-9]{6}|(?i:error number|errcode:|errno:) [0-9]+|[0-9]+(?:\.[0-9]+)*`)

// general replaces what differs between two occurrences of a message.
func general(message string) string {
	text := strings.Join(strings.Fields(message), " ")
	for _, v := range variables {
		text = v.pattern.ReplaceAllString(text, v.with)
	}
	return number.ReplaceAllStringFunc(text, func(m string) string {
		if !unicode.IsDigit(rune(m[0])) {
			return m
		}
		return "N"
	})
}

// Search returns the IDs of the findings whose pages quote a message or a part of
// it, else of those that have its words in their text.
func Search(message string) []string {
	const shortest = 12 // what is shorter is in too many messages
	want := strings.ToLower(general(message))
	var out []string
	for _, m := range Messages() {
		have := strings.ToLower(m.Text)
		if len(have) >= shortest && strings.Contains(want, have) || len(want) >= shortest && strings.Contains(have, want) {
			out = append(out, m.IDs...)
		}
	}
	if len(out) == 0 && want != "" {
		out = mentioning(message)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// mentioning returns the pages that have the words in their text.
func mentioning(words string) []string {
	var out []string
	words = strings.ToLower(strings.Join(strings.Fields(words), " "))
	for _, id := range IDs() {
		page, _ := Page(id)
		if strings.Contains(strings.ToLower(strings.Join(strings.Fields(page), " ")), words) {
			out = append(out, id)
		}
	}
	return out
}
