package plan

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// ShareStart combines the first plans of two clusters whose servers one command starts. The
// plan of first gets all commands. hosts has the host of each node.
func ShareStart(first, second *analyze.Cluster, hosts map[string]string) {
	a, b := &first.Plans[0], &second.Plans[0]
	joined := *a
	joined.Title, joined.Parts = joinTitles(a, b)
	joined.Commands = joinCommands(a.Commands, b.Commands, hosts)
	joined.Placement = joinCommands(placement(a), placement(b), hosts)
	joined.Warnings = slices.Concat(a.Warnings, b.Warnings)
	joined.Loses = slices.Concat(a.Loses, b.Loses)
	joined.Basis = analyze.NewBasis(nil, slices.Concat(a.Basis, b.Basis))
	joined.Unproven = joined.Basis.Doubt()
	joined.Provided = joined.Basis.Condition()
	joined.Steps = slices.Concat(a.Steps, b.Steps)
	joined.Never = slices.Concat(a.Never, b.Never)
	joined.Promise = slices.Concat(a.Promise, b.Promise)
	for _, kind := range []analyze.AnswerKind{analyze.Edit, analyze.Repair} {
		if b.Kind == kind && joined.Kind != analyze.Repair {
			joined.Kind = kind
		}
	}
	b.Retitle("Follow the steps for " + first.Product + ": they recover both databases with one start")
	b.Commands, b.Placement = nil, nil
	b.Steps, b.Promise = joined.Steps, joined.Promise
	*a = joined
}

// placement are the commands of a plan with the copies that repair writes.
func placement(p *analyze.Plan) []analyze.Command {
	if p.Placement != nil {
		return p.Placement
	}
	return p.Commands
}

// joinCommands puts what both lists begin with first, and what both end with
// last. A host is named once in a command, whatever database it has there.
func joinCommands(a, b []analyze.Command, hosts map[string]string) []analyze.Command {
	out := slices.Clone(a)
	end := max(0, len(out)-1) // the start
	for _, c := range b {
		i := slices.IndexFunc(out, func(x analyze.Command) bool { return x.Run == c.Run })
		switch {
		case i >= 0:
			known := out[i].Nodes()
			for _, name := range c.Nodes() {
				if !slices.ContainsFunc(known, func(k string) bool { return hosts[k] == hosts[name] }) {
					out[i].Node += ", " + name
				}
			}
		case c.Work != nil && c.Server() == analyze.Stops:
			out, end = slices.Insert(out, 0, c), end+1
		default:
			out, end = slices.Insert(out, end, c), end+1
		}
	}
	return out
}

// joinTitles names what is done to both databases before the start.
func joinTitles(a, b *analyze.Plan) (prose.Text, analyze.TitleParts) {
	parts := a.Parts
	switch {
	case b.Start == "":
		return a.Title, parts
	case a.Start == "":
		parts.IsDivided, parts.State, parts.First, parts.Do = b.Parts.IsDivided, b.Parts.State, b.Parts.First, b.Parts.Do
		return b.Title, parts
	}

	rest := " and " + prose.Clause(b.Does) + a.Start
	parts.Do = parts.Preparation + rest
	return a.Does + rest, parts
}
