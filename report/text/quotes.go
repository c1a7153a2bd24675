package text

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// fromText writes the answer to logs and status output: the lines that matter, their meaning, and what to do next.
// It has no table of nodes, because the parts of a text may be any servers.
func (p *page) fromText(c *analyze.Cluster, title string, isSummary bool) {
	quotes := phrase.Quotes(c, p.verbose)
	write := func(q *page, meaning func(string) string) {
		q.para(0, dim, title)
		q.gap()
		q.answer(c, false)
		q.gap()
		q.quotes(quotes, meaning)
		q.unquotedFindings(c)
		q.gap()
		q.way(c, phrase.AnswerNotices(c))
	}
	fits := func(meaning func(string) string) bool {
		return p.try(func(q *page) { write(q, meaning) }) <= screen-more
	}

	p.blank()
	if p.verbose || fits(phrase.Whole) {
		write(p, phrase.Whole)
	} else {
		p.isDense = !fits(phrase.Lead)
		if isSummary && p.try(func(q *page) { q.isDense = true; write(q, phrase.Lead) }) > screen-more {
			p.shortestFromText(c, title)
			p.isDense = false
			return
		}
		write(p, phrase.Lead)
		p.isDense = false
	}

	if p.verbose {
		p.timeline(c, len(c.Timeline))
		p.findings(c)
		return
	}

	omitted := len(c.Quotes) - len(quotes)
	p.gap()
	p.para(0, dim, p.lastLine(prose.If(omitted > 0, "%s and ", prose.Count(omitted, "more quote"))+"all details", false))
}

// quotes writes lines of the input, each above what meaning takes of its explanation.
func (p *page) quotes(list []analyze.QuotedLine, meaning func(string) string) {
	for _, q := range list {
		p.entry(body, piece{cyan, ">"}, 3, cyan, strings.TrimSpace(phrase.Origin(q)+` "`+q.Text+`"`))
		if text := meaning(q.Meaning); text != "" {
			p.para(body+3, plain, text)
		}
	}
}

// withoutQuotedFindings returns a copy of a cluster without the findings that its quotes repeat.
func withoutQuotedFindings(c *analyze.Cluster) *analyze.Cluster {
	if len(c.Quotes) == 0 {
		return c
	}
	brief := *c
	brief.Findings = lists.Where(c.Findings, func(f analyze.Finding) bool { return !f.IsOfLog })
	return &brief
}

// unquotedFindings writes the titles of the errors and warnings that no quoted error stands for.
func (p *page) unquotedFindings(c *analyze.Cluster) {
	isUnquoted := func(f analyze.Finding) bool { return f.Severity != analyze.Info && !f.IsOfLog && len(f.Evidence) > 0 }
	for _, t := range phrase.Topics(lists.Where(c.Findings, isUnquoted)) {
		p.title(&t, "")
	}
}

// shortestFromText keeps the answer in view: it has no blank lines, and leaves the meanings of the quotes to -v.
func (p *page) shortestFromText(c *analyze.Cluster, title string) {
	p.para(0, dim, title)
	p.answer(c, false)
	p.quotes(phrase.Quotes(c, false), func(string) string { return "" })
	p.unquotedFindings(c)
	p.way(c, phrase.AnswerNotices(c))
	p.para(0, dim, p.lastLine("what the quotes mean, and all details", false))
}
