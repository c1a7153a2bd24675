// Package shell composes POSIX shell code that has two layouts: one line for programs, and
// one action on each line for people. Its callers pass every value through Quote.
package shell

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// Width is the length up to which a command stays on one line. With its indentation and
// the operator after it, it then fits in 100 columns.
const Width = 90

// FindServers is the assignment that lets a shell find mariadbd and mysqld. After a plain su, Debian's PATH lacks /usr/sbin.
const FindServers = "PATH=$PATH:/usr/sbin:/usr/libexec"

// Code is a command, or a list of commands. The zero Code is empty, and lists skip it.
type Code struct {
	text

	// Both are empty where they equal text.
	named  text // with the calls of functions instead of their bodies
	silent text // without messages

	functions definitions // that named calls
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
	return c.change(func(t text) text {
		list := []text{t}
		for _, part := range parts {
			list = append(list, oneLine(part))
		}
		return parted(list)
	})
}

// Via passes a command to one that runs it, such as kubectl exec. That one knows no function of this shell.
func Via(prefix string, c Code) Code { return combine(parted, Cmd(prefix), c.Inline()) }

// InShell runs code in a shell of its own.
func InShell(c Code) Code {
	return c.Inline().change(func(t text) text {
		return text{line: "sh -c " + Quote(t.line), block: "sh -c " + Quote(Hang(Hang(Code{text: t}.Block())))}
	})
}

// Layouts is code whose two layouts the caller has written. They must have the same effect.
func Layouts(line, block string) Code { return Code{text: text{line: line, block: block}} }

// And runs commands until one fails.
func And(list ...Code) Code { return combine(and, list...) }

// Or runs commands until one succeeds. Only the first may be a list without a Group around it.
func Or(list ...Code) Code {
	return combine(func(list []text) text { return or(list, Width) }, list...)
}

// OrFilled is Or for a statement that is indented only once.
func OrFilled(first, second Code) Code {
	return combine(func(list []text) text { return or(list, filledWidth+len(" &&")) }, first, second)
}

// Pipe connects commands.
func Pipe(list ...Code) Code {
	return combine(func(list []text) text { return chain(list, " |", Width, indented) }, list...)
}

// Seq runs all commands, whatever their status.
func Seq(list ...Code) Code { return combine(sequence, list...) }

// Operand returns the code in a form that can follow &&.
func (c Code) Operand() Code { return c.change(operand) }

// Group makes one command of a list.
func Group(c Code) Code { return c.change(group) }

// Subshell runs a list without changing the directory or the variables of the operator's shell.
func Subshell(c Code) Code { return c.change(subshell) }

// Compact is Subshell without a line for its end, if the last one has room.
func Compact(c Code) Code { return c.change(compact) }

// Capture assigns the output of a command to a variable.
func Capture(variable string, c Code) Code { return c.Between(variable+"=$(", ")") }

// Between puts texts directly before and after the code.
func (c Code) Between(before, after string) Code {
	return c.change(func(t text) text { return text{line: before + t.line + after, block: before + t.block + after} })
}

// If runs then or otherwise, which may be empty.
func If(condition, then, otherwise Code) Code {
	return combine(func(t []text) text { return conditional(t[0], t[1], t[2]) }, condition, then, otherwise)
}

// Loop repeats a body. head is "for f in a b", or begins with while or until.
func Loop(head, body Code) Code {
	return combine(func(t []text) text { return loop(t[0], t[1]) }, head, body)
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
		c = combine(func(t []text) text { return withBranch(t[0], b.Pattern, t[1]) }, c, b.Code)
	}
	return c.change(func(t text) text { return text{line: t.line + " esac", block: t.block + "\nesac"} })
}

// combine applies a layout to each form of some commands.
func combine(layout func([]text) text, list ...Code) Code {
	inForm := func(form func(Code) text) text {
		if !slices.ContainsFunc(list, func(c Code) bool { return form(c) != text{} }) {
			return text{}
		}
		return layout(lists.Map(list, func(c Code) text { return cmp.Or(form(c), c.text) }))
	}

	combined := Code{
		text:   layout(lists.Map(list, func(c Code) text { return c.text })),
		named:  inForm(func(c Code) text { return c.named }),
		silent: inForm(func(c Code) text { return c.silent }),
	}
	for _, c := range list {
		combined.functions = combined.functions.with(c.Functions()...)
	}
	return combined
}

func (c Code) change(layout func(text) text) Code {
	return combine(func(t []text) text { return layout(t[0]) }, c)
}
