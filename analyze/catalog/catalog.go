// Package catalog knows the titles and severities of findings. Both are at the
// head of a finding's page.
package catalog

import (
	"slices"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/analyze/findings"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An Entry describes one finding.
type Entry struct {
	ID, Severity string
	Title        prose.Text
}

// All returns every entry in the order of the IDs.
var All = sync.OnceValue(func() []Entry {
	var out []Entry
	for _, id := range findings.IDs() {
		page, _ := findings.Page(id)
		head, _, _ := strings.Cut(page, "\n\n## ")
		title, severity, _ := strings.Cut(strings.TrimPrefix(head, "# "+id+" "), "\n\nSeverity: ")
		out = append(out, Entry{id, severity, title})
	}
	return out
})

// Get returns the entry of an ID.
func Get(id string) (Entry, bool) {
	i, ok := slices.BinarySearchFunc(All(), id, func(e Entry, id string) int { return strings.Compare(e.ID, id) })
	if !ok {
		return Entry{}, false
	}
	return All()[i], true
}

// Catalog is All as the report wants it.
type Catalog struct{}

// Lookup implements report.Catalog.
func (Catalog) Lookup(id string) (title, severity, docs string, ok bool) {
	e, ok := Get(id)
	if !ok {
		return "", "", "", false
	}
	return e.Title, e.Severity, "docs/findings/" + id + ".md", true
}
