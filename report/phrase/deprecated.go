package phrase

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/report"
)

// WithoutChecks drops the rows that only check. The next row takes their numbers, so that no step seems to be missing.
//
// Deprecated: a page shows every check.
func WithoutChecks(rows []OutlineRow) (kept []OutlineRow) {
	first := 0
	for _, r := range rows {
		first = cmp.Or(first, r.First)
		if r.IsCheck {
			continue
		}
		if r.First == 0 { // a precondition takes no number
			kept = append(kept, r)
			continue
		}
		if first < r.First {
			r.First = first
			r.What = "check, then " + r.What
			r.Brief = "check, then " + r.Brief
		}
		kept = append(kept, r)
		first = 0
	}
	return kept
}

// FirstRows returns the first n rows, and one more that counts the steps of the others.
//
// Deprecated: a page shows all of an outline.
func FirstRows(rows []OutlineRow, n int) []OutlineRow {
	if len(rows) <= n+1 {
		return rows
	}

	rest := OutlineRow{First: rows[n].First, Last: rows[len(rows)-1].Last}
	rest.What = "(" + prose.Count(rest.Last-rest.First+1, prose.Either(n > 0, "more step", "step")) + ")"
	rest.Brief = rest.What
	return append(slices.Clone(rows[:n]), rest)
}

// Condensed returns steps that only stop and start servers in fewer lines. A stop loses its reason, a start keeps the first
// sentence of it, which has the order, and neighbours that then read the same share a heading.
//
// Deprecated: a page shows commands with all their reasons.
func Condensed(steps []Step) (out []Step) {
	isSame := func(a, b analyze.Command) bool { return a.Run == b.Run && a.Does == b.Does && a.Why == b.Why }
	for _, s := range steps {
		s.Commands = slices.Clone(s.Commands)
		for i := range s.Commands {
			if c := &s.Commands[i]; c.Does != "" && server(*c) != analyze.Untouched {
				c.Why = prose.If(server(*c) != analyze.Stops, "%s", Lead(c.Why))
			}
		}
		if last := len(out) - 1; last >= 0 && !s.Commands[0].Remote && slices.EqualFunc(out[last].Commands, s.Commands, isSame) {
			out[last].Where += ", " + s.Where
			out[last].last = s.Number
			continue
		}
		out = append(out, s)
	}
	return out
}

// AdviceBesideSteps returns the advice of a cluster's answer.
//
// Deprecated: use Advice.
func AdviceBesideSteps(c *analyze.Cluster) string { return Advice(&c.Answer) }

// Table returns the nodes of a cluster with all that sets them apart, best
// first. Columns in which no node has anything are left out, and so are
// addresses and IDs unless there is room for them.
//
// Deprecated: every format has one table of nodes, which shows the state of a server before any forecast.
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
