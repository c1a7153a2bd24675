package phrase

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An EvidenceRow is one kind of evidence about a server that does not serve.
type EvidenceRow struct{ Kind, Text string }

// AsIs is the Kind of the rows that say how a start fails if nothing is changed first.
const AsIs = "as is"

// Label returns the word in front of a row.
func (r EvidenceRow) Label() string { return prose.Either(r.Kind == AsIs, "forecast", r.Kind) }

// StartEvidence returns the rows below the answer. Unless all are wanted, it omits minor ones, and lines that the headline quotes.
// Nodes with the same evidence share a row.
func StartEvidence(c *analyze.Cluster, all bool) (rows []EvidenceRow) {
	var shared []EvidenceRow
	nodes := map[EvidenceRow][]string{}
	for _, n := range c.Nodes {
		for _, r := range evidenceOf(n, all) {
			if nodes[r.EvidenceRow] == nil {
				shared = append(shared, r.EvidenceRow)
			}
			if !slices.Contains(nodes[r.EvidenceRow], r.node) {
				nodes[r.EvidenceRow] = append(nodes[r.EvidenceRow], r.node)
			}
		}
	}
	for _, row := range shared {
		rows = append(rows, EvidenceRow{row.Kind, strings.Join(nodes[row], ", ") + ": " + row.Text})
	}
	for _, text := range StartErrors(c) {
		rows = append(rows, EvidenceRow{AsIs, text})
	}
	return rows
}

type nodeRow struct {
	EvidenceRow
	node string
}

// evidenceOf returns one row for each kind of evidence about a node.
func evidenceOf(n *analyze.Node, all bool) (rows []nodeRow) {
	if n.Status == nil {
		return nil
	}
	for _, o := range n.Status.Evidence {
		text := prose.Either(o.IsQuote(), `"`+o.Text+`"`, o.Text) + prose.If(o.Test != "", " (check with %s)", o.Test)
		isRepeated := o.IsQuote() && n.Status.Quotes(o.Text)
		switch last := len(rows) - 1; {
		case !all && (o.Minor || isRepeated):
		case last >= 0 && rows[last].Kind == o.Kind:
			rows[last].Text += "; " + text
		default:
			rows = append(rows, nodeRow{EvidenceRow{o.Kind, text}, o.Node})
		}
	}
	return rows
}
