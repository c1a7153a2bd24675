package manticore

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// planWithoutLists asks for manticore.json where no host has it whole any more, as after a
// power loss on all. The tables are there, and without the file no start serves them
// (manticoresearch src/searchdconfig.cpp LoadConfigInt).
func (g *group) planWithoutLists() (analyze.Plan, bool) {
	known := slices.ContainsFunc(g.members, func(m *member) bool { return m.Entry != nil || !m.Host.broken() })
	best := names(lists.Where(g.maxima, func(m *member) bool { return len(m.Host.Tables) > 0 }))
	if known || len(best) == 0 {
		return analyze.Plan{}, false
	}
	proof := analyze.Proof{Kept: names(g.members)} // no step changes a node, and Unproven names the fault
	for _, p := range g.allProblems().With(rewritten) {
		proof.Handle(p.Node, p.ID)
	}
	return analyze.Plan{
		ID: "put-back-lists", Kind: analyze.Restore, Base: best[0], Warnings: []string{}, Loses: []analyze.Loss{},
		Title: fmt.Sprintf("The tables exist, but no node has the manticore.json that lists them. "+
			"Restore the file of %s from a backup, then run lastwrite again",
			prose.Join(best)),
		Unproven: "no node has a manticore.json",
		Commands: []analyze.Command{}, Proof: proof,
	}, true
}
