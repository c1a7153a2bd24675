package secret

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/secret/vocabulary"
)

// A Set holds the secrets of option files, to remove them wherever a log repeats them. The zero value is empty.
type Set struct {
	distinct []string // no message contains them by chance; the longest first
	common   []string // words and numbers, like "mysql" or "1234"
}

// Limits that no real configuration comes near.
const (
	maxSecrets = 200
	minSecret  = 4 // bytes
)

var (
	// optionLine matches an option with any separator, or none. A line that is commented out may have a valid password too.
	optionLine = regexp.MustCompile(`^[#;\s]*(?:--)?([\w.-]+)(\s*[=:]\s*|\s+|$)(.*)`)
	// innerOption matches an option in the value of another, and the password of a URL.
	innerOption = regexp.MustCompile(`([\w.-]+)\s*=\s*([^\s;"']+)|://[^\s/@:]*:([^\s/@]+)@`)
	// account matches USER:PASSWORD, but not HOST:PORT or a URL.
	account = regexp.MustCompile(`^["']?[\w.-]+:[^\s/:,]*[^\s/:,\d"'][^\s/:,]*$`)
)

// AddOptionFile adds the secrets in the text of an option file. It does not parse as a server does, because a server
// logs a secret precisely when the line is mistyped.
func (s *Set) AddOptionFile(text string) {
	continues := false // the line before was a secret option that lacks its value, or the closing quote
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		match := optionLine.FindStringSubmatch(line)
		isComment := strings.HasPrefix(line, "#") || strings.HasPrefix(line, ";")
		isOption := match != nil && isKnownOption(match[1]) && !account.MatchString(line)
		if continues && !isComment && !strings.HasPrefix(line, "[") && !isOption {
			s.add(line)
		}
		continues = false
		if match == nil || isComment && !strings.Contains(match[2], "=") {
			continue
		}
		name := match[1]
		value := match[3]
		switch {
		case isSecretOption(name):
			s.add(value)
			continues = value == "" || strings.HasSuffix(value, ":") || strings.Count(value, `"`)%2 == 1
		case !isKnownOption(name) && account.MatchString(value):
			s.add(value)
		}
		for _, inner := range innerOption.FindAllStringSubmatch(value, -1) {
			if inner[3] != "" || isSecretOption(inner[1]) {
				s.add(inner[2] + inner[3])
			}
		}
	}
	slices.SortStableFunc(s.distinct, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
}

// add adds a value, and the pieces into which a shell or a parser may cut it. The user of USER:PASSWORD is no secret.
func (s *Set) add(value string) {
	value, _, _ = strings.Cut(value, " #")
	value = strings.Trim(value, `"' `)
	if _, password, ok := strings.Cut(value, ":"); ok {
		value = password
	}
	if strings.HasPrefix(value, "/") && strings.Count(value, "/") > 1 && strings.Contains(value, ".") { // the file of a key
		return
	}
	pieces := strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(" \t;:#&|$,=@'\"`\\<>()", r) })
	for i, piece := range append([]string{value}, pieces...) {
		list := &s.distinct
		if isKnownOption(piece) && !strings.ContainsAny(piece, "0123456789") || vocabulary.Has(piece) || strings.Trim(piece, "0123456789") == "" {
			list = &s.common
		}
		isPartOfPhrase := i > 0 && list == &s.common
		isTelling := len(piece) >= minSecret && !isPartOfPhrase && !smallValue.MatchString(piece)
		if isTelling && !slices.Contains(*list, piece) && len(*list) < maxSecrets {
			*list = append(*list, piece)
		}
	}
}

// IsEmpty reports whether there is nothing to remove. s may be nil.
func (s *Set) IsEmpty() bool { return s == nil || len(s.distinct)+len(s.common) == 0 }

// Remove returns a line without the secrets. A common word counts only as in USER:WORD or -pWORD: to remove it everywhere would destroy
// the messages, and reveal it.
func (s *Set) Remove(line string) string {
	if s.IsEmpty() {
		return line
	}
	for _, secret := range s.distinct {
		line = strings.ReplaceAll(line, secret, Placeholder)
	}
	for _, secret := range s.common {
		for _, before := range []string{":", " -p"} {
			line = removeWord(line, before, secret)
		}
	}
	return line
}

// RemoveFromOptions returns options without the secrets in their values, and without those whose name is part of one:
// a password on a line of its own reads like an option.
func (s *Set) RemoveFromOptions(options map[string]string) map[string]string {
	out := map[string]string{}
	for name, value := range options {
		if s.Remove(name) == name {
			out[name] = s.Remove(value)
		}
	}
	return out
}

// removeWord removes a word where it follows a mark, and no digit precedes that, as in ADDRESS:PORT.
func removeWord(line, mark, word string) string {
	var out strings.Builder
	for {
		head, tail, found := strings.Cut(line, mark+word)
		if !found {
			return out.String() + line
		}
		followsDigit := mark == ":" && strings.TrimRight(head, "0123456789") != head
		if followsDigit || isTokenRune(firstRune(tail)) {
			out.WriteString(head + mark + word)
		} else {
			out.WriteString(head + mark + Placeholder)
		}
		line = tail
	}
}
