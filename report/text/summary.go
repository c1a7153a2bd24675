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
	withoutWarnings
	withoutForecasts // what a start fails with if nothing is done
	withoutRemedy
	withoutRepairOffer
	withFewBlankLines
	withoutBlankLines
	withShortSteps // the outline loses its checks, and commands their reasons; the script and the typed steps have them
	withoutEvidence
	withCutOutline // see layout.outlineRows
	withoutSideDetails
	withOneError
	withoutNodes
)

// A layout is one way to write the summary of a cluster.
type layout struct {
	density       density
	showsCommands bool // instead of one line for each step
	outlineRows   int  // from withCutOutline on: the most rows of the outline; the last one counts the other steps
}

// summary writes a cluster on one screen, or as briefly as it can. It never omits what happened, the headline,
// the loss, a caveat, a NEVER line, the first error or the next command.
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
	add := func(from, to density, showsCommands bool) {
		for d := from; d <= to; d++ {
			all = append(all, layout{density: d, showsCommands: showsCommands})
		}
	}
	if !hasOutline(c) {
		add(withEverything, withoutNodes, true)
		return all
	}

	if onlyStartsServers(&c.Answer) && c.Plans[0].Code == "" {
		add(withEverything, withoutEvidence, true)
	}
	add(withEverything, withoutEvidence, false)
	for rows := screen / 2; rows > 0; rows-- {
		all = append(all, layout{density: withCutOutline, outlineRows: rows})
	}
	add(withCutOutline, withoutNodes, false)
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
	p.quotes(phrase.Quotes(c, false), phrase.Lead)
	for _, row := range phrase.StartEvidence(c, false) {
		if l.density < withoutForecasts || l.density < withoutEvidence && row.Kind != phrase.AsIs {
			p.entry(body, piece{bold, row.Label()}, severityCells, plain, row.Text)
		}
	}
	omitted := p.findingTitles(c, l.density)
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
	case !l.showsCommands:
		p.outline(c, l)
	}
	section()
	p.nextCommands(c, l)
	p.blank()
	p.para(0, dim, p.lastLine(omitted, !l.showsCommands && c.Plans[0].Script != ""))
}

// lastLine says where the rest is.
func (p *page) lastLine(omitted string, offersSteps bool) string {
	if p.rerun != "" {
		return "Run " + p.rerun + prose.If(offersSteps, " with --steps for the commands, or") + " with -v for " + omitted + "."
	}
	return "Add " + prose.If(offersSteps, "--steps for the commands, or ") + "-v for " + omitted + "."
}

// findingTitles writes the errors and the warnings that a density allows, and returns what -v adds.
func (p *page) findingTitles(c *analyze.Cluster, d density) (omitted string) {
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
	} else if len(warnings) > 0 {
		rest = append(rest, prose.Count(len(warnings), "warning"))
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
	if l.density >= withCutOutline && l.outlineRows == 0 { // the last line says how to see the steps
		return
	}
	if l.density >= withCutOutline {
		rows = phrase.FirstRows(rows, l.outlineRows-1)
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
		what := prose.Either(displaywidth.String(r.What) <= p.width-body-column, r.What, r.Brief)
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
		p.shortcut(phrase.Shortcut{Text: "Write a script that checks each host, asks before each change, and can undo:", Run: plan.Script})
	}
	if plan.Script == "" {
		p.shortcut(phrase.Shortcut{Text: "To print the commands, and type them yourself:", Run: plan.See})
	}
}
