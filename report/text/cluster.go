package text

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report/internal/layout"
)

const (
	rowLabelCells = len("forecast") + 2
	quoteCells    = len(">") + 2
	mostMoments   = 5 // of a brief report
)

// summary writes the page of a terminal up to its block. It has one layout, whatever its length, so that no precondition,
// order or loss gives way to the size of a screen. It leaves the commands to --steps, and the details of findings to -v.
func (p *page) summary(c *analyze.Cluster) {
	hasOutline := answer.HasOutline(c)

	p.quotes(c)
	for _, row := range phrase.StartEvidence(c, false) {
		if row.Kind != phrase.AsIs || !hasOutline { // the steps prevent the failure that is forecast
			p.row(row.Label(), row.Text)
		}
	}

	warnings, omitted := answer.Warnings(c)
	for _, t := range warnings {
		p.row(phrase.Severity(t.Severity), answer.Title(c, &t))
	}

	p.evidenceTables(c)
	p.stepTable(c)
	if !hasOutline && !answer.LeavesOffersToSteps(c) {
		p.typedSteps(c)
	}
	p.clusterNotes(c, false)

	rest := prose.If(omitted > 0, "%s and ", prose.Count(omitted, "warning"))
	if more := len(c.Quotes) - len(phrase.Quotes(c, false)); c.FromText && more > 0 {
		rest = prose.Count(more, "more quote") + " and "
	}
	p.blank()
	p.para(0, dim, p.lastLine(rest+"all details", hasOutline && answer.NextCommand(&c.Plans[0]).Run != c.Plans[0].See))
}

// brief follows the block in a pipe or a file: the evidence, the commands unless a script has them, and the errors and warnings.
func (p *page) brief(c *analyze.Cluster) {
	p.clusterNotes(c, false)
	p.quotes(c)
	p.startEvidence(c)
	p.evidenceTables(c)
	p.stepTable(c)
	p.wayOut(c)
	if answer.OffersScript(c) {
		p.shortcuts(c)
	} else {
		p.typedSteps(c)
	}

	id, omitted := p.reasons(c)
	if !c.FromText {
		p.timeline(c, mostMoments)
	}
	p.checkedRecovery(c)
	p.blank()
	p.more(id, omitted)
}

// full follows the block with all that the report has on a cluster.
func (p *page) full(c *analyze.Cluster) {
	p.clusterNotes(c, true)
	for _, sentence := range phrase.AbridgedObjectLosses(c) {
		p.row("lost", sentence)
	}
	p.quotes(c)
	p.startEvidence(c)
	p.evidenceTables(c)
	p.stepTable(c)
	p.typedSteps(c)

	if phrase.ShowsNodes(c) {
		if c.Verdict.Reason != "" {
			p.blank()
			p.para(body, plain, c.Verdict.Reason)
		}
		p.basis(c)
		p.balances(c)
		p.blank()
		p.grid(body, layout.Identities(c))
	}

	p.incident(c)
	if !phrase.IsRestorePage(c) {
		p.timeline(c, len(c.Timeline))
	}
	if phrase.ShowsNodes(c) {
		p.forecast(c)
		p.picture(c)
	}
	p.findings(c)
	if !c.FromText {
		p.plans(c)
	}
}

// row writes a labelled line beside the block.
func (p *page) row(label, text string) {
	p.entry(0, piece{bold, label}, rowLabelCells, plain, text)
}

// clusterNotes writes what limits the answer, and what has to be read before its steps.
func (p *page) clusterNotes(c *analyze.Cluster, all bool) {
	p.blank()
	for _, text := range answer.Notes(c, all) {
		p.row("note", text)
	}
	p.labelLegend(c)
}

// wayOut writes the usual advice for a start that hangs, which the notes of a short page omit.
func (p *page) wayOut(c *analyze.Cluster) {
	if text := answer.UsualWayOut(c); text != "" {
		p.blank()
		p.para(0, plain, text)
	}
}

// labelLegend writes the pseudonyms that the labels of a strict report stand for.
func (p *page) labelLegend(c *analyze.Cluster) {
	labels := p.labels
	if legend := labels.Legend(c); legend != "" {
		p.labels = nil // they would replace the pseudonyms here too
		p.row("nodes", legend)
		p.labels = labels
	}
}

// quotes writes lines of the input, each above its meaning. The first explains most, so only the meanings of the others are shortened.
func (p *page) quotes(c *analyze.Cluster) {
	for i, q := range phrase.Quotes(c, p.verbose) {
		p.entry(0, piece{bold, ">"}, quoteCells, plain, strings.TrimSpace(phrase.Origin(q)+` "`+q.Text+`"`))

		isWhole := p.verbose || c.FromText && i == 0
		if meaning := prose.Either(isWhole, q.Meaning, phrase.Lead(q.Meaning)); meaning != "" {
			p.para(quoteCells, plain, meaning)
		}
	}
}

// startEvidence writes what the logs and hosts show about the servers that do not serve.
func (p *page) startEvidence(c *analyze.Cluster) {
	for _, row := range phrase.StartEvidence(c, p.verbose) {
		p.row(row.Label(), row.Text)
	}
}

func (p *page) evidenceTables(c *analyze.Cluster) {
	for _, t := range layout.Evidence(c) {
		p.blank()
		p.grid(0, t)
	}

	p.blank()
	for _, row := range answer.RestoreRows(c) {
		p.row(row.Kind, row.Text)
	}
}

func (p *page) stepTable(c *analyze.Cluster) {
	p.blank()
	p.grid(0, layout.Steps(c))
}

// shortcuts writes the ways to the commands that the block does not name.
func (p *page) shortcuts(c *analyze.Cluster) {
	for _, s := range answer.Shortcuts(c) {
		p.shortcut(s)
	}
	p.shortcut(phrase.Shortcut{Text: phrase.TypeTheSteps, Run: c.Plans[0].See})
}

// typedSteps writes the commands that are not in the block.
func (p *page) typedSteps(c *analyze.Cluster) {
	for _, s := range answer.Shortcuts(c) {
		p.shortcut(s)
	}
	p.steps(answer.TypedSteps(c))

	for _, offer := range answer.LongOffers(c) {
		p.blank()
		p.para(0, plain, offer.Text)
		p.shell(offer.Run)
	}
}

// checkedRecovery writes the incident's summary if the reader asked for it with --previous.
func (p *page) checkedRecovery(c *analyze.Cluster) {
	if c.Incident != nil && c.Incident.Recovery != nil {
		p.incident(c)
	}
}

// incident writes the paragraph for the ticket.
func (p *page) incident(c *analyze.Cluster) {
	if c.Incident != nil {
		p.section("Incident summary", "")
		p.para(inner, plain, c.Incident.Summary)
	}
}

// timeline writes what happened, the last moments of many.
func (p *page) timeline(c *analyze.Cluster, most int) {
	p.blank()
	for _, m := range c.Timeline[max(len(c.Timeline)-most, 0):] {
		p.entry(body, piece{dim, phrase.Clock(m.Time)}, len("2006-01-02 15:04:05")+2, plain, strings.TrimSpace(m.Node+" "+m.Text))
	}
}

// lastLine says where the rest is.
func (p *page) lastLine(omitted string, offersSteps bool) string {
	if p.rerun != "" {
		return "Run " + p.rerun + prose.If(offersSteps, " with --steps for the commands, or") + " with -v for " + omitted + "."
	}
	return "Add " + prose.If(offersSteps, "--steps for the commands, or ") + "-v for " + omitted + "."
}
