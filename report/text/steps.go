package text

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/report"
)

// stepCells is the width of the number of a step, with its blanks.
const stepCells = 3

// Steps writes what is to be typed, after the loss and the warnings.
func Steps(w io.Writer, d *report.Document, o Options) error {
	p := &page{width: max(cmp.Or(o.Width, defaultWidth), minWidth), color: o.Color, labels: report.LabelsOf(d)}
	p.notes(d, analyze.Error, analyze.Warning)
	p.blank()

	for i := range d.Clusters {
		c := &d.Clusters[i]
		if len(d.Clusters) > 1 {
			p.blank()
			p.para(0, dim, phrase.Cluster(c, true))
		}
		p.beforeSteps(c)
		p.labelLegend(c)
		if len(c.Plans) > 0 && c.Plans[0].Code != "" && !phrase.IsUndecided(&c.Answer) {
			p.shortcut(phrase.Shortcuts(&c.Plans[0])[0])
		}
		p.save(&c.Answer)
		p.steps(phrase.NumberedSteps(c))
	}
	_, err := w.Write(append(bytes.Trim(p.buf.Bytes(), "\n"), '\n'))
	return errors.Join(p.err, err)
}

// beforeSteps writes what the steps lose, what must never be done beside them, and the other warnings.
func (p *page) beforeSteps(c *analyze.Cluster) {
	first := phrase.Losses(&c.Answer)
	if phrase.News(&c.Answer) == phrase.Trap { // it has no loss yet, and its headline is the warning
		first = phrase.Headline(&c.Answer)
	}
	for _, rule := range phrase.Rules(c.Answer.Never) {
		first += " NEVER " + rule
	}
	if first != "" {
		p.hanging(bold, strings.TrimSpace(first))
	}

	for _, sentence := range phrase.ApplicationNotes(c, false) {
		p.para(body, plain, sentence)
	}
	for _, row := range phrase.AnswerRestoreRows(c) {
		p.entry(body, piece{bold, row.Kind}, rowLabelCells, plain, row.Text)
	}
	for _, caveat := range c.Caveats {
		p.hanging(plain, caveat.Text)
	}
	for _, text := range phrase.StepNotices(c) {
		p.hanging(plain, text)
	}
}

// save writes the commands that save what the answer discards, and those that show it.
func (p *page) save(a *analyze.Answer) {
	for _, command := range a.Inspect {
		p.shortcut(phrase.Shortcut{Text: phrase.Invitation(command), Run: command.Run})
	}
	if len(a.Save) > 0 {
		p.shortcut(phrase.Shortcut{Text: phrase.SaveBeforeSteps, Run: strings.Join(a.Save, "\n")})
	}
}

func (p *page) shortcut(s phrase.Shortcut) {
	p.blank()
	p.para(0, bold, s.Text)
	p.shell(s.Run)
}

// hanging indents all lines of a paragraph but the first: one that begins with a number would look like a step.
func (p *page) hanging(s style, text string) {
	for i, line := range Wrap(escape.Text(p.short(text)), p.width-body) {
		p.line(min(i, 1)*body, piece{s, line})
	}
}

// steps writes steps: where, in a line of its own, and below that the commands,
// whole and at the edge, so that a triple click takes one.
func (p *page) steps(list []phrase.Step) {
	typed := phrase.Typed(list)
	if typed.Rule != "" {
		p.blank()
		p.para(0, plain, typed.Rule)
	}
	for line := range strings.Lines(typed.Definitions) {
		p.line(0, piece{plain, strings.TrimRight(line, "\n")})
	}

	for _, s := range typed.Steps {
		p.blank()
		for i, a := range s.Actions() {
			switch first := &a.Commands[0]; {
			case i == 0 && isManualStart(first): // the instruction goes before its reason
				p.heading(&s, phrase.Instruction(first.Task())+a.AfterTask())
				a.Commands = a.Commands[1:]
			case i == 0:
				p.heading(&s, a.Text)
			case a.Text != "":
				p.para(stepCells, plain, a.Text)
			}
			for _, group := range recovery.Blocks(a.Commands) {
				p.command(s.Block, group...)
			}
		}
	}
}

func isManualStart(c *analyze.Command) bool {
	return c.Does == "" && c.Task() != "" && c.Work != nil && c.Server() >= analyze.Starts
}

// heading writes the number of a step, its hosts, and its first instruction.
func (p *page) heading(s *phrase.Step, what string) {
	where := p.short(s.Where) + ":"
	number := fmt.Sprintf("%-*s ", stepCells-1, s.Label())
	lines := Wrap(escape.Text(where+" "+p.short(what)), p.width-len(number))
	first, rest := lines[0], ""
	if safe := escape.Text(where); strings.HasPrefix(first, safe) {
		first, rest = safe, first[len(safe):]
	}
	p.line(0, piece{bold, number + first}, piece{plain, rest})
	for _, line := range lines[1:] {
		p.line(stepCells, piece{plain, line})
	}
}

// command writes what to type, or what a person has to do, as a sentence.
func (p *page) command(block func(...analyze.Command) string, group ...analyze.Command) {
	if task := group[0].Task(); task != "" {
		p.para(stepCells, bold, phrase.Instruction(task))
		return
	}
	p.shell(block(group...))
}

// shell writes a command as it is typed.
func (p *page) shell(run string) {
	for line := range strings.Lines(run) {
		p.line(0, piece{bold, strings.TrimRight(line, "\n")})
	}
}
