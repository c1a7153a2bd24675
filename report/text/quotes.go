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
func (p *page) fromText(c *analyze.Cluster, title string) {
	p.blank()
	p.para(0, dim, title)
	p.blank()
	p.answer(c)

	// The first quote explains most, so only the meanings of the others are shortened.
	quotes := phrase.Quotes(c, p.verbose)
	whole := len(quotes)
	if !p.verbose {
		whole = min(whole, 1)
	}
	p.blank()
	p.quotes(quotes[:whole], phrase.Whole)
	p.quotes(quotes[whole:], phrase.Lead)
	p.unquotedFindings(c)

	p.blank()
	p.way(c, phrase.AnswerNotices(c))
	if p.verbose {
		p.timeline(c, len(c.Timeline))
		p.findings(c)
		return
	}

	omitted := len(c.Quotes) - len(quotes)
	p.blank()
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
