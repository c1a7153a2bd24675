package plan

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Build makes the plans of drafts that only ask for something, or that concern a single server.
func Build(drafts ...Draft) []analyze.Plan { return Subject{}.Build(drafts...) }

// Build makes the plans of the feasible drafts, in order.
func (s Subject) Build(drafts ...Draft) []analyze.Plan {
	plans := []analyze.Plan{}
	var feasible []*Draft
	for i := range drafts {
		d := &drafts[i]
		d.servers = s.Servers
		if a := d.account(); !a.contradicted && !s.touchesOutsider(d) {
			feasible = append(feasible, d)
			p := d.build(a)
			p.Procedure.Fallbacks = s.buildFallbacks(d)
			plans = append(plans, p)
		}
	}
	if len(feasible) == 0 || s.leavesChoice(feasible) {
		return plans
	}
	if ask, ok := s.askBeforeDiscarding(feasible[0]); ok {
		plans = slices.Insert(plans, 0, ask.build(ask.account()))
	}
	return plans
}

// buildFallbacks omits those that would have to ask for a decision first.
func (s Subject) buildFallbacks(d *Draft) (plans []analyze.Plan) {
	for _, fallback := range d.Fallbacks {
		if built := s.Build(fallback); len(built) == 1 {
			plans = append(plans, built[0])
		}
	}
	return plans
}

func (d *Draft) build(a *account) analyze.Plan {
	basis := d.basis(a)
	p := analyze.Plan{
		ID: d.ID, Base: d.Base, Kind: d.Kind, Server: d.Server, Steps: d.Steps, Promise: d.Promise, Replay: d.Replay, Uncounted: d.Uncounted,
		AskFirst: d.AskFirst, Sought: d.Sought, Restored: d.Restored, Secondary: d.Secondary, EmbedsDatabase: d.EmbedsDatabase,
		KeepsMembership: d.KeepsMembership, NeedsOnlyMajority: d.NeedsOnlyMajority, Restore: d.Restore, Origin: d.Origin,

		Loses:    append([]analyze.Loss{}, a.losses...),
		Basis:    basis,
		Unproven: basis.Doubt(),
		Provided: basis.Condition(),
		Warnings: distinct(slices.Concat(a.lossWarnings, d.Warnings, a.warnings, []string{d.WayOut})),
		WayOut:   d.WayOut,
		Proof:    a.proof,
	}
	for _, n := range d.Nodes {
		p.Fates = append(p.Fates, analyze.NodeFate{Node: n.Name, Fate: n.Fate, NeededBytes: n.NeededBytes, Transfer: n.Transfer})
	}
	replaced := d.replacements()
	if p.Kind == analyze.Begin && (len(replaced) > 0 || slices.ContainsFunc(a.fixes, editsFiles)) {
		p.Kind = analyze.Edit
	}
	if d.Delegated != "" {
		p.Title = d.Delegated
		return p
	}
	p.Title, p.Does, p.Start = d.Title.compose(a.fixTitles(), replaced)
	p.Parts = d.Title.parts(a.fixTitles(), replaced)
	p.Parts.Referrals = a.referrals
	p.Never = slices.Concat(d.Never, recovery.Commands(a.forbidden), d.forbidEarlyStarts(replaced, a.forbidden))
	fixes := slices.Concat(a.fixes, a.manualFixes)
	p.NeedsServer = slices.ContainsFunc(fixes, func(fix check.Problem) bool { return fix.NeedsServer })
	p.Commands = d.commands(d.withServiceFirst(withFixes(d.Actions, fixes)), false)
	if d.Placement != nil { // repair rejects a copy that still has a fault in its data
		p.Placement = d.commands(withFixes(d.Placement, slices.Concat(a.fixes.With(check.OutsideData), a.manualFixes)), true)
	}
	return p
}

func (d *Draft) commands(actions []recovery.Action, installsCopies bool) []analyze.Command {
	procedure := recovery.Procedure{
		Actions: d.withOverwrites(actions), Servers: d.servers, Unchanged: d.Guards, Identities: d.Identities,
		InstallsCopies: installsCopies, Steps: d.Steps,
	}
	commands := slices.Concat(d.Preface, procedure.Commands())
	if d.Manual {
		for i := range commands {
			commands[i].Work = nil
		}
	}
	return commands
}

// distinct returns the texts that are not empty, each once, and never nil.
func distinct(texts []string) []string {
	texts = lists.Distinct(texts, func(text string) string { return text })
	return append([]string{}, lists.Where(texts, func(text string) bool { return text != "" })...)
}
