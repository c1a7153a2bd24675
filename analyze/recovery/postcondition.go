package recovery

import (
	"cmp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// LacksMatch holds while no line of a file matches an extended regular expression.
func LacksMatch(file, pattern string) Guard {
	return grepping(lacks, "-cE", pattern, file)
}

// hasLines hold while a file has each of the lines.
func hasLines(file string, lines []string) []Guard {
	return lists.Map(lines, func(line string) Guard { return grepping(matches, "-qxFe", line, file) })
}

// results returns the tests that an action has had its effect. sed, find and mv -n succeed without one.
func (a Action) results() (tests []Guard) {
	switch a.Op {
	case Edit:
		tests = hasLines(a.Path, a.Lines)
		if a.Only != "" {
			tests = append(tests, grepping(matches, "-q", "^"+a.Only, cmp.Or(a.Also, a.Path)))
		}
	case Recover:
		tests = a.recoveryResults()
	case EditList:
		tests = lists.Map(a.Lists, func(l List) Guard { return grepping(matches, "-qF", l.entry(), "") })
	case Configure:
		isSet := func(option string) bool { return strings.Contains(option, " = ") }
		tests = hasLines(a.Path, lists.Where(a.Lines, isSet))
		if off := lists.Where(a.Lines, func(option string) bool { return !isSet(option) }); len(off) > 0 {
			tests = append(tests, LacksMatch(a.Path, `^\s*(loose.)?(`+strings.Join(lists.Map(off, optionPattern), "|")+`)([^-_a-z]|$)`))
		}
	case CutLine:
		tests = []Guard{grepping(lacks, "-cw", literalPattern.Replace(a.Text), "")}
	case Rename:
		tests = []Guard{IsMissing(a.Path)}
	case PutBack:
		tests = []Guard{Exists(a.Path)}
	}
	return append(tests, a.Results...)
}
