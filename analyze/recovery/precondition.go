package recovery

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Guard is an assumption of an action, with its test in the shell. Most say that a file is still as it was analyzed.
// The file "" stands for the Path of the action.
type Guard struct {
	About       subject
	check       *check
	args        arguments
	File        string
	Code        shell.Code // the entire test, in the place of a check
	unlessEmpty string     // a directory without whose data the test passes, see forAnyHost
	Refusal     string     // what a failure prints: the remedy, if that is not a new analysis

	key, Value string // the line that it demands, if it is one
	needsFile  bool   // it fails without the file
	isLoose    bool   // the server may have rewritten the file since, perhaps with what an edit would write
	isLocal    bool   // it is only for the actions that change its file
	isWritten  bool   // an earlier action has made it true
	isForStart bool   // see Action.Leaves
	isStable   bool   // see HasSetting
	IsDigest   bool   // see HasFingerprint
	isForStop  bool   // see UntilStop
}

// HasValue holds while a file has the line "key: value".
func HasValue(file, key, value string) Guard {
	pattern := key + `:\s*` + literalPattern.Replace(value)
	return Guard{check: stillHas, args: arguments{Quote(pattern), theFile}, File: file, key: key, Value: value, needsFile: true}
}

// HasNumber holds while a file has the line "key: N", with one of the numbers.
func HasNumber(file, key string, numbers ...int64) Guard {
	alternatives := lists.Map(numbers, func(n int64) string { return strconv.FormatInt(n, 10) })
	pattern := key + `:\s*(` + strings.Join(alternatives, "|") + ")"
	return Guard{check: matches, args: arguments{"-qwE", Quote(pattern), theFile}, File: file, needsFile: true, isLoose: true}
}

// HasText holds while a file contains a text that starts and ends at word boundaries.
func HasText(file, text string) Guard {
	return Guard{check: stillHas, args: arguments{Quote(literalPattern.Replace(text)), theFile}, File: file, needsFile: true}
}

// LacksNumber holds while a file has no line "key: NUMBER".
func LacksNumber(file, key string) Guard {
	return grepping(lacksIfPresent, "-cx", key+": *-*[0-9][0-9]*", file)
}

// HasSize holds while a file has a size.
func HasSize(file string, size int64) Guard {
	return Guard{check: hasSize, args: arguments{theFile, Line("%d", size)}, File: file, needsFile: true}
}

// IsMissing holds while a file does not exist.
func IsMissing(file string) Guard {
	return Guard{check: fileIs, args: arguments{"! -e", theFile}, File: file}
}

// IsEmptied is IsMissing for a file that a server creates when it starts on an emptied node.
func IsEmptied(file string) Guard {
	return Guard{check: isEmptied, args: arguments{theFile}, File: file, Refusal: notEmptied}
}

// HasNoTermAfter holds while no metadata file of a Raft directory has a later term.
func HasNoTermAfter(dir string, term uint64) Guard {
	return Guard{check: termAtMost, args: arguments{theFile, Line("%d", term)}, File: path.Join(dir, "metadata")}
}

const closedSegment, openSegment = "[0-9]+-[0-9]+", "open-[0-9]+"

// HasSegments holds while a Raft directory with these files has no segments of a later run. A start closes the open segments
// that have entries and makes new ones, and a stop closes those. The analyzed server may still have run, so the plan's own
// stop can close as many segments as had entries: inUse.
func HasSegments(dir string, files []string, inUse int) Guard {
	matching := func(pattern string) []string {
		return lists.Where(files, regexp.MustCompile("^"+pattern+"$").MatchString)
	}
	pattern := closedSegment + prose.If(len(matching(openSegment)) == 0, "|"+openSegment)

	closed, count := matching(closedSegment), strconv.Itoa(inUse+1)
	if len(closed) == 0 {
		return Guard{check: hasFewSegments, args: arguments{theFile, Quote(`\.|` + pattern), count}, File: dir, isLocal: true}
	}
	return Guard{check: logEndsAt, args: arguments{theFile, Quote(pattern), count, Quote(slices.Max(closed))}, File: dir, isLocal: true}
}

// grepping returns the guard of a check that takes the options of grep, a pattern and a file.
func grepping(c *check, options, pattern, file string) Guard {
	return Guard{check: c, args: arguments{options, Quote(pattern), theFile}, File: file}
}

// HasOption holds while an option file sets one of the options, given as for Configure.
func HasOption(options []string) Guard {
	return grepping(matches, "-qE", `^\s*(loose.)?(`+strings.Join(lists.Map(options, optionPattern), "|")+")", "")
}

// literalPattern makes a basic regular expression that matches a text alone.
var literalPattern = strings.NewReplacer(`\`, `\\`, `.`, `\.`, `*`, `\*`, `[`, `\[`, `^`, `\^`, `$`, `\$`, "\n", ".")

// isAffectedBy reports whether a change of a file or directory can falsify the guard.
func (g Guard) isAffectedBy(changed string) bool {
	file := path.Clean(g.File)
	return strings.HasPrefix(changed, file) || strings.HasPrefix(file, changed+"/")
}

// changedFiles are the files and directories that an action changes, makes or moves.
func (a Action) changedFiles() []string {
	return lists.Map(lists.Where([]string{a.Path, a.To, a.Also}, func(p string) bool { return p != "" }), path.Clean)
}

// seesFiles reports whether the shell that runs the commands has the paths of the data directory.
func (h *Host) seesFiles() bool { return !h.Remote() && (!h.Bare() || h.Mount == "") }

// Exists holds while a file or directory is there.
func Exists(file string) Guard {
	return Guard{check: fileIs, args: arguments{"-e", theFile}, File: file, needsFile: true}
}
