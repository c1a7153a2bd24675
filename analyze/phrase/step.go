package phrase

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Step is what is done on some hosts before anything is done on others. Every
// page and script has the same steps with the same numbers.
type Step struct {
	Number   int      // 0 for a precondition of the next step
	Where    string   // the nodes, as a list, or another place
	Nodes    []string // "" for one that is no host of a node
	What     string   // one or more sentences without the last full stop
	Commands []analyze.Command
	Check    bool // one goes on only if the answer is what What says
	Together bool // its nodes do it at the same time

	isContinued bool            // a precondition has interrupted the step, and this is its rest
	leftovers   string          // see leftoversOf
	last        int             // the last number, if Condensed has merged steps
	sheet       *recovery.Sheet // see Typed
}

// Label returns what outputs print in front of a step.
func (s *Step) Label() string { return OutlineRow{First: s.Number, Last: s.last}.Number() }

// Sequence groups the commands of a procedure by their steps. It numbers a list that has no numbers.
func Sequence(list []analyze.Command) []Step {
	if !slices.ContainsFunc(list, func(c analyze.Command) bool { return c.Step > 0 }) {
		list = recovery.Numbered(list)
	}

	var out []Step
	for i, c := range list {
		if i == 0 || c.Step != list[i-1].Step || c.Step == 0 && !recovery.Joins(&c, &list[i-1]) {
			nodes := c.Hosts()
			isJointStart := !c.Later && len(nodes) > 1 && server(c) >= analyze.Starts && c.Order != analyze.OneAtATime
			out = append(out, Step{Number: c.Step, Where: place(c), Nodes: nodes, Check: c.Check, Together: isJointStart})
		}
		s := &out[len(out)-1]
		s.Commands = append(s.Commands, c)
	}

	number := 0
	for i := range out {
		out[i].isContinued = out[i].Number > 0 && out[i].Number == number
		number = max(number, out[i].Number)
		out[i].leftovers = leftoversOf(out[i:])
		out[i].What = out[i].summary()
	}
	return out
}

func server(c analyze.Command) analyze.ServerWork {
	if c.Work == nil {
		return analyze.Untouched
	}
	return c.Server()
}

// place names where a command is to be run.
func place(c analyze.Command) string {
	switch {
	case c.Remote && c.Node != "":
		return c.Node + " (with kubectl)"
	case c.Spec.Traits.Has(step.OnEveryNode):
		return "all servers"
	case c.Node == "":
		return "this machine"
	}
	return c.Node
}

// NoReturn follows the instruction of the first command that cannot be undone.
const NoReturn = "This is the point of no return."

func isNoReturn(c analyze.Command) bool { return c.NoReturn }

// An Action is one instruction of a step, with the commands that execute it.
type Action struct {
	Text     string // complete sentences; "" if the commands are tasks that explain themselves
	Commands []analyze.Command
}

// Actions splits a step into its instructions. Commands that are pasted as one block share theirs. A reason is stated once per step.
func (s *Step) Actions() []Action {
	var out []Action
	stated := map[string]bool{"": true}
	last := ""
	for i, group := range recovery.Blocks(s.Commands) {
		headings := headingsOf(group)
		heading := headings[0]
		if i == 0 || heading != last || heading == "" && !stated[group[0].Why] {
			out = append(out, Action{Text: sentence(heading)})
		}
		a := &out[len(out)-1]
		for k, c := range group {
			if k > 0 && !slices.Contains(headings[:k], headings[k]) {
				a.Text += " " + sentence("then "+headings[k])
			}
			last = headings[k]
			if !stated[c.Why] {
				a.Text = strings.TrimSpace(a.Text + " " + sentence(c.Why))
				stated[c.Why] = true
			}
		}
		a.Commands = append(a.Commands, group...)
	}
	if len(out) > 0 && out[0].Text == "" {
		out[0].Text = prose.Either(s.Commands[0].Task() != "", "Do this by hand.", "Run this.")
	}
	if s.leftovers != "" {
		out[len(out)-1].Text = strings.TrimSpace(out[len(out)-1].Text + " " + s.leftovers)
	}
	if s.isContinued {
		out[0].Text = "Continue step " + s.Label() + ". " + out[0].Text
	}
	for i := range out {
		if slices.ContainsFunc(out[i].Commands, isNoReturn) {
			out[i].Text = strings.TrimSpace(out[i].Text + " " + NoReturn)
		}
	}
	return out
}

// Heading says in a few words what the action does, "" if only its reason does.
func (a Action) Heading() string {
	return strings.Join(lists.Distinct(headingsOf(a.Commands), func(heading string) string { return heading }), "; ")
}

// headingsOf names what each command of a block does. It counts several renames, whose files the block lists.
func headingsOf(group []analyze.Command) []string {
	isRename := func(c analyze.Command) bool {
		return c.Block != nil && len(c.Block.SetsAside) > 0 && len(c.Block.Actions) == 0
	}
	renames := len(lists.Where(group, isRename))
	return lists.Map(group, func(c analyze.Command) string {
		return prose.Either(renames > 1 && isRename(c), "rename "+prose.Count(renames, "file"), c.Does)
	})
}

// summary joins the instructions of a step, for outputs that list them before all commands.
func (s *Step) summary() string {
	texts := lists.Map(s.Actions(), func(a Action) string { return a.Text })
	text := strings.TrimSuffix(strings.Join(slices.DeleteFunc(texts, func(t string) bool { return t == "" }), " "), ".")
	if s.Commands[0].Does != "" { // it follows the name of a host
		return prose.Clause(text)
	}
	return text
}
