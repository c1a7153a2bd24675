package analyze

import (
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

const DifferentRowsID = "LWX027"

// HaveDifferentRows reports whether recover.sh has found a table different on the nodes, and nothing shows a repair.
func HaveDifferentRows(nodes []*Node) bool { return len(OpenDifferences(nodes)) > 0 }

// AreOnDifferentSides reports whether recover.sh has found other rows on a than on b, and nothing shows a repair. nodes are those of their cluster.
func AreOnDifferentSides(a, b *Node, nodes []*Node) bool {
	return slices.ContainsFunc(OpenDifferences(nodes), func(d *rowDifference) bool {
		return d.sides[a].isOne() && d.sides[b].isOne() && d.sides[a] != d.sides[b]
	})
}

func RowsOf(n *Node) string { return prose.Either(n.System == "manticore", "documents", "rows") }

func TablesOf(open []*rowDifference) string {
	tables := lists.Distinct(open, func(d *rowDifference) string { return d.Table })
	return tables[0] + prose.If(len(tables) > 1, " and %s", prose.Count(len(tables)-1, "other table"))
}

// DescribeSides names the nodes that agree, in parentheses. It is "" unless two sides are known.
func (d *rowDifference) DescribeSides(nodes []*Node) string {
	placed := lists.Where(nodes, func(n *Node) bool { return d.sides[n].isOne() })

	var sides []string
	for _, side := range lists.Distinct(placed, func(n *Node) sideSet { return d.sides[n] }) {
		same := lists.Where(placed, func(n *Node) bool { return d.sides[n] == side })
		sides = append(sides, prose.Join(lists.Map(same, func(n *Node) string { return n.Name })))
	}
	return prose.If(len(sides) > 1, " (%s)", strings.Join(sides, " against "))
}

// isWrongSide reports whether a stopped node differs from all serving members, and these agree. Its stop is the operator's choice of a side.
func (d *rowDifference) isWrongSide(n *Node, nodes []*Node) bool {
	serving := lists.Where(nodes, func(o *Node) bool { return o.Observed.MayServe() && o.hasTablesOf(n) })
	if n.Observed.IsUp() || d.sides[n] == 0 || len(serving) == 0 {
		return false
	}

	// Any of them may be the donor.
	kept := d.heldBy(serving)
	if kept.isOne() {
		return d.sides[n] != kept
	}
	return kept != 0 && len(serving) == 1
}

// WrongSideFinding describes a stopped node whose rows are known to differ from those of the serving members. nodes are those of its cluster.
func (n *Node) WrongSideFinding(nodes []*Node) (Finding, bool) {
	open := lists.Where(OpenDifferences(nodes), func(d *rowDifference) bool { return d.isWrongSide(n, nodes) })
	if len(open) == 0 {
		return Finding{}, false
	}

	f := DifferenceFinding(n.Name, open, nodes)
	f.Lead = n.Name + " has other " + RowsOf(n) + " in " + TablesOf(open) + " than the serving members."
	f.Impact = Impact{LossUnknown: n.Name + " may have " + RowsOf(n) + " of " + TablesOf(open) + " that the serving members lack"}
	return f, true
}

func DifferenceFinding(node string, open []*rowDifference, nodes []*Node) Finding {
	const mostNamed = 8
	named := open[:min(len(open), mostNamed)]
	tables := lists.Map(named, func(d *rowDifference) string { return d.Table + d.DescribeSides(nodes) })
	if more := len(open) - len(named); more > 0 {
		tables = append(tables, prose.Count(more, "other table"))
	}

	evidence := Gather(named, func(d *rowDifference) []Evidence {
		return Quote(d.witness.Name, parse.Span{File: ".", Field: "record of recover.sh"}, d.Table+" differs")
	})

	var found Findings
	found.Add(DifferentRowsID, node, evidence, "At %s UTC, recover.sh found different %s in %s. Nothing shows a repair, and replication makes none.",
		open[0].Found.Format(time.DateTime), RowsOf(nodes[0]), prose.Join(tables))
	return found.Found[0]
}
