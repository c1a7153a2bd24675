package cowsql

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// draftContinue continues from a member with the least disruption.
func draftContinue(g *group, base *member) (plan.Draft, bool) {
	if d, ok := draftServingSide(g, base); ok {
		return d, true
	}
	return draftNewMembership(g, base)
}

// servingSide returns the members on the side of base, nil unless they all serve and have a quorum without the others.
// A log that has received entries of the other side needs a repair.
func (g *group) servingSide(base *member) []*member {
	isSpliced := slices.ContainsFunc(g.forks, func(f fork) bool { return f.IsSpliced })
	_, config := base.configuration()
	if g.forkReason() == "" || isSpliced || config == nil || base.Best == nil {
		return nil
	}
	side := lists.Where(g.members, func(m *member) bool { return m == base || m.takesPart() && !g.divided(base, m) })
	voters := lists.Where(side, func(m *member) bool { return isVoterIn(config, m.ID) })
	if len(voters) <= config.Voters()/2 || len(lists.Where(side, (*member).serves)) < len(side) {
		return nil
	}
	return side
}

// draftServingSide keeps a side of a fork that serves, and only shuts the other members out.
func draftServingSide(g *group, base *member) (plan.Draft, bool) {
	side := g.servingSide(base)
	if len(side) == 0 || len(g.options.Addresses) > 0 {
		return plan.Draft{}, false
	}
	p := newDraft(g, "continue-from-"+base.name(), base)
	p.Strategy = "serving-side"
	p.Kind = analyze.Begin
	for _, m := range g.members {
		if slices.Contains(side, m) {
			p.Nodes = append(p.Nodes, plan.Node{Name: m.name(), Fate: analyze.FateKept, Comparison: g.ancestor(m, base)})
			continue
		}
		g.discard(p, m, base.Best)
		if m.Copy == "" {
			p.Actions = append(p.Actions, do.Disable{Why: "move its clients to the other side first"}.On(m.host()))
		}
	}
	up := prose.Join(names(side))
	stopped := lists.Map(p.Actions, func(a recovery.Action) string { return a.Host.Node })
	p.Title = plan.Title{After: []string{"stop " + prose.Join(stopped) + " permanently"}}
	p.Title.Tell("The cluster is up on " + up)
	p.Never = []analyze.Command{plan.NeverStop(nodesOf(side), quorumRecovery)}
	command := removal(base.Layout.Product, "NAME")
	p.Warnings = append(p.Warnings, fmt.Sprintf("%s can rejoin only with an empty directory. Remove such a member from the cluster first%s.",
		prose.Join(stopped), prose.If(command != "", " (%s), which deletes its records from the database", command)))
	return p.complete()
}
