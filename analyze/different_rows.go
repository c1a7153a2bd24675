package analyze

import (
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
)

const differentRowsID = "LWX027"

// HaveDifferentRows reports whether recover.sh has found a table different on the nodes, and nothing shows a repair.
func HaveDifferentRows(nodes []*Node) bool { return len(openDifferences(nodes)) > 0 }

func rowsOf(n *Node) string { return prose.Either(n.System == "manticore", "documents", "rows") }

func tablesOf(open []*rowDifference) string {
	tables := lists.Distinct(open, func(d *rowDifference) string { return d.Table })
	return tables[0] + prose.If(len(tables) > 1, " and %s", prose.Count(len(tables)-1, "other table"))
}

// describeSides names the nodes that agree, in parentheses. It is "" unless two sides are known.
func (d *rowDifference) describeSides(nodes []*Node) string {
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
	open := lists.Where(openDifferences(nodes), func(d *rowDifference) bool { return d.isWrongSide(n, nodes) })
	if len(open) == 0 {
		return Finding{}, false
	}

	f := differenceFinding(n.Name, open, nodes)
	f.Lead = n.Name + " has other " + rowsOf(n) + " in " + tablesOf(open) + " than the serving members."
	f.Impact = Impact{LossUnknown: n.Name + " may have " + rowsOf(n) + " of " + tablesOf(open) + " that the serving members lack"}
	return f, true
}

// reportDifferentRows adds the finding for the differences that no plan repairs.
func (c *Cluster) reportDifferentRows() {
	open := openDifferences(c.Nodes)
	isPlanned := slices.ContainsFunc(c.Findings, func(f Finding) bool { return f.ID == differentRowsID })
	if len(open) == 0 || isPlanned {
		return
	}

	f := differenceFinding("", open, c.Nodes)
	f.Lead = "recover.sh has found different " + rowsOf(c.Nodes[0]) + " in " + tablesOf(open) + open[0].describeSides(c.Nodes) + "."
	f.Impact = Impact{LossUnknown: "the members have different " + rowsOf(c.Nodes[0]) + " in " + tablesOf(open), IsEarlier: true}
	f.Advice = "Decide which side is right, and move the clients to it. Stop the servers of the other side, one after the other. " +
		"Then collect again: that plan gives them a full copy."

	// A repair without a script may leave no trace: Manticore's own provider logs no request for an SST.
	f.Advice += " If you have already repaired them, run the same recover.sh " + prose.Either(c.System == "galera", `with "compare"`, "again") + " instead."
	c.Findings = append(c.Findings, f)
}

func differenceFinding(node string, open []*rowDifference, nodes []*Node) Finding {
	const mostNamed = 8
	named := open[:min(len(open), mostNamed)]
	tables := lists.Map(named, func(d *rowDifference) string { return d.Table + d.describeSides(nodes) })
	if more := len(open) - len(named); more > 0 {
		tables = append(tables, prose.Count(more, "other table"))
	}

	evidence := Gather(named, func(d *rowDifference) []Evidence {
		return Quote(d.witness.Name, parse.Span{File: ".", Field: "record of recover.sh"}, d.Table+" differs")
	})

	var found Findings
	found.Add(differentRowsID, node, evidence, "At %s UTC, recover.sh found different %s in %s. Nothing shows a repair, and replication makes none.",
		open[0].Found.Format(time.DateTime), rowsOf(nodes[0]), prose.Join(tables))
	return found.Found[0]
}
