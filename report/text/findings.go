package text

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const severityCells = len("warning") + 2

// maxErrorDetails is how many occurrences of one error a brief report describes.
const maxErrorDetails = 3

// reasons writes the first sentence of each error and warning.
// It returns the ID of the worst finding, and the number of notes, which it omits: they need no action.
func (p *page) reasons(c *analyze.Cluster) (first string, notes int) {
	p.blank()

	isQuoted := func(f analyze.Finding) bool { return f.IsOfLog && len(c.Quotes) > 0 }
	for _, t := range phrase.Topics(slices.DeleteFunc(slices.Clone(c.Findings), isQuoted)) {
		switch t.Severity {
		case analyze.Info:
			notes++
			continue
		case analyze.Error:
			p.errorDetails(&t)
		default:
			p.topic(&t, phrase.Lead, false)
		}
		first = cmp.Or(first, t.ID)
	}
	return first, notes
}

// errorDetails writes the occurrences of an error, labelled with its ID.
func (p *page) errorDetails(t *phrase.Topic) {
	for _, point := range t.Points[:min(len(t.Points), maxErrorDetails)] {
		p.entry(body, piece{bold, t.ID}, severityCells, plain, pointText(&point, phrase.Lead))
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

// topic writes a finding with what detail takes of its text, and on demand what
// that rests on.
func (p *page) topic(t *phrase.Topic, detail func(string) string, evidence bool) {
	p.entry(body, piece{bold, phrase.Severity(t.Severity)}, severityCells, bold, t.Title+" ("+t.ID+")")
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

// more says where the rest is: the page of a finding, "" for none, and those
// that were left out.
func (p *page) more(id string, left int) {
	text := p.lastLine(prose.Either(left > 0, prose.Count(left, "more finding"), "all details"), false)
	if id != "" {
		text += " For help, run: lastwrite explain " + id
	}
	p.para(body, dim, text)
}
