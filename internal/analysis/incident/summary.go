// Package incident writes the account of an outage for a ticket: when each node went down, why,
// what was decided and what it loses. confirm.go checks a later collection against it.
package incident

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// serverOutages returns the outages without the entry of a restore's backup. Programs that read the JSON expect that, but no paragraph tells it.
func serverOutages(x *analyze.Incident) []analyze.Outage {
	return lists.Where(x.Outages, func(o analyze.Outage) bool { return !o.IsBackup })
}

// Describe sets the incident of a cluster that has its answer. It adds the outages to its timeline.
// lastWrite returns when a node's data last changed, zero if its files may be
// copies with later times. lost are the members that were declared lost.
func Describe(c *analyze.Cluster, lost []string, lastWrite func(*analyze.Node) time.Time) {
	x := &analyze.Incident{Cause: cause(c), Outages: []analyze.Outage{}}
	moments := map[string][]analyze.Moment{}
	for _, m := range c.Timeline {
		moments[m.Node] = append(moments[m.Node], m)
	}
	for _, n := range c.Nodes {
		isUnrelated := n.Observed.IsAuxiliary && n.Member == "no" // such as the database of another application on the host
		if c.IsSourceOnly(n) || isUnrelated {
			continue
		}
		if c.IsLoneRestore() {
			x.Outages = append(x.Outages, analyze.Outage{Node: n.Name, Kind: analyze.OutageUnknown, Text: "is a backup", IsBackup: true})
			continue
		}
		o := outageOf(n, lastWrite(n), moments[n.Name])
		x.Outages = append(x.Outages, o.Outage)
		if o.event != "" && !slices.ContainsFunc(moments[n.Name], o.isToldBy) {
			c.Timeline = append(c.Timeline, o.line())
		}
	}
	analyze.SortMoments(c.Timeline)
	slices.SortStableFunc(x.Outages, func(a, b analyze.Outage) int {
		return cmp.Or(cmp.Compare(rank.Int(a.Time == ""), rank.Int(b.Time == "")), cmp.Compare(a.Time, b.Time), cmp.Compare(a.Node, b.Node))
	})
	x.DownSince = downSince(c.Nodes, x.Outages)
	c.Incident = withDecision(*x, c, lost)
}

// ForPlan returns the incident of a described cluster as it is once that plan has been chosen.
func ForPlan(c *analyze.Cluster, p *analyze.Plan, lost []string) *analyze.Incident {
	chosen := *c
	chosen.Plans, chosen.Verdict.Decided = []analyze.Plan{*p}, true
	chosen.Answer = answer.Answer(&chosen, nil, "", false)
	return withDecision(*c.Incident, &chosen, lost)
}

// withDecision completes an incident with the answer of its cluster.
func withDecision(x analyze.Incident, c *analyze.Cluster, lost []string) *analyze.Incident {
	x.Decision, x.Loss = decision(c)
	if len(lost) > 0 {
		x.Decision = fmt.Sprintf("Declared permanently lost: %s. %s", prose.Join(lists.Map(lost, c.MemberLabel)), x.Decision)
	}
	summarize(c, &x)
	return &x
}

// cause returns the causes of failed starts, and the titles of the other errors.
func cause(c *analyze.Cluster) string {
	var errors []string
	others := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Lead == "" && f.Level() == analyze.Error })
	for _, same := range lists.GroupBy(others, func(f analyze.Finding) string { return f.ID }) {
		title, _, _, _ := catalog.Catalog{}.Lookup(same[0].ID)
		nodes := lists.Distinct(same, func(f analyze.Finding) string { return f.Node })
		nodes = slices.Sorted(slices.Values(lists.Where(nodes, func(name string) bool { return name != "" })))
		errors = append(errors, fmt.Sprintf("%s (%s%s)", title, same[0].ID, prose.If(len(nodes) > 0, " on %s", prose.Join(prose.Shortened(nodes)))))
	}
	leads := prose.Paragraph(lists.Distinct(withoutHolds(c), func(f analyze.Finding) string { return f.Lead })...)
	return prose.Paragraph(leads, prose.If(len(errors) > 0, "Errors found: %s.", strings.Join(prose.Shortened(errors), "; ")))
}

