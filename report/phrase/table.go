package phrase

import (
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/report"
)

// Table returns the nodes of a cluster with all that sets them apart, best
// first. Columns in which no node has anything are left out, and so are
// addresses and IDs unless there is room for them.
func Table(c *analyze.Cluster, wide bool) (header []string, rows [][]string) {
	nodes, ranks := report.Ranked(c), report.Ranks(c)
	columns := []struct {
		title string
		shown bool
		value func(*analyze.Node) string
	}{
		{"rank", true, func(n *analyze.Node) string { return Rank(ranks[n.Name]) }},
		{"node", true, func(n *analyze.Node) string { return n.Name }},
		{"address", wide, func(n *analyze.Node) string { return n.Identity.Address }},
		{"id", wide, func(n *analyze.Node) string { return n.Identity.ID }},
		{"role", true, Role},
		{"history", wide && len(c.Histories) > 1, func(n *analyze.Node) string { return n.Position.History }},
		{"position", true, func(n *analyze.Node) string { return Reach(c, n) }},
		{"data", true, func(n *analyze.Node) string { return data(c, n) }},
		{prose.Either(c.Units.Bootstrap, "if bootstrapped now", "if started now"), true, func(n *analyze.Node) string { return ShortOutcome(&n.Start) }},
	}
	rows = make([][]string, len(nodes))
	for _, column := range columns {
		if !column.shown || !slices.ContainsFunc(nodes, func(n *analyze.Node) bool { return column.value(n) != "" }) {
			continue
		}
		header = append(header, column.title)
		for i, n := range nodes {
			rows[i] = append(rows[i], column.value(n))
		}
	}
	return header, rows
}

// Rank returns a rank, or "-" where there is none.
func Rank(rank int) string {
	if rank == 0 {
		return "-"
	}
	return strconv.Itoa(rank)
}
