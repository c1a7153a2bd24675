package command

import (
	"path"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/internal/manual"
)

// relativeLink matches a Markdown link within the repository, and captures its label and its file.
// It matches code too, without captures, so that brackets in code are left alone.
var relativeLink = regexp.MustCompile("(?s:```.*?```)|`[^`\n]*`|" + `\[([^\]]+)\]\(([\w./-]*)(?:#[\w-]+)?\)`)

// linksAsCommands replaces the links of a page in docs/dir with the commands that print their targets.
// If the program does not contain the target, only the label remains.
func linksAsCommands(markdown, dir string) string {
	return relativeLink.ReplaceAllStringFunc(markdown, func(match string) string {
		m := relativeLink.FindStringSubmatch(match)
		label, target := m[1], m[2]
		if label == "" {
			return match
		}
		if line := commandForPage(path.Join(dir, target)); line != "" {
			return label + " (`" + line + "`)"
		}
		return label
	})
}

// commandForPage returns the command line that prints a file, whose path is relative to docs, or "".
func commandForPage(file string) string {
	dir, base := path.Split(file)
	name, isPage := strings.CutSuffix(base, ".md")
	line := map[string]string{"": "lastwrite help manual", "recovery/": "lastwrite help recovery", "findings/": "lastwrite explain"}[dir]
	switch {
	case !isPage || line == "":
		return ""
	case name == manual.Contents:
		return line
	}
	return line + " " + name
}
