// Package docs embeds the manual, so that the program can show it on a host without a browser.
package docs

import (
	"embed"
	"slices"
	"strings"
)

//go:embed *.md
var pages embed.FS

// Contents is the name of the page that lists the others.
const Contents = "README"

// Page returns the Markdown of a page by its file name without ".md".
func Page(name string) (page string, ok bool) {
	data, err := pages.ReadFile(name + ".md")
	return string(data), err == nil
}

// Names returns the names that Page accepts except Contents, sorted.
func Names() []string {
	entries, _ := pages.ReadDir(".") // the root of an embedded tree can be read
	var names []string
	for _, e := range entries {
		if name := strings.TrimSuffix(e.Name(), ".md"); name != Contents {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
