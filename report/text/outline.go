package text

import (
	"slices"
	"strings"

	"github.com/clipperhouse/displaywidth"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/report/escape"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// outline writes one row for each step and each precondition.
func (p *page) outline(c *analyze.Cluster) {
	const mostHostCells, mostLines = 24, 2
	rows := phrase.Outline(phrase.AnswerSteps(&c.Answer))
	all := allHosts(c)
	hosts := lists.Map(rows, func(r phrase.OutlineRow) string {
		// "all" would hide an order, also that of several steps in one row.
		isAll := len(r.Nodes) > 1 && slices.Equal(slices.Sorted(slices.Values(r.Nodes)), all)
		if isAll && !r.IsOrdered && r.First == r.Last {
			return "all"
		}
		return escape.Text(p.short(strings.Join(r.Nodes, ", ")))
	})

	numberCells, hostCells := 0, 0
	for i, r := range rows {
		numberCells = max(numberCells, len(r.Number())+2)
		if cells := displaywidth.String(hosts[i]); cells <= mostHostCells {
			hostCells = max(hostCells, cells+2)
		}
	}
	column := numberCells + hostCells

	p.blank()
	for i, r := range rows {
		mark := prose.If(r.IsNoReturn, " (no undo)")
		height := func(text string) int { return len(Wrap(escape.Text(text+mark), p.width-body-column)) }
		what := prose.Either(height(r.What) <= max(height(r.Brief), mostLines), r.What, r.Brief)
		p.entry(body, piece{bold, pad(r.Number(), numberCells) + hosts[i]}, column, plain, what+mark)
	}

	// A restore has no row for each node that could say so.
	if restore := c.Plans[0].Restore; restore != nil && restore.IsCluster && len(restore.Hosts) > 1 {
		p.para(body, plain, "The other nodes start one at a time, and each gets the data by an SST.")
	}
}

// allHosts returns the sorted names that a reader takes "all" for: the nodes of the table, and any other host of a step.
func allHosts(c *analyze.Cluster) (names []string) {
	if restore := c.Plans[0].Restore; restore != nil {
		names = slices.Clone(restore.Hosts)
	} else {
		names = lists.Map(c.Nodes, func(n *analyze.Node) string { return n.Name })
	}

	for _, x := range slices.Concat(c.Answer.Now, c.Answer.Then) {
		if x.Node != "" {
			names = append(names, x.Hosts()...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
