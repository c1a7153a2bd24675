package charset

import (
	"bytes"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// ligatures are letters without a decomposition. "ß" equals "s" in the general collations, and "ss" in others.
var ligatures = strings.NewReplacer("ß", "s", "ss", "s", "æ", "ae", "œ", "oe", "ø", "o", "ł", "l", "đ", "d", "ð", "d")

// umlauts removes what the telephone book order of German adds to a vowel: "ü" equals "ue".
var umlauts = strings.NewReplacer("ae", "a", "oe", "o", "ue", "u")

// neutralLanguages name the collations whose equalities Fold covers. latin1_swedish_ci, the default of old servers, is covered too.
var neutralLanguages = []string{"general", "unicode", "0900", "ai", "as", "nopad", "german1", "german2", "de", "chinese", "japanese", "korean"}

// Fold returns bytes that are equal for all texts that the collation considers equal in their first characters,
// or in all if characters is 0. Where it does not know the rules of a language or a character set, that is nothing.
func (c *Collation) Fold(value []byte, characters int) []byte {
	isBinaryOrder := strings.HasSuffix(c.Name, "_bin")
	text, isDecoded := c.Decode(value)
	switch {
	case c.Charset == "latin1" && !isDecoded: // five of its bytes are not in Windows-1252
		text, _ = encodings[c.Charset].NewDecoder().Bytes(value)
	case !isDecoded, encodings[c.Charset] == nil && c.MaxBytes == 1 && c.Charset != "ascii":
		return nil
	}
	if characters > 0 {
		runes := bytes.Runes(text)
		text = []byte(string(runes[:min(characters, len(runes))]))
	}
	if isBinaryOrder {
		return bytes.TrimRight(text, " ")
	}
	language, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(c.Name, c.Charset+"_"), "uca1400_"), "_")
	isKnown := slices.Contains(neutralLanguages, language) || c.Charset == "latin1" && language == "swedish"
	if !isKnown {
		return nil
	}
	folded := ligatures.Replace(string(bytes.Map(baseLetter, norm.NFKD.Bytes(text))))
	switch language {
	case "german2", "de":
		folded = umlauts.Replace(folded)
	case "swedish": // "ü" equals "y"
		folded = strings.ReplaceAll(folded, "y", "u")
	}
	return []byte(strings.TrimRight(folded, " "))
}

// baseLetter removes the differences that the common collations ignore.
func baseLetter(r rune) rune {
	switch {
	case r < ' ' || r >= utf8.RuneSelf && unicode.In(r, unicode.Mn, unicode.Cc, unicode.Cf):
		return -1
	case r > 0xffff: // the general collations have one weight for all of them
		return utf8.RuneError
	case r >= 'ァ' && r <= 'ヶ':
		return r - 'ァ' + 'ぁ'
	}
	return unicode.ToLower(unicode.ToUpper(r))
}
