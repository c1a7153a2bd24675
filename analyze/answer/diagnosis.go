package answer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// lead returns the sentences that precede the headline: the causes of failed starts.
func lead(c *analyze.Cluster) []analyze.CausePart {
	leading := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Lead != "" })
	if awaitsScript(c) {
		leading = lists.Where(leading, func(f analyze.Finding) bool { return !isAboutHold(c, f) })
	}

	return lists.Map(lists.Distinct(leading, func(f analyze.Finding) string { return f.Lead }), func(text string) analyze.CausePart {
		same := lists.Where(leading, func(f analyze.Finding) bool { return f.Lead == text })
		return analyze.CausePart{Text: text, Findings: lists.Distinct(same, func(f analyze.Finding) string { return f.ID })}
	})
}

func isStart(c analyze.Command) bool { return c.Work != nil && c.Server() >= analyze.Starts }

// sitesOf returns the site of each node that has one of the commands.
func sitesOf(commands []analyze.Command) (sites []analyze.Site) {
	seen := map[string]bool{}
	for _, c := range commands {
		if c.Work == nil {
			continue
		}
		for _, s := range c.Work.Sites {
			if !seen[s.Node] {
				seen[s.Node], sites = true, append(sites, s)
			}
		}
	}
	return sites
}

// runningLead warns in the headline where the evidence points to a running server: it was
// seen, its log ends without quorum, or another node has failed to join it since. leftRunning are the nodes
// that another plan would leave running; the text then says how to fix the failed one.
func runningLead(c *analyze.Cluster) (text, condition string, leftRunning []string) {
	nodes := lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Observed.MayBeUp() })
	named := func(is func(*analyze.Observation) bool) []string {
		return lists.Map(lists.Where(nodes, func(n *analyze.Node) bool { return is(&n.Observed) }), func(n *analyze.Node) string { return n.Name })
	}
	running := named((*analyze.Observation).IsUp)
	withoutQuorum := named(func(o *analyze.Observation) bool { return o.State() == analyze.StateNoQuorum })
	serving := named(func(o *analyze.Observation) bool { return o.State() == analyze.StateServing })
	failedToJoin := slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Observed.Last != nil && n.Observed.Last.Cause != nil })
	switch {
	case len(running) > 0 && len(named((*analyze.Observation).IsStalled)) == len(running):
		return servers(running) + prose.Verb(len(running), " is", " are") + " running, but answered no query. ", "If that persists, ", nil
	case len(running) > 0:
		return servers(running) + prose.Verb(len(running), " is", " are") + " running. ",
			"Only if " + prose.Either(c.IsSingleServer(), "it does not answer, ", "the cluster is down, "), nil
	case len(withoutQuorum) > 0:
		return servers(withoutQuorum) + " lost quorum and may still be running, so check that first. ", "If all nodes are down, ", nil
	case len(serving) > 0 && failedToJoin:
		return servers(serving) + " may still be running, so check that first. " + adviceIfServing(c, serving), "If all nodes are down, ", serving
	}
	return "", "", nil
}

// adviceIfServing says what to do if only some nodes have failed. The steps for a total outage would stop the others.
func adviceIfServing(c *analyze.Cluster, serving []string) string {
	advice := prose.Verb(len(serving), "If it serves, leave it running. ", "If they serve, leave them running. ")
	for _, f := range c.StartFailures {
		advice += "For " + prose.Join(f.Nodes) + ", " + prose.Clause(f.Fix) + " "
	}
	return advice
}

func servers(nodes []string) string {
	return prose.Verb(len(nodes), "The server on ", "The servers on ") + prose.Join(nodes)
}

// offerRejoin adds the simple outcome to an answer that asks for missing members: they may
// be missing because they still serve.
func offerRejoin(a *draft, c *analyze.Cluster) {
	if slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return !n.Rejoins || n.Observed.Running }) {
		return
	}
	missing := c.Verdict.Missing
	nodes := prose.Join(lists.Map(c.Nodes, func(n *analyze.Node) string { return n.Name }))
	condition := fmt.Sprintf("%s %s still running", prose.Join(missing), prose.Verb(len(missing), "is", "are"))
	rejoin := analyze.Command{Why: "if " + condition + ", the cluster needs no recovery"}
	rejoin.Run = analyze.Task("Start " + nodes + " normally, without a bootstrap.")
	if len(c.StartFailures) == 0 {
		a.headline.question = "First check whether " + condition + "."
		a.headline.mention(a.headline.question)
		a.Then = append(a.Then, rejoin)
		return
	}
	a.headline.say("The data of "+nodes+" is intact.", "Do not bootstrap: "+prose.Join(missing)+" may still be running.")
	fixes := lists.Map(c.StartFailures, func(f analyze.StartFailure) string { return f.Fix + " " })
	rejoin.Run = analyze.Task(strings.Join(fixes, "") + "Then start " + nodes + " normally.")
	a.Now[0].Why = "if the whole cluster is down, add the other data directories or bundles"
	a.Now = slices.Insert(a.Now, 0, rejoin)
}
