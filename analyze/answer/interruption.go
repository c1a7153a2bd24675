package answer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/statetable"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An interruption describes the servers that commands stop although they may be serving.
type interruption struct {
	cluster *analyze.Cluster
	roles   map[string]recovery.Role
	stopped []analyze.Site
	asked   []analyze.Site // those of them for which a query is known
	serving []*analyze.Node

	isSplit        bool // both sides may serve
	opensOtherData bool // a single server starts without any error on a new database, so its being up is no sign of health
}

func newInterruption(c *analyze.Cluster, commands []analyze.Command) *interruption {
	traits := c.Units.Recovery
	x := &interruption{cluster: c, roles: RolesOf(c, commands), isSplit: len(c.Histories) > 1}
	if recovery.StopsServing(commands) { // the plan asks the servers itself
		return x
	}

	x.serving = lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Running && n.Observed.State() == analyze.StateServing })
	if traits.SparesServing {
		x.isSplit = len(x.serving) > 0
	}
	if traits.StopsAll && len(x.serving) > 0 && c.Verdict.Decided { // the plan stops them for the data of another node
		x.isSplit = x.isSplit || !slices.ContainsFunc(x.serving, func(n *analyze.Node) bool { return slices.Contains(c.Verdict.MostRecent, n.Name) })
	}
	if len(c.Plans) > 0 && slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return servesAnotherHistory(n, &c.Plans[0]) }) {
		x.isSplit = true
	}

	otherData := []string{analyze.SourceUnused, analyze.SourceDiffers, analyze.SourceIncomplete, analyze.SourceMalformed}
	x.opensOtherData = len(c.Sources) > 1 && slices.Contains(otherData, c.Sources[0].Note)
	x.opensOtherData = x.opensOtherData || slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.LacksStoredWrites })

	up := map[string]bool{}
	for _, n := range c.Nodes {
		cannotStart := !c.Units.Bootstrap && (n.Start.Outcome == analyze.Refuses || n.Start.Outcome == analyze.Crashes)
		explainsOutage := cannotStart && len(c.Nodes) == 1
		up[n.Name] = n.Observed.IsUp() || n.Observed.MayBeUp() && !explainsOutage
	}

	first := lists.Where(commands, func(command analyze.Command) bool { return !command.Later })
	x.stopped = lists.Where(sitesOf(lists.Where(first, recovery.Interrupts(c))), func(s analyze.Site) bool { return up[s.Node] })
	x.asked = lists.Where(x.stopped, func(s analyze.Site) bool { return s.Serves != "" && x.forbids(s, statetable.Serving) })
	return x
}

// forbids reports whether the state table forbids the stop of a server in a state.
func (x *interruption) forbids(s analyze.Site, state statetable.State) bool {
	return x.roles[s.Node].FirstStage().Forbids(state)
}

func (x *interruption) stops(n *analyze.Node) bool {
	return slices.ContainsFunc(x.stopped, func(s analyze.Site) bool { return s.Node == n.Name })
}

// qualify puts the conditions of the stops into a headline. analysis is the command line of this run.
func (x *interruption) qualify(h *headline, analysis string) {
	c, traits := x.cluster, x.cluster.Units.Recovery

	// A plan that leaves the running servers alone is not for a cluster that is down, and its title names them.
	running := lists.Where(c.Nodes, recovery.IsRunning)
	stopped := len(lists.Where(running, x.stops))
	sparesRunning := stopped < len(running) && (stopped == 0 || traits.SparesServing)
	appliesWhileUp := x.isSplit || sparesRunning || x.opensOtherData
	mayRun, condition, serving := runningLead(c)
	if len(x.stopped) > 0 && !appliesWhileUp {
		h.mayRun, h.ifNotRunning, h.serving = mayRun, condition, serving
	}

	switch _, _, needsOtherPlan := x.outcomes(); {
	case len(h.serving) > 0:
		h.ifUp = analysis + runningFlags(h.serving)
	case needsOtherPlan && len(x.asked) == 1:
		h.ifUp = analysis + runningFlags([]string{x.asked[0].Node})
	case needsOtherPlan && len(x.asked) > 1:
		h.ifUp = analysis + " --running NODE"
	}

	if interrupted := lists.Where(x.serving, x.stops); traits.SparesServing && len(interrupted) > 0 {
		h.stopClients = "Stop the clients of " + prose.Join(lists.Map(interrupted, func(n *analyze.Node) string { return n.Name })) + " first. "
	}

	stopsCluster := traits.StopsAll && len(c.Nodes) > 1 && len(x.asked) > 0
	if stopsCluster && condition == "" && !x.isSplit {
		h.ifDown = "If the cluster is down, "
	}
}

