package recovery

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Sheet writes the blocks of one procedure for people. Their guards have names, and are defined once.
// The zero Sheet is empty.
type Sheet struct{ sheet step.Sheet }

// Definitions returns the functions of the blocks so far, "" if they need none. Pasting them runs nothing.
func (s *Sheet) Definitions() string { return s.sheet.Definitions() }

// Block returns what a person pastes for one group of Blocks. Without the definitions it changes nothing.
func (s *Sheet) Block(group ...analyze.Command) string {
	if group[0].Block == nil || group[0].Task() != "" {
		return group[0].Run
	}
	return s.sheet.Write(lists.Map(group, blockOf))
}

// Pasted returns what a person pastes for one group of Blocks, after the functions that it needs. It changes
// the directory once, tests each guard once, and stops at the first failure.
func Pasted(group ...analyze.Command) string {
	var s Sheet
	block := s.Block(group...)
	return strings.TrimPrefix(s.Definitions()+"\n"+block, "\n")
}

// Blocks splits the commands of one step into those that are pasted together.
func Blocks(commands []analyze.Command) (groups [][]analyze.Command) {
	blocks, first := lists.Map(commands, blockOf), 0
	for i, c := range commands {
		if i == 0 || !blocks[i].Continues(blocks[first:i]) {
			groups, first = append(groups, nil), i
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], c)
	}
	return groups
}

// blockOf returns nil for a command whose Block was removed, as in a report with pseudonyms.
func blockOf(c analyze.Command) *step.Block {
	switch {
	case c.Block == nil:
		return nil
	case c.Spec.Block != nil:
		return c.Spec.Block
	}
	return storedBlock(c.Block)
}

// storedBlock reads the block of a stored plan, which has no functions.
func storedBlock(stored *analyze.Block) *step.Block {
	clauses := func(codes, messages []string, isTest bool) (out []step.Clause) {
		if len(messages) != len(codes) {
			messages = slices.Repeat([]string{stored.Failure}, len(codes))
		}
		for i, code := range codes {
			out = append(out, step.Clause{Code: code, Message: messages[i], IsTest: isTest})
		}
		return out
	}

	b := &step.Block{
		Within: stored.Within, Directory: stored.Directory, Guards: clauses(stored.Guards, stored.Refusals, true), Pending: stored.Pending,
		Backups: stored.Backups, SetsAside: stored.SetsAside, Actions: clauses(stored.Actions, stored.Failures, false),
		Checks: clauses(stored.Checks, nil, false), Failure: stored.Failure, Merges: stored.Merges,
	}
	for _, code := range stored.Variables {
		name, _, _ := strings.Cut(code, "=")
		message := lists.First(b.Guards, func(step.Clause) bool { return true }).Message
		b.Variables = append(b.Variables, step.Clause{Code: code, Assigns: name, IsTest: true, Message: prose.Either(name == OutVariable, NeedsOutput, message)})
	}
	return b
}

// Numbered returns a copy of commands in which each has the number of its step. Nothing else assigns these numbers.
func Numbered(commands []analyze.Command) []analyze.Command {
	commands = slices.Clone(commands)
	number := 0
	for i := range commands {
		if i == 0 || !Joins(&commands[i], &commands[i-1]) {
			number++
		}
		commands[i].Step = number
	}
	return commands
}

// Joins reports whether a command belongs to the step of the one before it. On several hosts, no server is started or stopped
// before all of them are ready.
func Joins(c, last *analyze.Command) bool {
	isSamePlace := slices.Equal(c.Hosts(), last.Hosts()) && c.Later == last.Later && c.Remote == last.Remote
	isSameWork := serverWork(c) == serverWork(last) && (serverWork(c) == analyze.Untouched || c.Why == last.Why)
	isSeparate := c.Check || last.Check || last.Preliminary
	return isSamePlace && !isSeparate && (len(c.Hosts()) < 2 || isSameWork)
}

func serverWork(c *analyze.Command) analyze.ServerWork {
	if c.Work == nil {
		return analyze.Untouched
	}
	return c.Server()
}
