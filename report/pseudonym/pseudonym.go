// Package pseudonym replaces every token of a text that is not known to be safe. A pseudonym depends only on the token and on a key,
// so hosts that share the key arrive at the same names.
package pseudonym

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// A Table makes pseudonyms, and remembers them.
type Table struct {
	key       []byte
	names     map[string]bool    // the tokens of the site's names, in lower case
	titles    map[string]bool    // the whole names that sentences have without quotes
	reserved  map[string]bool    // the tokens of those that are reserved words, and get a pseudonym all the same
	phrases   map[phrase]bool    // in which this program uses a word that is also a name
	folders   map[string]bool    // the tokens of the paths of the inputs
	databases map[string]bool    // in lower case
	tables    map[string]bool    // in lower case
	own       map[string]bool    // the words of AddOwnWords in lower case, and whether they stay everywhere
	real      map[string]string  // by pseudonym
	stems     map[string]string  // the stem in lower case by the letters of its pseudonym
	texts     map[request]string // results of Text and Prose
}

// NewTable returns an empty table. Whoever knows the key can test whether a pseudonym stands for a name that they guess.
func NewTable(key []byte) *Table {
	return &Table{
		key: key, names: map[string]bool{}, folders: map[string]bool{}, databases: map[string]bool{}, tables: map[string]bool{},
		own: map[string]bool{}, real: map[string]string{}, stems: map[string]string{}, texts: map[request]string{},
		titles: map[string]bool{}, reserved: map[string]bool{}, phrases: map[phrase]bool{},
	}
}

// KeyID is the same for tables with the same key.
func (t *Table) KeyID() string { return hex.EncodeToString(t.digest("key", "")[:4]) }

// Digest replaces a digest of content with names in it, which would confirm a guess of them. Equal digests stay equal.
func (t *Table) Digest(of string) []byte { return t.digest("digest", of) }

// Names returns the real name for each pseudonym that was given out.
func (t *Table) Names() map[string]string { return maps.Clone(t.real) }

func (t *Table) digest(purpose, text string) []byte {
	mac := hmac.New(sha256.New, t.key)
	mac.Write([]byte(purpose + "\x00" + text))
	return mac.Sum(nil)
}

// A pseudonym is one token in every syntax: a host name, an identifier of SQL, a file name. It spells no word.
const (
	prefix  = "anon"
	letters = "bcdfghjklmnpqrstvwxz"
	length  = 7
)

var pseudonymPattern = regexp.MustCompile(`^` + prefix + `(?i:[` + letters + `]{7})\d{0,3}$`)

// IsIn reports whether a text has a pseudonym among its words.
func IsIn(text string) bool {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return slices.ContainsFunc(strings.FieldsFunc(text, isSeparator), pseudonymPattern.MatchString)
}

// word returns the pseudonym of a token. It keeps what the analysis and people rely on: a short number at the end,
// and that two spellings differ only in case.
func (t *Table) word(token string) string {
	stem := strings.TrimRight(token, "0123456789")
	if len(token)-len(stem) > 3 {
		stem = token
	}
	lower := strings.ToLower(stem)
	code := make([]byte, length)
	for seed := lower; ; seed += "\x00" {
		for i, b := range t.digest("word", seed)[:length] {
			code[i] = letters[int(b)%len(letters)]
		}
		if other, isTaken := t.stems[string(code)]; !isTaken || other == lower {
			break
		}
	}
	t.stems[string(code)] = lower
	if stem != lower {
		capitals := 1 + t.digest("case", stem)[0]%(1<<length-1)
		for i := range code {
			if capitals>>i&1 == 1 {
				code[i] -= 'a' - 'A'
			}
		}
	}
	pseudonym := prefix + string(code) + token[len(stem):]
	t.real[pseudonym] = token
	return pseudonym
}
