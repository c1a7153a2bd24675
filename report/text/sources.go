package text

import (
	"strings"

	"github.com/clipperhouse/displaywidth"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/report/escape"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// objectLosses writes what the answer costs in the terms of the application.
func (p *page) objectLosses(c *analyze.Cluster) {
	for _, sentence := range phrase.ApplicationNotes(c, p.verbose) {
		p.para(body, yellow, sentence)
	}
}

// sources writes the sources of a single server, and reports whether it has several.
func (p *page) sources(c *analyze.Cluster) bool {
	header, rows := phrase.SourceTable(c)
	if len(rows) == 0 {
		return false
	}
	p.blank()
	widths := make([]int, len(header))
	for _, row := range append(rows, header) {
		for i, cell := range row {
			widths[i] = max(widths[i], displaywidth.String(escape.Text(cell))+gutter)
		}
	}
	total := body - gutter
	for _, width := range widths {
		total += width
	}
	if total <= p.width {
		p.table(body, header, lists.Map(rows, func(row []string) []piece {
			return lists.Map(row, func(cell string) piece { return piece{plain, cell} })
		}), 1)
		return true
	}
	for _, row := range rows { // a table would cut what each source holds
		written := prose.If(row[1] != "-", "written %s UTC", row[1])
		facts := lists.Where([]string{row[2], row[3], written}, func(fact string) bool { return fact != "" && fact != "-" })
		p.entry(body, piece{bold, row[0]}, min(widths[0], nodeCells+gutter), plain, strings.Join(facts, "; "))
	}
	return true
}
