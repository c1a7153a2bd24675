package startlog

import (
	"regexp"
	"slices"
	"strings"
)

// maxNewErrors is how many distinct errors of one attempt are compared with the good starts of other servers.
const maxNewErrors = 8

// isTrouble reports whether a line is a warning or an error by its own words. The catalogue has no say in it.
func (l Line) isTrouble() bool {
	if l.milestone == startupWarning || isListing([]byte(l.Text)) || stackFrame.MatchString(l.Text) {
		return false
	}
	return l.withoutWrapper().level() != Note && beginsMessage(l.Text)
}

// indentedLine matches a further line of a message, such as "  status: non-primary" in a view.
var indentedLine = regexp.MustCompile(`^\s|^[^\]]{0,100}\d\]:\s\s`)

func beginsMessage(line string) bool {
	return hasHeader.MatchString(line) && (hasLevel(line) || !indentedLine.MatchString(line))
}

func (l Line) quote() Quote {
	return Quote{Text: Redact(l.Text), File: l.File, Offset: l.Offset, Time: l.Time}
}

// findNewErrors records the first errors that the last good start did not have, and then the first such warning.
func (a *Attempt) findNewErrors(routine map[string]bool) {
	var warnings []Quote
	seen := map[string]bool{}
	for _, line := range a.lines[a.servedAt:] {
		isOld := a.servedAt > 0 && a.End.Sub(line.Time) > burstGap // the server ran on after it
		if isOld || !line.isTrouble() {
			continue
		}
		shape := messageShape(line.Text)
		switch {
		case routine[shape], seen[shape]:
		case line.withoutWrapper().level() == Error && len(a.NewErrors) < maxNewErrors:
			a.NewErrors = append(a.NewErrors, line.quote())
			seen[shape] = true
		case warnings == nil && !isNormalLine(line.Text):
			warnings = []Quote{line.quote()}
		}
	}
	a.NewErrors = append(a.NewErrors, warnings...)
}

// routineErrors returns the indexes of the first distinct errors that the server logged before it served.
func (a *Attempt) routineErrors() (indexes []int) {
	seen := map[string]bool{}
	for i, line := range a.lines[:a.servedAt] {
		if line.milestone != noMilestone || !line.isTrouble() || line.level() != Error {
			continue
		}
		if shape := messageShape(line.Text); !seen[shape] && len(indexes) < maxNewErrors {
			seen[shape] = true
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// StartsDespite reports whether the last good start logged the same error.
func (h *History) StartsDespite(q Quote) bool {
	good := h.Served()
	if good == nil {
		return false
	}
	shape := messageShape(q.Text)
	return slices.ContainsFunc(good.routineErrors(), func(i int) bool { return messageShape(good.lines[i].Text) == shape })
}

// FirstMention returns the first of the attempt's selected warnings and errors that contains one of the texts, in any case; or nil.
func (a *Attempt) FirstMention(texts ...string) *Quote {
	quotes := slices.Concat(a.NewErrors, a.Unusual)
	if a.Error != nil {
		quotes = slices.Insert(quotes, 0, *a.Error)
	}
	for _, q := range quotes {
		line := strings.ToLower(q.Text)
		if slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(line, strings.ToLower(text)) }) {
			return &q
		}
	}
	return nil
}
