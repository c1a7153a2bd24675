// Package manual finds the pages that the program shows on a host without a browser.
package manual

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/docs"
)

// Contents is the name of the page that lists the others.
const Contents = "README"

// Page returns the Markdown of a page by its file name without ".md".
func Page(name string) (page string, ok bool) {
	if strings.Contains(name, "/") { // the folders have their own commands
		return "", false
	}
	data, err := docs.FS.ReadFile(name + ".md")
	return string(data), err == nil
}

// Names returns the names that Page accepts except Contents, sorted.
func Names() []string {
	entries, _ := docs.FS.ReadDir(".") // the root of an embedded tree can be read
	var names []string
	for _, e := range entries {
		if name := strings.TrimSuffix(e.Name(), ".md"); !e.IsDir() && name != Contents {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
