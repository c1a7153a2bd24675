package layout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// A Table has the same headings and cells in every format. One without rows is not shown.
type Table struct {
	Header   []string // in lower case
	Rows     [][]Cell
	Footnote string
}

// A Cell is a text of a table.
type Cell struct {
	Text string
	Tone analyze.Tone
}

func cells(texts ...string) []Cell {
	return lists.Map(texts, func(text string) Cell { return Cell{Text: text} })
}

// withoutEmptyColumns drops the columns in which no row has anything.
func (t Table) withoutEmptyColumns() Table {
	for i := len(t.Header) - 1; i >= 0; i-- {
		if !slices.ContainsFunc(t.Rows, func(row []Cell) bool { return row[i].Text != "" }) {
			t.Header = slices.Delete(t.Header, i, i+1)
			t.Rows = lists.Map(t.Rows, func(row []Cell) []Cell { return slices.Delete(row, i, i+1) })
		}
	}
	return t
}

// Evidence returns the tables that say which data there is: the sides of a split brain, and the nodes or the sources of a single server.
func Evidence(c *analyze.Cluster) []Table {
	if !phrase.ShowsNodes(c) {
		return nil
	}

	data := sources(c)
	if len(data.Rows) == 0 {
		data = Nodes(c)
	}
	return lists.Where([]Table{data, sides(c)}, func(t Table) bool { return len(t.Rows) > 0 })
}

// manyNodes is the number of nodes above which those that are alike share a row.
const manyNodes = 8

// Nodes returns the nodes, the best first. What is known of a server precedes what is planned or forecast.
func Nodes(c *analyze.Cluster) Table {
	var members [][]string
	t := Table{Header: []string{"node", "position", "data", "state", "plan", "forecast"}}
	for _, n := range report.Ranked(c) {
		s := phrase.StateOf(c, n)
		if side := slices.IndexFunc(c.Sides, func(x analyze.ForkSide) bool { return slices.Contains(x.Nodes, n.Name) }); side >= 0 {
			s.Data = cmp.Or(s.Data, "on "+phrase.SideName(side))
		}

		row := slices.Concat(cells("", s.Reach, s.Data), []Cell{Cell(answer.StateOf(c, n))}, cells(s.Plan, s.Forecast))
		at := -1
		if len(c.Nodes) > manyNodes {
			at = slices.IndexFunc(t.Rows, func(other []Cell) bool { return slices.Equal(other, row) })
		}
		if at < 0 {
			at, t.Rows, members = len(t.Rows), append(t.Rows, row), append(members, nil)
		}
		members[at] = append(members[at], n.Name)
	}

	const mostNames = 3
	for i, names := range members {
		t.Rows[i][0].Text = prose.Either(len(names) > mostNames, fmt.Sprintf("%s and %d more", names[0], len(names)-1), strings.Join(names, ", "))
	}
	return t.withoutEmptyColumns()
}

// Identities returns what else sets the nodes apart, for a full report.
func Identities(c *analyze.Cluster) Table {
	t := Table{Header: []string{"rank", "node", "address", "id", "role", "history"}}
	if !phrase.ShowsNodes(c) {
		return t
	}

	ranks := report.Ranks(c)
	for _, n := range report.Ranked(c) {
		address := strings.TrimSuffix(n.Identity.Address, ":0") // Galera writes that port if none is configured
		history := prose.If(len(c.Histories) > 1, "%s", n.Position.History)
		t.Rows = append(t.Rows, cells(phrase.Rank(ranks[n.Name]), n.Name, address, n.Identity.ID, phrase.Role(n), history))
	}
	return t.withoutEmptyColumns()
}

func sources(c *analyze.Cluster) Table {
	header, rows := phrase.SourceTable(c)
	return Table{Header: header, Rows: lists.Map(rows, func(row []string) []Cell { return cells(row...) })}
}

// sides tells the options of a split brain apart: how much each side wrote, when, and where.
func sides(c *analyze.Cluster) Table {
	const mostTables = 3

	t := Table{Header: []string{"side", "wrote"}}
	for i := range c.Sides {
		side := &c.Sides[i]
		tables := phrase.SideTables(side, mostTables)
		replayable := strings.TrimPrefix(phrase.Replayable(c.Sides, i), "; ")
		text := prose.Paragraph(phrase.Side(side)+".", prose.If(tables != "", "By table: %s.", tables), prose.Ended(replayable))
		t.Rows = append(t.Rows, cells(phrase.SideName(i), text))
	}
	return t
}

// longAction is the number of characters from which a row names several changes of files as one.
const longAction = 110

// Steps returns one row for each step. The preconditions are in the block.
func Steps(c *analyze.Cluster) Table {
	t := Table{Header: []string{"step", "on", "action"}}
	if !answer.HasOutline(c) {
		return t
	}

	for _, r := range phrase.Outline(phrase.NumberedSteps(c)) {
		if r.First > 0 {
			what := prose.Either(len(r.What) <= longAction, r.What, r.Brief)
			t.Rows = append(t.Rows, cells(r.Number(), answer.HostsOf(c, r), what+prose.If(r.IsNoReturn, " (no undo)")))
		}
	}

	// A restore has no row for each node that could say so.
	if restore := c.Plans[0].Restore; restore != nil && restore.IsCluster && len(restore.Hosts) > 1 {
		t.Footnote = "The other nodes start one at a time, and each gets the data by an SST."
	}
	return t
}
