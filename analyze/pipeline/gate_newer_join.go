package pipeline

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Stopped nodes can join a quorum that serves without any ranking, as long as none of their files is destroyed.

// joinsBesideQuorum returns the plans that do only that, none if there is no such quorum.
func joinsBesideQuorum(c *analyze.Cluster, unread string) []analyze.Plan {
	running := lists.Where(c.Nodes, isRunning)
	if 2*len(running) <= len(c.Nodes)+len(c.Verdict.Missing) || len(running) == len(c.Nodes) {
		return nil
	}
	if !c.Units.Seqnos {
		members := lists.Where(c.Nodes, func(n *analyze.Node) bool { return !n.IsOutsider })
		return plan.Subject{Members: lists.Map(members, nameOf)}.Build(draftPlainStart(c, running, unread))
	}

	if len(c.Plans) == 0 || !c.Verdict.Decided || !onlyJoins(c, &c.Plans[0]) {
		return nil
	}
	return lists.Where(c.Plans, func(p analyze.Plan) bool { return p.Base == c.Plans[0].Base })
}

func nameOf(n *analyze.Node) string { return n.Name }

func isRunning(n *analyze.Node) bool { return n.Running || n.Observed.IsUp() }

// onlyJoins reports whether a plan leaves the running nodes alone, and sets aside what a state transfer to the others would overwrite.
func onlyJoins(c *analyze.Cluster, p *analyze.Plan) bool {
	isHarmed := func(n *analyze.Node) bool {
		if !isRunning(n) {
			return n.Name == p.Base || !p.FateOf(n.Name).IsReplaced()
		}
		return slices.ContainsFunc(p.Commands, func(x analyze.Command) bool {
			isEarlyQuery := x.Spec.Kind == step.Query && !x.Later
			return x.On(n.Name) && (x.Changes || x.Server() == analyze.Stops || isEarlyQuery)
		})
	}
	return !slices.ContainsFunc(c.Nodes, isHarmed)
}

// draftPlainStart is for Raft. Its servers compare their logs themselves, and a member that joins a leader gives up no committed entry.
func draftPlainStart(c *analyze.Cluster, running []*analyze.Node, unread string) plan.Draft {
	d := plan.Draft{Strategy: "start-unread", ID: "start", Kind: analyze.Begin, Base: running[0].Name, Doubts: []string{unread}, Manual: true}
	var stopped []string
	for _, n := range c.Nodes {
		d.Nodes = append(d.Nodes, plan.Node{Name: n.Name, Fate: analyze.FateKept})
		if !isRunning(n) && !n.IsOutsider {
			stopped = append(stopped, n.Name)
			host := recovery.NewHost(n.Name, n.Product, n.Path, n.Host, n.Identity.Address)
			d.Actions = append(d.Actions, do.Start{}.On(host))
		}
	}

	d.Title.After = []string{"start " + prose.Join(stopped)}
	d.Never = []analyze.Command{plan.NeverStop(running, "run a recovery on any member")}
	d.Never = append(d.Never, recovery.Never("change the files of a node whose start fails. Upgrade lastwrite, and analyze again"))
	return d
}

// keepOnly withdraws all other plans, and the ranks if they needed the newer files.
func keepOnly(c *analyze.Cluster, joins []analyze.Plan, remainder analyze.Remainder) {
	c.Plans, c.Sources, c.ObjectLosses = joins, nil, nil
	if remainder >= analyze.RankRemains && c.Verdict.Decided {
		return
	}

	running := lists.Map(lists.Where(c.Nodes, isRunning), nameOf)
	reason := fmt.Sprintf("%s %s running; the nodes were not compared", prose.Join(running), prose.Verb(len(running), "is", "are"))
	c.Verdict = analyze.Verdict{Decided: true, Recommended: joins[0].Base, Reason: reason, Missing: c.Verdict.Missing}
	withdrawRanks(c)
}