// withCheck puts a read-only check before the first of the stops. A script observes the same states itself.
func (x *interruption) withCheck(commands []analyze.Command) []analyze.Command {
	sites := x.asked
	if len(sites) == 0 {
		return commands
	}

	at := slices.IndexFunc(commands, recovery.Interrupts(x.cluster))
	names := lists.Map(sites, func(s analyze.Site) string { return s.Node })
	ask := recovery.WithCode(analyze.Command{Node: strings.Join(names, ", "), Check: true, Preliminary: true, Remote: commands[at].Remote},
		step.Reads, sites[0].ServesCode)
	rule, outcomes, _ := x.outcomes()
	ask.Spec.Heading.Short, ask.AsksServer = rule, true

	ask.Why = prose.Verb(len(sites), "The server", "The servers") + " may still be running"
	if task := ask.Task(); task != "" { // the outcomes follow the instruction that they refer to
		ask.Run = analyze.Task(task + " " + outcomes + ".")
	} else {
		ask.Why += ". " + outcomes + ". If access is denied or a program is not found, fix that and ask again"
	}
	if sites[len(sites)-1].Serves != sites[0].Serves {
		ask.Why += fmt.Sprintf(". The command is for %s; adapt it for the others", names[0])
	}
	return slices.Insert(commands, at, ask)
}

// outcomes says what the result of the check means: as a row of an outline, and beside its command. needsOtherPlan is set
// if a server that is up has to be named in a new analysis.
func (x *interruption) outcomes() (rule, text string, needsOtherPlan bool) {
	switch c := x.cluster; {
	case c.Units.Recovery.SparesServing && !x.isSplit:
		sparesIsolated := slices.ContainsFunc(x.asked, func(s analyze.Site) bool { return x.forbids(s, statetable.Isolated) })
		result := prose.Either(sparesIsolated, "connects", "prints Primary")
		return "continue only if the server is " + prose.Either(sparesIsolated, "down", "not Primary"),
			"If this command " + result + prose.If(len(x.asked) > 1, " on any of them") + ", do not continue: rerun lastwrite with --running NODE", true
	case x.opensOtherData:
		return "check whether the server is up; if clients have written since, analyze again",
			"If this check succeeds, it serves the database that the next steps replace. Analyze again if clients have written to it since", false
	case len(c.Nodes) == 1 || len(c.Sources) > 0:
		return "continue only if the server is down",
			"If this check succeeds, the server is up and needs no recovery: skip the remaining steps", false
	case x.isSplit:
		return "if the server is up, stop its clients; if they have written since, analyze again",
			"A node on which this check succeeds still accepts writes. Stop its clients, and analyze again if they have written since", false
	case len(c.Plans) > 0 && c.Plans[0].KeepsMembership:
		return "if the cluster is up, run the steps only on the nodes that are down",
			"If this check succeeds, the cluster is up: run the following steps only on the nodes that are down. If it fails, run all steps", false
	}
	return "continue only if the cluster is down",
		"If this check succeeds, the cluster is up: do not continue. Rerun lastwrite with --running NODE for each node that runs", true
}
