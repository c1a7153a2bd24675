package text

import (
	"github.com/clipperhouse/displaywidth"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report/picture"
)

const maxName = 24 // widest name beside a picture

// picture draws the histories of the nodes and lists what they are made of.
func (p *page) picture(c *analyze.Cluster) {
	column := 0
	for _, n := range c.Nodes {
		column = max(column, min(displaywidth.String(escape.Text(n.Name)), maxName)+2)
	}
	chart, ok := picture.Draw(c.Nodes, p.width-inner-column)
	if !ok {
		return
	}
	unit := "log indexes"
	if c.Units.Seqnos {
		unit = "seqnos"
	}
	if !chart.ToScale {
		unit += ", not to scale"
	}
	p.section("History", unit)
	p.line(inner+column, piece{plain, chart.Labels})
	p.line(inner+column, piece{dim, chart.Ticks})
	for _, row := range chart.Rows {
		pieces := []piece{{plain, pad(shorten(escape.Text(row.Node), maxName), column)}}
		if row.Cells == "" {
			pieces = append(pieces, piece{dim, "empty"})
		}
		p.line(inner, append(pieces, piece{plain, row.Cells})...)
	}
	var legend []string
	for _, key := range chart.Legend {
		legend = append(legend, string(key.Sign)+" "+key.Meaning)
	}
	p.legend(inner+column, legend)
	p.stretches(c)
}

// stretches lists what a picture is made of.
func (p *page) stretches(c *analyze.Cluster) {
	var rows [][]piece
	for _, n := range c.Nodes {
		for _, s := range n.Picture {
			rows = append(rows, []piece{
				{plain, n.Name}, {plain, string(s.Mark)}, {plain, prose.Number(s.First)}, {plain, prose.Number(s.Last)}, {plain, s.Label},
			})
		}
	}
	p.blank()
	p.table(inner, []string{"node", "kind", "first", "last", "source"}, rows)
}

// legend writes items in lines, and never breaks one.
func (p *page) legend(indent int, items []string) {
	line := ""
	for _, item := range items {
		if line != "" && indent+len(line)+3+len(item) > p.width {
			p.line(indent, piece{dim, line})
			line = ""
		}
		if line != "" {
			line += "   "
		}
		line += item
	}
	p.line(indent, piece{dim, line})
}
