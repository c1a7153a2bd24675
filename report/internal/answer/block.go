// Package answer composes what every format shows first: the answer block, and the tables of nodes and steps. The renderers only lay that out.
// It reads a report after its redaction, and returns text that the renderer has to escape.
package answer

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// WithBlocks returns a shallow copy of a report in which each answer has its block.
func WithBlocks(d *report.Document) *report.Document {
	out := *d
	out.Clusters = slices.Clone(d.Clusters)
	for i := range out.Clusters {
		c := &out.Clusters[i]
		c.Answer.Block = report.Complete(blockOf(c))
	}
	return &out
}

func blockOf(c *analyze.Cluster) *analyze.AnswerBlock {
	b := &analyze.AnswerBlock{Cause: cause(c), First: first(c), Do: do(c), Never: never(c), Next: next(c), Options: options(c)}
	b.Headline, b.Tone = headline(c)
	b.Loss, b.LossTone = loss(c)
	return b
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

// parts returns the parts of an answer's headline, and derives them if it has none.
func parts(c *analyze.Cluster) analyze.AnswerParts {
	p := c.Answer.Parts
	if len(p.Causes)+len(p.State)+len(p.First) > 0 || p.Do != "" {
		return p
	}

	bare := c.Answer
	bare.Reason = ""
	p.Do = phrase.Advice(&bare)
	if bare.Happened != "" {
		p.Causes = []analyze.CausePart{{Text: bare.Happened}}
	}
	return p
}

func never(c *analyze.Cluster) []analyze.BlockLine {
	return lines(lists.Map(phrase.Rules(c.Answer.Never), phrase.Instruction)...)
}

// lines returns a line for each text that is not empty.
func lines(texts ...string) (all []analyze.BlockLine) {
	for _, text := range texts {
		if text != "" {
			all = append(all, analyze.BlockLine{Text: text})
		}
	}
	return all
}

// paragraph joins the sentences that are not empty.
func paragraph(sentences ...string) string {
	return strings.Join(lists.Where(sentences, func(s string) bool { return s != "" }), " ")
}

// ended gives a text its full stop. It may begin with the name of a node, so its case stays.
func ended(text string) string {
	if text == "" || strings.HasSuffix(text, "?") {
		return text
	}
	return strings.TrimSuffix(text, ".") + "."
}
