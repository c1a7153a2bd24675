// Package shell composes POSIX shell code that has two layouts: one line for programs, and
// one action on each line for people. It quotes nothing: its texts come from recovery.Line.
package shell

import (
	"slices"
	"strings"
)

// Width is the length up to which a command stays on one line. With its indentation and
// the operator after it, it then fits in 100 columns.
const Width = 90

// FindServers is the assignment that lets a shell find mariadbd and mysqld. After a plain su, Debian's PATH lacks /usr/sbin.
const FindServers = "PATH=$PATH:/usr/sbin:/usr/libexec"

// Code is a command, or a list of commands. The zero Code is empty, and lists skip it.
type Code struct {
	line, block string
	isLoose     bool // it has a ; or || at its top level, so it needs braces after &&
}

// Line returns the code on one line.
func (c Code) Line() string { return c.line }

// Block returns the code with one action on each line.
func (c Code) Block() string {
	if strings.Contains(c.line, "\n") { // indentation would change the value that has the line break
		return c.line
	}
	return c.block
}

// IsEmpty reports whether there is no command.
func (c Code) IsEmpty() bool { return c.line == "" }

// Cmd is one command. Each part is a group of words that belong together, such as an option
// and its value. In a long command each part has a line of its own.
func Cmd(parts ...string) Code { return Code{}.With(parts...) }

// Filled is Cmd with as many parts on a line as fit.
func Filled(parts ...string) Code {
	var lines []string
	for _, part := range parts {
		if last := len(lines) - 1; last >= 0 && len(lines[last]+part) < Width {
			lines[last] += " " + part
		} else {
			lines = append(lines, part)
		}
	}
	return Cmd(lines...)
}

// With appends parts to a command, as for Cmd.
func (c Code) With(parts ...string) Code {
	list := []Code{c}
	for _, part := range parts {
		list = append(list, Code{line: part, block: part})
	}
	return parted(list)
}

// Via passes a command to one that runs it, such as kubectl exec.
func Via(prefix string, c Code) Code { return parted([]Code{Cmd(prefix), c}) }

func parted(list []Code) Code {
	list = present(list)
	c := join(list, " ", " \\\n  ")
	if len(c.line) <= Width {
		c.block = c.line
	}
	return c
}

// Layouts is code whose two layouts the caller has written. They must have the same effect.
func Layouts(line, block string) Code { return Code{line: line, block: block} }

// And runs commands until one fails.
func And(list ...Code) Code {
	list = present(list)
	if len(list) == 1 {
		return list[0]
	}
	for i := range list {
		list[i] = list[i].Operand()
	}
	return join(list, " && ", " &&\n")
}

// Or runs commands until one succeeds. Only the first may be a list without a Group around it.
func Or(list ...Code) Code {
	c := chain(list, " ||", Width, indented)
	c.isLoose = c.isLoose || len(present(list)) > 1
	return c
}

// filledWidth is the length of a line that still fits in 100 columns with its indentation and the && after it.
const filledWidth = 95

// AndFilled is And with as many commands on a line as fit.
func AndFilled(list ...Code) Code {
	list = present(list)
	for i := range list {
		list[i] = list[i].Operand()
	}
	return chain(list, " &&", filledWidth, func(c Code) string { return "\n" + c.block })
}

// OrFilled is Or for a statement that is indented only once.
func OrFilled(first, second Code) Code {
	c := chain([]Code{first, second}, " ||", filledWidth+len(" &&"), indented)
	c.isLoose = true
	return c
}

// Pipe connects commands.
func Pipe(list ...Code) Code { return chain(list, " |", Width, indented) }

// Seq runs all commands, whatever their status.
func Seq(list ...Code) Code {
	c := join(present(list), "; ", "\n")
	c.isLoose = true
	return c
}

// Operand returns the code in a form that can follow &&.
func (c Code) Operand() Code {
	if c.isLoose {
		return Group(c)
	}
	return c
}

// Group makes one command of a list.
func Group(c Code) Code {
	line := "{ " + c.line + "; }"
	if len(line) <= Width {
		return Cmd(line)
	}
	return Code{line: line, block: "{ " + Hang(c.block) + "\n}"}
}

// Subshell runs a list without changing the directory or the variables of the operator's shell.
func Subshell(c Code) Code {
	return Code{line: "( " + c.line + " )", block: "( " + Hang(c.block) + "\n)"}
}

// Compact is Subshell without a line for its end, if the last one has room.
func Compact(c Code) Code {
	sub := Subshell(c)
	if lastLine := c.block[strings.LastIndexByte(c.block, '\n')+1:]; len(lastLine) <= filledWidth+1 {
		sub.block = "( " + Hang(c.block) + " )"
	}
	return sub
}

// Capture assigns the output of a command to a variable.
func Capture(variable string, c Code) Code { return c.Between(variable+"=$(", ")") }

// Between puts texts directly before and after the code.
func (c Code) Between(before, after string) Code {
	return Code{line: before + c.line + after, block: before + c.block + after}
}

// If runs then or otherwise, which may be empty.
func If(condition, then, otherwise Code) Code {
	c := Code{line: "if " + condition.line + "; then " + then.line, block: "if " + Hang(condition.block) + "; then" + indented(then)}
	if !otherwise.IsEmpty() {
		c.line += "; else " + otherwise.line
		c.block += "\nelse" + indented(otherwise)
	}
	return Code{line: c.line + "; fi", block: c.block + "\nfi"}
}

// Loop repeats a body. head is "for f in a b", or begins with while or until.
func Loop(head, body Code) Code {
	do := "; do"
	if head.line != head.block {
		do = "\ndo"
	}
	return Code{line: head.line + "; do " + body.line + "; done", block: head.block + do + indented(body) + "\ndone"}
}

// A Branch is one alternative of a Case.
type Branch struct {
	Pattern string
	Code    Code
}

// Case runs the first branch whose pattern matches a word.
func Case(word string, branches ...Branch) Code {
	c := Cmd("case " + word + " in")
	for _, b := range branches {
		c.line += " " + b.Pattern + ") " + b.Code.line + ";;"
		if len(b.Pattern+b.Code.line) <= Width && b.Code.line == b.Code.block {
			c.block += "\n" + b.Pattern + ") " + b.Code.block + ";;"
		} else {
			c.block += "\n" + b.Pattern + ")" + indented(b.Code) + ";;"
		}
	}
	return Code{line: c.line + " esac", block: c.block + "\nesac"}
}

// Hang indents all lines of a block but the first.
func Hang(block string) string { return strings.ReplaceAll(block, "\n", "\n  ") }

func indented(c Code) string { return Hang("\n" + c.block) }

func present(list []Code) []Code { return slices.DeleteFunc(slices.Clone(list), Code.IsEmpty) }

// chain puts an operator between commands, and a line break after it where the next one does not fit.
func chain(list []Code, operator string, width int, onNextLine func(Code) string) (c Code) {
	for i, next := range present(list) {
		if i == 0 {
			c = next
			continue
		}
		c.line += operator + " " + next.line
		lastLine := c.block[strings.LastIndexByte(c.block, '\n')+1:]
		if len(lastLine+operator+next.block) < width {
			c.block += operator + " " + next.block
		} else {
			c.block += operator + onNextLine(next)
		}
	}
	return c
}

func join(list []Code, inLine, inBlock string) Code {
	var lines, blocks []string
	for _, c := range list {
		lines = append(lines, c.line)
		blocks = append(blocks, c.block)
	}
	return Code{line: strings.Join(lines, inLine), block: strings.Join(blocks, inBlock)}
}
