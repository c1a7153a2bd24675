package text

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// sideTables is how many tables of a side the first screen names.
const sideTables = 3

// sides writes the sides of a split brain, each with at most that many tables.
func (p *page) sides(c *analyze.Cluster, tables int) {
	for i := range c.Sides {
		name := phrase.SideName(i)
		p.entry(body, piece{bold, name}, len(name)+2, plain, phrase.Side(&c.Sides[i]))
		if text := phrase.SideTables(&c.Sides[i], tables); text != "" {
			p.para(body+len(name)+2, plain, "by table: "+text)
		}
		if text := strings.TrimPrefix(phrase.Replayable(c.Sides, i), "; "); text != "" {
			p.para(body+len(name)+2, plain, text)
		}
	}
}

// showsSides reports whether the first screen has sides in the place of nodes: until one is chosen.
func showsSides(c *analyze.Cluster) bool { return c.Answer.Kind == analyze.Choose && len(c.Sides) > 0 }

// isShownAsSide reports whether the line of a side says all about a node.
func isShownAsSide(c *analyze.Cluster, n *analyze.Node) bool {
	state := phrase.StateOf(c, n)
	return showsSides(c) && state.Next == "" && slices.ContainsFunc(c.Sides, func(s analyze.ForkSide) bool {
		return s.Last == n.Position.Index && slices.Contains(s.Nodes, n.Name)
	})
}

// save writes the commands that save what the answer discards, and those that show it.
func (p *page) save(a *analyze.Answer) {
	for _, command := range a.Inspect {
		p.blank()
		p.para(0, bold, phrase.Invitation(command))
		p.shell(command.Run)
	}
	if len(a.Save) == 0 {
		return
	}
	p.blank()
	p.para(0, bold, phrase.SaveBeforeSteps)
	for _, run := range a.Save {
		p.shell(run)
	}
}
