// Package docs embeds the manual, so that the program can show it on a host without a browser.
package docs

import (
	"embed"
	"maps"
	"slices"
	"strings"
)

//go:embed *.md
var pages embed.FS

// upgradingSection is a generated copy of the last section of CHANGELOG.md, because go:embed cannot reach a parent directory.
//
//go:embed upgrading.generated
var upgradingSection string

// Contents is the name of the page that lists the others.
const Contents = "README"

// sections are the topics that are a part of a larger document.
var sections = map[string]func() string{
	"incident":  func() string { return section("report", "The incident summary") },
	"upgrading": func() string { return upgradingSection },
	"verdicts":  func() string { return section("report", "What a verdict rests on") },
}

// Page returns the Markdown of a page by its file name without ".md", or that of a section which has a name of its own.
func Page(name string) (page string, ok bool) {
	if text, ok := sections[name]; ok {
		return text(), true
	}
	return readPage(name)
}

func readPage(name string) (page string, ok bool) {
	data, err := pages.ReadFile(name + ".md")
	return string(data), err == nil
}

// section returns the part of a page below a second-level heading, with that heading as its title.
func section(name, heading string) string {
	page, _ := readPage(name)
	_, text, _ := strings.Cut(page, "\n## "+heading+"\n")
	text, _, _ = strings.Cut(text, "\n## ")
	return "# " + heading + "\n" + text
}

// Names returns the names that Page accepts except Contents, sorted.
func Names() []string {
	entries, _ := pages.ReadDir(".") // the root of an embedded tree can be read
	names := slices.Collect(maps.Keys(sections))
	for _, e := range entries {
		if name := strings.TrimSuffix(e.Name(), ".md"); name != Contents {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
