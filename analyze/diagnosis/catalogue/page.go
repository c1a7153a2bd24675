// Package catalogue finds the page that explains a line of a server's log.
// The pages are in docs/messages/pages; docs/dev/catalogue.md describes their format and the matching rules.
package catalogue

import (
	"slices"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/docs"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Page explains some messages of a server.
type Page struct {
	// ID is stable, and unique within a family. Reports use it as the ID of a cause.
	ID          string
	Family      string // "galera", "cowsql", "manticore" or "wesql"; "" for an operating system error of an unknown program
	Title       prose.Text
	Meaning     string // Markdown, one or more paragraphs
	Data        string // whether data is in danger
	Next        string // what to do
	Findings    []string
	Consequence bool // the line only passes an error on
	Unknown     bool // the page only identifies the program that printed the line
	Normal      bool // healthy servers print the line

	Cause    string // a clause that follows "failed to start because"; "" unless the operator can remove the cause
	Fix      string // one imperative sentence
	Probable bool   // the line has other explanations than Cause
	Stages   Stage
	Explains string // the ID of another cause, without which the line explains no failure
	Persists bool   // the server starts despite the error, which remains
	IsFault  bool   // without a Cause: Title names why a start fails, and not only how

	IsWrapper bool // an entrypoint prints the line, and the server's own error next to it says more

	file     string   // without its extension
	products []string // of the family that print these messages; empty for all
	covers   []string // IDs of the operating system errors that this page explains better than their own pages, or "all"
	patterns []pattern
	unless   []pattern
	except   []pattern // other messages that its patterns match
}

// A Stage is a set of the steps in which a Galera node joins.
type Stage uint8

// The stages.
const (
	Connecting Stage = 1 << iota
	Transferring
)

var stageNames = map[string]Stage{"connect": Connecting, "transfer": Transferring}

// HasStage reports whether the page is about a stage of a Galera node's join: "connect" or "transfer".
func (p *Page) HasStage(name string) bool { return p.Stages&stageNames[name] != 0 }

// CanBeRefuted reports whether another line of the same start can rule out the page's cause.
func (p *Page) CanBeRefuted() bool { return len(p.unless) > 0 }

// RefutedBy reports whether a line of the same start rules out the page's cause.
func (p *Page) RefutedBy(line string) bool {
	return slices.ContainsFunc(p.unless, func(unless pattern) bool {
		return strings.Contains(line, unless.keyword) && unless.matches(normalize(line))
	})
}

// Texts returns the page's patterns, normalized. An asterisk stands for any text.
func (p *Page) Texts() []string {
	var texts []string
	for _, pattern := range p.patterns {
		texts = append(texts, pattern.text)
	}
	return texts
}

// All returns the pages in the order of their files.
func All() []*Page { return loadIndex().pages }

// ByID returns the page of an operating system error, or else the first page with that ID, or nil.
func ByID(id string) *Page {
	index := loadIndex()
	if page := index.byID[pageKey{"", id}]; page != nil {
		return page
	}
	if i := slices.IndexFunc(index.pages, func(p *Page) bool { return p.ID == id }); i >= 0 {
		return index.pages[i]
	}
	return nil
}

type pageKey struct{ family, id string }

type pageIndex struct {
	pages     []*Page
	byID      map[pageKey]*Page
	byKeyword map[string][]candidate
}

// A candidate is a pattern with its page.
type candidate struct {
	page    *Page
	pattern *pattern
}

// systemFile holds the pages that apply to all families.
const systemFile = "system"

var loadIndex = sync.OnceValue(func() *pageIndex {
	index := &pageIndex{byID: map[pageKey]*Page{}, byKeyword: map[string][]candidate{}}
	entries, _ := docs.FS.ReadDir("messages/pages") // embedded files can always be read
	for _, entry := range entries {
		content, _ := docs.FS.ReadFile("messages/pages/" + entry.Name())
		text := strings.ReplaceAll(string(content), "\r\n", "\n") // of a checkout on Windows
		for _, section := range strings.Split(text, "\n## ")[1:] {
			page := parsePage(strings.TrimSuffix(entry.Name(), ".md"), section)
			index.pages = append(index.pages, page)
			index.byID[pageKey{page.Family, page.ID}] = page
			for i, pattern := range page.patterns {
				index.byKeyword[pattern.keyword] = append(index.byKeyword[pattern.keyword], candidate{page, &page.patterns[i]})
			}
		}
	}
	return index
})

// parsePage parses one section of a file, without its "## ".
func parsePage(file, section string) *Page {
	title, body, _ := strings.Cut(section, "\n")
	family, kind, _ := strings.Cut(strings.TrimPrefix(file, systemFile), "-")
	page := &Page{
		Family: family, Title: title, Consequence: kind == "consequences", Unknown: kind == "unknown", file: file,
	}
	for paragraph := range strings.SplitSeq(strings.Trim(body, "\n"), "\n\n") {
		page.addParagraph(paragraph)
	}
	return page
}

func (p *Page) addParagraph(paragraph string) {
	label, value, _ := strings.Cut(paragraph, ": ")
	switch {
	case strings.HasPrefix(paragraph, "    "):
		for line := range strings.Lines(paragraph) {
			p.patterns = append(p.patterns, newPattern(line).withRewording())
		}
	case label == "ID":
		p.ID = value
	case label == "Products":
		p.products = strings.Split(value, ", ")
	case label == "Covers":
		p.covers = strings.Split(value, ", ")
	case label == "Data":
		p.Data = value
	case label == "Next":
		p.Next = value
	case label == "Cause", label == "Probable cause":
		p.Cause, p.Probable = value, label != "Cause"
	case label == "Kind":
		p.IsFault = value == "fault"
		p.IsWrapper = value == "wrapper"
		p.Normal = value == "normal"
	case label == "Persists":
		p.Persists = true
	case label == "Explains":
		p.Explains = value
	case label == "Fix":
		p.Fix = value
	case label == "Stage":
		for name := range strings.SplitSeq(value, ", ") {
			p.Stages |= stageNames[name]
		}
	case label == "Unless":
		p.unless = parsePatternList(value)
	case label == "Except":
		p.except = parsePatternList(value)
	case strings.HasPrefix(paragraph, "See LW"):
		p.Findings = strings.Split(strings.TrimPrefix(paragraph, "See "), ", ")
	case p.Meaning == "":
		p.Meaning = paragraph
	default:
		p.Meaning += "\n\n" + paragraph
	}
}

func parsePatternList(list string) (patterns []pattern) {
	for text := range strings.SplitSeq(list, "`, `") {
		patterns = append(patterns, newPattern(text))
	}
	return patterns
}

func (p *Page) excludes(normalized string) bool {
	return slices.ContainsFunc(p.except, func(except pattern) bool { return except.matches(normalized) })
}
