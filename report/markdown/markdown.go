// Package markdown renders a report for a ticket: the answer and the incident's summary, and folded below them all details.
package markdown

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/olekukonko/tablewriter"
	"github.com/olekukonko/tablewriter/renderer"
	"github.com/olekukonko/tablewriter/tw"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/internal/layout"
)

// Render writes d.
func Render(w io.Writer, d *report.Document) error {
	p := &page{labels: report.LabelsOf(d)}
	d = layout.WithBlocks(d)

	notes := report.MergedNotes(d.Notes)
	if len(d.Clusters) == 0 {
		p.notes(notes)
	}
	if d.Backups != nil && d.Backups.Summary != nil && len(d.Clusters) == 0 {
		p.backups(d.Backups)
	}

	for i := range d.Clusters {
		p.cluster(&d.Clusters[i], len(d.Clusters) > 1)
	}
	if len(d.Clusters) > 0 {
		p.foldedNotes(notes)
	}

	p.inputs(d)
	p.line(fmt.Sprintf("Created by %s. No input was changed.", text(d.Maker())))
	_, err := w.Write(p.buf.Bytes())
	return errors.Join(p.err, err)
}

// text and code are the two ways in which words of the report get onto a page.
func text(s string) string { return escape.Markdown(s) }
func code(s string) string { return escape.Code(s) }

// cell returns s for a table, where a dash alone is no list item.
func cell(s string) string {
	if s == "-" {
		return s
	}
	return text(s)
}

func codes(names []string) string { return strings.Join(lists.Map(names, code), ", ") }

// A page collects blocks, with an empty line between them.
type page struct {
	labels report.Labels
	buf    bytes.Buffer
	list   bool  // the last block was a list item
	err    error // of laying out tables
}

func (p *page) gap() {
	if p.buf.Len() > 0 {
		p.buf.WriteByte('\n')
	}
	p.list = false
}

// line writes a paragraph, a heading or the like.
func (p *page) line(s string) {
	p.gap()
	p.buf.WriteString(strings.TrimRight(s, " ") + "\n")
}

// item writes a list item of a level, counted from 0.
func (p *page) item(level int, s string) {
	if !p.list {
		p.gap()
	}
	p.list = true
	p.buf.WriteString(strings.Repeat("  ", level) + "- " + strings.TrimRight(s, " ") + "\n")
}

// block writes lines as they are, in a fence that none of them can close.
func (p *page) block(indent, language string, lines []string) {
	fence := "```"
	for i := range lines {
		lines[i] = escape.Text(lines[i])
		for strings.Contains(lines[i], fence) {
			fence += "`"
		}
	}
	p.gap()
	fmt.Fprintf(&p.buf, "%s%s%s\n", indent, fence, language)
	for _, line := range lines {
		p.buf.WriteString(strings.TrimRight(indent+line, " ") + "\n")
	}
	fmt.Fprintf(&p.buf, "%s%s\n", indent, fence)
}

// table writes a table without its empty columns. The cells are Markdown already.
func (p *page) table(header []string, rows [][]string) {
	for i := len(header) - 1; i >= 0; i-- {
		if !slices.ContainsFunc(rows, func(row []string) bool { return row[i] != "" && row[i] != code("") }) {
			header = slices.Delete(header, i, i+1)
			rows = lists.Map(rows, func(row []string) []string { return slices.Delete(row, i, i+1) })
		}
	}
	p.gap()
	t := tablewriter.NewTable(&p.buf,
		tablewriter.WithRenderer(renderer.NewMarkdown()),
		tablewriter.WithEastAsian(tw.Off),
		tablewriter.WithHeaderAutoFormat(tw.Off),
		tablewriter.WithHeaderAlignment(tw.AlignLeft),
		tablewriter.WithRowAlignment(tw.AlignLeft),
		tablewriter.WithHeaderAutoWrap(tw.WrapNone),
		tablewriter.WithRowAutoWrap(tw.WrapNone),
	)
	t.Header(header)
	for _, row := range rows {
		p.err = errors.Join(p.err, t.Append(row))
	}
	p.err = errors.Join(p.err, t.Render())
}

// foldedNotes hides all notes about files but the errors: an input that was not read may change the answer.
func (p *page) foldedNotes(notes []report.Note) {
	isError := func(n report.Note) bool { return n.Severity == analyze.Error }
	p.notes(lists.Where(notes, isError))

	if others := slices.DeleteFunc(notes, isError); len(others) > 0 {
		p.fold("Notes about files", func() { p.notes(others) })
	}
}

func (p *page) notes(notes []report.Note) {
	for _, n := range notes {
		note := text(n.Text)
		if n.Path != "" {
			note = code(n.Path) + ": " + note
		}
		p.item(0, fmt.Sprintf("**%s**: %s", text(phrase.Severity(n.Severity)), note))
	}
}

func (p *page) inputs(d *report.Document) {
	if len(d.Inputs) == 0 {
		return
	}
	p.line("## Inputs")
	p.table([]string{"input", "kind", "files", "size", "sha256 of the manifest"}, lists.Map(d.Inputs, func(in report.Input) []string {
		return []string{code(in.Given()), text(in.Kind), humanize.Comma(int64(in.Files)), prose.Size(max(in.Bytes, 0)), code(in.ManifestSHA256)}
	}))
	changed := d.ChangedFiles()
	if len(changed) == 0 {
		p.line("Input unchanged.")
	} else {
		p.line("**Changed while it was read:** " + codes(changed))
	}
	p.custody(d.Custody)
}

// custody writes when and with what the inputs were read.
func (p *page) custody(c *report.Custody) {
	if c == nil {
		return
	}
	p.line("## Chain of custody")
	for _, paragraph := range c.Paragraphs() {
		p.line(text(paragraph))
	}
	p.table([]string{"input", "SHA-256 before", "SHA-256 after", "result"}, lists.Map(c.Inputs, func(in report.CustodyInput) []string {
		return []string{code(in.Path), code(in.Before), code(in.After), text(in.Kept())}
	}))
}
