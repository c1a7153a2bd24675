package text

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/report/internal/layout"
)

// labelCells is the width of the column of a block's labels.
const labelCells = len(layout.Cause) + 2

// toneStyles are all the colors of a report.
var toneStyles = map[analyze.Tone]style{analyze.ToneSound: green, analyze.ToneDoubt: yellow, analyze.ToneFailed: red}

// block writes an answer.
func (p *page) block(b *analyze.AnswerBlock) {
	p.headline(b)
	p.fields(layout.Fields(b))
}

// lastBlock writes an answer at the end of a terminal's page. If the loss would scroll away while the next command stays,
// it moves down to that command.
func (p *page) lastBlock(b *analyze.AnswerBlock) {
	fields := layout.Fields(b)
	at := slices.IndexFunc(fields, func(f layout.Field) bool { return f.Label == layout.Loss })
	if at >= 0 && p.try(func(q *page) { q.fields(fields[at:]) }) > screen {
		loss := fields[at]
		fields = slices.Delete(fields, at, at+1)
		fields = slices.Insert(fields, len(fields)-min(len(b.Next), 1), loss)
	}

	p.headline(b)
	p.fields(fields)
}

func (p *page) headline(b *analyze.AnswerBlock) {
	p.para(0, toneStyles[b.Tone].bold(), b.Headline)
}

func (p *page) fields(fields []layout.Field) {
	for _, f := range fields {
		label := piece{bold, f.Label}
		if f.Label == layout.Never {
			label.style = red.bold()
		}

		s := toneStyles[f.Tone]
		for _, line := range f.Lines {
			p.entry(body, label, labelCells, s, line.Text)
			p.shell(line.Run)
			label, s = piece{}, plain
		}
		p.grid(body+labelCells, f.Options)
	}
}
