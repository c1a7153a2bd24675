package recovery

import (
	"cmp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// LacksMatch holds while no line of a file matches an extended regular expression.
func LacksMatch(file, pattern string) Guard {
	return Guard{before: Line("grep -cE %s ", pattern), file: file, after: countIsZero}
}

// hasLines hold while a file has each of the lines.
func hasLines(file string, lines []string) []Guard {
	return lists.Map(lines, func(line string) Guard { return Guard{before: Line("grep -qxFe %s ", line), file: file} })
}

// results returns the tests that an action has had its effect. sed, find and mv -n succeed without one.
func (a Action) results() (tests []Guard) {
	switch a.Op {
	case Edit:
		tests = hasLines(a.Path, a.Lines)
		if a.Only != "" {
			tests = append(tests, Guard{before: Line("grep -q %s ", "^"+a.Only), file: cmp.Or(a.Also, a.Path)})
		}
	case Recover:
		tests = a.recoveryResults()
	case EditList:
		tests = lists.Map(a.Lists, func(l List) Guard { return Guard{before: Line("grep -qF %s ", l.entry())} })
	case Configure:
		isSet := func(option string) bool { return strings.Contains(option, " = ") }
		tests = hasLines(a.Path, lists.Where(a.Lines, isSet))
		if off := lists.Where(a.Lines, func(option string) bool { return !isSet(option) }); len(off) > 0 {
			tests = append(tests, LacksMatch(a.Path, `^\s*(loose.)?(`+strings.Join(lists.Map(off, optionPattern), "|")+`)([^-_a-z]|$)`))
		}
	case CutLine:
		tests = []Guard{{before: Line("grep -cw %s ", literalPattern.Replace(a.Text)), after: countIsZero}}
	case Rename:
		tests = []Guard{IsMissing(a.Path)}
	case PutBack:
		tests = []Guard{Exists(a.Path)}
	}
	return append(tests, a.Results...)
}
