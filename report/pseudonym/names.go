package pseudonym

import (
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/secret/vocabulary"
)

func wordsOf(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !isWordRune(r) })
}

// AddName declares a name of the site. That matters only if it is also a word of the vocabulary, like "orders" or "api":
// it is then replaced in paths, in quotes and where it stands alone. All names must be added before the first Text.
func (t *Table) AddName(name string) {
	t.addTokens(name)
	t.titles[strings.ToLower(name)] = true
	for _, word := range wordsOf(name) {
		if vocabulary.IsReserved(word) && !vocabulary.IsGeneric(word) {
			t.reserved[word] = true
		}
	}
}

func (t *Table) addTokens(name string) {
	t.names[strings.ToLower(name)] = true
	for _, word := range wordsOf(name) {
		t.names[word] = true
	}
}

// AddPath declares the path of an input. In evidence, its words are replaced in paths only.
func (t *Table) AddPath(path string) {
	for _, word := range wordsOf(path) {
		t.folders[word] = true
	}
}

// AddDatabase is AddName for a database.
func (t *Table) AddDatabase(name string) {
	t.AddName(name)
	t.databases[strings.ToLower(name)] = true
}

// AddTable declares a table of a database. After the name of a database, even a reserved word is a table.
func (t *Table) AddTable(name string) {
	t.addTokens(name)
	t.tables[strings.ToLower(name)] = true
}

// ReservedNames returns the words of names that get a pseudonym although the analysis may look for them, sorted.
func (t *Table) ReservedNames() []string { return slices.Sorted(maps.Keys(t.reserved)) }

// Keep exempts some of ReservedNames. It must be called before the first Text.
func (t *Table) Keep(words []string) {
	for _, word := range words {
		delete(t.reserved, word)
	}
}

// A phrase is the text between two spaces, with the words before and after it.
type phrase struct{ before, text, after string }

// phraseAt returns the same for a sentence with real names and with pseudonyms around the chunk.
func (t *Table) phraseAt(chunks []string, at int) phrase {
	neighbor := func(i int) string {
		if i < 0 || i >= len(chunks) {
			return ""
		}
		if words := wordsOf(chunks[i]); len(words) > 0 && vocabulary.Has(words[0]) && !t.isName(words[0], inPath) {
			return words[0]
		}
		return "?"
	}
	return phrase{neighbor(at - 1), chunks[at], neighbor(at + 1)}
}

// AddOwnWords declares that this program has written the texts, from redacted evidence alone. Their words stay from now on,
// also if the vocabulary lacks them, unless they have got a pseudonym already. Prose keeps a name only between the same words as there.
func (t *Table) AddOwnWords(texts []string) {
	isReplaced := map[string]bool{}
	for _, token := range t.real {
		isReplaced[strings.ToLower(token)] = true
	}
	for _, text := range texts {
		chunks := strings.SplitAfter(text, " ")
		for at, chunk := range chunks {
			for _, word := range wordsOf(chunk) {
				t.own[word] = !isReplaced[word]
				if len(chunks) > 1 && t.isName(word, inPath) {
					t.phrases[t.phraseAt(chunks, at)] = true
				}
			}
		}
	}
	clear(t.texts)
}

// isName reports whether a word of the vocabulary, in lower case, is a name of the site in a context.
func (t *Table) isName(word string, in context) bool {
	switch {
	case in == inSentence, vocabulary.IsReserved(word) && !t.reserved[word]:
		return false
	case in == inProse:
		return t.titles[word] || t.folders[word]
	}
	return t.names[word] || in == inPath && t.folders[word]
}

// hasCompoundName reports whether a text without spaces has a name with hyphens in it, as "continue-from-api-b" has.
func (t *Table) hasCompoundName(text string) bool {
	const mostParts = 12
	parts := strings.Split(strings.TrimSuffix(strings.ToLower(text), "'s"), "-")
	for first := range parts {
		for end := first + 2; end <= min(len(parts), first+mostParts); end++ {
			if t.names[strings.Join(parts[first:end], "-")] {
				return true
			}
		}
	}
	return false
}
