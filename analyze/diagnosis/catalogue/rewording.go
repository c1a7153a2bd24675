package catalogue

import (
	"regexp"
	"slices"
	"strings"
)

// failedVerb matches the two forms in which programs name a failed operation. LXD 6.8 changed "Failed to mount" into "Failed mounting".
var failedVerb = regexp.MustCompile(`\bfailed (?:to ([a-z]{3,})|([a-z]{2,})ing)\b`)

// verbStem returns what both forms of a verb share: "creat" for "create" and "creating", "set" for "set" and "setting".
func verbStem(match []string) string {
	stem := strings.TrimSuffix(match[1]+match[2], "e")
	if n := len(stem); n > 2 && stem[n-1] == stem[n-2] {
		return stem[:n-1]
	}
	return stem
}

// stemVerbs gives both forms the same text.
func stemVerbs(normalized string) string {
	return failedVerb.ReplaceAllStringFunc(normalized, func(phrase string) string {
		return "failed to " + verbStem(failedVerb.FindStringSubmatch(phrase))
	})
}

// withRewording returns a pattern that also matches the other form of its verbs.
func (p pattern) withRewording() pattern {
	if !strings.Contains(p.text, "failed ") {
		return p
	}
	verbs := failedVerb.FindAllStringSubmatch(p.text, -1)
	if verbs == nil {
		return p
	}
	stemmed := newPattern(stemVerbs(p.text))
	p.stemmed, p.stem = &stemmed, verbStem(verbs[0])
	if slices.ContainsFunc(verbs, func(verb []string) bool { return p.keyword == verb[1] || p.keyword == verb[2]+"ing" }) {
		p.keyword = "failed"
	}
	return p
}

// transportError matches the errors of a network connection, in the words of Linux, Go and libcurl.
var transportError = regexp.MustCompile(`connection (?:refused|timed out|reset by peer)|no route to host|network is unreachable|i/o timeout|no such host|` +
	`ssl connect error|could(?: not|nt) (?:resolve host|connect to server)|timeout was reached`)

// fitsWholeLine reports whether the end of a line agrees with the cause that its beginning suggests. An operation that failed on the network says
// nothing about the settings or files that a page blames.
func (c candidate) fitsWholeLine(line string) bool {
	page := c.page
	if page.IsSymptom() || page.Probable || page.Stages != 0 {
		return true
	}
	found := transportError.FindString(line[min(c.pattern.end(line), len(line)):])
	return found == "" || slices.ContainsFunc(page.patterns, func(p pattern) bool { return strings.Contains(p.text, found) })
}
