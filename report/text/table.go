package text

import (
	"bytes"
	"errors"
	"regexp"
	"strings"

	"github.com/clipperhouse/displaywidth"
	"github.com/olekukonko/tablewriter"
	"github.com/olekukonko/tablewriter/renderer"
	"github.com/olekukonko/tablewriter/tw"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/report/escape"
)

const (
	gutter    = 2  // blanks between columns
	narrowest = 4  // a column is not squeezed below this
	minTable  = 60 // nor a table: cells that nobody can read help less than a line that is broken
)

// table writes a table without rules. Columns are as wide as their widest
// cell; if the page is too narrow the widest column gives way, the last ones,
// keep in number, after all others.
func (p *page) table(indent int, header []string, rows [][]piece, keep int) {
	for _, row := range rows {
		for i := range row {
			row[i].text = escape.Text(row[i].text)
		}
	}
	p.squeeze(max(p.width, minTable)-indent, header, rows, keep)
	p.columns(indent, header, rows)
}

// columns writes cells that are safe, each column as wide as its widest cell.
func (p *page) columns(indent int, header []string, rows [][]piece) {
	var buf bytes.Buffer
	t := tablewriter.NewTable(&buf,
		tablewriter.WithRenderer(renderer.NewBlueprint(tw.Rendition{
			Borders: tw.BorderNone,
			Symbols: tw.NewSymbols(tw.StyleNone),
			Settings: tw.Settings{
				Separators: tw.SeparatorsNone,
				Lines:      tw.LinesNone,
			},
		})),
		tablewriter.WithEastAsian(tw.Off),
		tablewriter.WithHeaderAutoFormat(tw.Off),
		tablewriter.WithHeaderAlignment(tw.AlignLeft),
		tablewriter.WithRowAlignment(tw.AlignLeft),
		tablewriter.WithHeaderAutoWrap(tw.WrapNone),
		tablewriter.WithRowAutoWrap(tw.WrapNone),
		tablewriter.WithTrimSpace(tw.Off),
		tablewriter.WithPadding(tw.Padding{Right: strings.Repeat(" ", gutter), Overwrite: true}),
	)
	t.Header(lists.Map(header, func(h string) string { return p.paint(dim, h) }))
	for _, row := range rows {
		p.err = errors.Join(p.err, t.Append(lists.Map(row, func(cell piece) string { return p.paint(cell.style, cell.text) })))
	}
	p.err = errors.Join(p.err, t.Render())
	for line := range strings.Lines(buf.String()) {
		p.buf.WriteString(blanks(indent) + trimEnd(line) + "\n")
		p.rows++
	}
}

// end matches blanks at the end of a line, and the sequences that end a style
// between them.
var end = regexp.MustCompile(`(?: |\n|\x1b\[0m)*$`)

// trimEnd removes blanks at the end of a line. A style that ends there ends once.
func trimEnd(line string) string {
	return end.ReplaceAllStringFunc(line, func(s string) string {
		if strings.Contains(s, "m") {
			return "\x1b[0m"
		}
		return ""
	})
}

// parenthesis matches a remark of several words in a cell, which is dropped before a word is cut.
var parenthesis = regexp.MustCompile(` \([^()]* [^()]*\)`)

// squeeze shortens cells until the columns fit into width.
func (p *page) squeeze(width int, header []string, rows [][]piece, keep int) {
	widths, floors := make([]int, len(header)), make([]int, len(header))
	total := -gutter
	for i, h := range header {
		floors[i] = max(displaywidth.String(h), narrowest)
		widths[i] = displaywidth.String(h)
		for _, row := range rows {
			widths[i] = max(widths[i], displaywidth.String(row[i].text))
		}
		total += widths[i] + gutter
	}
	for ; total > width; total-- {
		i := widestAbove(widths[:len(widths)-keep], floors)
		if i < 0 {
			i = widestAbove(widths, floors)
		}
		if i < 0 {
			break
		}
		widths[i]--
	}
	for _, row := range rows {
		for i := range row {
			if displaywidth.String(row[i].text) > widths[i] {
				row[i].text = shorten(parenthesis.ReplaceAllString(row[i].text, ""), widths[i])
			}
		}
	}
}

// widestAbove returns the widest of the columns that are wider than their
// floor, -1 if there is none.
func widestAbove(widths, floors []int) int {
	best := -1
	for i, w := range widths {
		if w > floors[i] && (best < 0 || w > widths[best]) {
			best = i
		}
	}
	return best
}
