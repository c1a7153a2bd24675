package analyze

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/steps/step"
	"github.com/lastwrite/lastwrite/parse"
)

// A Remainder says which conclusions about a node do not depend on its files of a newer format. Each includes those before it.
type Remainder uint8

// The remainders. The state of a server never depends on its files.
const (
	StateRemains    Remainder = iota
	PositionRemains           // other files show the position
	RankRemains               // the node was compared with the others by those files alone
	StepsRemain               // its findings and steps assume nothing about the newer files
	AllRemains                // it is no server, and its family reports the format
)

// NeedsNewer returns the plan for nodes with files of a release that this program
// does not know: it changes nothing.
func NeedsNewer(nodes []string) Plan {
	state := "This version of lastwrite is too old for the files of " + prose.Join(nodes)
	title := state + ". Upgrade lastwrite, and change nothing on the nodes until then"
	return Request("newer-lastwrite", title, "a newer release wrote these files").Stating(state)
}

// NewerFormats returns the places whose format number is higher than this program knows.
func (n *Node) NewerFormats() []parse.Damage { return lists.Where(n.Damage, parse.Damage.IsNewer) }

// weighNewerFormats withdraws the conclusions that depend on files of a newer format. The release that
// wrote such a file reads it, so it is neither damaged nor lost. No step may edit it, and no promise may rest on it.
func (c *Cluster) weighNewerFormats() {
	// A node that is called no member counts too, because that can rest on the unread files.
	nodes := lists.Where(c.Nodes, func(n *Node) bool { return n.DespiteNewer < AllRemains && len(n.NewerFormats()) > 0 })
	if len(nodes) == 0 {
		return
	}

	// The next plan is no substitute for the first one, and one side of a choice is no recommendation.
	remainder := slices.Min(lists.Map(nodes, func(n *Node) Remainder { return n.DespiteNewer }))
	editsNewer := func(p Plan) bool { return slices.ContainsFunc(nodes, p.editsNewerFileOf) }
	essential := lists.Where(c.Plans, func(p Plan) bool { return p.ID == c.Plans[0].ID || p.Kind == Choose || !c.Verdict.Decided })
	if slices.ContainsFunc(essential, editsNewer) {
		remainder = min(remainder, RankRemains)
	}

	unread := describeNewer(nodes)
	for _, n := range nodes {
		c.withdrawFor(n)
		f := n.newerFinding(remainder)
		f.Lead = prose.If(remainder < StepsRemain, "%s.", unread)
		c.Findings = append(c.Findings, f)
	}

	if remainder == StepsRemain {
		c.Plans = slices.DeleteFunc(c.Plans, editsNewer)
		for i := range c.Plans {
			c.Plans[i].Procedure.Fallbacks = slices.DeleteFunc(c.Plans[i].Procedure.Fallbacks, editsNewer)
		}
		for _, p := range lists.Where(c.plansAndFallbacks(), func(p *Plan) bool { return len(p.Basis) > 0 }) {
			p.Basis = append(slices.Clip(p.Basis), FilesComplete.Of("").Unknown(unread).EndedBy("upgrade lastwrite"))
			p.Steps, p.Placement, p.Promise = nil, nil, nil // repair could not check that its copies start
		}
		return
	}

	c.Plans, c.Sources, c.ObjectLosses = []Plan{c.planWithoutSteps(nodes, unread)}, nil, nil
	if remainder < RankRemains {
		c.Verdict = Verdict{Reason: unread}
		for i := range c.Histories {
			c.Histories[i].Ranking = nil
		}
		for _, n := range c.Nodes {
			n.Lacks = ""
		}
	}
}

// planWithoutSteps returns what the servers' replies alone justify.
func (c *Cluster) planWithoutSteps(newer []*Node, unread string) Plan {
	name := func(n *Node) string { return n.Name }
	p := NeedsNewer(lists.Map(newer, name))
	p.Unproven = unread

	serving := lists.Where(c.Nodes, func(n *Node) bool { return n.Observed.IsUp() && n.WitnessPremise().Holds() })
	if len(serving) > 0 {
		p.Title = fmt.Sprintf("Keep %s running: %s clients. %s",
			prose.Join(lists.Map(serving, name)), prose.Verb(len(serving), "it serves", "they serve"), p.Title)
	}
	return p
}

// withdrawFor removes what a family has concluded from a node's newer files.
func (c *Cluster) withdrawFor(n *Node) {
	// Where the steps remain, an obstacle to the start comes from a file that was read.
	if n.DespiteNewer == StepsRemain {
		if n.Start.Outcome == Clean && n.Start.Error == "" {
			n.Start.Outcome = Unknown
		}
		return
	}

	n.Start = Start{Outcome: Unknown, Server: n.Start.Server, Why: n.Start.Why}
	if n.DespiteNewer < PositionRemains {
		n.Position = Position{History: n.Position.History, Bound: None}
	}
	if n.DespiteNewer < RankRemains {
		n.Picture = nil
	}

	// Other findings about the node can rest on what the unread files seemed to lack.
	newer := n.newerFiles()
	quotesNewer := func(e Evidence) bool { return e.Node == n.Name && newer[e.File] }
	c.Findings = slices.DeleteFunc(c.Findings, func(f Finding) bool {
		return f.Node == n.Name && !f.IsOfLog || slices.ContainsFunc(f.Evidence, quotesNewer)
	})
}

func (n *Node) newerFinding(remainder Remainder) Finding {
	f := Finding{ID: "LWX005", Node: n.Name, Evidence: QuoteDamage(n.Name, n.NewerFormats())}
	cost := "the position is unknown"
	switch {
	case remainder == StepsRemain:
		f.Severity, cost = Warning, "their content was not checked"
	case n.DespiteNewer >= PositionRemains:
		cost = "it offers no steps"
	}
	f.Detail = "This version of lastwrite does not know the format of these files, so " + cost + ". This does not mean that they are damaged."
	return f
}

func (n *Node) newerFiles() map[string]bool {
	files := map[string]bool{}
	for _, d := range n.NewerFormats() {
		files[d.File] = true
	}
	return files
}

// describeNewer names the files that were not read, as a clause.
func describeNewer(nodes []*Node) string {
	newer := Gather(nodes, (*Node).NewerFormats)
	names := lists.Distinct(newer, func(d parse.Damage) string { return path.Base(d.File) })
	verb := prose.Verb(len(names), "has", "have")
	if len(names) > 2 {
		names = []string{names[0], prose.Count(len(names)-1, "more file")}
	}
	return fmt.Sprintf("%s %s a newer format than lastwrite reads", prose.Join(names), verb)
}

// editsNewerFileOf reports whether the plan installs repaired copies, or changes a newer file of a node.
// It may only set one aside, with the node's data.
func (p *Plan) editsNewerFileOf(n *Node) bool {
	names := map[string]bool{} // a command has the paths of the host
	for file := range n.newerFiles() {
		names[path.Base(file)] = true
	}
	isNewer := func(file string) bool { return names[path.Base(file)] }

	return slices.ContainsFunc(p.Commands, func(x Command) bool {
		if x.Work == nil {
			return x.Repairs
		}
		isSetAside := x.Spec.Traits.Has(step.Moves) && p.FateOf(n.Name).IsReplaced()
		return x.Spec.Object.Takes != "" || x.On(n.Name) && !isSetAside && slices.ContainsFunc(x.Spec.Object.Files, isNewer)
	})
}
