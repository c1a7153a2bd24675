package text

import (
	"slices"
	"strings"

	"github.com/clipperhouse/displaywidth"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const maxLabel = 18 // widest label of a node, with the blanks after it

// A forecast is what a start does to one node or to several alike.
type forecast struct {
	nodes []string
	start analyze.Start
	lines []string // what it does to the directory
}

// forecast writes what a start does to each node. Nodes with the same forecast
// share it.
func (p *page) forecast(c *analyze.Cluster) {
	list, others := p.forecasts(c), phrase.Others(c.Nodes...)
	if len(list)+len(others) == 0 {
		return
	}
	server := phrase.Server(c)
	p.section("Forecast for "+phrase.Start(c, server), "")
	labels := append(lists.Map(list, func(f forecast) string { return phrase.Names(c, f.nodes) }),
		lists.Map(others, func(o phrase.Other) string { return phrase.Names(c, o.Nodes) })...)
	column := labelColumn(labels)
	at := inner + column
	for i, f := range list {
		text := phrase.Each(f.nodes, phrase.Outcome(&f.start))
		if server == "" && f.start.Server != "" {
			text += " (" + f.start.Server + ")"
		}
		p.entry(inner, piece{bold, labels[i]}, column, plain, colon(text, f.start.Error))
		p.message(at+2, f.start.Error)
		for _, line := range f.lines {
			p.para(at, plain, line)
		}
	}
	for i, o := range others {
		p.entry(inner, piece{bold, labels[len(list)+i]}, column, plain, colon(o.Text(), o.Error))
		p.message(at+2, o.Error)
	}
	if because := phrase.Because(c); because != "" {
		p.para(inner, plain, because)
	}
}

// forecasts returns what is to be told, nodes with equal forecasts together.
func (p *page) forecasts(c *analyze.Cluster) []forecast {
	var out []forecast
	for _, n := range c.Nodes {
		f := forecast{start: n.Start, lines: phrase.Changes(n.Start.Changes)}
		same := func(g forecast) bool { return slices.Equal(f.lines, g.lines) && equalStarts(&f.start, &g.start) }
		i := slices.IndexFunc(out, same)
		if i < 0 {
			i, out = len(out), append(out, f)
		}
		out[i].nodes = append(out[i].nodes, n.Name)
	}
	return out
}

// message writes the words of a server, which may be several lines.
func (p *page) message(indent int, text string) {
	if text == "" {
		return
	}
	for line := range strings.Lines(text) {
		p.para(indent, plain, strings.TrimRight(line, "\r\n"))
	}
}

// colon ends text with a colon if something follows.
func colon(text, following string) string {
	if following == "" {
		return text
	}
	return text + ":"
}

// equalStarts compares what two starts come to.
func equalStarts(a, b *analyze.Start) bool {
	sameLoss := a.Discards == b.Discards || a.Discards != nil && b.Discards != nil && *a.Discards == *b.Discards
	return a.Outcome == b.Outcome && a.Server == b.Server && a.Error == b.Error && sameLoss
}

// labelColumn returns the width of a column for labels.
func labelColumn(labels []string) int {
	column := 0
	for _, label := range labels {
		if w := displaywidth.String(escape.Text(label)) + 2; w <= maxLabel {
			column = max(column, w)
		}
	}
	return max(column, 4)
}
