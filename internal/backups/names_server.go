package backups

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// A label is what the path of a backup has besides its run and its contents. No word has a meaning: it matters only whether
// another path has it too.
type label struct {
	words   []string
	folder  []string // those of its directories
	isDated bool
}

func (b *Backup) label() *label {
	if b.labelled != nil {
		return b.labelled
	}

	contents := slices.Clone(b.databases())
	const fewTables = 3
	if b.catalog != nil && len(b.catalog.rows) <= fewTables {
		for table := range b.catalog.rows {
			contents = append(contents, table.Table)
		}
	}
	contents = splitWords(strings.Join(contents, " "))

	identifying := func(name string) []string {
		return lists.Where(jobWords(name), func(word string) bool {
			return !storageWord.MatchString(word) && !chainWord.MatchString(word) && !slices.Contains(contents, word)
		})
	}
	where := placeOf(b.Entry)
	b.labelled = &label{words: identifying(where), folder: identifying(path.Dir(where)), isDated: strings.Contains(withoutRun(where), "#")}
	return b.labelled
}

// beyond returns those of some words that the path of a backup lacks.
func beyond(words []string, b *Backup) []string {
	inPath := splitWords(b.Place)
	return lists.Where(words, func(word string) bool {
		return !slices.Contains(b.label().words, word) && !slices.Contains(inPath, word)
	})
}

func (b *Backup) hasOwnWord(other *Backup) bool { return len(beyond(b.label().words, other)) > 0 }

func (b *Backup) hasOwnFolder(other *Backup) bool { return len(beyond(b.label().folder, other)) > 0 }

// areNamedApart reports whether two paths differ as those of one job on two servers do: db1/shop.sql and db2/shop.sql, or
// east-DATE.sql and west-DATE.sql.
func areNamedApart(a, b *Backup) bool {
	if a.hasOwnFolder(b) && b.hasOwnFolder(a) {
		return true
	}
	return a.label().isDated == b.label().isDated && a.hasOwnWord(b) && b.hasOwnWord(a)
}

// areNumberedApart reports whether two paths have the same word with different numbers.
func areNumberedApart(a, b *Backup) bool {
	stems := func(words []string) []string {
		return lists.Map(lists.Where(words, digits.MatchString), func(word string) string { return digits.ReplaceAllString(word, "") })
	}
	ofB := stems(beyond(b.label().words, a))
	return slices.ContainsFunc(stems(beyond(a.label().words, b)), func(stem string) bool { return slices.Contains(ofB, stem) })
}
