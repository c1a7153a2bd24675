package rows

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report/text"
)

// diffWidth is the width of a line of para in cells.
const diffWidth = 80

// para prints one paragraph in lines of diffWidth; those after the first are
// indented by two more.
func para(p invocation.Printer, indent int, format string, args ...any) {
	for i, line := range text.Wrap(escape.Text(fmt.Sprintf(format, args...)), diffWidth-indent-2) {
		if i == 1 {
			indent += 2
		}
		p.Line("%s%s", strings.Repeat(" ", indent), line)
	}
}

// fewSections is up to how many sections each is shown, different or not.
const fewSections = 8

// text prints the document for a terminal, with at most limit sections that
// differ, all if limit is 0.
func (d *diffDocument) text(p invocation.Printer, limit int) {
	for _, s := range []analyze.Side{d.A, d.B} {
		p.Line("%s: %s", s.Name, s.Path)
		for _, f := range s.Facts {
			para(p, 2, "%s", f.Text)
		}
	}
	shown, equal, left := 0, 0, 0
	for i := range d.Sections {
		switch s := &d.Sections[i]; {
		case s.Identical && len(d.Sections) > fewSections:
			equal++
		case limit > 0 && shown == limit:
			left++
		case d.ofTables:
			shown++
			d.tableSection(p, s)
		default:
			shown++
			d.section(p, s)
		}
	}
	if left+equal+len(d.Facts) > 0 {
		p.Line("")
	}
	if left > 0 {
		para(p, 0, "%s more differ (--limit).", prose.Count(left, "section"))
	}
	if equal > 0 && !d.ofTables { // their verdict counts them
		para(p, 0, "%s without a difference.", prose.Count(equal, "section"))
	}
	for _, f := range d.Facts {
		para(p, 0, "%s", f.Text)
	}
}

func (d *diffDocument) section(p invocation.Printer, s *analyze.Section) {
	p.Line("")
	para(p, 0, "%s: %s.", s.Title, headline(s))
	if c := s.Common; c != nil {
		unknown := prose.If(s.Unknown > 0, ", %d not comparable", s.Unknown)
		para(p, 2, "%s on both: %d equal, %d different%s", prose.Range(s.Noun, c.First, c.Last), s.Equal, s.Different, unknown)
	}
	for _, f := range s.Facts {
		if f.Text != "" {
			para(p, 2, "%s", f.Text)
		}
	}
	for _, only := range [][]analyze.Only{s.OnlyA, s.OnlyB} {
		for _, o := range only {
			para(p, 2, "%s%s", o.Text, holds(o.Holds))
			for _, more := range o.More {
				para(p, 4, "%s", more)
			}
		}
	}
	for _, x := range s.Differences {
		title := "different content"
		title += prose.If(x.Why != "", " (%s)", x.Why)
		para(p, 2, "%s: %s", prose.Range(s.Noun, x.At, x.At), title)
		para(p, 4, "%s: %s", d.A.Name, x.A)
		para(p, 4, "%s: %s", d.B.Name, x.B)
	}
	if left := s.Different - min(s.Different, uint64(len(s.Differences))); left > 0 && len(s.Differences) > 0 && s.History != analyze.Forked {
		para(p, 2, "and %d more (--limit)", left)
	}
}

// headline is what a section found, in one sentence.
func headline(s *analyze.Section) string {
	word := "different"
	switch {
	case s.Identical:
		word = "no difference"
	case s.History == analyze.Forked && s.First > 0:
		word = fmt.Sprintf("FORKED at %s %d", s.Noun, s.First)
	case s.History == analyze.Forked:
		word = "FORKED"
	case s.History == analyze.Diverged:
		word = fmt.Sprintf("DIFFERENT CONTENT at %s %d", s.Noun, s.First)
	case s.History == analyze.Undecided:
		word = "undecided"
	case s.History == analyze.Foreign:
		word = "NO COMMON HISTORY"
	case s.History == analyze.Apart:
		word = "not comparable"
	case s.History == analyze.OneHistory:
		word = "one history"
	}
	return word + "; " + s.Reason
}

// holds counts what a run has: ": 2 transactions, 1 barrier, 231 KiB".
func holds(list []analyze.Count) string {
	var parts []string
	for _, c := range list {
		if c.Noun == "byte" {
			parts = append(parts, prose.Size(c.N))
		} else {
			parts = append(parts, prose.Count(c.N, c.Noun))
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return ": " + strings.Join(parts, ", ")
}
