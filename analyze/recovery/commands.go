package recovery

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Commands words actions for the hosts that they are for, in order. Neighbours
// that come to the same line are one command for several nodes.
func Commands(actions []Action) []analyze.Command { return CommandsOf(actions, Session{}) }

func CommandsOf(planned []Action, terminal Session) []analyze.Command {
	actions := newSchedule(withRequiredOutput(withoutBootstrapFiles(planned)))
	terminal.running, terminal.All = map[string]pods{}, actions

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
func (a Instruction) commands(terminal *Session) []command {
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

func (g *gathering) addCommands(a Instruction, lines []command, consequences step.Step) {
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
	shared.nodes, shared.sites = append(shared.nodes, h.Node), append(shared.sites, h.Site())
	g.has[place{at, h.Node}] = true
}

// addToManager notes a stop or a start that has no command, because that of another node has made a cluster manager do it.
func (g *gathering) addToManager(a Action) {
	if last := len(g.entries) - 1; (a.Op == Stop || a.Op == Disable) && last >= g.first { // a script makes sure on every host
		g.entries[last].sites = append(g.entries[last].sites, a.Host.Site())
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
	if e.step.Kind != step.Define || h.Volume() != nil {
		c.Work = &analyze.Work{Sites: e.sites, Notes: h.notes(), Restore: a.Restore}
	}
	if a.Restore != nil {
		c.Work.Confirms = a.Restore.Confirms
	}
	return WithStep(c, e.step)
}

// Never forbids something that has no command line. what follows the word NEVER.
func Never(what string) analyze.Command { return analyze.Command{Why: what} }

// NeverStart forbids starting nodes for a time, as in "before it is emptied".
func NeverStart(nodes []string, within, why string) analyze.Command {
	return analyze.Command{Node: strings.Join(nodes, ", "), Within: true, Why: within + ": " + why}
}

// BadDefaults is what the programs of MariaDB and MySQL end with when they cannot read an
// option file: they all read the same files, in the same way (MariaDB/server
// mysys/my_default.c and mysql/mysql-server mysys/my_default.cc my_load_defaults). MySQL
// adds an exclamation mark.
const BadDefaults = "Fatal error in defaults handling. Program aborted"

// ExplainDefaults says what comes of an option file that the server cannot read; got is
// what is there instead of an option.
func ExplainDefaults(file, got, says string) string {
	return fmt.Sprintf("%s cannot be parsed from this point on (%s), so every server program fails with %q. Correct it first.", file, got, says)
}

// CorrectDefaults has a person correct such a file. my_print_defaults reads the same
// files, ends in the same way, and starts nothing.
func CorrectDefaults(h *Host, file, got string) Action {
	return Action{Decides: true, Host: h, Text: "my_print_defaults mysqld",
		Why: "correct " + path.Base(file) + " first: no server starts with " + got + ". Continue only if this prints no error"}.RunWith(step.Edits)
}

// WithStep completes a command that says where and when it runs. It has a Work if a script can run it, or ask for it.
func WithStep(c analyze.Command, s *step.Step) analyze.Command {
	c.Spec = *s
	c.Run, c.Does, c.Why = s.Code.Line, s.Heading.Text, s.Reason
	c.Check, c.Changes = s.Traits.Has(step.Decides), s.Traits.Has(step.ChangesNode)
	c.Block = documentBlock(s.Block)

	if c.Work != nil {
		c.Work.Helps = s.Kind == step.Define
	}
	return c
}

// WithCode is withStep for a command that no action has made, such as a precondition. It brings its own words.
func WithCode(c analyze.Command, effect step.Effect, code shell.Code) analyze.Command {
	s := &step.Step{Kind: step.Run, Effect: effect, Traits: step.Decides.If(c.Check), Heading: step.Heading{Text: c.Does}, Reason: c.Why}
	setCode(s, code)
	return WithStep(c, s)
}

// WithTask is withCode for what only a person can do.
func WithTask(c analyze.Command, effect step.Effect, task string) analyze.Command {
	return WithCode(c, effect, shell.Cmd(analyze.Task(task)))
}

// documentBlock returns a block in the form that JSON and plan files have.
func documentBlock(b *step.Block) *analyze.Block {
	if b == nil {
		return nil
	}

	code := func(c step.Clause) string { return c.Code }
	messages := func(clauses []step.Clause) []string {
		if !b.HasOwnMessages(clauses) {
			return nil
		}
		return lists.Map(clauses, func(c step.Clause) string { return c.Message })
	}
	return &analyze.Block{
		Within: b.Within, Variables: lists.Map(b.Variables, code), Directory: b.Directory,
		Guards: lists.Map(b.Guards, code), Refusals: messages(b.Guards), Pending: b.Pending,
		Backups: b.Backups, SetsAside: b.SetsAside, Actions: lists.Map(b.Actions, code), Failures: messages(b.Actions),
		Checks: lists.Map(b.Checks, code), Failure: b.Failure, Merges: b.Merges,
	}
}
