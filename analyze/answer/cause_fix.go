package answer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// addCauseFixes makes the removal of each cause of a failed start a step of every plan that starts a server.
func addCauseFixes(c *analyze.Cluster) {
	for i := range c.Plans {
		p := &c.Plans[i]
		p.Commands, p.Placement = withCauseFixes(c, p, p.Commands), withCauseFixes(c, p, p.Placement)
	}
}

// withCauseFixes puts the fixes first, except those that concern only joiners: the others can serve without them.
func withCauseFixes(c *analyze.Cluster, p *analyze.Plan, commands []analyze.Command) []analyze.Command {
	if !slices.ContainsFunc(commands, isStart) {
		return commands
	}

	// An answer can be worded again.
	missing := lists.Where(c.StartFailures, func(f analyze.StartFailure) bool {
		isAvoided := f.AvoidedBy != "" && f.AvoidedBy == p.ID
		return !isAvoided && !slices.ContainsFunc(commands, func(x analyze.Command) bool { return x.Run == causeFix(f).Run })
	})

	var first []analyze.Command
	for _, f := range missing {
		used := lists.Where(f.Nodes, func(node string) bool { return !isLeftAlone(p, commands, node) })
		isNeededFirst := func(node string) bool { return firstJoinerStep(commands, node) < 0 }
		if !f.CanWait || !c.Units.Seqnos || slices.ContainsFunc(used, isNeededFirst) {
			// A script prints advice only after a start has failed, and this one would succeed.
			formsCluster := slices.ContainsFunc(used, isNeededFirst) && !slices.ContainsFunc(c.Nodes, recovery.IsRunning)
			f.CanRetry = f.CanRetry && !(f.BlocksJoiners && formsCluster)
			first = append(first, causeFixStep(c, f, commands))
			continue
		}

		for _, node := range used {
			f.Nodes = []string{node}
			fix := causeFixStep(c, f, commands)
			fix.Later = true
			commands = slices.Insert(slices.Clone(commands), firstJoinerStep(commands, node), fix)
		}
	}

	// Next to serving members, a server that keeps trying would start a transfer as soon as the cause is gone, and a later stop would end it.
	at := 0
	stopsMember := func(n *analyze.Node) bool { return n.Observed.IsUp() && commands[at].On(n.Name) }
	for slices.ContainsFunc(c.Nodes, recovery.IsRunning) && recovery.IsStop(commands[at]) && !slices.ContainsFunc(c.Nodes, stopsMember) {
		at++
	}
	return slices.Concat(commands[:at], first, commands[at:])
}

// isLeftAlone reports whether a plan does without a node, as without a lost host.
func isLeftAlone(p *analyze.Plan, commands []analyze.Command, node string) bool {
	return p.FateOf(node) == analyze.FateUnused && !slices.ContainsFunc(commands, func(x analyze.Command) bool { return x.On(node) })
}

// firstJoinerStep returns the index of the first step of a node that is only stopped until the cluster serves, -1 for any other node.
func firstJoinerStep(commands []analyze.Command, node string) int {
	at := slices.IndexFunc(commands, func(x analyze.Command) bool { return x.On(node) && !recovery.IsStop(x) })
	if at < 0 || !commands[at].Later {
		return -1
	}

	formsCluster := slices.ContainsFunc(commands[:at], func(x analyze.Command) bool { return !x.Later && x.LetsServerWrite() })
	joins := slices.ContainsFunc(commands[at:], func(x analyze.Command) bool { return isStart(x) && x.On(node) })
	if !formsCluster || !joins {
		return -1
	}
	return at
}

// causeFixStep returns the fix as a step among commands.
func causeFixStep(c *analyze.Cluster, f analyze.StartFailure, commands []analyze.Command) analyze.Command {
	sites := lists.Where(sitesOf(commands), func(s analyze.Site) bool { return slices.Contains(f.Nodes, s.Node) })
	if len(sites) == 0 { // a running donor has no other step: the script asks on the joiner
		sites = lists.First(commands, isStart).Work.Sites[:1]
	}

	// A single server has no peer with a copy of its data.
	isAdvice := f.CanRetry && !c.Units.Recovery.FailedStartHarms && !c.IsSingleServer()

	fix := causeFix(f)
	if recovery.BootstrapProvidesName(c, f, commands) {
		fix.Spec.Reason = "do this only if the bootstrap fails"
		fix.Spec.Traits |= step.IsFallback
	}
	fix.Work = &analyze.Work{Sites: sites}
	fix.Spec.Traits |= step.IsAdvice.If(isAdvice)
	return recovery.WithStep(fix, &fix.Spec)
}

// isCauseFix reports whether a command precedes the steps of its nodes and is a task, not a check.
func isCauseFix(c analyze.Command) bool { return c.Preliminary && !c.Check }

func causeFix(f analyze.StartFailure) analyze.Command {
	does := cmp.Or(f.Task, "fix the cause of the failure")
	return recovery.WithTask(analyze.Command{Node: strings.Join(f.Nodes, ", "), Does: does, Preliminary: true}, step.Edits, f.Fix)
}

// askForFix adds the sentence that asks for the first fix among commands, if they have one.
func (h *headline) askForFix(c *analyze.Cluster, commands []analyze.Command) {
	for _, fix := range lists.Where(commands, isCauseFix) {
		at := slices.IndexFunc(c.StartFailures, func(f analyze.StartFailure) bool { return causeFix(f).Run == fix.Run })
		if at < 0 { // a test of the connection
			continue
		}
		if recovery.BootstrapProvidesName(c, c.StartFailures[at], commands) { // another cause may still need its fix first
			h.laterTask = "Fix DNS only if the bootstrap step fails: the names of pods resolve again once one is Ready. "
			continue
		}

		task := prose.Sentence(cmp.Or(c.StartFailures[at].Task, "fix this cause"))
		if fix.Later {
			h.laterTask = prose.If(len(h.serving) == 0, "%s once the cluster is up. ", task)
			return
		}
		if c.StartFailures[at].Task == "" {
			h.fix = fix
		}
		h.causeTask, h.laterTask = task+prose.Either(isCauseFix(commands[0]), " before any other step. ", " before the next start. "), ""
		return
	}
}
