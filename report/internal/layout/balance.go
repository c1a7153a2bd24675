package layout

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// mostRanges is the number of lines of a balance. The missing ranges come first into it.
const mostRanges = 16

// A Balance is the table of what one plan makes of the input.
type Balance struct {
	Title prose.Text
	Table Table
}

// Balances returns that of the plan which the answer follows, or of each option.
func Balances(c *analyze.Cluster) (balances []Balance) {
	if c.Audit == nil || len(c.Plans) == 0 || phrase.IsRestorePage(c) {
		return nil
	}

	shown := []string{c.Plans[0].ID}
	if len(c.Answer.Choices) > 0 {
		shown = lists.Map(c.Answer.Choices, func(choice analyze.Choice) string { return choice.Plan })
	}
	for i, id := range shown {
		result := lists.First(c.Audit.Plans, func(r audit.Result) bool { return r.ID == id })
		if len(result.Balance) > 0 {
			title := "Balance of the input" + prose.If(len(shown) > 1, ", option %d", i+1)
			balances = append(balances, Balance{Title: title, Table: balanceTable(c, result.Balance)})
		}
	}
	return balances
}

func balanceTable(c *analyze.Cluster, b audit.Balance) Table {
	t := Table{Header: []string{"node", "source", prose.Either(c.Units.Seqnos, "seqnos", "entries"), "writes", "fate"}}
	if omitted := len(b) - mostRanges; omitted > 0 {
		b, t.Footnote = b[omitted:], "The JSON report has "+prose.Count(omitted, "more range")+"."
	}

	for _, r := range b {
		nodes := prose.Either(len(r.Nodes) > 2 && len(r.Nodes) == len(c.Nodes), "all", strings.Join(r.Nodes, ", "))
		row := cells(nodes, sourceOf(r), extentOf(r), prose.If(r.Writes > 0, "%s", prose.Number(r.Writes)), string(r.Fate))
		row[len(row)-1].Text += prose.If(r.Reason != "", ": %s", r.Reason)
		if r.IsMissing() {
			row[len(row)-1].Tone = analyze.ToneFailed
		}
		t.Rows = append(t.Rows, row)
	}
	return t.withoutEmptyColumns()
}

var sourceNames = map[audit.Source]string{
	audit.Engine: "tables", audit.Rows: "tables", audit.RaftLog: "log", audit.StateFile: "grastate.dat", audit.RedoAfterGap: "redo log after its gap",
	audit.ObjectStore: "object store", audit.StoredTerm: "stored term", audit.Text: "pasted text", audit.Finding: "other data",
}

func sourceOf(r audit.Range) string {
	if r.Source == audit.Gap {
		return "gap" + prose.If(r.Name != "", prose.Either(r.Reason == audit.AfterDump, " after %s", " in %s"), r.Name)
	}
	if slices.Contains([]audit.Source{audit.Rows, audit.Sibling, audit.Leftover}, r.Source) && r.Name != "" {
		return prose.Either(r.Source == audit.Rows, "table ", "directory ") + r.Name
	}
	return cmp.Or(r.Name, sourceNames[r.Source], string(r.Source))
}

func extentOf(r audit.Range) string {
	switch {
	case r.First == 0:
		return prose.If(r.Term > 0, "term %s", prose.Number(r.Term))
	case r.First == r.Last:
		return prose.Number(r.First)
	}
	return prose.Number(r.First) + "-" + prose.Number(r.Last)
}
