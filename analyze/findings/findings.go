// Package findings reads the pages about findings, one for each ID, and finds
// the pages that speak of a server's message.
package findings

import (
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/docs"
)

// Page returns the page of a finding, Markdown with the sections that Sections
// names. ok is false if there is none.
func Page(id string) (page string, ok bool) {
	if !isID(id) {
		return "", false
	}
	data, err := docs.FS.ReadFile("findings/" + id + ".md")
	return string(data), err == nil
}

// IDs returns the IDs that today's reports can have, sorted.
func IDs() []string {
	entries, _ := docs.FS.ReadDir("findings") // an embedded folder can be read
	var out []string
	for _, e := range entries {
		if id := strings.TrimSuffix(e.Name(), ".md"); isID(id) {
			out = append(out, id)
		}
	}
	slices.Sort(out)
	return out
}

// Sections returns the titles of a page's sections in their order.
func Sections() []string {
	return []string{"What it means", "How we know", "What the server prints", "What to do", "What it costs"}
}

// Section returns the text of one section of a page, without its title. It is
// empty if the section is not there.
func Section(page, title string) string {
	_, rest, found := strings.Cut(page, "\n## "+title+"\n")
	if !found {
		return ""
	}
	text, _, _ := strings.Cut(rest, "\n## ")
	return strings.TrimSpace(text)
}

// sourceCitation matches a sentence that cites files and functions of a server's source code.
var sourceCitation = regexp.MustCompile("(?: |\n\n)Sources?: (?:`[^`\n]*`|[^.`\n]|\\.\\S)*\\.?")

// ForOperators returns a page without its citations of source code, which are for contributors.
func ForOperators(page string) string {
	return sourceCitation.ReplaceAllString(page, "")
}

// isID reports whether s looks like LWC007: "LW", the letter of a family, and
// a number of three digits.
func isID(s string) bool {
	if len(s) != 6 || s[:2] != "LW" {
		return false
	}
	return 'A' <= s[2] && s[2] <= 'Z' && strings.Trim(s[3:], "0123456789") == ""
}
