package catalogue

import (
	"cmp"
	"slices"
	"strings"
)

// Find returns the pages that explain a line of a log, or a part of a message. It returns several pages
// only if several families print the same text and the line does not identify its program.
func Find(line string) []*Page {
	if found := FindWhole(line); len(found) > 0 {
		return found
	}
	normalized := normalize(line)
	return findFragment(originOf("", line, normalized), normalized)
}

// FindWhole is Find for a complete line that the user chose. Unlike FindIn, it explains the operating system's error of any program.
func FindWhole(line string) []*Page {
	if found := FindIn("", line); len(found) > 0 {
		return found
	}
	normalized := normalize(line)
	if page := osErrorPage(originOf("", line, normalized), normalized, nil); page != nil {
		return []*Page{page}
	}
	return nil
}

// FindIn returns the pages that explain a complete line in the log of a family, or of any family if that is "".
func FindIn(family, line string) []*Page {
	normalized := normalize(line)
	from := originOf(family, line, normalized)
	matches := bestCandidates(from, normalized)
	if len(matches) > 0 || from.isIdentified() { // a system log has the errors of all programs
		if page := osErrorPage(from, normalized, matches); page != nil {
			return []*Page{page}
		}
	}
	var found []*Page
	for _, c := range matches {
		found = append(found, from.adapt(c.page))
	}
	return found
}

// bestCandidates returns the matching patterns of the highest rank, at most one for each family.
func bestCandidates(from origin, normalized string) []candidate {
	keywords := words(normalized)
	slices.Sort(keywords)
	var best []candidate
	for _, keyword := range slices.Compact(keywords) {
		for _, c := range loadIndex().byKeyword[keyword] {
			if !from.canPrint(c.page) || !c.pattern.matches(normalized) || c.page.excludes(normalized) || !c.fitsWholeLine(normalized) {
				continue
			}
			isSameFamily := func(other candidate) bool { return other.page.Family == c.page.Family }
			switch {
			case len(best) == 0, c.compare(best[0], from, normalized) > 0:
				best = []candidate{c}
			case c.compare(best[0], from, normalized) == 0 && !slices.ContainsFunc(best, isSameFamily):
				best = append(best, c)
			}
		}
	}
	return best
}

// compare ranks two patterns that match the same line. A line of the Galera library is MariaDB's unless it shows otherwise.
func (c candidate) compare(other candidate, from origin, line string) int {
	return cmp.Or(
		prefer(!c.page.Unknown, !other.page.Unknown),
		prefer(!c.page.Consequence, !other.page.Consequence),
		prefer(c.page.Family == from.likely || c.page.Family == "", other.page.Family == from.likely || other.page.Family == ""),
		c.compareDepth(other, line),
		cmp.Compare(c.pattern.length, other.pattern.length),
		prefer(c.page.Family != "manticore", other.page.Family != "manticore"),
	)
}

// compareDepth ranks the parts of a wrapped error, as the programs of the cowsql family print it: the last part is the cause.
// searchd wraps the answer of a peer in the same way.
func (c candidate) compareDepth(other candidate, line string) int {
	if strings.Contains(line, "assertion") { // of the C library: the function comes first, and says more
		return 0
	}
	for _, page := range []*Page{c.page, other.page} {
		isWrapped := page.Family == "cowsql" || page.Family == "manticore" && strings.Contains(line, "remote error: ")
		if !isWrapped || page.Consequence || page.Unknown {
			return 0
		}
	}
	return cmp.Compare(c.pattern.end(line), other.pattern.end(line))
}

// prefer orders false before true.
func prefer(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// findFragment returns the pages with a pattern that contains a fragment, or none if two pages of one family do.
func findFragment(from origin, fragment string) []*Page {
	const minLength = 8
	if len(fragment) < minLength {
		return nil
	}
	var found []*Page
	for _, page := range All() {
		if !from.canPrint(page) || !slices.ContainsFunc(page.patterns, func(p pattern) bool { return strings.Contains(p.text, fragment) }) {
			continue
		}
		switch {
		case slices.ContainsFunc(found, func(other *Page) bool { return other.Family == page.Family }):
			return nil
		case page.Family == "manticore" && from.likely != page.Family && len(found) > 0:
			continue // a message of the Galera library
		}
		found = append(found, from.adapt(page))
	}
	return found
}
