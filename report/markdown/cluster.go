package markdown

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report/internal/layout"
	"github.com/lastwrite/lastwrite/report/picture"
)

const (
	pictureWidth = 72
	maxName      = 24 // characters of a name beside a picture
	maxEvidence  = 10 // quotations of one finding
)

func (p *page) cluster(c *analyze.Cluster, several bool) {
	p.line("## " + text(phrase.Cluster(c, several)))
	p.answer(c.Answer.Block)
	if c.Incident != nil {
		p.line("### Incident summary")
		p.line(p.short(c.Incident.Summary))
	}

	p.line("### Evidence")
	p.evidenceOf(c)
	p.stepsOf(c)
	p.timeline(c)
	if c.FromText {
		p.foldedFindings(c)
		return
	}

	if phrase.ShowsNodes(c) {
		p.fold("Ranking", func() { p.ranking(c) })
	}
	if len(phrase.Basis(c)) > 0 {
		p.fold(phrase.BasisTitle, func() { p.basis(c) })
	}
	for _, b := range layout.Balances(c) {
		p.fold(b.Title, func() { p.grid(b.Table) })
	}
	if phrase.ShowsNodes(c) {
		p.fold("Forecast for "+text(phrase.Start(c, phrase.Server(c))), func() { p.forecast(c) })
		p.fold("History", func() { p.picture(c) })
	}
	p.foldedFindings(c)
	if len(c.Plans) > 0 {
		p.fold("Plans", func() { p.plans(c) })
	}
}

func (p *page) foldedFindings(c *analyze.Cluster) {
	if len(c.Findings) > 0 {
		p.fold("Findings: "+text(phrase.Tally(c.Findings)), func() { p.findings(c) })
	}
}

// basis writes the premises of the answer, each with its evidence.
func (p *page) basis(c *analyze.Cluster) {
	for _, x := range phrase.Basis(c) {
		places := phrase.PremisePlaces(x)
		p.item(0, "**"+x.Support.String()+"**: "+text(phrase.Premise(x))+prose.If(places != "", " (%s)", text(places)))
	}
}

// evidenceOf writes what limits an answer, and what it rests on.
func (p *page) evidenceOf(c *analyze.Cluster) {
	for _, note := range answer.Notes(c, true) {
		p.item(0, "**note** "+p.short(note))
	}
	if legend := p.labels.Legend(c); legend != "" {
		p.item(0, "**nodes** "+text(legend))
	}
	for _, sentence := range phrase.AbridgedObjectLosses(c) {
		p.item(0, "**lost** "+text(sentence))
	}
	for _, q := range phrase.Quotes(c, true) {
		p.item(0, strings.TrimSpace(p.short(phrase.Origin(q))+" "+code(q.Text)+" "+text(q.Meaning)))
	}
	for _, row := range phrase.StartEvidence(c, true) {
		p.item(0, "**"+row.Label()+"** "+p.short(row.Text))
	}
	for _, row := range answer.RestoreRows(c) {
		p.item(0, "**"+row.Kind+"** "+text(row.Text))
	}

	for _, t := range layout.Evidence(c) {
		p.grid(t)
	}
}

// stepsOf writes the table of the steps, and folds their commands.
func (p *page) stepsOf(c *analyze.Cluster) {
	if !answer.HasSteps(c) {
		return
	}

	p.line("### Steps")
	p.grid(layout.Steps(c))
	p.fold("Commands", func() {
		for _, shortcut := range answer.Shortcuts(c) {
			p.line(text(shortcut.Text))
			p.command("", shortcut.Run)
		}
		p.steps(answer.TypedSteps(c))

		for _, offer := range answer.LongOffers(c) {
			p.line(p.short(offer.Text))
			p.command("", offer.Run)
		}
	})
}

func (p *page) notices(texts []string) {
	for _, notice := range texts {
		p.item(0, fmt.Sprintf("**%s**: %s", analyze.Warning, text(p.labels.In(notice))))
	}
}

// steps writes steps as tasks that a team ticks off, each command in a block of
// its own.
func (p *page) steps(list []phrase.Step) {
	typed := phrase.Typed(list)
	if typed.Rule != "" {
		p.line(text(typed.Rule))
	}
	if typed.Definitions != "" {
		p.command("", typed.Definitions)
	}

	for _, s := range typed.Steps {
		wait := ""
		if s.Check {
			wait = " **wait**"
		}
		prefix := fmt.Sprintf("- [ ] %s**%s**%s: ", prose.If(s.Number > 0, "%d. ", s.Number), text(p.labels.In(s.Where)), wait)
		for _, paragraph := range s.Paragraphs() {
			if paragraph.Text != "" {
				p.gap()
				p.buf.WriteString(prefix + text(p.labels.In(paragraph.Text)) + "\n")
			}
			prefix = "  "
			for _, run := range paragraph.Commands {
				p.command(prefix, run)
			}
		}
	}
}

