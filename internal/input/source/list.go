package source

import (
	"os"
	"slices"
	"strings"
)

// sortEntries puts a list into the order of the names, and returns it.
func sortEntries(list []entry) []entry {
	slices.SortFunc(list, func(a, b entry) int { return strings.Compare(a.name, b.name) })
	return list
}

func readEntries(dir *os.File) ([]entry, error) {
	names, err := dir.ReadDir(-1)
	list := make([]entry, len(names))
	for i, e := range names {
		list[i] = entry{ServerName(e.Name()), e.Type()}
	}
	return sortEntries(list), err
}
