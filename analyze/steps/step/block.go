package step

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Block has the guards and the commands of a step, in the order of its fields. Neighbours can share their directory and guards.
// It has only strings, so that a redaction reaches all of it.
type Block struct {
	Within    string // the command that runs a shell where the files are, "" for the host's shell
	Variables []Clause
	Directory string
	Guards    []Clause
	Pending   string   // a test that fails once the block has run
	Backups   []string // files that are copied
	SetsAside []string // files that are renamed
	Actions   []Clause
	Checks    []Clause // of the result

	Failure string // the message of the parts that have none
	Merges  bool   // it can be pasted as one block with a neighbour
}

// A Clause is a guard or a command. Both of its forms can follow &&.
type Clause struct {
	Code    string // stands alone
	Message string // what its failure prints after "STOP: "

	Call      string // the same with calls of Functions, "" if it has none
	Functions []shell.Definition
	Exits     bool // the call prints the message itself, and ends the step

	IsTest      bool   // it changes nothing
	TestsAccess bool   // to the directory of the block
	Assigns     string // the name of the variable, if it is an assignment
	Defines     string // the name of the function, if it is a definition
}

// Clause returns the statement as a part of a Block.
func (s Statement) Clause() Clause {
	code := s.Code.Operand()
	c := Clause{Code: code.Block(), Message: s.Message, IsTest: s.IsTest, Functions: code.Functions()}
	if len(c.Functions) > 0 {
		c.Call = code.Named().Block()
	}
	return c
}

func (c Clause) statement() Statement {
	return Statement{Code: asCode(c.Code), Message: c.Message, IsTest: c.IsTest}
}

// asCode is for a text that has its layout already. Only the Block of the result is valid.
func asCode(text string) shell.Code { return shell.Layouts(strings.ReplaceAll(text, "\n", " "), text) }

// Dated ends the name of an original. With the time in it, a later recovery does not replace that file.
const Dated = ".before-recovery-$(date +%s)"

var backUp = shell.Func{Name: "back_up", Body: func(file ...string) shell.Code { return shell.Cmd("cp -p "+file[0], file[0]+Dated) }}

// BackUp copies a file before its edit.
func BackUp(file string) shell.Code { return backUp.Call(file) }

// SetAside renames a file, so that the server ignores it.
func SetAside(file string) shell.Code { return shell.Cmd("mv -T "+file, file+Dated) }

// Continues reports whether the block can be pasted as one with those before it. Any of them may be nil.
func (b *Block) Continues(earlier []*Block) bool {
	last := earlier[len(earlier)-1]
	bothMerge := b != nil && last != nil && b.Merges && last.Merges
	if !bothMerge || b.Within != last.Within || b.Directory != last.Directory {
		return false
	}

	// All assignments come first, so a variable can have only one value.
	for _, own := range b.Variables {
		conflicts := func(other Clause) bool { return other.Assigns == own.Assigns && other.Code != own.Code }
		if slices.ContainsFunc(earlier, func(e *Block) bool { return slices.ContainsFunc(e.Variables, conflicts) }) {
			return false
		}
	}
	return true
}

// A merger lists the clauses of neighbouring blocks, without repetitions.
type merger struct {
	clauses []Clause
	aside   []string // files whose renames are not among the clauses yet
	isKnown map[string]bool
}

func merged(blocks []*Block) []Clause {
	m := merger{isKnown: map[string]bool{"": true}}
	for _, b := range blocks {
		m.addOnce(b.Variables...)
	}

	first := blocks[0]
	if first.Directory != "" { // it fails like the first guard
		message := lists.First(first.Guards, func(Clause) bool { return true }).Message
		m.add(Clause{Code: "cd " + first.Directory, Message: message, IsTest: true})
	}

	for _, b := range blocks {
		m.addOnce(b.Guards...)
		if b == first {
			m.addOnce(Clause{Code: pendingTest(blocks), Message: prose.If(b.HasOwnMessages(b.Guards), IsDone), IsTest: true})
		}
		m.addWork(b)
	}

	m.addRenames(blocks[len(blocks)-1].Failure)
	return m.clauses
}

// HasOwnMessages reports whether any of the clauses prints something else than Failure.
func (b *Block) HasOwnMessages(clauses []Clause) bool {
	return slices.ContainsFunc(clauses, func(c Clause) bool { return c.Message != b.Failure })
}

func (m *merger) addWork(b *Block) {
	for _, file := range b.Backups {
		m.addOnce(Statement{Code: BackUp(file), Message: b.Failure}.Clause())
	}
	m.aside = append(m.aside, b.SetsAside...)

	for _, action := range b.Actions {
		m.add(action)
	}
	for _, check := range b.Checks {
		m.add(check)
		m.isKnown[check.Code] = true // a later block may assume it
	}
}

func (m *merger) add(c Clause) {
	m.addRenames("")
	m.clauses = append(m.clauses, c)
}

func (m *merger) addOnce(clauses ...Clause) {
	for _, c := range clauses {
		if !m.isKnown[c.Code] {
			m.isKnown[c.Code] = true
			m.add(c)
		}
	}
}

func (m *merger) addRenames(message string) {
	if len(m.aside) == 0 {
		return
	}

	code := SetAside(m.aside[0])
	if len(m.aside) > 1 {
		code = shell.Loop(shell.Cmd("for f in").With(m.aside...), shell.Or(SetAside(`"$f"`), shell.Cmd("exit")))
	}
	m.clauses, m.aside = append(m.clauses, Clause{Code: code.Block(), Message: message}), nil
}

// pendingTest returns the test that makes a second paste of guarded blocks fail, "" if none is needed.
func pendingTest(blocks []*Block) string {
	if !slices.ContainsFunc(blocks, func(b *Block) bool { return len(b.Guards) > 0 }) {
		return ""
	}

	var tests []string
	hasRenamed := false
	for i, b := range blocks {
		needsRename := hasRenamed && b.hasGuard(b.Pending) // it does not hold at the start of the block
		hasRenamed = hasRenamed || len(b.SetsAside) > 0
		switch {
		case b.Pending == "", needsRename && !blocks[0].hasGuard(b.Pending):
		case len(b.SetsAside) > 0 && i == 0: // the rename itself fails
			return ""
		case len(b.SetsAside) > 0, blocks[0].hasGuard(b.Pending):
			return b.Pending
		default: // the file may have had its new content from the start
			tests = append(tests, b.Pending)
		}
	}

	if len(tests) > 1 {
		return "{ " + shell.Hang(strings.Join(tests, " ||\n")) + "\n}"
	}
	return strings.Join(tests, "")
}

func (b *Block) hasGuard(code string) bool {
	return slices.ContainsFunc(b.Guards, func(c Clause) bool { return c.Code == code })
}