func (p *page) command(indent, run string) {
	if run != "" {
		p.block(indent, "sh", strings.Split(strings.TrimRight(run, "\n"), "\n"))
	}
}

func (p *page) timeline(c *analyze.Cluster) {
	if len(c.Timeline) > 0 {
		p.line("### Timeline")
	}
	for _, m := range c.Timeline {
		p.item(0, text(phrase.Clock(m.Time))+" "+code(m.Node)+" "+text(m.Text))
	}
}

// fold writes a part of the page that a reader opens on demand.
func (p *page) fold(title string, write func()) {
	p.line("<details><summary>" + title + "</summary>")
	write()
	p.line("</details>")
}

func (p *page) ranking(c *analyze.Cluster) {
	if c.Verdict.Reason != "" {
		p.line(text(p.labels.In(c.Verdict.Reason)))
	}
	p.grid(layout.Identities(c))
}

func (p *page) forecast(c *analyze.Cluster) {
	for _, n := range c.Nodes {
		server := ""
		if phrase.Server(c) == "" && n.Start.Server != "" {
			server = " (" + text(n.Start.Server) + ")"
		}
		p.item(0, fmt.Sprintf("%s %s%s%s", code(n.Name), text(phrase.Outcome(&n.Start)), server, says(n.Start.Error)))
		for _, change := range phrase.Changes(n.Start.Changes) {
			p.item(1, text(change))
		}
	}
	for _, o := range phrase.Others(c.Nodes...) {
		p.item(0, fmt.Sprintf("%s %s%s", codes(o.Nodes), text(o.Text()), says(o.Error)))
	}
	if because := phrase.Because(c); because != "" {
		p.line(text(because))
	}
}

// says returns the words of a server after what precedes them.
func says(message string) string {
	if message == "" {
		return ""
	}
	return ": " + code(message)
}

func (p *page) picture(c *analyze.Cluster) {
	chart, ok := picture.Draw(c.Nodes, pictureWidth)
	if !ok {
		return
	}
	if !chart.ToScale {
		p.line("Not to scale:")
	}
	p.block("", "text", chart.Lines(maxName))
}

func (p *page) findings(c *analyze.Cluster) {
	for _, t := range phrase.Topics(c.Findings) {
		p.item(0, fmt.Sprintf("**%s %s** %s", text(phrase.Severity(t.Severity)), text(t.ID), text(t.Title)))
		for _, point := range t.Points {
			detail := text(p.labels.In(point.Detail))
			if len(point.Nodes) > 0 {
				detail = codes(point.Nodes) + ": " + detail
			}
			p.item(1, detail)
			p.evidence(&point)
		}
	}
}

func (p *page) evidence(point *phrase.Point) {
	shown := point.Evidence
	if len(shown) > maxEvidence+1 {
		shown = shown[:maxEvidence]
	}
	for i := range shown {
		p.item(2, code(phrase.Place(&shown[i], point.Nodes))+says(shown[i].Quote))
	}
	if rest := len(point.Evidence) - len(shown); rest > 0 {
		p.item(2, fmt.Sprintf("and %d more locations", rest))
	}
}

func (p *page) plans(c *analyze.Cluster) {
	for i := range c.Plans {
		plan := &c.Plans[i]
		p.plan(plan, !phrase.IsAnswered(c, plan))
		switch { // the team ticks off one list of steps
		case phrase.IsAnswered(c, plan):
			p.item(0, "steps: see above")
		case phrase.IsAnswered(c, &c.Plans[0]) && plan.See != "":
			p.item(0, "steps: "+code(plan.See))
		default:
			for _, rule := range phrase.Rules(plan.Procedure.Never) {
				p.item(0, "**Never** "+text(p.labels.In(rule)))
			}
			p.steps(phrase.Sequence(plan.Followed().Commands))
		}
	}
}

func (p *page) plan(plan *analyze.Plan, needsNotices bool) {
	p.line("#### " + strings.TrimSpace(text(p.labels.In(plan.Title))+" "+code(plan.ID)))
	if needsNotices {
		p.notices(phrase.Notices(plan.Followed()))
	}
	if len(plan.Loses) == 0 {
		p.item(0, "loses nothing")
	}
	for i := range plan.Loses {
		p.item(0, "loses "+on(plan.Loses[i].Node)+text(phrase.Loss(&plan.Loses[i])))
	}
	for _, run := range phrase.Extracts(plan) {
		p.item(0, "save first: "+code(run))
	}
	for _, work := range phrase.Steps(plan.Steps) {
		p.item(0, "writes "+on(work.Node)+text(work.Text))
	}
}

func on(node string) string {
	if node == "" {
		return ""
	}
	return code(node) + ": "
}
