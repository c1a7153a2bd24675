package text

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/report/internal/layout"
)

// basis writes the premises of the answer, each with its evidence.
func (p *page) basis(c *analyze.Cluster) {
	premises := phrase.Basis(c)
	if len(premises) == 0 {
		return
	}
	const labelCells = len("contradicted") + 2
	p.section(phrase.BasisTitle, "it is as strong as its weakest premise")
	for _, x := range premises {
		label := piece{plain, x.Support.String()}
		if !x.Holds() {
			label.style = bold
		}
		p.entry(inner, label, labelCells, plain, phrase.Premise(x))
		if places := phrase.PremisePlaces(x); places != "" {
			p.entry(inner, piece{}, labelCells, dim, places)
		}
	}
}

// balances writes what the plans of the answer make of each range of the input.
func (p *page) balances(c *analyze.Cluster) {
	for _, b := range layout.Balances(c) {
		p.section(b.Title, "all that its files hold or prove")
		p.grid(inner, b.Table)
	}
}