// withoutHolds returns the findings that do not quote the hold of an earlier script. That is a
// part of the recovery, and no cause of the outage.
func withoutHolds(c *analyze.Cluster) []analyze.Finding {
	isHold := map[string]bool{}
	for _, n := range c.Nodes {
		for _, h := range n.Observed.Holds() {
			isHold[h.File] = !h.Mask
		}
	}
	return lists.Where(c.Findings, func(f analyze.Finding) bool { return len(f.Evidence) == 0 || !isHold[f.Evidence[0].File] })
}

// decision returns the answer without its causes, and its loss statement.
func decision(c *analyze.Cluster) (text, loss string) {
	headline := prose.Ended(c.Answer.Parts.Decision)
	withSettled := func(statement string) string {
		return prose.Paragraph(append([]string{prose.Ended(prose.Sentence(statement))}, c.Answer.Loses.Settled...)...)
	}
	if !c.Answer.Kind.HasPlan() {
		return "No plan is chosen yet. " + headline, withSettled(answer.AcceptedLosses(answer.UnfinishedRuns(c)))
	}
	text, loss = "Plan: "+headline, withSettled(c.Answer.Loses.Text)
	if len(c.Plans) == 0 || len(c.Plans[0].Commands) == 0 {
		return text, loss
	}
	p := &c.Plans[0]
	if r := p.Restore; r != nil {
		text = "Decision: restore " + cmp.Or(r.From, p.Base) + prose.If(r.Point != "", ", to %s", r.Point) + " (plan " + p.ID + ")."
		return text + prose.If(r.LeftOut != "", " Left out: %s.", r.LeftOut), loss
	}
	if base := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base }); base != nil {
		text = keptData(p.Base, prose.If(base.Position.Bound == analyze.Exact, " at %s", c.Units.Place(continuesAt(p, base)))+" (plan "+p.ID+")")
	}
	return text, loss
}

// continuesAt returns the position of the base without the end of its history that the plan gives up.
func continuesAt(p *analyze.Plan, base *analyze.Node) uint64 {
	own := lists.Where(p.Loses, func(l analyze.Loss) bool { return l.Node == base.Name && l.From > 0 })
	index := base.Position.Index
	for _, l := range slices.SortedFunc(slices.Values(own), func(a, b analyze.Loss) int { return cmp.Compare(b.To, a.To) }) {
		if l.To >= index {
			index = min(index, l.From-1)
		}
	}
	return index
}

// keptData words a plan as a decision. Its title is an order to the operator.
func keptData(base, details string) string {
	return "Decision: continue from the data of " + base + details + "."
}

// summarize joins the parts of an incident. Nodes that went down alike share a clause.
func summarize(c *analyze.Cluster, x *analyze.Incident) {
	clauses := lists.Map(lists.GroupBy(serverOutages(x), func(o analyze.Outage) string { return o.Text }), func(same []analyze.Outage) string {
		return prose.Join(prose.Shortened(lists.Map(same, func(o analyze.Outage) string { return o.Node }))) + " " + same[0].Text
	})
	text := prose.Paragraph(clusterLabel(c, x)+":", prose.Ended(strings.Join(prose.Shortened(clauses), "; ")), x.Cause)
	if x.Recovery == nil {
		x.BeforeLoss = prose.Paragraph(text, describeRuns(analyze.CurrentRecoveries(c.Nodes)), x.Decision)
	} else {
		x.BeforeLoss = prose.Paragraph(text, x.Decision, describeRuns(runsAfter(c, x.Outages)), x.Recovery.Text)
	}
	x.Summary = prose.Paragraph(x.BeforeLoss, x.Loss)
}

// clusterLabel names a cluster. Raft clusters have no name, so their nodes identify them.
func clusterLabel(c *analyze.Cluster, x *analyze.Incident) string {
	if c.Name != "" {
		return `Cluster "` + c.Name + `"`
	}
	if c.IsLoneRestore() && !c.Plans[0].Restore.IsCluster {
		return "Standalone " + prose.Either(c.Product == "mariadb", "MariaDB", "MySQL") + " server"
	}
	nodes := slices.Sorted(slices.Values(lists.Map(serverOutages(x), func(o analyze.Outage) string { return o.Node })))
	if c.IsSingleServer() || c.ShowsNoCluster {
		return c.ProductName() + " server " + prose.Join(nodes)
	}
	return c.ProductName() + " cluster" + prose.If(len(nodes) > 0, " of %s", prose.Join(prose.Shortened(nodes)))
}
