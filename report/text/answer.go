package text

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clipperhouse/displaywidth"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/escape"
	"github.com/lastwrite/lastwrite/report/phrase"
)

const (
	nodeCells = 24 // widest name beside the state of a node
	stepCells = 3  // the number of a step, and blanks
)

// answer writes what happened, what to do, what is lost, and what never to do: the words that no
// page leaves out.
func (p *page) answer(c *analyze.Cluster) {
	a := &c.Answer
	color := newsStyles[phrase.News(a)]
	if a.Happened != "" {
		p.para(body, bold, a.Happened)
	}
	if advice := phrase.Advice(a); advice != "" {
		p.para(body, color, advice)
	}
	if losses := phrase.Losses(a); losses != "" {
		p.para(body, color, losses)
	}
	p.qualifications(c)
	p.forbid(lists.Map(a.Never, func(never analyze.Command) string { return phrase.Forbidden(&never) }))
}

var newsStyles = map[phrase.Mood]style{phrase.Good: advice, phrase.Doubtful: yellow, phrase.Trap: alarm}

// qualifications writes what follows the loss.
func (p *page) qualifications(c *analyze.Cluster) {
	p.objectLosses(c)
	if remedy := phrase.Remedy(c); remedy != "" {
		p.para(body, plain, remedy)
	}
	p.restoreRows(c)
	p.caveats(c)
}

func (p *page) restoreRows(c *analyze.Cluster) {
	for _, row := range phrase.AnswerRestoreRows(c) {
		p.entry(body, piece{bold, row.Kind}, len("left out")+2, plain, row.Text)
	}
}

// forbid writes NEVER lines.
func (p *page) forbid(lines []string) {
	for _, said := range lines {
		if !slices.Contains(p.never, said) { // a host can be in several clusters
			p.never = append(p.never, said)
			p.entry(body, piece{alarm, "NEVER"}, len("NEVER")+2, red, said)
		}
	}
}

func (p *page) caveats(c *analyze.Cluster) {
	for _, caveat := range c.Caveats {
		p.entry(body, piece{yellow, "note"}, len("NEVER")+2, yellow, caveat.Text)
	}
	p.labelLegend(c)
}

// notices writes what has to be read before the steps.
func (p *page) notices(texts []string) {
	for _, text := range texts {
		p.entry(body, piece{yellow, "note"}, len("NEVER")+2, plain, text)
	}
}

// labelLegend writes the pseudonyms that the labels of a strict report stand for.
func (p *page) labelLegend(c *analyze.Cluster) {
	labels := p.labels
	if legend := labels.Legend(c); legend != "" {
		p.labels = nil // they would replace the pseudonyms here too
		p.entry(body, piece{yellow, "nodes"}, len("NEVER")+2, plain, legend)
		p.labels = labels
	}
}

// way writes all steps of an answer.
func (p *page) way(c *analyze.Cluster, notices []string) {
	a := &c.Answer
	list := slices.Concat(a.Now, a.Then)
	if len(notices) > 0 {
		p.blank()
		p.notices(notices)
	}
	if phrase.IsUndecided(a) {
		p.offers(list, len(c.Nodes) > 1)
		return
	}
	p.save(a)
	steps := phrase.Sequence(list)
	if len(c.Plans) > 0 {
		for _, shortcut := range phrase.Shortcuts(&c.Plans[0]) {
			if shortcut.Run != c.Plans[0].Script || len(steps) > 1 {
				p.shortcut(shortcut)
			}
		}
	}
	p.steps(steps)
}

func (p *page) shortcut(s phrase.Shortcut) {
	p.blank()
	p.para(0, bold, s.Text)
	p.shell(s.Run)
}

// offers writes commands of which a person takes one, each under what it is for
// and, of several hosts, where to type it.
func (p *page) offers(list []analyze.Command, several bool) {
	var last analyze.Command
	for i, c := range list {
		c.Why = phrase.OfferReason(list, i)
		p.blank()
		var head []string
		if several && c.Node != "" {
			head = append(head, "on "+c.Node)
		}
		switch isAction := c.IsBackup || c.Work != nil && c.Work.Server != analyze.Untouched; {
		case isAction && c.Does != "": // its reason alone is no instruction
			head = append(head, c.Does+prose.If(c.Why != "", ". %s", prose.Sentence(c.Why)))
		case c.Why != "" && (c.Why != last.Why || len(head) == 0):
			head = append(head, c.Why)
		}
		if last = c; len(head) > 0 {
			p.para(0, bold, prose.Sentence(strings.Join(head, ", "))+":")
		}
		p.command(recovery.Pasted, c)
	}
}

// nodes writes one line a node, many alike as one.
func (p *page) nodes(c *analyze.Cluster) {
	if phrase.IsRestorePage(c) {
		return
	}

	type row struct {
		names []string
		phrase.State
	}
	var rows []row
	if showsSides(c) {
		p.sides(c, sideTables)
	}
	for _, n := range report.Ranked(c) {
		if isShownAsSide(c, n) {
			continue
		}
		s := phrase.StateOf(c, n)
		if i := slices.IndexFunc(rows, func(r row) bool { return r.State == s }); i >= 0 && len(c.Nodes) > maxNodes {
			rows[i].names = append(rows[i].names, n.Name)
			continue
		}
		rows = append(rows, row{[]string{n.Name}, s})
	}
	var names []string
	widths := [3]int{}
	for _, r := range rows {
		name := strings.Join(r.names, ", ")
		if len(r.names) > 3 {
			name = fmt.Sprintf("%s and %d more", r.names[0], len(r.names)-1)
		}
		names = append(names, escape.Text(p.short(name)))
		for i, text := range []string{names[len(names)-1], r.Reach, prose.If(r.Next != "", "%s", r.Data)} {
			if text != "" {
				widths[i] = max(widths[i], displaywidth.String(text)+2)
			}
		}
	}
	for i, r := range rows {
		style := moodStyles[r.Mood]
		p.entry(body, piece{style, names[i]}, min(widths[0], nodeCells+2), style, pad(r.Reach, widths[1])+pad(r.Data, widths[2])+r.Next)
	}
}

// timeline writes what happened, the last moments of many.
func (p *page) timeline(c *analyze.Cluster, most int) {
	if len(c.Timeline) == 0 {
		return
	}
	p.blank()
	for _, m := range c.Timeline[max(len(c.Timeline)-most, 0):] {
		p.entry(body, piece{dim, phrase.Clock(m.Time)}, len("2006-01-02 15:04:05")+2, plain, strings.TrimSpace(m.Node+" "+m.Text))
	}
}
