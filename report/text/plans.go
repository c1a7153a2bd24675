package text

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
)

// plans writes what can be done, what it costs, and the commands.
func (p *page) plans(c *analyze.Cluster) {
	if len(c.Plans) == 0 {
		return
	}
	p.section("Plans", "each with its data loss and its steps")
	for i := range c.Plans {
		if i > 0 {
			p.blank()
		}
		p.plan(&c.Plans[i])
	}
}

func (p *page) plan(plan *analyze.Plan) {
	p.entry(inner, piece{bold, "*"}, 3, bold, fmt.Sprintf("%s (%s)", plan.Title, plan.ID))
	at := inner + 3
	for _, w := range plan.Warnings {
		p.entry(at, piece{bold, "warning"}, severityCells, plain, w)
	}
	label := piece{plain, "loses"}
	if len(plan.Loses) == 0 {
		p.entry(at, label, severityCells, plain, "nothing")
	}
	for i := range plan.Loses {
		l := &plan.Loses[i]
		p.entry(at, label, severityCells, plain, on(l.Node)+phrase.Loss(l))
		label.text = ""
	}
	for _, run := range phrase.Extracts(plan) {
		p.entry(at, piece{plain, "save"}, severityCells, plain, run)
	}
	label.text = "writes"
	for _, work := range phrase.Steps(plan.Steps) {
		p.entry(at, label, severityCells, plain, on(work.Node)+work.Text)
		label.text = ""
	}
	if plan.See != "" {
		p.entry(at, piece{plain, "steps"}, severityCells, plain, plan.See)
	}
}

func on(node string) string {
	if node == "" {
		return ""
	}
	return node + ": "
}
