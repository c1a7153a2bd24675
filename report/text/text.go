// Package text renders a report for a terminal: what happened, what to do, what it costs,
// what to type and what never to do, and then why. It is plain ASCII but for
// what names and quotes bring along, and it can be read without color.
package text

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/clipperhouse/displaywidth"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/escape"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// Options steer the rendering.
type Options struct {
	Width   int  // cells of a line, 0 for 80; narrower than 40 is not supported
	Color   bool // use SGR sequences
	Verbose bool // everything, not only what fits on a screen

	// Summary gives each cluster one page, with one line for each step instead of its commands. Verbose overrides it.
	Summary bool
	// Rerun is the command line to which the reader of a summary can add --steps and -v, "" for the one that was typed.
	Rerun string
}

const (
	defaultWidth = 80
	minWidth     = 40
	wide         = 110 // from here on there is room for more columns
	body         = 2   // indent of what belongs to a cluster
	inner        = 4   // indent of what belongs to a section

	screen   = 23 // rows up to which a brief report adds the details of findings, and the timeline
	more     = 2  // rows at the end that say where the rest is
	maxNodes = 8  // from here on nodes in the same state share a line

	warningRows = 5 // a blank line, a title and a short detail
)

// Render writes d. Lines are at most o.Width cells wide, except for commands:
// these are broken only where the shell joins the lines again.
func Render(w io.Writer, d *report.Document, o Options) error {
	p := &page{width: max(cmp.Or(o.Width, defaultWidth), minWidth), color: o.Color, verbose: o.Verbose, rerun: o.Rerun, labels: report.LabelsOf(d)}
	p.notes(d, analyze.Error, analyze.Warning)
	p.overview(d.Clusters)
	isSummary := o.Summary && !o.Verbose
	for i := range d.Clusters {
		c := &d.Clusters[i]
		title := phrase.Cluster(c, len(d.Clusters) > 1)
		if c.FromText {
			p.fromText(c, title)
			continue
		}
		if !o.Verbose {
			c = withoutQuotedFindings(c)
		}
		if isSummary && (c.Incident == nil || c.Incident.Recovery == nil) { // --previous asks for the incident summary
			p.summary(c, title)
			continue
		}
		p.blank()
		p.para(0, dim, title)
		p.blank()
		if o.Verbose {
			p.full(c)
		} else {
			p.brief(c)
		}
	}
	if isSummary { // only the last screen is in view
		p.overview(d.Clusters)
	}
	p.inputs(d)
	_, err := w.Write(append(bytes.TrimRight(p.buf.Bytes(), "\n"), '\n'))
	return errors.Join(p.err, err)
}

// overview announces several clusters: the first may fill the screen.
func (p *page) overview(clusters []analyze.Cluster) {
	if len(clusters) < 2 {
		return
	}
	p.blank()
	p.para(0, yellow, fmt.Sprintf("The input contains %d clusters. Read the answer for each, or use --cluster.", len(clusters)))
}

// brief writes the answer, the errors, the nodes, all steps and the warnings. Details and
// the timeline fill what remains of the screen.
func (p *page) brief(c *analyze.Cluster) {
	const end = screen - more
	p.answer(c)
	p.quotes(phrase.Quotes(c, false), phrase.Lead)
	p.startEvidence(c)
	p.titles(c, errorTopics(c))
	p.blank()
	if !p.sources(c) {
		p.nodes(c)
	}
	p.way(c, phrase.AnswerNotices(c))
	lastRow := end
	if len(c.Sources) > 0 && c.Answer.Kind == analyze.Begin { // the check before the start must not displace the first warning
		lastRow = max(end, p.rows+warningRows)
	}
	id, left := p.reasons(c, lastRow)
	if free := end - p.rows - 2; free > 1 {
		p.timeline(c, min(free, 5))
	}
	if c.Incident != nil && c.Incident.Recovery != nil { // the reader asked for it with --previous
		p.incident(c)
	}
	p.blank()
	p.more(id, left)
}

// incident writes the paragraph for the ticket.
func (p *page) incident(c *analyze.Cluster) {
	if c.Incident != nil {
		p.section("Incident summary", "")
		p.para(inner, plain, c.Incident.Summary)
	}
}

// full writes all that the report has on a cluster.
func (p *page) full(c *analyze.Cluster) {
	p.answer(c)
	p.quotes(phrase.Quotes(c, true), phrase.Whole)
	p.startEvidence(c)
	p.way(c, phrase.StepNotices(c))
	if phrase.IsRestorePage(c) {
		p.incident(c)
		p.findings(c)
		p.plans(c)
		return
	}
	if c.Verdict.Reason != "" {
		p.blank()
		p.para(body, plain, c.Verdict.Reason)
	}
	p.basis(c)
	p.blank()
	p.ranking(c)
	p.sources(c)
	if len(c.Sides) > 0 {
		p.blank()
		p.sides(c, phrase.ManyTables)
	}
	p.incident(c)
	p.timeline(c, len(c.Timeline))
	p.forecast(c)
	p.picture(c)
	p.findings(c)
	p.plans(c)
}

// try returns how many rows something takes.
func (p *page) try(write func(*page)) int {
	q := &page{width: p.width, labels: p.labels, rerun: p.rerun, never: slices.Clone(p.never)}
	write(q)
	return q.rows
}

// section writes the title of a part of a cluster.
func (p *page) section(title, rest string) {
	p.blank()
	if rest != "" {
		rest = " (" + rest + ")"
	}
	if displaywidth.String(escape.Text(title+rest)) > p.width-body {
		p.para(body, bold, title+rest)
		return
	}
	p.line(body, piece{bold, title}, piece{dim, rest})
}
