package phrase

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// IsUndecided reports whether the commands of an answer are alternatives, and not a sequence.
func IsUndecided(a *analyze.Answer) bool { return a.Kind == analyze.Choose || a.Kind == analyze.Wait }

// A Paragraph is an instruction of a step, with the commands that execute it.
type Paragraph struct {
	Text     string
	Commands []string
}

// Paragraphs splits a step for a document. A task for a person is a paragraph, never a command.
func (s *Step) Paragraphs() (all []Paragraph) {
	for _, a := range s.Actions() {
		text, commands := a.Text, a.Commands
		if first := &commands[0]; first.Does == "" && first.Task() != "" && !first.Preliminary { // the task goes before its reason
			text, commands = Instruction(first.Task())+a.AfterTask(), commands[1:]
		}
		all = append(all, Paragraph{Text: text})
		for _, group := range recovery.Blocks(commands) {
			if task := group[0].Task(); task != "" {
				all = append(all, Paragraph{Text: Instruction(task)})
			} else if group[0].Run != "" {
				last := &all[len(all)-1]
				last.Commands = append(last.Commands, s.Block(group...))
			}
		}
	}
	return all
}

// AfterTask returns what follows the instruction of an action that begins with a task.
func (a Action) AfterTask() string {
	if a.Commands[0].Why != "" {
		return " " + a.Text
	}
	return prose.If(slices.ContainsFunc(a.Commands, isNoReturn), " "+NoReturn)
}

// A Shortcut is a lastwrite command that replaces the steps of a plan.
type Shortcut struct{ Text, Run string }

// FetchForScript introduces Plan.Fetch.
const FetchForScript = "For a script, fetch the data files, and plan from the new collection:"

// StopForScript introduces Plan.StopFirst.
const StopForScript = "For a script, you must first stop a server and analyze again. This prints how:"

// TypeTheSteps introduces the command line with --steps.
const TypeTheSteps = "To print the commands, and type them yourself:"

// Shortcuts returns the alternatives to the steps by hand.
func Shortcuts(p *analyze.Plan) (all []Shortcut) {
	if p.Code != "" {
		all = append(all, Shortcut{"To get the commands, run this on the real files, which must be unchanged:", p.See})
	}
	if p.Repair != "" {
		all = append(all, Shortcut{"To write repaired copies, and leave the originals as they are:", p.Repair})
	}
	if p.StopFirst != "" {
		return append(all, Shortcut{StopForScript, p.StopFirst})
	}
	if p.Script != "" {
		all = append(all, Shortcut{"Run the steps below by hand, or generate a script that runs them:", p.Script})
	}
	if p.Fetch != "" {
		all = append(all, Shortcut{FetchForScript, p.Fetch})
	}
	return all
}

// BlockAdvice explains the guarded blocks among commands, "" if there is none.
func BlockAdvice(commands []analyze.Command) string {
	isGuarded := func(c analyze.Command) bool { return c.Block != nil && len(c.Block.Guards) > 0 }
	return prose.If(slices.ContainsFunc(commands, isGuarded), "Paste each ( block ) whole, on its node. Never continue after a STOP.")
}
