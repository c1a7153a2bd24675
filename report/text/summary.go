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
	withoutErrors
	withoutEvidence
	withoutChecks // in the outline; the script and the typed steps have them
)

// A layout is one way to write the summary of a cluster.
type layout struct {
	density       density
	showsCommands bool // instead of one line for each step
	endsInVerdict bool // it does not fit, so its beginning will scroll away
}

// summary writes a cluster on one screen. It never omits the headline, the loss, a caveat, a NEVER line, a node, a step or the next command.
func (p *page) summary(c *analyze.Cluster, title string) {
	rows := screen
	if p.rows < screen/4 { // the warnings about the inputs stay in view, unless there are many
		rows -= p.rows
	}
	all := layouts(c)
	at := slices.IndexFunc(all, func(l layout) bool { return p.try(func(q *page) { q.laidOut(c, title, l) }) <= rows })
	chosen := layout{density: withoutRepairOffer, showsCommands: !hasOutline(c), endsInVerdict: true}
	if at >= 0 {
		chosen = all[at]
	}
	p.laidOut(c, title, chosen)
}

// layouts returns the ways to write a cluster, the most complete first.
func layouts(c *analyze.Cluster) (all []layout) {
	add := func(showsCommands bool) {
		for d := withEverything; d <= withoutChecks; d++ {
			all = append(all, layout{density: d, showsCommands: showsCommands})
		}
	}
	if !hasOutline(c) || onlyStartsServers(&c.Answer) && c.Plans[0].Code == "" {
		add(true)
	}
	if hasOutline(c) {
		add(false)
	}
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
	verdict := func() {
		p.para(0, dim, title)
		p.blank()
		p.answer(c, l.density < withoutRemedy)
	}
	if !l.endsInVerdict {
		verdict()
	}
	p.quotes(phrase.Quotes(c, false), phrase.Lead)
	for _, row := range phrase.StartEvidence(c, false) {
		if l.density < withoutForecasts || l.density < withoutEvidence && row.Kind != phrase.AsIs {
			p.entry(body, piece{bold, row.Label()}, severityCells, plain, row.Text)
		}
	}
	omitted := p.findingTitles(c, l.density)
	section()
	if !p.sources(c) {
		p.nodes(c)
	}
	section()
	switch {
	case l.showsCommands && !phrase.IsUndecided(&c.Answer):
		p.save(&c.Answer)
		steps := phrase.AnswerSteps(&c.Answer)
		if l.density >= withoutErrors && hasOutline(c) {
			steps = phrase.Condensed(steps)
		}
		p.steps(steps)
	case !l.showsCommands:
		p.outline(c, l.density)
	}
	if l.endsInVerdict {
		p.blank()
		verdict()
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
	topics := phrase.Topics(c.Findings)
	errors := lists.Where(topics, func(t phrase.Topic) bool { return t.Severity == analyze.Error })
	warnings := lists.Where(topics, func(t phrase.Topic) bool { return t.Severity == analyze.Warning })
	var rest []string
	if d < withoutErrors {
		p.errorTitles(c)
	} else if len(errors) > 0 {
		rest = append(rest, prose.Count(len(errors), "error"))
	}
	if d < withoutWarnings {
		for _, t := range warnings {
			p.title(&t, phrase.Names(c, t.Nodes()))
		}
	} else if len(warnings) > 0 {
		rest = append(rest, prose.Count(len(warnings), "warning"))
	}
	return prose.Join(append(rest, "all details"))
}

// outline writes one line for each step.
func (p *page) outline(c *analyze.Cluster, d density) {
	const mostHostCells = 24
	rows := phrase.Outline(phrase.AnswerSteps(&c.Answer))
	if d >= withoutChecks {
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
