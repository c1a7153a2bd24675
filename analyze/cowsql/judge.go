package cowsql

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// Judge groups nodes into clusters and judges each.
func (System) Judge(ctx context.Context, nodes []*analyze.Node, o analyze.Options) ([]analyze.Cluster, error) {
	for _, n := range nodes {
		m := n.Model.(*model)
		m.shareHost()
		m.forgetAcceptedQuarantines(n)
		if err := m.fillGapsFromSiblings(); err != nil {
			return nil, err
		}
		for _, directory := range m.withSiblings() {
			if err := directory.crossCheck(ctx); err != nil {
				return nil, err
			}
			if err := directory.checkIntegrity(ctx, o.Deep); err != nil {
				return nil, err
			}
		}
		adoptRenamedLog(n)
	}
	nodes, backups := splitBackups(nodes)
	var out []analyze.Cluster
	for _, members := range clusters(nodes) {
		if err := analyze.Comparable(lists.Map(members, func(m *member) *analyze.Node { return m.Node })); err != nil {
			return nil, err
		}
		switch first := members[0]; {
		case len(members) > 1 || !first.isSingleServer():
			out = append(out, judgeCluster(members, o))
		case first.isBackup():
			out = append(out, judgeServer(first.model, nil, o))
		default:
			out = append(out, judgeServer(first.model, backups, o))
		}
	}
	slices.SortStableFunc(out, func(a, b analyze.Cluster) int {
		return cmp.Or(-cmp.Compare(len(a.Nodes), len(b.Nodes)), cmp.Compare(a.Nodes[0].Name, b.Nodes[0].Name))
	})
	checkForeignClusters(out)
	planJoinsAgain(out)
	joinStarts(out)
	return out, nil
}

func judgeCluster(members []*member, o analyze.Options) analyze.Cluster {
	g := judge(members, o)
	drafts := g.drafts()
	for _, m := range members {
		if len(drafts) > 0 && nameUnfinishedRecovery(&drafts[0], m.model, m.withSiblings()) {
			break
		}
	}
	for i := range drafts {
		doubtOriginals(&drafts[i], members)
	}
	c := g.cluster(drafts)
	c.ObjectLosses = g.objectLosses(c.Plans)
	admitUnlistedObjects(c.Plans, g.newest())
	c.Usage = g.usage()
	for _, m := range members {
		c.Findings = append(c.Findings, lists.Map(m.Siblings, func(s *model) analyze.Finding { return unusedSibling(s, "") })...)
	}
	analyze.SortFindings(c.Findings)
	return c
}

// judge takes the members of a cluster through its stages.
func judge(members []*member, o analyze.Options) *group {
	shareOverload(members)
	g := &group{parting: compared(members, o).registered().parted()}
	for _, m := range members {
		m.Problems = g.examine(m)
		m.Node.Start = m.Problems.Forecast(m.Node.Start)
		m.escalateCausesOfFailingStart()
		m.Node.Judged = g
	}
	g.verdict, g.torn = g.decide(g.candidates())
	g.markStuckMembers()
	if g.runsWithoutStoredWrites() {
		members[0].RunsShort = true
		members[0].escalateFaults()
	} else {
		g.decideForServing(g.servingMembers())
	}
	for _, m := range slices.Concat(g.serving, g.stuckFollowers()) {
		m.Problems = problemsWhileServing(&g.parting, m)
	}
	g.runClusterChecks()
	for _, m := range members {
		m.Node.HasFixedLog = g.hasFixedLog(m)
		m.Node.LacksStoredWrites = m.RunsShort
	}
	return g
}

// cluster makes the cluster of the report.
func (g *group) cluster(drafts []plan.Draft) analyze.Cluster {
	c := analyze.Cluster{System: "cowsql", Verdict: g.verdict, Findings: g.reported.Findings()}
	withoutSettings := g.withoutSettings()
	for _, m := range g.members {
		m.Node.Gaps = m.isMissingLogFiles(!g.startsWithoutMetadata(m)) || m.Layout.LocalDB == nil && slices.Contains(withoutSettings, m)
		m.Node.Ending = g.ending(m)
		m.Node.Caveats = append(m.Node.Caveats, g.restoreCaveats(m)...)
		if reason := m.uncheckedReason(); reason != "" {
			m.Node.IsDatabaseUnchecked = true
			m.Node.Caveats = append(m.Node.Caveats, reason)
		}
		c.Nodes = append(c.Nodes, m.Node)
		m.draw()
	}
	g.drawForks()
	products := lists.Distinct(c.Nodes, func(n *analyze.Node) string { return n.Product })
	slices.Sort(products)
	c.Product = strings.Join(products, ", ")
	c.Histories = g.histories()
	c.MayServe = g.unseenMajority()
	c.Plans = g.subject().Build(drafts...)
	g.addPeers(&c)
	c.Timeline = g.timeline()
	analyze.SortFindings(c.Findings)
	return c
}
