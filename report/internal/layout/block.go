// Package layout arranges the answer block and the tables of nodes and steps, alike for every format.
package layout

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// WithBlocks returns a shallow copy of a report in which each answer has its block.
func WithBlocks(d *report.Document) *report.Document {
	out := *d
	out.Clusters = slices.Clone(d.Clusters)
	for i := range out.Clusters {
		c := &out.Clusters[i]
		c.Answer.Block = report.Complete(answer.BlockOf(c))
	}
	return &out
}

// RefusalBlock returns the answer of a report that has only errors about its inputs, nil for any other.
func RefusalBlock(d *report.Document) *analyze.AnswerBlock {
	errors := lists.Where(report.MergedNotes(d.Notes), func(n report.Note) bool { return n.Severity == analyze.Error })
	if len(d.Clusters) > 0 || len(errors) == 0 {
		return nil
	}

	return answer.BlockOfRefusals(lists.Map(errors, func(n report.Note) analyze.Refusal {
		n.Refusal.Cause = prose.If(n.Path != "", "%s: ", n.Path) + cmp.Or(n.Refusal.Cause, n.Text)
		return n.Refusal
	}))
}

// The labels of a block, in their order.
const (
	Cause = "Cause"
	Loss  = "Loss"
	First = "First"
	Do    = "Do"
	Never = "Never"
	Next  = "Next"
)

// A Field is a label of a block with what follows it.
type Field struct {
	Label   string
	Lines   []analyze.BlockLine
	Tone    analyze.Tone // of its first line
	Options Table        // follows the lines, if it has rows
}

// Fields returns the fields of a block that are not empty. Each rule of Never is a field, so that none can be read without its label.
func Fields(b *analyze.AnswerBlock) []Field {
	fields := []Field{
		{Label: Cause, Lines: b.Cause},
		{Label: Loss, Lines: b.Loss, Tone: b.LossTone, Options: optionTable(b.Options)},
		{Label: First, Lines: b.First},
		{Label: Do, Lines: b.Do},
	}
	for _, rule := range b.Never {
		fields = append(fields, Field{Label: Never, Lines: []analyze.BlockLine{rule}})
	}
	fields = append(fields, Field{Label: Next, Lines: b.Next})

	return lists.Where(fields, func(f Field) bool { return len(f.Lines) > 0 })
}

// optionTable gives options that nothing tells apart one row.
func optionTable(options []analyze.BlockOption) Table {
	var rows [][]Cell
	for _, o := range options {
		row := cells(o.Name, o.Keeps, o.Loses)
		if same := slices.IndexFunc(rows, func(other []Cell) bool { return slices.Equal(other[1:], row[1:]) }); same >= 0 {
			rows[same][0].Text += ", " + o.Name
			continue
		}
		rows = append(rows, row)
	}
	return Table{Header: []string{"option", "keeps", "loss"}, Rows: rows}.withoutEmptyColumns()
}
