package text

import (
	"slices"
	"strings"

	"github.com/clipperhouse/displaywidth"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/report/escape"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// A density says what a summary gives up to fit on the screen. Each also omits what those before it omit.
type density int

const (
	withEverything density = iota
	withoutNotices         // the warnings of the plan, unless its commands are shown
	withoutWarnings
	withoutForecasts // what a start fails with if nothing is done
	withoutRemedy
	withoutRepairOffer
	withFewBlankLines
	withShortSteps // the outline loses its checks, and commands their reasons; the script and the typed steps have them
	withoutEvidence
	withoutSideDetails
	withOneError
	withoutBlankLines
	withoutNodes
)

// A layout is one way to write the summary of a cluster.
type layout struct {
	density       density
	showsCommands bool
	showsOutline  bool // one line for each step
}

// summary writes a cluster on one screen, or as briefly as it can. It never omits what happened, the headline,
// the loss, a caveat, a NEVER line, the plan's own fallback, the first error or the next command.
func (p *page) summary(c *analyze.Cluster, title string) {
	rows := screen
	if p.rows > 0 && p.rows < screen/4 { // the warnings about the inputs stay in view, unless there are many
		rows -= p.rows + 1
	}

	all := layouts(c)
	at := slices.IndexFunc(all, func(l layout) bool { return p.try(func(q *page) { q.laidOut(c, title, l) }) <= rows })
	if at < 0 {
		at = len(all) - 1
	}
	p.laidOut(c, title, all[at])
}

// layouts returns the ways to write a cluster, the most complete first.
func layouts(c *analyze.Cluster) (all []layout) {
	add := func(l layout, densest density) {
		for ; l.density <= densest; l.density++ {
			all = append(all, l)
		}
	}
	if !hasOutline(c) {
		add(layout{showsCommands: true}, withoutNodes)
		return all
	}

	if onlyStartsServers(&c.Answer) && c.Plans[0].Code == "" {
		add(layout{showsCommands: true}, withoutEvidence)
	}
	add(layout{showsOutline: true}, withoutEvidence)
	add(layout{}, withoutNodes)
	return all
}

// hasOutline reports whether an answer has steps that another command prints in full.
func hasOutline(c *analyze.Cluster) bool {
	return !phrase.IsUndecided(&c.Answer) && len(c.Plans) > 0 && c.Plans[0].See != ""
}

func onlyStartsServers(a *analyze.Answer) bool {
	return !slices.ContainsFunc(slices.Concat(a.Now, a.Then), func(c analyze.Command) bool { return c.Changes || c.Repairs })
}

func (p *page) laidOut(c *analyze.Cluster, title string, l layout) {
	p.blank()
	p.isDense = l.density >= withFewBlankLines
	defer func() { p.isDense = false }()
	section := func() {
		if l.density < withoutBlankLines {
			p.gap()
		}
	}
	p.para(0, dim, title)
	p.blank()
	p.answer(c, l.density < withoutRemedy)
	omittedNotices := p.summaryNotices(c, l)
	p.quotes(phrase.Quotes(c, false), phrase.Lead)
	for _, row := range phrase.StartEvidence(c, false) {
		if l.density < withoutForecasts || l.density < withoutEvidence && row.Kind != phrase.AsIs {
			p.entry(body, piece{bold, row.Label()}, severityCells, plain, row.Text)
		}
	}
	omitted := p.findingTitles(c, l.density, omittedNotices)
	section()
	if l.density < withoutNodes && !p.sources(c) {
		p.nodes(c, l.density < withoutSideDetails)
	}
	section()
	switch {
	case l.showsCommands && !phrase.IsUndecided(&c.Answer):
		p.save(&c.Answer)
		steps := phrase.AnswerSteps(&c.Answer)
		if l.density >= withShortSteps && hasOutline(c) {
			steps = phrase.Condensed(steps)
		}
		p.steps(steps)
	case l.showsOutline:
		p.outline(c, l)
	}
	section()
	p.nextCommands(c, l)
	p.blank()
	p.para(0, dim, p.lastLine(omitted, !l.showsCommands && c.Plans[0].Script != ""))
}

// summaryNotices writes the notices of the procedure that a layout has room for, and counts the other warnings.
// Commands never appear without all warnings of their plan.
func (p *page) summaryNotices(c *analyze.Cluster, l layout) (omitted int) {
	for _, text := range phrase.AnswerNotices(c) {
		switch plan := &c.Plans[0]; {
		case text == plan.Procedure.WayOut && plan.WayOut == "": // the usual advice is printed with the full steps
		case slices.Contains(plan.Procedure.Advice, text): // and so are optional precautions
		case text == plan.WayOut && plan.Code == "", l.showsCommands, l.density < withoutNotices: // a ticket code leads to a page that has it
			p.notices([]string{text})
		default:
			omitted++
		}
	}

	if !l.showsCommands && !l.showsOutline {
		p.notices(phrase.BackupNotices(slices.Concat(c.Answer.Now, c.Answer.Then)))
	}
	return omitted
}

// lastLine says where the rest is.
func (p *page) lastLine(omitted string, offersSteps bool) string {
	if p.rerun != "" {
		return "Run " + p.rerun + prose.If(offersSteps, " with --steps for the commands, or") + " with -v for " + omitted + "."
	}
	return "Add " + prose.If(offersSteps, "--steps for the commands, or ") + "-v for " + omitted + "."
}

// findingTitles writes the errors and the warnings that a density allows, and returns what -v adds.
func (p *page) findingTitles(c *analyze.Cluster, d density, omittedWarnings int) (omitted string) {
	var rest []string
	errors := errorTopics(c)
	if d >= withOneError && len(errors) > 1 {
		rest = append(rest, prose.Count(len(errors)-1, "more error"))
		errors = errors[:1]
	}
	p.titles(c, errors)

	warnings := lists.Where(phrase.Topics(c.Findings), func(t phrase.Topic) bool { return t.Severity == analyze.Warning })
	if d < withoutWarnings {
		p.titles(c, warnings)
	} else {
		omittedWarnings += len(warnings)
	}
	if omittedWarnings > 0 {
		rest = append(rest, prose.Count(omittedWarnings, "warning"))
	}
	return prose.Join(append(rest, "all details"))
}

// outline writes one line for each step.
func (p *page) outline(c *analyze.Cluster, l layout) {
	const mostHostCells = 24
	rows := phrase.Outline(phrase.AnswerSteps(&c.Answer))
	if l.density >= withShortSteps {
		rows = phrase.WithoutChecks(rows)
	}
	hosts := lists.Map(rows, func(r phrase.OutlineRow) string {
		names := escape.Text(p.short(strings.Join(r.Nodes, ", ")))
		isLeftOut := func(n *analyze.Node) bool { return !slices.Contains(r.Nodes, n.Name) }
		isAll := len(r.Nodes) > 1 && len(r.Nodes) == len(c.Nodes) && !slices.ContainsFunc(c.Nodes, isLeftOut)
		if restore := c.Plans[0].Restore; restore != nil {
			isAll = len(r.Nodes) > 1 && len(r.Nodes) == len(restore.Hosts)
		}
		return prose.Either(isAll, "all", names)
	})
	numberCells, hostCells := 0, 0
	for i, r := range rows {
		numberCells = max(numberCells, len(r.Number())+2)
		if cells := displaywidth.String(hosts[i]); cells <= mostHostCells {
			hostCells = max(hostCells, cells+2)
		}
	}
	p.blank()
	for i, r := range rows {
		column := numberCells + hostCells
		mark := prose.If(r.IsNoReturn, " (no undo)")
		what := prose.Either(displaywidth.String(r.What+mark) <= p.width-body-column, r.What, r.Brief) + mark
		p.entry(body, piece{bold, pad(r.Number(), numberCells) + hosts[i]}, column, plain, what)
	}
}

// nextCommands writes what to type after the summary.
func (p *page) nextCommands(c *analyze.Cluster, l layout) {
	a := &c.Answer
	if phrase.IsUndecided(a) {
		p.offers(slices.Concat(a.Now, a.Then), len(c.Nodes) > 1)
	}
	if l.showsCommands {
		return
	}
	p.save(a)
	plan := &c.Plans[0]
	if plan.Code != "" {
		p.shortcut(phrase.Shortcuts(plan)[0])
		return
	}
	if plan.Repair != "" && l.density < withoutRepairOffer {
		p.shortcut(phrase.Shortcuts(plan)[0])
	}
	if plan.Script != "" {
		p.shortcut(phrase.Shortcut{Text: "Write a script that checks each host" + scriptPromises(&plan.Procedure) + ":", Run: plan.Script})
	}
	if plan.Script == "" {
		p.shortcut(phrase.Shortcut{Text: "To print the commands, and type them yourself:", Run: plan.See})
	}
}

// scriptPromises continues the offer of a script with how far it can be undone.
func scriptPromises(p *analyze.Procedure) string {
	final := lists.First(p.Commands, func(c analyze.Command) bool { return c.NoReturn })
	isStop := final.Work != nil && final.Work.Server == analyze.Stops
	switch {
	case isStop && p.NoReturn == 1:
		return " and asks"
	case final.LetsServerWrite() && !isStop:
		return ", asks, and can undo until a server starts"
	}
	return ", asks, and can undo" + prose.If(p.NoReturn > 0, " until step %d begins", p.NoReturn)
}
