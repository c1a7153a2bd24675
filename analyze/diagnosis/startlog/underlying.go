package startlog

import (
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
)

// underlying returns the clue behind the error that ended a start, nil if there is none. It is only a probable cause.
func (a *Attempt) underlying(failure *clue, clues []clue) *clue {
	if a.WasUp {
		return nil
	}
	if page := catalogue.MissingPath(a.Family, failure.Text); page != nil && failure.Answer.IsSymptom() {
		missing := *failure
		missing.Answer = page
		return &missing
	}
	isFailedTransfer := a.Reached >= Joined && failure.Answer.IsSymptom() && failure.Answer.HasStage("transfer")
	return a.firstClue(clues, func(c clue) bool {
		isWarningOfJoin := isFailedTransfer && c.level == Warning && c.isCertainCause()
		return c.index < failure.index && (isWarningOfJoin || isOptionOfPlugin(failure.Text, c.Text))
	})
}

var unloadedPlugin = regexp.MustCompile(`Can't open shared library '(?:[^']*/)?(?:ha_)?(\w+)\.so'`)

// isOptionOfPlugin reports whether the server refuses an option of a plugin that it could not load.
func isOptionOfPlugin(refusal, loadError string) bool {
	plugin := unloadedPlugin.FindStringSubmatch(loadError)
	return plugin != nil && strings.Contains(strings.ReplaceAll(refusal, "-", "_"), "unknown variable '"+plugin[1])
}
