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

	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report/internal/layout"
)

const (
	gutter      = 2  // blanks between columns
	narrowest   = 4  // a column is not squeezed below this
	minTable    = 60 // nor a table: cells that nobody can read help less than a line that is broken
	longestWord = 30 // the width beyond which a word does not keep its column wide
	shortCell   = 8  // the width up to which a cell counts as one word, such as a size with its unit
)

// grid writes a table of the answer.
func (p *page) grid(indent int, t layout.Table) {
	if len(t.Rows) == 0 {
		return
	}

	rows := lists.Map(t.Rows, func(row []layout.Cell) []piece {
		return lists.Map(row, func(c layout.Cell) piece { return piece{toneStyles[c.Tone], p.short(c.Text)} })
	})
	p.table(indent, lists.Map(t.Header, strings.ToUpper), rows)

	if t.Footnote != "" {
		p.para(indent, plain, t.Footnote)
	}
}

// table writes a table without rules. A cell that is too wide continues in the next line.
func (p *page) table(indent int, header []string, rows [][]piece) {
	for _, row := range rows {
		for i := range row {
			row[i].text = escape.Text(row[i].text)
		}
	}
	widths := columnWidths(max(p.width, minTable)-indent, header, rows)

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
		tablewriter.WithPadding(tw.Padding{Right: blanks(gutter), Overwrite: true}),
	)
	t.Header(lists.Map(header, func(h string) string { return p.paint(dim, h) }))
	for _, row := range rows {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = p.cellLines(cell, widths[i])
		}
		p.err = errors.Join(p.err, t.Append(cells))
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

// cellLines wraps a cell. Each line gets the style anew, because other columns come between them.
func (p *page) cellLines(cell piece, width int) string {
	lines := fill(cell.text, width, chop)
	for i, line := range lines {
		lines[i] = p.paint(cell.style, line)
	}
	return strings.Join(lines, "\n")
}

// columnWidths narrows the widest column until all fit. It breaks a word only if nothing else helps.
// The limit of tablewriter would give all columns the same share: as much to a seqno as to a sentence.
func columnWidths(width int, header []string, rows [][]piece) []int {
	widths, wordWidths, headerWidths := make([]int, len(header)), make([]int, len(header)), make([]int, len(header))
	total := -gutter
	for i, h := range header {
		widths[i], wordWidths[i] = displaywidth.String(h), displaywidth.String(h)
		headerWidths[i] = max(widths[i], narrowest)
		for _, row := range rows {
			cell := displaywidth.String(row[i].text)
			widths[i] = max(widths[i], min(cell, width))
			wordWidths[i] = max(wordWidths[i], min(cell, shortCell))
			for word := range strings.FieldsSeq(row[i].text) {
				wordWidths[i] = max(wordWidths[i], min(displaywidth.String(word), longestWord))
			}
		}
		total += widths[i] + gutter
	}

	for _, floors := range [][]int{wordWidths, headerWidths} {
		for i := widestAbove(widths, floors); i >= 0 && total > width; i = widestAbove(widths, floors) {
			widths[i]--
			total--
		}
	}
	return widths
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
