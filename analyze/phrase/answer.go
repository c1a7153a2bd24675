package phrase

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Headline returns what to do, as a sentence.
func Headline(a *analyze.Answer) string { return sentence(a.Headline) }

// Losses returns whether that is safe, as a sentence. Where there is nothing to
// do, or nothing yet, it is "".
func Losses(a *analyze.Answer) string {
	if News(a) == Trap || isHealthy(a) {
		return ""
	}
	if a.Loses.Earlier != "" {
		return a.Loses.Discards + " " + a.Loses.Earlier
	}
	if a.Loses.Upgraded().Kind == analyze.LosesData { // in JSON and in lists it follows the plan's name
		return sentence("this plan " + a.Loses.Text)
	}
	return sentence(a.Loses.Text)
}

// Instruction returns a manual task as a sentence.
func Instruction(task string) string { return sentence(task) }

// News returns how good the news are.
func News(a *analyze.Answer) Mood {
	switch {
	case a.Kind == analyze.Choose || a.Kind == analyze.Wait || a.Kind == analyze.Restore:
		return Trap
	case isHealthy(a):
		return Good
	case !a.Loses.Known || a.Loses.Entries > 0:
		return Doubtful
	}
	return Good
}

// isHealthy reports whether a cluster serves, and nothing points to an earlier loss.
func isHealthy(a *analyze.Answer) bool {
	return a.Kind == analyze.Fine && a.Loses.IsLeftRunning
}

func sentence(text string) string {
	if text == "" || strings.HasSuffix(text, "?") {
		return text
	}
	return prose.Sentence(strings.TrimSuffix(text, ".")) + "."
}

// Forbidden says what must not be done, and what it costs.
func Forbidden(c *analyze.Command) string {
	out := cmp.Or(c.Task(), prose.If(c.Run != "", "run %s", inSentence(c.Run)))
	switch {
	case out == "" && c.Node == "":
		return c.Why + "."
	case out == "", isIndirectStart(c):
		out = "start " + anyOf(c.Node)
	case c.Node != "":
		out += " on " + anyOf(c.Node)
	}
	switch {
	case c.Why == "":
	case c.Within:
		out += " " + c.Why
	default:
		out += ": " + c.Why
	}
	return out + "."
}

// isIndirectStart reports whether a start is better named than quoted: one kubectl command starts
// all pods, and the start of a container is a compound command that checks it first.
func isIndirectStart(c *analyze.Command) bool {
	isContainer := func(s analyze.Site) bool { return recovery.Kind(s.Kind).HasContainers() }
	return c.Task() == "" && server(*c) == analyze.Starts && (c.Remote || slices.ContainsFunc(c.Work.Sites, isContainer))
}

// inSentence quotes a command of several words, so that it does not run into the text around it.
func inSentence(command string) string {
	return prose.Either(strings.Contains(command, " ") && !strings.Contains(command, `"`), `"`+command+`"`, command)
}

// anyOf turns a list of nodes into alternatives: "n1, n2 or n3".
func anyOf(nodes string) string {
	last := strings.LastIndex(nodes, ", ")
	if last < 0 {
		return prose.Name(nodes)
	}
	return nodes[:last] + " or" + nodes[last+1:]
}

// Clock returns a time of the report as people write it.
func Clock(t string) string {
	return strings.TrimSuffix(strings.Replace(t, "T", " ", 1), "Z")
}
