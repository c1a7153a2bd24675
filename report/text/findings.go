package text

import (
	"cmp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/report/phrase"
)

const severityCells = len("warning") + 2

// reasons writes errors and warnings, worst first, up to the line end, and the
// titles of errors up to the line last. The only error keeps its first sentence
// up to that line too: steps must not displace the reason for them. It returns the ID of the first that it
// wrote, and how many findings it left out: nothing has to be done about a note.
func (p *page) reasons(c *analyze.Cluster, end, last int) (first string, left int) {
	if len(c.Findings) > 0 {
		p.blank()
	}
	errors := errorTitles(c)
	for _, t := range phrase.Topics(c.Findings) {
		whole := func(q *page) { q.topic(&t, phrase.Whole, false) }
		lead := func(q *page) { q.topic(&t, phrase.Lead, false) }
		title := func(q *page) { q.title(&t, phrase.Names(c, t.Nodes())) }
		switch at := p.rows; {
		case t.Severity == analyze.Info:
			left++
			continue
		case at+p.try(whole) <= end:
			whole(p)
		case at+p.try(lead) <= end || t.Severity == analyze.Error && errors == 1 && at+p.try(lead) <= last:
			lead(p)
		case at+p.try(title) <= end || t.Severity == analyze.Error && at+p.try(title) <= last:
			title(p)
		default:
			left++
			continue
		}
		first = cmp.Or(first, t.ID)
	}
	return first, left
}

// findings writes all findings of a cluster with their evidence, worst first.
func (p *page) findings(c *analyze.Cluster) {
	if len(c.Findings) == 0 {
		return
	}
	p.section("Findings", phrase.Tally(c.Findings))
	for i, t := range phrase.Topics(c.Findings) {
		if i > 0 {
			p.blank()
		}
		p.topic(&t, phrase.Whole, true)
	}
}

// title writes what a finding is called, and where it was made.
func (p *page) title(t *phrase.Topic, where string) {
	text := t.Title
	if where != "" {
		text = where + ": " + text
	}
	p.entry(body, piece{severityStyles[t.Severity], phrase.Severity(t.Severity)}, severityCells, bold, text+" ("+t.ID+")")
	if p.titleRows != nil {
		p.titleRows[t.ID] = p.rows
	}
}

// topic writes a finding with what detail takes of its text, and on demand what
// that rests on.
func (p *page) topic(t *phrase.Topic, detail func(string) string, evidence bool) {
	p.title(t, "")
	at := body + severityCells
	for _, point := range t.Points {
		text := detail(point.Detail)
		if len(point.Nodes) > 0 {
			text = strings.TrimSpace(strings.Join(point.Nodes, ", ") + ": " + text)
		}
		p.para(at, plain, text)
		for i := range point.Evidence {
			if !evidence {
				break
			}
			e := &point.Evidence[i]
			text := phrase.Place(e, point.Nodes)
			if e.Quote != "" {
				text += ": " + e.Quote
			}
			p.entry(at, piece{dim, ">"}, 3, dim, text)
		}
	}
}

var severityStyles = map[analyze.Severity]style{analyze.Error: alarm, analyze.Warning: yellow, analyze.Info: cyan}

// more says where the rest is: the page of a finding, "" for none, and those
// that were left out.
func (p *page) more(id string, left int) {
	text := "Add -v for all details."
	if left > 0 {
		text = "Add -v for " + prose.Count(left, "more finding") + "."
	}
	if id != "" {
		text += " For help, run: lastwrite explain " + id
	}
	p.para(body, dim, text)
}
