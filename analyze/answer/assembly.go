package answer

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An assembly makes the procedures of one plan.
type assembly struct {
	cluster *analyze.Cluster // as if the plan had been selected
	plan    *analyze.Plan
	// rebuilds are the command lines of the other plans that a plan without steps offers.
	rebuilds []analyze.Command
}

func newAssembly(c *analyze.Cluster, p *analyze.Plan) assembly {
	selected := *c
	selected.Plans = []analyze.Plan{*p}
	return assembly{cluster: &selected, plan: p, rebuilds: offerRebuilds(c)}
}

// assembleProcedures numbers the commands of each plan, and gives it its procedures.
func (r *rerun) assembleProcedures(c *analyze.Cluster) {
	for i := range c.Plans {
		p := &c.Plans[i]
		p.Commands = recovery.Numbered(p.Commands)
		p.Placement = recovery.Numbered(p.Placement)
		s := newAssembly(c, p)

		fallbacks := p.Procedure.Fallbacks
		p.Procedure = s.procedure(r.withPreparation(c, i))
		p.Procedure.Fallbacks = fallbacks

		// Its reader has the repaired copies already.
		if p.Placement != nil {
			p.Installation = s.procedure(p.Placement)
		} else {
			p.Installation = s.procedure(p.Commands)
		}
	}
}

// finishFallbacks completes the fallbacks of a plan. They get no command lines of lastwrite, because only its script runs them.
func (r *rerun) finishFallbacks(c *analyze.Cluster, p *analyze.Plan) {
	fallbacks := c.WithFallbacksOf(p)
	addCauseFixes(fallbacks)
	addConfirmations(fallbacks)
	recovery.AddNotes(fallbacks)
	r.assembleProcedures(fallbacks)
	noteGuessedPaths(fallbacks)
}

// withPreparation returns the commands of a plan, with those that produce the files which it installs or replays.
func (r *rerun) withPreparation(c *analyze.Cluster, i int) []analyze.Command {
	p := &c.Plans[i]
	if len(p.Steps) == 0 || !TakesCopies(p) {
		return slices.Concat(prepareReplay(c, p), p.Commands)
	}

	servers := prose.Either(c.IsSingleServer(), "the", "each") + " database server"
	write := analyze.Command{Run: r.line("repair") + planFlag(c, i) + " --out OUT", Does: "write the repaired directories to ./OUT", Repairs: true}
	send := analyze.Command{Run: analyze.Task("Copy ./OUT to " + servers + ", into the directory where you will run the next steps.")}
	repairs := []analyze.Command{write, send}
	if r.Repairs != nil {
		repairs = r.Repairs(p, write, send)
	}

	// repair refuses a directory in use.
	at := 0
	if slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Observed.Running }) {
		at = max(0, slices.IndexFunc(p.Commands, func(x analyze.Command) bool { return !recovery.IsStop(x) && !x.Preliminary }))
	}
	return slices.Concat(p.Commands[:at], repairs, prepareReplay(c, p), p.Commands[at:])
}

// procedure completes numbered commands.
func (s assembly) procedure(commands []analyze.Command) analyze.Procedure {
	p := analyze.Procedure{Commands: slices.Clone(commands), Never: slices.Concat(s.plan.Never, s.cluster.Never)}
	p.Warnings = lists.Where(s.plan.Warnings, func(text string) bool { return text != s.plan.WayOut })
	if s.plan.WayOut != "" || len(s.plan.Fates) > 0 && slices.ContainsFunc(commands, isStart) {
		p.WayOut = cmp.Or(s.plan.WayOut, recovery.UsualWayOut(s.cluster))
	}

	// A restore keeps the old data aside, so that even its starts can be undone.
	if at := slices.IndexFunc(p.Commands, isIrreversible); at >= 0 && s.plan.Restore == nil {
		p.Commands[at].NoReturn = true
		p.NoReturn = p.Commands[at].Step
		s.addBackups(&p)
	}

	// These follow the backup, because a released server could start by itself.
	p.Commands = s.withPreconditions(p.Commands)
	adoptPreconditions(p.Commands)
	return p
}

// withPreconditions adds what a person has to do before certain steps.
func (s assembly) withPreconditions(commands []analyze.Command) []analyze.Command {
	c := s.cluster
	if len(commands) == 0 {
		commands = slices.Concat(askWhetherServing(c), stepsForErrors(c), s.rebuilds)
	}

	commands = newInterruption(c, commands).withCheck(slices.Clone(commands))
	commands = withReleases(c, commands)
	commands = withWaitsForDonors(c, commands)
	commands = withLimitResets(c, commands)
	if !slices.ContainsFunc(commands, isStart) { // otherwise the fixes are steps
		commands = append(lists.Map(c.StartFailures, causeFix), commands...)
	}
	return withConnectionTests(c, commands)
}

// Prechecks separates the commands that ask whether the cluster is down at all from the others.
func Prechecks(commands []analyze.Command) (prechecks, steps []analyze.Command) {
	isPrecheck := func(x analyze.Command) bool { return x.Preliminary && x.Check && x.Work == nil }
	return lists.Where(commands, isPrecheck), slices.DeleteFunc(slices.Clone(commands), isPrecheck)
}
