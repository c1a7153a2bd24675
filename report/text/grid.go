package text

import (
	"strings"

	"github.com/clipperhouse/displaywidth"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/report/escape"
	"github.com/lastwrite/lastwrite/report/internal/answer"
)

// longestWord is the width beyond which a word does not keep its column wide.
const longestWord = 30

// grid writes a table that loses nothing: a cell that is too wide continues in the next line.
func (p *page) grid(indent int, t answer.Table) {
	if len(t.Rows) == 0 {
		return
	}

	header := lists.Map(t.Header, strings.ToUpper)
	rows := lists.Map(t.Rows, func(row []answer.Cell) []piece {
		return lists.Map(row, func(c answer.Cell) piece { return piece{toneStyles[c.Tone], escape.Text(p.short(c.Text))} })
	})
	widths := columnWidths(max(p.width, minTable)-indent, header, rows)

	var lines [][]piece
	for _, row := range rows {
		lines = append(lines, brokenRow(row, widths)...)
	}
	p.columns(indent, header, lines)

	if t.Footnote != "" {
		p.para(indent, plain, t.Footnote)
	}
}

// columnWidths narrows the widest column until all fit. It breaks a word only if nothing else helps.
func columnWidths(width int, header []string, rows [][]piece) []int {
	widths, floors := make([]int, len(header)), make([]int, len(header))
	total := -gutter
	for i, h := range header {
		widths[i], floors[i] = displaywidth.String(h), displaywidth.String(h)
		for _, row := range rows {
			widths[i] = max(widths[i], displaywidth.String(row[i].text))
			for word := range strings.FieldsSeq(row[i].text) {
				floors[i] = max(floors[i], min(displaywidth.String(word), longestWord))
			}
		}
		widths[i] = min(widths[i], max(width, floors[i]))
		total += widths[i] + gutter
	}

	for ; total > width; total-- {
		i := nextToNarrow(widths, floors)
		if i < 0 { // words have to be broken
			i = widestAbove(widths, lists.Map(header, func(h string) int { return max(displaywidth.String(h), narrowest) }))
		}
		if i < 0 {
			break
		}
		widths[i]--
	}
	return widths
}

// nextToNarrow returns the column that gives way, -1 if none can. In a table of few columns the last one has sentences,
// and a list of names beside it gives way first.
func nextToNarrow(widths, floors []int) int {
	const fewColumns, sentenceCells = 3, 50

	last := len(widths) - 1
	names := widestAbove(widths[:last], floors)
	if len(widths) <= fewColumns && names >= 0 && widths[last] <= sentenceCells && widths[names] > widths[last]/2 {
		return names
	}
	return widestAbove(widths, floors)
}

// brokenRow returns the lines of a row.
func brokenRow(row []piece, widths []int) (lines [][]piece) {
	for i, cell := range row {
		for k, text := range fill(cell.text, widths[i]) {
			if k == len(lines) {
				lines = append(lines, make([]piece, len(row)))
			}
			lines[k][i] = piece{cell.style, text}
		}
	}
	return lines
}
