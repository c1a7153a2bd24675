// Package text renders a report for a terminal: what to do, whether it is safe,
// what to type and what never to do, and then why. It is plain ASCII but for
// what names and quotes bring along, and it can be read without color.
package text

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"slices"

	"github.com/clipperhouse/displaywidth"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/escape"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// Options steer the rendering.
type Options struct {
	Width   int  // cells of a line, 0 for 80; narrower than 40 is not supported
	Color   bool // use SGR sequences
	Verbose bool // everything, not only what fits on a screen
}

const (
	defaultWidth = 80
	minWidth     = 40
	wide         = 110 // from here on there is room for more columns
	body         = 2   // indent of what belongs to a cluster
	inner        = 4   // indent of what belongs to a section

	screen   = 23 // rows that an ordinary cluster may take: the prompt follows them
	most     = 38 // rows that no cluster exceeds unless the reader wants all
	more     = 2  // rows at the end that say where the rest is
	maxNodes = 8  // from here on nodes in the same state share a line
)

// Render writes d. Lines are at most o.Width cells wide, except for commands:
// these are broken only where the shell joins the lines again.
func Render(w io.Writer, d *report.Document, o Options) error {
	p := &page{width: max(cmp.Or(o.Width, defaultWidth), minWidth), color: o.Color, verbose: o.Verbose, labels: report.LabelsOf(d)}
	p.notes(d, analyze.Error, analyze.Warning)
	for i := range d.Clusters {
		p.blank()
		p.para(0, dim, phrase.Cluster(&d.Clusters[i], len(d.Clusters) > 1))
		p.blank()
		if !o.Verbose {
			p.brief(&d.Clusters[i], d.Clusters[i+1:], len(d.Clusters) == 1)
		} else {
			p.full(&d.Clusters[i])
		}
	}
	p.inputs(d)
	_, err := w.Write(append(bytes.TrimRight(p.buf.Bytes(), "\n"), '\n'))
	return errors.Join(p.err, err)
}

// brief writes the answer, the nodes, the steps, and as many findings as there is
// room for: for a cluster alone that of a screen, else what later ones need not.
func (p *page) brief(c *analyze.Cluster, later []analyze.Cluster, alone bool) {
	last := most - more
	for i := range later {
		if last <= p.rows {
			break
		}
		titles := errorTitles(&later[i])
		last -= 4 + more + min(titles, 1) + titles + p.try(func(q *page) { q.answer(&later[i].Answer); q.nodes(&later[i]) })
	}
	p.answer(&c.Answer)
	var hoisted []phrase.Topic
	if decisive := decisiveErrors(c); !p.showsOnScreen(c, decisive, last, alone) {
		for _, t := range decisive {
			p.title(&t, phrase.Names(c, t.Nodes()))
		}
		rest := *c
		rest.Findings = lists.Where(c.Findings, func(f analyze.Finding) bool { return !isDecisiveError(f) })
		c, hoisted = &rest, decisive
	}
	p.details(c, hoisted, last, alone)
}

func isDecisiveError(f analyze.Finding) bool { return f.Decisive && f.Severity == analyze.Error }

// decisiveErrors are the errors that affect the recommended plan.
func decisiveErrors(c *analyze.Cluster) []phrase.Topic {
	return phrase.Topics(lists.Where(c.Findings, isDecisiveError))
}

// showsOnScreen reports whether the errors would be on the first screen in their usual
// place, below the steps.
func (p *page) showsOnScreen(c *analyze.Cluster, errors []phrase.Topic, last int, alone bool) bool {
	trial := &page{width: p.width, labels: p.labels, never: p.never, rows: p.rows, titleRows: map[string]int{}}
	trial.buf.WriteByte('\n') // the end of the answer
	trial.details(c, nil, last, alone)
	return !slices.ContainsFunc(errors, func(t phrase.Topic) bool { row, shown := trial.titleRows[t.ID]; return !shown || row > screen })
}

// details writes what follows the answer in a brief report, up to the row last. hoisted are the
// errors whose titles are part of the answer: the only error still gets its reason if there is room.
func (p *page) details(c *analyze.Cluster, hoisted []phrase.Topic, last int, alone bool) {
	p.blank()
	p.nodes(c)
	end := max(last, p.rows)
	if alone {
		end = max(screen-more, p.rows)
	}
	errors := errorTitles(c) // they have to fit
	p.way(c, max(last, p.rows)-errors-min(errors, 1))
	explain := func(q *page) { q.blank(); q.topic(&hoisted[0], phrase.Lead, false) }
	if len(hoisted) == 1 && errors == 0 && p.rows+1+p.try(explain) <= last {
		explain(p)
	}
	id, left := p.reasons(c, end, last)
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

// errorTitles is how many titles of errors a cluster has.
func errorTitles(c *analyze.Cluster) int {
	return len(lists.Where(phrase.Topics(c.Findings), func(t phrase.Topic) bool { return t.Severity == analyze.Error }))
}

// full writes all that the report has on a cluster.
func (p *page) full(c *analyze.Cluster) {
	p.answer(&c.Answer)
	p.way(c, 0)
	if c.Verdict.Reason != "" {
		p.blank()
		p.para(body, plain, c.Verdict.Reason)
	}
	p.blank()
	p.ranking(c)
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

// Steps writes what is to be typed, and nothing else.
func Steps(w io.Writer, d *report.Document, o Options) error {
	p := &page{width: max(cmp.Or(o.Width, defaultWidth), minWidth), color: o.Color, labels: report.LabelsOf(d)}
	for i := range d.Clusters {
		c := &d.Clusters[i]
		if len(d.Clusters) > 1 {
			p.blank()
			p.para(0, dim, phrase.Cluster(c, true))
		}
		steps := slices.Concat(c.Answer.Now, c.Answer.Then)
		for _, note := range analyze.Notes(steps) {
			p.para(0, yellow, note)
		}
		p.save(&c.Answer)
		p.steps(phrase.Sequence(steps))
	}
	_, err := w.Write(append(bytes.Trim(p.buf.Bytes(), "\n"), '\n'))
	return errors.Join(p.err, err)
}

// try returns how many rows something takes.
func (p *page) try(write func(*page)) int {
	q := &page{width: p.width, labels: p.labels, never: p.never}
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
