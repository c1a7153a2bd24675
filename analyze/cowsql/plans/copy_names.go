package plans

import (
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// askForProperNames withholds all steps while copies are named after other members: each step names its host.
func askForProperNames(g *state.Group) (plan.Draft, bool) {
	var facts []string
	for _, m := range g.Members {
		if own, ok := checks.MisnamedAs(&g.Parting.Register, m); ok {
			facts = append(facts, "the copy "+prose.Name(m.Name())+" has the files of "+checks.ProperName(&g.Parting.Register, own))
		}
	}
	const title = "Give each copy the name of its member, with NAME=PATH, and analyze again"
	d := plan.Ask("name-the-copies", title, "the copies do not match their names").Because(prose.Sentence(prose.Join(facts)))
	d.Sought = true
	return d, len(facts) > 0
}
