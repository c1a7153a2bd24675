// Package text renders a report for a terminal, a pipe or a file. It is plain ASCII but for
// what names and quotes bring along, and it can be read without color.
package text

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/clipperhouse/displaywidth"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/internal/layout"
)

// Options steer the rendering.
type Options struct {
	Width   int  // cells of a line, 0 for 80; narrower than 40 is not supported
	Color   bool // use SGR sequences
	Verbose bool // everything, not only what fits on a screen

	// Summary gives each cluster one page, with one line for each step instead of its commands. Verbose overrides it.
	Summary bool
	// AnswerLast ends the page of a cluster with its answer, because the end of the output stays on a screen. Summary implies it.
	AnswerLast bool
	// Rerun is the command line to which the reader of a summary can add --steps and -v, "" for the one that was typed.
	Rerun string
}

const (
	defaultWidth = 80
	minWidth     = 40
	body         = 2 // indent of what belongs to a cluster
	inner        = 4 // indent of what belongs to a section

	screen = 23 // rows of a small terminal, without that of the prompt
)

// Render writes d. Lines are at most o.Width cells wide, except for commands:
// these are broken only where the shell joins the lines again.
func Render(w io.Writer, d *report.Document, o Options) error {
	p := &page{width: max(cmp.Or(o.Width, defaultWidth), minWidth), color: o.Color, verbose: o.Verbose, rerun: o.Rerun, labels: report.LabelsOf(d)}
	d = layout.WithBlocks(d)

	isSummary := o.Summary && !o.Verbose
	rest := p.brief
	switch {
	case o.Verbose:
		rest = p.full
	case isSummary:
		rest = p.summary
	}

	switch refusal := layout.RefusalBlock(d); {
	case refusal != nil:
		p.refusal(d, refusal, isSummary || o.AnswerLast)
	case isSummary || o.AnswerLast:
		p.answersLast(d, rest)
	default:
		p.answersFirst(d, rest)
	}

	_, err := w.Write(append(bytes.TrimRight(p.buf.Bytes(), "\n"), '\n'))
	return errors.Join(p.err, err)
}

// refusal writes a report without a cluster. Its block has the errors.
func (p *page) refusal(d *report.Document, b *analyze.AnswerBlock, isLast bool) {
	if !isLast {
		p.block(b)
		p.blank()
	}
	p.notes(d, analyze.Warning)
	p.inputs(d)
	if isLast {
		p.blank()
		p.block(b)
	}
}

// answersFirst writes a report that is read from its beginning. rest writes what follows the block of a cluster.
func (p *page) answersFirst(d *report.Document, rest func(*analyze.Cluster)) {
	if len(d.Clusters) == 0 {
		p.notes(d, analyze.Error, analyze.Warning)
	}
	p.overview(d.Clusters)

	for i := range d.Clusters {
		c := &d.Clusters[i]
		p.blank()
		p.para(0, dim, phrase.Cluster(c, len(d.Clusters) > 1))
		p.block(c.Answer.Block)
		if i == 0 {
			p.blank()
			p.notes(d, analyze.Error, analyze.Warning)
		}
		rest(c)
	}
	p.inputs(d)
}

// answersLast writes a report of which only the end is in view. rest writes what precedes the block of a cluster.
func (p *page) answersLast(d *report.Document, rest func(*analyze.Cluster)) {
	p.notes(d, analyze.Error, analyze.Warning)
	if len(d.Clusters) == 0 {
		p.inputs(d)
	}

	for i := range d.Clusters {
		c := &d.Clusters[i]
		p.blank()
		p.para(0, dim, phrase.Cluster(c, len(d.Clusters) > 1))
		p.blank()
		rest(c)
		if i == len(d.Clusters)-1 {
			p.inputs(d)
			p.overview(d.Clusters)
		}
		p.blank()
		p.lastBlock(c.Answer.Block)
	}
}

// overview announces several clusters: the first may fill the screen.
func (p *page) overview(clusters []analyze.Cluster) {
	if len(clusters) < 2 {
		return
	}
	p.blank()
	p.para(0, bold, fmt.Sprintf("The input contains %d clusters. Read the answer for each, or use --cluster.", len(clusters)))
}

// try returns how many rows something takes.
func (p *page) try(write func(*page)) int {
	q := &page{width: p.width, labels: p.labels, rerun: p.rerun}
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
