package text

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// objectLosses writes what the answer costs in the terms of the application.
func (p *page) objectLosses(c *analyze.Cluster) {
	for _, sentence := range phrase.ObjectLosses(c, p.verbose) {
		p.para(body, yellow, sentence)
	}
}

// sources writes the sources of a single server, and reports whether it has several.
func (p *page) sources(c *analyze.Cluster) bool {
	header, rows := phrase.SourceTable(c)
	if len(rows) > 0 {
		p.blank()
		p.table(body, header, lists.Map(rows, func(row []string) []piece {
			return lists.Map(row, func(cell string) piece { return piece{plain, cell} })
		}), 1)
	}
	return len(rows) > 0
}
