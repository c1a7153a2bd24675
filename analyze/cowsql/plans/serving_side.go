package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// draftContinue continues from a member with the least disruption.
func draftContinue(g *state.Group, base *state.Member) (plan.Draft, bool) {
	if d, ok := draftServingSide(g, base); ok {
		return d, true
	}
	return draftNewMembership(g, base)
}

// servingSide returns the members on the side of base, nil unless they all serve and have a quorum without the others.
// A log that has received entries of the other side needs a repair.
func servingSide(g *state.Group, base *state.Member) []*state.Member {
	isSpliced := slices.ContainsFunc(g.Forks, func(f state.Fork) bool { return f.IsSpliced })
	_, config := base.Configuration()
	if g.ForkReason() == "" || isSpliced || config == nil || base.Best == nil {
		return nil
	}
	side := lists.Where(g.Members, func(m *state.Member) bool { return m == base || m.TakesPart() && !g.Divided(base, m) })
	voters := lists.Where(side, func(m *state.Member) bool { return state.IsVoterIn(config, m.ID) })
	if len(voters) <= config.Voters()/2 || len(lists.Where(side, (*state.Member).Serves)) < len(side) {
		return nil
	}
	return side
}

// draftServingSide keeps a side of a fork that serves, and only shuts the other members out.
func draftServingSide(g *state.Group, base *state.Member) (plan.Draft, bool) {
	side := servingSide(g, base)
	if len(side) == 0 || len(g.Options.Addresses) > 0 {
		return plan.Draft{}, false
	}
	p := newDraft(g, "continue-from-"+base.Name(), base)
	p.Strategy = "serving-side"
	p.Kind = analyze.Begin
	for _, m := range g.Members {
		if slices.Contains(side, m) {
			p.Nodes = append(p.Nodes, plan.Node{Name: m.Name(), Fate: analyze.FateKept, Comparison: ancestor(g, m, base)})
			continue
		}
		discard(g, p, m, base.Best)
		if m.Copy == "" {
			p.Actions = append(p.Actions, do.Disable{Why: "move its clients to the other side first"}.On(m.Host()))
		}
	}
	up := prose.Join(state.Names(side))
	stopped := lists.Map(p.Actions, func(a recovery.Action) string { return a.Host.Node })
	p.Title = plan.Title{After: []string{"stop " + prose.Join(stopped) + " permanently"}}
	p.Title.Tell("The cluster is up on " + up)
	p.Never = []analyze.Command{plan.NeverStop(state.NodesOf(side), quorumRecovery)}
	command := removal(base.Layout.Product, "NAME")
	p.Warnings = append(p.Warnings, fmt.Sprintf("%s can rejoin only with an empty directory. Remove such a member from the cluster first%s.",
		prose.Join(stopped), prose.If(command != "", " (%s), which deletes its records from the database", command)))
	return p.complete()
}
