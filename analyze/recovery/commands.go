package recovery

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// Commands words actions for the hosts that they are for, in order. Neighbours
// that come to the same line are one command for several nodes.
func Commands(actions []Action) []analyze.Command { return commandsOf(actions, session{}) }

func commandsOf(planned []Action, terminal session) []analyze.Command {
	actions := newSchedule(withRequiredOutput(withoutBootstrapFiles(planned)))
	terminal.running, terminal.all = map[string]pods{}, actions

	out := gathering{last: map[string]int{}, has: map[place]bool{}}
	for i, a := range actions {
		if i == 0 || !alike(a, actions[i-1]) {
			out.first = len(out.entries)
			terminal.beginRun(actions[i:])
		}

		terminal.define, terminal.consequences = shell.Code{}, step.Step{}
		terminal.leaves(a.Stated.Leaves...)
		terminal.removes(a.Stated.Removes...)

		lines := a.commands(&terminal)
		if !terminal.define.IsEmpty() {
			out.addDefinition(a.Host, terminal.define)
		}
		out.addCommands(a, lines, terminal.consequences)
	}
	return lists.Map(out.entries, entry.command)
}

// commands words an instruction, with the tests that only the operator's own shell can make.
func (a instruction) commands(terminal *session) []command {
	lines := a.Host.lines(a, terminal)
	if len(lines) == 0 {
		return nil
	}

	if (a.Op == SetAside || a.phase != copyAndInstall) && a.From != "" {
		lines[0] = lines[0].needsReplacement(a.From)
	}
	if last := len(lines) - 1; a.awaitsStop {
		lines[last] = lines[last].afterStop(a.Host)
	}
	return lines
}

// A gathering is the steps that were made so far. It finds those that a host can share at once: there can be thousands of hosts.
type gathering struct {
	entries []entry
	first   int            // of the entries that the current run of equal operations has made
	last    map[string]int // the last entry of each line
	has     map[place]bool
}

// An entry is a step with its hosts.
type entry struct {
	step   *step.Step
	action Action // of its first host
	nodes  []string
	sites  []analyze.Site
}

// A place is an entry on a node.
type place struct {
	entry int
	node  string
}

func (g *gathering) addCommands(a instruction, lines []command, consequences step.Step) {
	if len(lines) == 0 {
		g.addToManager(a.Action)
	}

	// Sharing an earlier command would move this host ahead of others.
	if a.InTurn {
		g.first = max(g.first, len(g.entries)-len(lines))
	}
	for _, line := range lines {
		g.add(entry{step: a.describe(line, consequences), action: a.Action}, g.first)
		consequences = step.Step{} // they count from the first command on
	}
}

// addDefinition adds the function that later commands call, unless the shell has it.
func (g *gathering) addDefinition(h *Host, function shell.Code) {
	s := &step.Step{Kind: step.Define, Effect: step.Reads, Reason: "paste this function into your shell once. Later commands use it to access the data volume"}
	setCode(s, function)

	before := len(g.entries)
	g.add(entry{step: s, action: Action{Host: h}}, 0)
	if len(g.entries) > before {
		g.first = len(g.entries)
	}
}

// add appends an entry. If one from the index first on has the same line, that one gets the host instead.
func (g *gathering) add(e entry, first int) {
	h := e.action.Host
	at, isKnown := g.last[e.step.Code.Line]
	switch {
	case !isKnown || at < first:
		at = len(g.entries)
		g.entries, g.last[e.step.Code.Line] = append(g.entries, e), at
	case g.has[place{at, h.Node}]: // once is enough
		return
	default:
		g.entries[at].step.Include(e.step)
	}

	shared := &g.entries[at]
	shared.nodes, shared.sites = append(shared.nodes, h.Node), append(shared.sites, h.site())
	g.has[place{at, h.Node}] = true
}

// addToManager notes a stop or a start that has no command, because that of another node has made a cluster manager do it.
func (g *gathering) addToManager(a Action) {
	if last := len(g.entries) - 1; (a.Op == Stop || a.Op == Disable) && last >= g.first { // a script makes sure on every host
		g.entries[last].sites = append(g.entries[last].sites, a.Host.site())
	}
	if a.Op != Start {
		return
	}

	for _, e := range slices.Backward(g.entries) {
		if !e.action.startsServer() {
			continue
		}

		reach := &e.step.Reach
		reach.Starts = append(reach.Starts, a.Host.Node)
		if a.Overwrites {
			reach.Overwrites = append(reach.Overwrites, a.Host.Node)
		}
		return
	}
}

func (e entry) command() analyze.Command {
	a, h := e.action, e.action.Host
	c := analyze.Command{Node: strings.Join(e.nodes, ", "), Within: a.Within != "", Later: a.Later, Order: a.Order, Remote: h.Remote()}

	// A script has the functions for pods, and no others.
	if e.step.Kind != step.Define || h.volume() != nil {
		c.Work = &analyze.Work{Sites: e.sites, Notes: h.notes(), Restore: a.restore}
	}
	if a.restore != nil {
		c.Work.Confirms = a.restore.Confirms
	}
	return withStep(c, e.step)
}
