package pipeline

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// reportDifferentRows adds the finding for the differences that no plan repairs.
func reportDifferentRows(c *analyze.Cluster) {
	open := analyze.OpenDifferences(c.Nodes)
	isPlanned := slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == analyze.DifferentRowsID })
	if len(open) == 0 || isPlanned {
		return
	}

	f := analyze.DifferenceFinding("", open, c.Nodes)
	f.Lead = "recover.sh has found different " + analyze.RowsOf(c.Nodes[0]) + " in " + analyze.TablesOf(open) + open[0].DescribeSides(c.Nodes) + "."
	f.Impact = analyze.Impact{LossUnknown: "the members have different " + analyze.RowsOf(c.Nodes[0]) + " in " + analyze.TablesOf(open), IsEarlier: true}
	f.Advice = "Decide which side is right, and move the clients to it. Stop the servers of the other side, one after the other. " +
		"Then collect again: that plan gives them a full copy."

	// A repair without a script may leave no trace: Manticore's own provider logs no request for an SST.
	f.Advice += " If you have already repaired them, run the same recover.sh " + prose.Either(c.System == "galera", `with "compare"`, "again") + " instead."
	c.Findings = append(c.Findings, f)
}
