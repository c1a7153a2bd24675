package shell

import (
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// filledWidth is the length of a line that still fits in 100 columns with its indentation and the && after it.
const filledWidth = 95

// A text is one form of some code, in both layouts.
type text struct {
	line, block string
	isLoose     bool // it has a ; or || at its top level, so it needs braces after &&
}

func oneLine(line string) text { return text{line: line, block: line} }

func (t text) lastLine() string { return t.block[strings.LastIndexByte(t.block, '\n')+1:] }

// Hang indents all lines of a block but the first.
func Hang(block string) string { return strings.ReplaceAll(block, "\n", "\n  ") }

func indented(t text) string { return Hang("\n" + t.block) }

func present(list []text) []text { return lists.Where(list, func(t text) bool { return t.line != "" }) }

func parted(list []text) text {
	t := join(present(list), " ", " \\\n  ")
	if len(t.line) <= Width {
		t.block = t.line
	}
	return t
}

func and(list []text) text {
	if list = present(list); len(list) == 1 {
		return list[0]
	}
	return join(lists.Map(list, operand), " && ", " &&\n")
}

func or(list []text, width int) text {
	t := chain(list, " ||", width, indented)
	t.isLoose = t.isLoose || len(present(list)) > 1
	return t
}

func sequence(list []text) text {
	t := join(present(list), "; ", "\n")
	t.isLoose = true
	return t
}

func operand(t text) text {
	if t.isLoose {
		return group(t)
	}
	return t
}

func group(t text) text {
	line := "{ " + t.line + "; }"
	if len(line) <= Width {
		return oneLine(line)
	}
	return text{line: line, block: "{ " + Hang(t.block) + "\n}"}
}

func subshell(t text) text {
	return text{line: "( " + t.line + " )", block: "( " + Hang(t.block) + "\n)"}
}

func compact(t text) text {
	sub := subshell(t)
	if len(t.lastLine()) <= filledWidth+1 {
		sub.block = "( " + Hang(t.block) + " )"
	}
	return sub
}

func conditional(condition, then, otherwise text) text {
	t := text{line: "if " + condition.line + "; then " + then.line, block: "if " + Hang(condition.block) + "; then" + indented(then)}
	if otherwise.line != "" {
		t.line += "; else " + otherwise.line
		t.block += "\nelse" + indented(otherwise)
	}
	return text{line: t.line + "; fi", block: t.block + "\nfi"}
}

func loop(head, body text) text {
	do := "; do"
	if head.line != head.block {
		do = "\ndo"
	}
	return text{line: head.line + "; do " + body.line + "; done", block: head.block + do + indented(body) + "\ndone"}
}

func withBranch(t text, pattern string, branch text) text {
	t.line += " " + pattern + ") " + branch.line + ";;"
	if len(pattern+branch.line) <= Width && branch.line == branch.block {
		t.block += "\n" + pattern + ") " + branch.block + ";;"
	} else {
		t.block += "\n" + pattern + ")" + indented(branch) + ";;"
	}
	return t
}

// chain puts an operator between commands, and a line break after it where the next one does not fit.
func chain(list []text, operator string, width int, onNextLine func(text) string) (t text) {
	for i, next := range present(list) {
		if i == 0 {
			t = next
			continue
		}

		t.line += operator + " " + next.line
		if len(t.lastLine()+operator+next.block) < width {
			t.block += operator + " " + next.block
		} else {
			t.block += operator + onNextLine(next)
		}
	}
	return t
}

func join(list []text, inLine, inBlock string) text {
	return text{
		line:  strings.Join(lists.Map(list, func(t text) string { return t.line }), inLine),
		block: strings.Join(lists.Map(list, func(t text) string { return t.block }), inBlock),
	}
}
