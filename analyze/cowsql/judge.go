package cowsql

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/plans"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Judge groups nodes into clusters and judges each.
func (System) Judge(ctx context.Context, nodes []*analyze.Node, o analyze.Options) ([]analyze.Cluster, error) {
	for _, n := range nodes {
		m := n.Model.(*state.Model)
		m.ShareHost()
		m.ForgetAcceptedQuarantines(n)
		if err := m.FillGapsFromSiblings(); err != nil {
			return nil, err
		}
		for _, directory := range m.WithSiblings() {
			if err := directory.CrossCheck(ctx); err != nil {
				return nil, err
			}
			if err := directory.CheckIntegrity(ctx, o); err != nil {
				return nil, err
			}
		}
		adoptRenamedLog(n)
	}
	nodes, server, backups := splitBackups(nodes)
	var out []analyze.Cluster
	for _, members := range state.Clusters(nodes) {
		if err := analyze.Comparable(lists.Map(members, func(m *state.Member) *analyze.Node { return m.Node })); err != nil {
			return nil, err
		}
		switch first := members[0]; {
		case len(members) > 1 || !isSingleServer(first.Model):
			out = append(out, judgeCluster(members, o))
		case first.Model == server:
			out = append(out, judgeServer(server, backups, o))
		default:
			out = append(out, judgeServer(first.Model, nil, o))
		}
	}
	slices.SortStableFunc(out, func(a, b analyze.Cluster) int {
		return cmp.Or(-cmp.Compare(len(a.Nodes), len(b.Nodes)), cmp.Compare(a.Nodes[0].Name, b.Nodes[0].Name))
	})
	checks.CheckForeignClusters(out)
	plans.PlanJoinsAgain(out)
	plans.JoinStarts(out)
	return out, nil
}

func judgeCluster(members []*state.Member, o analyze.Options) analyze.Cluster {
	g := judge(members, o)
	drafts := plans.Drafts(g)
	for _, m := range members {
		if len(drafts) > 0 && plans.NameUnfinishedRecovery(&drafts[0], m.Model, m.WithSiblings()) {
			break
		}
	}
	for i := range drafts {
		plans.DoubtOriginals(&drafts[i], members)
	}
	c := cluster(g, drafts)
	c.ObjectLosses = plans.ObjectLosses(g, c.Plans)
	plans.AdmitUnlistedObjects(c.Plans, g.Newest())
	c.Usage = g.Usage()
	for _, m := range members {
		c.Findings = append(c.Findings, lists.Map(m.Siblings, func(s *state.Model) analyze.Finding { return checks.UnusedSibling(s, "") })...)
	}
	analyze.SortFindings(c.Findings)
	return c
}

// judge takes the members of a cluster through its stages.
func judge(members []*state.Member, o analyze.Options) *state.Group {
	state.ShareOverload(members)
	g := &state.Group{Parting: state.Compared(members, o).Registered().Parted()}
	for _, m := range members {
		m.Problems = checks.Examine(&g.Parting, m)
		m.Node.Start = m.Problems.Forecast(m.Node.Start)
		checks.EscalateCausesOfFailingStart(m)
		m.Node.Judged = g
	}
	g.Verdict, g.Torn = g.Decide(g.Candidates())
	g.MarkStuckMembers()
	if g.RunsWithoutStoredWrites() {
		members[0].RunsShort = true
		checks.EscalateFaults(members[0])
	} else {
		g.DecideForServing(g.ServingMembers())
	}
	for _, m := range slices.Concat(g.Serving, g.StuckFollowers()) {
		m.Problems = checks.ProblemsWhileServing(&g.Parting, m)
	}
	checks.RunClusterChecks(g)
	for _, m := range members {
		m.Node.HasFixedLog = plans.HasFixedLog(g, m)
		m.Node.LacksStoredWrites = m.RunsShort
	}
	return g
}

// cluster makes the cluster of the report.
func cluster(g *state.Group, drafts []plan.Draft) analyze.Cluster {
	c := analyze.Cluster{System: "cowsql", Verdict: g.Verdict, Findings: g.Reported.Findings()}
	withoutSettings := checks.WithoutSettings(g)
	for _, m := range g.Members {
		m.Node.Gaps = checks.IsMissingLogFiles(m, !g.StartsWithoutMetadata(m)) || m.Layout.LocalDB == nil && slices.Contains(withoutSettings, m)
		m.Node.Ending = ending(g, m)
		m.Node.Caveats = append(m.Node.Caveats, g.RestoreCaveats(m)...)
		if reason := m.UncheckedReason(); reason != "" {
			m.Node.IsDatabaseUnchecked = true
			m.Node.Caveats = append(m.Node.Caveats, reason)
		}
		c.Nodes = append(c.Nodes, m.Node)
		m.Draw()
	}
	g.DrawForks()
	products := lists.Distinct(c.Nodes, func(n *analyze.Node) string { return n.Product })
	slices.Sort(products)
	c.Product = strings.Join(products, ", ")
	c.Histories = g.Histories()
	c.WritingSides = g.WritingSides()
	c.MayServe = checks.UnseenMajority(g)
	c.Plans = plans.Subject(g).Build(drafts...)
	g.AddPeers(&c)
	c.Timeline = g.Timeline()
	analyze.SortFindings(c.Findings)
	return c
}
