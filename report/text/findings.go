package text

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/report/phrase"
)

const severityCells = len("warning") + 2

// errorTopics returns the errors, starting with those about the data that the plan keeps or loses.
func errorTopics(c *analyze.Cluster) []phrase.Topic {
	// A NEVER line that cites a finding has stated its risk, and a headline says more about a failed start than its title.
	unstated := lists.Where(c.Findings, func(f analyze.Finding) bool {
		isInHeadline := f.ID == "LWX007" && f.Lead != ""
		return !isInHeadline && !slices.ContainsFunc(c.Answer.Never, func(never analyze.Command) bool { return never.Finding == f.ID })
	})
	errors := func(decisive bool) []analyze.Finding {
		return lists.Where(unstated, func(f analyze.Finding) bool { return f.Severity == analyze.Error && f.Decisive == decisive })
	}
	return phrase.Topics(append(errors(true), errors(false)...))
}

// titles writes one line for each topic.
func (p *page) titles(c *analyze.Cluster, topics []phrase.Topic) {
	for _, t := range topics {
		p.title(&t, phrase.Names(c, t.Nodes()))
	}
}

// reasons writes the details of the errors, whose titles are part of the answer, and then the warnings.
// Beyond the row end, an error keeps its first sentence and a warning its title. It returns the ID
// of the worst finding, and the number of notes, which it omits: they need no action.
func (p *page) reasons(c *analyze.Cluster, end int) (first string, notes int) {
	if len(c.Findings) > 0 {
		p.blank()
	}
	for _, t := range phrase.Topics(c.Findings) {
		if t.Severity == analyze.Info {
			notes++
			continue
		}
		write := func(q *page, detail func(string) string) { q.topic(&t, detail, false) }
		if t.Severity == analyze.Error {
			write = func(q *page, detail func(string) string) { q.errorDetails(&t, detail) }
		}
		switch {
		case p.rows+p.try(func(q *page) { write(q, phrase.Whole) }) <= end:
			write(p, phrase.Whole)
		case t.Severity == analyze.Error || p.rows+p.try(func(q *page) { write(q, phrase.Lead) }) <= end:
			write(p, phrase.Lead)
		default:
			p.title(&t, phrase.Names(c, t.Nodes()))
		}
		first = cmp.Or(first, t.ID)
	}
	return first, notes
}

// maxErrorDetails is how many occurrences of one error a brief report describes.
const maxErrorDetails = 3

// errorDetails writes the occurrences of an error, labelled with its ID.
func (p *page) errorDetails(t *phrase.Topic, detail func(string) string) {
	for _, point := range t.Points[:min(len(t.Points), maxErrorDetails)] {
		p.entry(body, piece{alarm, t.ID}, severityCells, plain, pointText(&point, detail))
	}
	if rest := len(t.Points) - maxErrorDetails; rest > 0 {
		p.para(body+severityCells, dim, "and "+prose.Count(rest, "more occurrence"))
	}
}

func pointText(point *phrase.Point, detail func(string) string) string {
	return strings.TrimSpace(prose.If(len(point.Nodes) > 0, "%s: ", strings.Join(point.Nodes, ", ")) + detail(point.Detail))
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
}

// topic writes a finding with what detail takes of its text, and on demand what
// that rests on.
func (p *page) topic(t *phrase.Topic, detail func(string) string, evidence bool) {
	p.title(t, "")
	at := body + severityCells
	for _, point := range t.Points {
		p.para(at, plain, pointText(&point, detail))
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
	text := p.lastLine(prose.Either(left > 0, prose.Count(left, "more finding"), "all details"), false)
	if id != "" {
		text += " For help, run: lastwrite explain " + id
	}
	p.para(body, dim, text)
}
