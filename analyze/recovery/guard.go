package recovery

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Refusal is a condition under which a command must not run.
type Refusal struct {
	when    shell.Code // code that a shell finds true then, and also if it gets no answer
	show    string     // a line that prints the details, "" for none
	message string     // the cause and the remedy
}

// UnlessRefused runs code unless one of the refusals applies, and fails with
// its message otherwise. It is one compound command, so it can follow && as it is.
func UnlessRefused(code shell.Code, refusals ...Refusal) shell.Code {
	for _, r := range slices.Backward(refusals) {
		code = shell.If(r.when, shell.Seq(shell.Cmd(r.show), fail(r.message)), code)
	}
	return code
}

// fail prints a message, and fails.
func fail(message string) shell.Code { return shell.Fail(message) }

func orStop(code shell.Code, message string) shell.Code { return step.OrStop(code, message) }

// A test of a stop passes only on a positive answer. A query that fails, prints nothing or is translated proves no stop.

// notStopped is the message of such a function. It serves all steps, so it must fit a server that the plan has started too.
const notStopped = serverRuns + ", or its state is unknown: check the host and the stop step"

// StoppedGuard holds if the server neither runs nor starts.
func (h *Host) StoppedGuard(refusal string) Guard {
	g := h.Environment().Stopped(h)
	if g == (Guard{}) {
		return h.unusedGuard()
	}

	g.About, g.Refusal = aboutServer, refusal
	return g
}

// isUnused takes a directory. The list of open files must have the headings of processes, and no file in there.
var isUnused = &check{name: "is_unused", refusal: openDataRefusal, body: func(dir ...string) shell.Code {
	list := shell.Cmd(`ls -l /proc/*/fd 2>/dev/null | grep -oF -e fd: -e "> $(cd -P`, dir[0]+` 2>&- && pwd || echo -)/"`)
	return shell.Pipe(list, shell.Cmd("uniq | paste -s - | grep -qx fd:"))
}}

func (h *Host) unusedGuard() Guard {
	return Guard{About: aboutServer, check: isUnused, args: arguments{theFile}, File: cmp.Or(h.Live, h.Data), Refusal: isUnused.refusal}
}

// listsNothing holds if a query succeeds without output.
func listsNothing(query shell.Code) shell.Code {
	return shell.And(shell.Capture("up", query), shell.Cmd(`[ -z "$up" ]`))
}

const openDataRefusal = "a process has the data open, or that cannot be tested: stop the server"

// LacksMatch holds while no line of a file matches an extended regular expression.
func LacksMatch(file, pattern string) Guard {
	return grepping(lacks, "-cE", pattern, file)
}

// HasLines hold while a file has each of the lines.
func HasLines(file string, lines []string) []Guard {
	return lists.Map(lines, func(line string) Guard { return grepping(matches, "-qxFe", line, file) })
}

// AllResults returns the tests that an action has had its effect. sed, find and mv -n succeed without one.
func (a Action) AllResults() (tests []Guard) {
	switch a.Op {
	case Edit:
		tests = HasLines(a.Path, a.Lines)
		if a.Only != "" {
			tests = append(tests, grepping(matches, "-q", "^"+a.Only, cmp.Or(a.Also, a.Path)))
		}
	case Recover:
		tests = a.recoveryResults()
	case EditList:
		tests = lists.Map(a.Lists, func(l List) Guard { return grepping(matches, "-qF", l.entry(), "") })
	case Configure:
		isSet := func(option string) bool { return strings.Contains(option, " = ") }
		tests = HasLines(a.Path, lists.Where(a.Lines, isSet))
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

var (
	// DIRECTORY INDEX. The names of closed segments and snapshots have their last index.
	indexAtMost = &check{name: "index_at_most", refusal: analyzeAgain, isRange: true, body: func(w ...string) shell.Code {
		return shell.Pipe(shell.Cmd("ls", w[0]+"/"),
			shell.Cmd(`awk -F- '/^[0-9]+-[0-9]+$/ { print $2 } /^snapshot-/ { print $3 } /^metadata/ { print 0 }'`),
			shell.Cmd(`sort -rn | { read -r last && [ "$last" -le `+w[1]+" ]; }"))
	}}

	// DIRECTORY OPEN CLOSED BYTES. A batch starts with its checksums, and unused space is zero. Once the analyzed segment
	// is closed, a new one can have its name.
	hasNoNewBatch = &check{name: "has_no_new_batch", refusal: analyzeAgain, isRange: true, body: func(w ...string) shell.Code {
		nextBatches := shell.Cmd("for segment in "+w[0]+"/open-*; do",
			`skip=8; [ -e "$segment" ] || segment=/dev/null;`,
			`[ "${segment##*/}" != `+w[1]+` ] || [ -e "${segment%/*}"/`+w[2]+" ] || skip="+w[3]+";",
			`od -An -tx8 -N8 -j"$skip" "$segment" /dev/zero || echo; done`)
		return shell.Pipe(nextBatches, shell.Cmd("uniq | paste -s - | grep -qx ' 00*'"))
	}}
)

// HasNoEntryAfter returns the guards that hold while the log in a Raft directory ends at an index, even if its server has been
// stopped, killed or restarted since. open is the segment that has the last entries in its first used bytes, and closed is the
// name that it will get; both are "" if no open segment has entries. Entries can be replaced only in a later term: see HasNoTermAfter.
func HasNoEntryAfter(dir string, index uint64, open, closed string, used int64) []Guard {
	return []Guard{
		{check: indexAtMost, args: arguments{theFile, Line("%d", index)}, File: dir},
		{check: hasNoNewBatch, args: arguments{theFile, Quote(open), Quote(closed), Line("%d", used)}, File: dir},
	}
}
