package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// draftRejoin is for nodes whose SST was interrupted, when the other members were not provided.
func draftRejoin(g *state.Group) (plan.Draft, bool) {
	const intactDonor = "another member is intact"
	d := plan.Draft{
		Strategy: "rejoin", ID: "join-others", Kind: analyze.Edit, Problems: g.Problems, Guards: guards(g),
		Nodes: append(arbitratorFates(g), nonMemberFates(g)...),
		Title: plan.Title{After: []string{"start " + prose.Verb(len(g.Nodes), "it", "them")}, Suffix: ": another member sends a full SST"},
		Premises: []analyze.Premise{
			analyze.MembersPresent.Of("").Assumed(intactDonor), analyze.NoOutsideWrites.Of("").Assumed(intactDonor),
			analyze.FilesComplete.Of("").Assumed(intactDonor), analyze.CommitsDurable.Of("").Assumed(intactDonor),
		},
	}
	if len(g.Nodes) > 1 && len(g.Missing) == 0 && g.NewestView() != nil {
		d.Title.Lead = "Continue only if another data node serves. Otherwise run lastwrite collect: the logs may show that no transfer began"
		d.Title.Tell("No member of the last view can be a donor")
	}
	var starts []recovery.Action
	for _, m := range g.Nodes {
		wasJoining := m.SST != "" || m.HalfCopy() != "" || checks.IsEmptiedJoiner(m)
		inCluster := wasJoining || m.View != nil && len(m.View.Members) > 1
		if m.Condition != state.Incomplete || !inCluster {
			return plan.Draft{}, false
		}
		a, h := nodeAction{Model: m}, m.Host()
		n := plan.Node{Name: m.Name(), Fate: a.fate(), Comparison: withoutData(g, m, nil)}
		if m.HadOwnData() {
			n.Comparison = containedBecause(g, m, nil, analyze.InHistory.Of(m.Name()).Assumed("has every write of "+m.Name()))
		}
		h.Alone = true
		if renew := h.NewVolume(); renew.Host != nil { // without the others, which serve
			n.Fate, d.Actions = analyze.FateEmptied, append(d.Actions, renew)
		} else {
			d.Actions = slices.Concat(d.Actions, []recovery.Action{do.Stop{Why: "do this on no other node"}.On(h)}, a.preparation())
			starts = append(starts, do.Start{Why: "another member must be running as the SST donor"}.On(h))
			starts = append(starts, flushJoiners([]nodeAction{a}, false)...)
		}
		d.Nodes = append(d.Nodes, n)
		d.Never = append(d.Never, recovery.Commands([]recovery.Action{forbidBootstrap(m, "the other nodes would receive its incomplete data by SST")})...)
	}
	d.Actions = append(d.Actions, starts...)
	return d, len(g.Nodes) > 0
}
