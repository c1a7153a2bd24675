package text

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dustin/go-humanize"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

const digestPrefix = 16 // hex digits of a digest where there is no room for all

// notes writes what is to be said about the inputs as such.
func (p *page) notes(d *report.Document, severities ...analyze.Severity) {
	for _, n := range report.MergedNotes(d.Notes) {
		if !slices.Contains(severities, n.Severity) {
			continue
		}
		text := n.Text
		if n.Path != "" {
			text = n.Path + ": " + text
		}
		p.entry(0, piece{bold, phrase.Severity(n.Severity)}, severityCells, plain, text)
	}
}

// inputs writes what was read, and whether it stayed the same meanwhile. Unless
// the reader wants all it is told only if it did not.
func (p *page) inputs(d *report.Document) {
	changed := d.ChangedFiles()
	p.blank()
	if p.verbose {
		p.notes(d, analyze.Info)
		p.blank()
		p.paths(d.Inputs)
		if len(changed) == 0 && len(d.Inputs) > 0 {
			p.line(0, piece{plain, "input unchanged"})
		}
	}
	if len(changed) > 0 {
		p.para(0, bold, fmt.Sprintf("%s changed while %s read: %s",
			prose.Count(len(changed), "file"), prose.Verb(len(changed), "it was", "they were"), prose.JoinFirst(changed, 20)))
	}
	p.custody(d.Custody)
}

// paths lists the inputs.
func (p *page) paths(inputs []report.Input) {
	if len(inputs) == 0 {
		return
	}
	const fixed = 60 // what the other columns of the table need at least
	digest := digestPrefix
	if p.width >= fixed+64 {
		digest = 64
	}
	var rows [][]piece
	for _, in := range inputs {
		sum := cmp.Or(in.ManifestSHA256, "-")
		if len(sum) > digest {
			sum = sum[:digest]
		}
		rows = append(rows, []piece{
			{plain, in.Given()}, {plain, in.Kind}, {plain, humanize.Comma(int64(in.Files))},
			{plain, prose.Size(max(in.Bytes, 0))}, {dim, sum},
		})
	}
	p.table(0, []string{"input", "kind", "files", "size", "sha256 of the manifest"}, rows)
}

// custody writes when and with what the inputs were read.
func (p *page) custody(c *report.Custody) {
	if c == nil {
		return
	}
	p.blank()
	p.line(0, piece{bold, "Chain of custody"})
	for _, text := range c.Paragraphs() {
		p.para(2, plain, text)
	}
	for _, in := range c.Inputs {
		style := plain
		if in.Before != in.After {
			style = bold
		}
		p.para(2, style, in.Path+": "+in.Kept())
		p.entry(4, piece{dim, "before"}, len("before")+2, dim, cmp.Or(in.Before, "-"))
		p.entry(4, piece{dim, "after"}, len("before")+2, dim, cmp.Or(in.After, "-"))
	}
}
