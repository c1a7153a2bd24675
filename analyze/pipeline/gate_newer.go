package pipeline

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// weighNewerFormats withdraws the conclusions that depend on files of a newer format. The release that
// wrote such a file reads it, so it is neither damaged nor lost. No step may edit it, and no promise may rest on it.
func weighNewerFormats(c *analyze.Cluster) {
	// A node that is called no member counts too, because that can rest on the unread files.
	nodes := lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.DespiteNewer < analyze.AllRemains && len(n.NewerFormats()) > 0 })
	if len(nodes) == 0 {
		return
	}

	// The next plan is no substitute for the first one, and one side of a choice is no recommendation.
	remainder := slices.Min(lists.Map(nodes, func(n *analyze.Node) analyze.Remainder { return n.DespiteNewer }))
	editsNewer := func(p analyze.Plan) bool {
		return slices.ContainsFunc(nodes, func(n *analyze.Node) bool { return editsNewerFileOf(&p, n) })
	}
	essential := lists.Where(c.Plans, func(p analyze.Plan) bool {
		return p.ID == c.Plans[0].ID || p.Kind == analyze.Choose || !c.Verdict.Decided
	})
	if slices.ContainsFunc(essential, editsNewer) {
		remainder = min(remainder, analyze.RankRemains)
	}

	unread := describeNewer(nodes)
	if remainder < analyze.StepsRemain {
		if joins := joinsBesideQuorum(c, unread); len(joins) > 0 && !editsNewer(joins[0]) {
			keepOnly(c, joins, remainder)
			remainder = analyze.StepsRemain
		}
	}
	for _, n := range nodes {
		withdrawFor(c, n)
		f := newerFinding(n, remainder)
		f.Lead = prose.If(remainder < analyze.StepsRemain, "%s.", unread)
		c.Findings = append(c.Findings, f)
	}

	if remainder == analyze.StepsRemain {
		c.Plans = slices.DeleteFunc(c.Plans, editsNewer)
		for i := range c.Plans {
			c.Plans[i].Procedure.Fallbacks = slices.DeleteFunc(c.Plans[i].Procedure.Fallbacks, editsNewer)
		}
		for _, p := range lists.Where(plansAndFallbacks(c), func(p *analyze.Plan) bool { return len(p.Basis) > 0 }) {
			p.Basis = append(slices.Clip(p.Basis), analyze.FilesComplete.Of("").Unknown(unread).EndedBy("upgrade lastwrite"))
			p.Steps, p.Placement, p.Promise = nil, nil, nil // repair could not check that its copies start
		}
		return
	}

	c.Plans, c.Sources, c.ObjectLosses = []analyze.Plan{planWithoutSteps(c, nodes, unread)}, nil, nil
	if remainder < analyze.RankRemains {
		c.Verdict = analyze.Verdict{Reason: unread}
		withdrawRanks(c)
	}
}

func withdrawRanks(c *analyze.Cluster) {
	for i := range c.Histories {
		c.Histories[i].Ranking = nil
	}
	for _, n := range c.Nodes {
		n.Lacks = ""
	}
}

// planWithoutSteps returns what the servers' replies alone justify.
func planWithoutSteps(c *analyze.Cluster, newer []*analyze.Node, unread string) analyze.Plan {
	name := func(n *analyze.Node) string { return n.Name }
	p := analyze.NeedsNewer(lists.Map(newer, name))
	p.Unproven = unread

	serving := lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Observed.IsUp() && n.WitnessPremise().Holds() })
	if len(serving) > 0 {
		keep := fmt.Sprintf("Keep %s running: %s clients", prose.Join(lists.Map(serving, name)), prose.Verb(len(serving), "it serves", "they serve"))
		p.Title, p.Parts.Do = prose.Then(keep, p.Title), prose.Then(keep, p.Parts.Do)
	}
	return p
}

// withdrawFor removes what a family has concluded from a node's newer files.
func withdrawFor(c *analyze.Cluster, n *analyze.Node) {
	// Where the steps remain, an obstacle to the start comes from a file that was read.
	if n.DespiteNewer == analyze.StepsRemain {
		if n.Start.Outcome == analyze.Clean && n.Start.Error == "" {
			n.Start.Outcome = analyze.Unknown
		}
		return
	}

	n.Start = analyze.Start{Outcome: analyze.Unknown, Server: n.Start.Server, Why: n.Start.Why}
	if n.DespiteNewer < analyze.PositionRemains {
		n.Position = analyze.Position{History: n.Position.History, Bound: analyze.None}
	}
	if n.DespiteNewer < analyze.RankRemains {
		n.Picture = nil
	}

	// Other findings about the node can rest on what the unread files seemed to lack.
	newer := newerFiles(n)
	quotesNewer := func(e analyze.Evidence) bool { return e.Node == n.Name && newer[e.File] }
	c.Findings = slices.DeleteFunc(c.Findings, func(f analyze.Finding) bool {
		return f.Node == n.Name && !f.IsOfLog && !f.IsOfAnyFormat || slices.ContainsFunc(f.Evidence, quotesNewer)
	})
}

func newerFinding(n *analyze.Node, remainder analyze.Remainder) analyze.Finding {
	f := analyze.Finding{ID: "LWX005", Node: n.Name, Evidence: analyze.QuoteDamage(n.Name, n.NewerFormats())}
	cost := "the position is unknown"
	switch {
	case remainder == analyze.StepsRemain:
		f.Severity, cost = analyze.Warning, "their content was not checked"
	case n.DespiteNewer >= analyze.PositionRemains:
		cost = "it offers no steps"
	}
	f.Detail = "This version of lastwrite does not know the format of these files, so " + cost + ". This does not mean that they are damaged."
	return f
}

func newerFiles(n *analyze.Node) map[string]bool {
	files := map[string]bool{}
	for _, d := range n.NewerFormats() {
		files[d.File] = true
	}
	return files
}

// describeNewer names the files that were not read, as a clause.
func describeNewer(nodes []*analyze.Node) string {
	newer := analyze.Gather(nodes, (*analyze.Node).NewerFormats)
	names := lists.Distinct(newer, func(d parse.Damage) string { return path.Base(d.File) })
	verb := prose.Verb(len(names), "has", "have")
	if len(names) > 2 {
		names = []string{names[0], prose.Count(len(names)-1, "more file")}
	}
	return fmt.Sprintf("%s %s a newer format than lastwrite reads", prose.Join(names), verb)
}

// editsNewerFileOf reports whether the plan installs repaired copies, or changes a newer file of a node.
// It may only set one aside, with the node's data.
func editsNewerFileOf(p *analyze.Plan, n *analyze.Node) bool {
	names := map[string]bool{} // a command has the paths of the host
	for file := range newerFiles(n) {
		names[path.Base(file)] = true
	}
	isNewer := func(file string) bool { return names[path.Base(file)] }

	return slices.ContainsFunc(p.Commands, func(x analyze.Command) bool {
		if x.Work == nil {
			return x.Repairs
		}
		isSetAside := (x.Spec.Traits.Has(step.Moves) || x.Spec.Effect.Has(step.Saves)) && p.FateOf(n.Name).IsReplaced()
		return x.Spec.Object.Takes != "" || x.On(n.Name) && !isSetAside && slices.ContainsFunc(x.Spec.Object.Files, isNewer)
	})
}
