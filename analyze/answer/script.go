package answer

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// NoScript says why a plan cannot be one script for all hosts, "" if it can. Until
// the first server starts, the script has to be able to undo each command that it
// runs itself. It can also ask a person to do something on a host that it knows.
func NoScript(p *analyze.Plan) string {
	if len(p.Commands) == 0 {
		return "it has no commands"
	}
	started, allByHand := false, true
	var first *analyze.Site
	for i := range p.Commands {
		c := &p.Commands[i]
		w := c.Work
		if w == nil || len(w.Sites) == 0 {
			return "one step must be done by hand: " + stepName(c)
		}
		if first == nil {
			first = &w.Sites[0]
		}
		if why := noCommonScript(first, w.Sites); why != "" {
			return why
		}
		if c.Work.Helps { // it only defines a function, and the script defines the same one
			continue
		}
		started = started || c.Spec.Effect.Has(step.Promotes) || c.Server() == analyze.Starts || c.Server() == analyze.Forms
		byHand := c.Task() != ""
		allByHand = allByHand && byHand
		if !started && !byHand && !canUndo(c) {
			return "a script could not undo this step: " + prose.Ended(stepName(c)) + " Once it is done by hand, analyze again for a script"
		}
		names := append([]string{c.Node}, c.Spec.Object.Files...)
		if byHand {
			names = append(names, c.Run) // the script prints it
		}
		if slices.ContainsFunc(names, hasControl) {
			return "a name in it contains control characters"
		}
	}
	if allByHand {
		return "the commands of this application are unknown, so all steps must be done by hand: " + p.Commands[0].Task()
	}
	return ""
}

// stepName prefers words, because a command can fill a screen.
func stepName(c *analyze.Command) string { return cmp.Or(c.Task(), c.Does, c.Why, c.Run) }

// canUndo reports whether a script can undo a command: it starts a server that the
// command stopped, and puts back the files that the command changed. A check has
// changed nothing.
func canUndo(c *analyze.Command) bool {
	changesNothing := c.Check || c.Spec.IsHarmless()
	return c.Server() != analyze.Untouched || len(c.Spec.Object.Files) > 0 || changesNothing || c.Work.Restore != nil
}

// hasControl reports whether a text has control characters.
func hasControl(text string) bool { return strings.ContainsFunc(text, unicode.IsControl) }

// noCommonScript says why one script cannot work on these sites and on first, the
// first site of the plan; "" if it can.
func noCommonScript(first *analyze.Site, sites []analyze.Site) string {
	for _, s := range sites {
		switch {
		case recovery.Kind(s.Kind).Environment().Traits().StartsByMount:
			if s.Users == "" {
				return "the volume of " + s.Node + " is not known. Give a directory below the volume's own path, as in docker/volumes/NAME/_data"
			}
		case s.RunsAsLogin != first.RunsAsLogin:
			return "some of its servers are started by a unit, and others by a user"
		case (s.Volume == nil) != (first.Volume == nil):
			return "some of its nodes are pods, and others are not"
		case s.Volume != nil && s.Volume.Helper != first.Volume.Helper:
			return "its pods are in several namespaces"
		}
	}
	return ""
}

// TakesCopies reports whether the commands of a plan use what repair writes.
func TakesCopies(p *analyze.Plan) bool {
	return slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.Work != nil && c.Spec.Object.Takes != "" })
}
