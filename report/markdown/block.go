package markdown

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report/internal/layout"
)

// answer writes a block: its headline, and a paragraph for each of its lines.
func (p *page) answer(b *analyze.AnswerBlock) {
	p.line("**" + p.short(b.Headline) + "**")

	for _, f := range layout.Fields(b) {
		for i, line := range f.Lines {
			if i == 0 {
				p.item(0, "**"+f.Label+"** "+p.short(line.Text))
			} else {
				p.line("  " + p.short(line.Text))
			}
			p.command("  ", line.Run)
		}
		p.grid(f.Options)
	}
}

// short returns words of the report as Markdown, with short names of nodes.
func (p *page) short(words string) string { return text(p.labels.In(words)) }

func (p *page) grid(t layout.Table) {
	if len(t.Rows) == 0 {
		return
	}

	p.table(lists.Map(t.Header, prose.Sentence), lists.Map(t.Rows, func(row []layout.Cell) []string {
		return lists.Map(row, func(c layout.Cell) string { return cell(p.labels.In(c.Text)) })
	}))
	if t.Footnote != "" {
		p.line(text(t.Footnote))
	}
}
