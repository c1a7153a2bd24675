package text

import (
	"slices"
	"strings"

	"github.com/clipperhouse/displaywidth"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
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
	withFewBlankLines
	withShortSteps // the outline loses its checks, and commands their reasons; the script and the typed steps have them
	withoutEvidence
	withoutSideDetails
	withOneError
	withoutCaption // of the command that writes the script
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
		if !phrase.IsUndecided(&c.Answer) && len(c.Plans) > 0 {
			add(layout{showsOutline: true}, withoutNodes)
		}
		return all
	}

	if isPlainStart(&c.Answer) && c.Plans[0].Code == "" {
		add(layout{showsCommands: true}, withoutEvidence)
	}
	add(layout{showsOutline: true}, withoutBlankLines)
	add(layout{}, withoutNodes)
	return all
}

// hasOutline reports whether an answer has steps that another command prints in full.
func hasOutline(c *analyze.Cluster) bool {
	return !phrase.IsUndecided(&c.Answer) && len(c.Plans) > 0 && c.Plans[0].See != ""
}

// isPlainStart reports whether the steps change no file, and each command takes one line.
func isPlainStart(a *analyze.Answer) bool {
	return !slices.ContainsFunc(slices.Concat(a.Now, a.Then), func(c analyze.Command) bool {
		return c.Changes || c.Repairs || strings.Contains(strings.TrimSpace(recovery.Pasted(c)), "\n")
	})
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
	p.opening(c, l)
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
	if !l.showsCommands && showsWayOut(c) {
		p.para(0, plain, c.Plans[0].WayOut)
	}
	p.nextCommands(c, l)
	p.blank()
	p.para(0, dim, p.lastLine(omitted, !l.showsCommands && (c.Plans[0].See == "" || nextCommand(&c.Plans[0]).Run != c.Plans[0].See)))
}

// opening is the answer without what the rest of a summary repeats.
func (p *page) opening(c *analyze.Cluster, l layout) {
	a := &c.Answer
	write := func(s style, sentences ...string) {
		if text := strings.TrimSpace(strings.Join(sentences, " ")); text != "" {
			p.para(body, s, text)
		}
	}

	color := newsStyles[phrase.News(a)]
	write(bold, a.Happened)
	write(color, prose.Either(l.showsOutline, phrase.AdviceBesideSteps(c), phrase.Advice(a)))
	write(color, phrase.WroteLast(c), phrase.Losses(a))
	p.qualifications(c, l.density < withoutRemedy)
	p.forbid(phrase.Rules(a.Never))
}

// showsWayOut reports whether the plan has a fallback of its own. A ticket code leads to a page that has it.
func showsWayOut(c *analyze.Cluster) bool { return c.Plans[0].WayOut != "" && c.Plans[0].Code == "" }

// summaryNotices writes the notices of the procedure that a layout has room for, and counts the other warnings.
// Commands never appear without all warnings of their plan.
func (p *page) summaryNotices(c *analyze.Cluster, l layout) (omitted int) {
	for _, text := range phrase.AnswerNotices(c) {
		switch plan := &c.Plans[0]; {
		case text == plan.Procedure.WayOut && plan.WayOut == "": // the usual advice is printed with the full steps
		case slices.Contains(plan.Procedure.Advice, text): // and so are optional precautions
		case text == plan.WayOut && !l.showsCommands && showsWayOut(c): // it follows the steps
		case l.showsCommands, l.density < withoutNotices:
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
		isNews := func(t phrase.Topic) bool {
			return !slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == t.ID && f.Lead != "" })
		}
		errors = append(lists.Where(errors, isNews), errors[0])[:1]
	}
	p.titles(c, errors)

	warnings := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Warning })
	shown := phrase.Topics(lists.Where(warnings, func(f analyze.Finding) bool {
		isInHeadline := f.Lead != ""
		hasRoom := d < withoutWarnings && len(errors) == 0
		isDecisive := d < withoutNodes && explainsReplacement(c, f.Node)
		return !isInHeadline && (hasRoom || isDecisive)
	}))
	p.titles(c, shown)
	omittedWarnings += len(phrase.Topics(warnings)) - len(shown)
	if omittedWarnings > 0 {
		rest = append(rest, prose.Count(omittedWarnings, "warning"))
	}
	return prose.Join(append(rest, "all details"))
}

// explainsReplacement reports whether only warnings say why the plan replaces the data of a node.
func explainsReplacement(c *analyze.Cluster, node string) bool {
	isError := func(f analyze.Finding) bool { return f.Node == node && f.Severity == analyze.Error }
	return hasOutline(c) && c.Plans[0].FateOf(node).IsReplaced() && !slices.ContainsFunc(c.Findings, isError)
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
		height := func(text string) int { return len(Wrap(escape.Text(text+mark), p.width-body-column)) }
		hasRoom := height(r.What) <= height(r.Brief) || height(r.What) <= 2 && l.density < withShortSteps
		what := prose.Either(hasRoom, r.What, r.Brief) + mark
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
	switch next := nextCommand(&c.Plans[0]); {
	case next.Run == "":
	case next.Run == c.Plans[0].Script && l.density >= withoutCaption:
		p.shell(next.Run)
	default:
		p.shortcut(next)
	}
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
