package text

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/steps/step"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// summary writes the page of a terminal. It has one layout, whatever its length, so that no precondition, order or loss
// gives way to the size of a screen. It leaves commands and reasons to --steps, and the details of findings to -v.
func (p *page) summary(c *analyze.Cluster, title string) {
	a := &c.Answer
	isOutline := showsOutline(c)

	p.blank()
	p.para(0, dim, title)
	p.opening(c)
	p.notices(lists.Where(phrase.AnswerNotices(c), func(text string) bool { return text != c.Plans[0].Procedure.WayOut }))
	p.quotes(phrase.Quotes(c, false), phrase.Lead)
	for _, row := range phrase.StartEvidence(c, false) {
		if row.Kind != phrase.AsIs || !isOutline { // the steps prevent the failure that is forecast
			p.entry(body, piece{bold, row.Label()}, severityCells, plain, row.Text)
		}
	}
	omitted := p.findingTitles(c)

	p.blank()
	if !p.sources(c) {
		p.nodes(c)
	}

	switch {
	case phrase.IsUndecided(a):
		p.offers(slices.Concat(a.Now, a.Then), len(c.Nodes) > 1)
		p.wayOut(c)
		p.blank()
	case isOutline:
		p.outline(c)
		p.wayOut(c)
		p.save(a)
		p.shortcut(nextCommand(&c.Plans[0]))
	default:
		p.save(a)
		p.steps(phrase.AnswerSteps(a))
		p.wayOut(c)
		p.blank()
	}
	p.para(0, dim, p.lastLine(omitted, isOutline && nextCommand(&c.Plans[0]).Run != c.Plans[0].See))
}

// showsOutline reports whether the steps are in words. That needs another command that prints them in full.
// A few simple commands that stop and change nothing are as short as their outline.
func showsOutline(c *analyze.Cluster) bool {
	const fewCommands = 3
	if phrase.IsUndecided(&c.Answer) || len(c.Plans) == 0 || c.Plans[0].See == "" {
		return false
	}

	commands := slices.Concat(c.Answer.Now, c.Answer.Then)
	needsCare := func(x analyze.Command) bool {
		return x.Changes || x.Repairs || x.Block != nil || step.Of(x).Effect.Has(step.Stops)
	}
	return c.Plans[0].Code != "" || len(commands) > fewCommands || slices.ContainsFunc(commands, needsCare)
}

// opening writes the answer, with one NEVER line for each rule.
func (p *page) opening(c *analyze.Cluster) {
	a := &c.Answer
	write := func(s style, sentences ...string) {
		if text := strings.TrimSpace(strings.Join(sentences, " ")); text != "" {
			p.para(body, s, text)
		}
	}

	color := newsStyles[phrase.News(a)]
	write(bold, a.Happened)
	write(color, phrase.Advice(a))
	write(color, phrase.WroteLast(c), phrase.Losses(a))
	p.qualifications(c)
	p.forbid(phrase.Rules(a.Never))
}

// wayOut writes what to do if a start of this plan hangs. The usual advice is left to the full steps.
func (p *page) wayOut(c *analyze.Cluster) {
	if len(c.Plans) > 0 && slices.Contains(phrase.AnswerNotices(c), c.Plans[0].WayOut) {
		p.para(body, plain, c.Plans[0].WayOut)
	}
}

// lastLine says where the rest is.
func (p *page) lastLine(omitted string, offersSteps bool) string {
	if p.rerun != "" {
		return "Run " + p.rerun + prose.If(offersSteps, " with --steps for the commands, or") + " with -v for " + omitted + "."
	}
	return "Add " + prose.If(offersSteps, "--steps for the commands, or ") + "-v for " + omitted + "."
}

// findingTitles writes the errors and the warnings, and returns what -v adds. Beside an error, it keeps only the warnings
// about data that the plan gives up.
func (p *page) findingTitles(c *analyze.Cluster) (omitted string) {
	errors := errorTopics(c)
	p.titles(c, errors)

	warnings := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Warning })
	shown := phrase.Topics(lists.Where(warnings, func(f analyze.Finding) bool {
		isInHeadline := f.Lead != ""
		return !isInHeadline && (len(errors) == 0 || isGivenUp(c, f.Node))
	}))
	p.titles(c, shown)

	rest := len(phrase.Topics(warnings)) - len(shown)
	return prose.If(rest > 0, "%s and ", prose.Count(rest, "warning")) + "all details"
}

// isGivenUp reports whether the answer's plan continues without the data of a node.
func isGivenUp(c *analyze.Cluster, node string) bool {
	if phrase.IsUndecided(&c.Answer) || len(c.Plans) == 0 {
		return false
	}
	fate := c.Plans[0].FateOf(node)
	return fate != "" && fate != analyze.FateKept
}

// nextCommand returns the shortest way to execute a plan.
func nextCommand(plan *analyze.Plan) phrase.Shortcut {
	switch {
	case plan.Code != "":
		return phrase.Shortcuts(plan)[0]
	case plan.StopFirst != "":
		return phrase.Shortcut{Text: phrase.StopForScript, Run: plan.StopFirst}
	case plan.Script != "":
		return phrase.Shortcut{Text: "Write a script that checks each host, asks, and runs the steps:", Run: plan.Script}
	case plan.Fetch != "":
		return phrase.Shortcut{Text: phrase.FetchForScript, Run: plan.Fetch}
	}
	return phrase.Shortcut{Text: "To print the commands, and type them yourself:", Run: plan.See}
}
