package recovery

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// A Guard is an assumption of an action, with its test in the shell. Most say that a file is still as it was analyzed.
// A test must need a positive answer from each of its programs: TestGuardsFailClosed breaks them in turn.
// The file "" stands for the Path of the action.
type Guard struct {
	about               subject
	before, file, after string
	filter              shell.Code // judges the output; empty if the status tells
	code                shell.Code // the entire test, if it is about no file
	onlyIf              string     // an option of test, such as -e. A file for which that is false passes
	unlessEmpty         string     // a directory without whose data the test passes, see ForAnyHost
	refusal             string     // what a failure prints: the remedy, if that is not a new analysis

	key, value string // the line that it demands, if it is one
	needsFile  bool   // it fails without the file
	isLoose    bool   // the server may have rewritten the file since, perhaps with what an edit would write
	isLocal    bool   // it is only for the actions that change its file
	isWritten  bool   // an earlier action has made it true
	isForStart bool   // see Action.Leaves
	isStable   bool   // see HasSetting
	isDigest   bool   // see HasFingerprint
	isForStop  bool   // see UntilStop
}

// HasValue holds while a file has the line "key: value".
func HasValue(file, key, value string) Guard {
	return Guard{before: Line("grep -qw %s ", key+`:\s*`+literalPattern.Replace(value)), file: file, key: key, value: value, needsFile: true}
}

// HasNumber holds while a file has the line "key: N", with one of the numbers.
func HasNumber(file, key string, numbers ...int64) Guard {
	alternatives := lists.Map(numbers, func(n int64) string { return strconv.FormatInt(n, 10) })
	return Guard{before: Line("grep -qwE %s ", key+`:\s*(`+strings.Join(alternatives, "|")+")"), file: file, needsFile: true, isLoose: true}
}

// HasText holds while a file contains a text that starts and ends at word boundaries.
func HasText(file, text string) Guard {
	return Guard{before: Line("grep -qw %s ", literalPattern.Replace(text)), file: file, needsFile: true}
}

// LacksNumber holds while a file has no line "key: NUMBER".
func LacksNumber(file, key string) Guard {
	return Guard{before: Line("grep -cx %s ", key+": *-*[0-9][0-9]*"), file: file, after: countIsZero, onlyIf: "-e"}
}

// countIsZero follows grep -c. A negated grep would also pass if it could not run, or read the file.
const countIsZero = " | grep -qx 0"

// HasSize holds while a file has a size.
func HasSize(file string, size int64) Guard {
	return Guard{before: `[ "$(stat -c %s `, file: file, after: Line(`)" = %d ]`, size), needsFile: true}
}

// IsMissing holds while a file does not exist.
func IsMissing(file string) Guard { return Guard{before: "[ ! -e ", file: file, after: " ]"} }

// IsEmptied is IsMissing for a file that a server creates when it starts on an emptied node.
func IsEmptied(file string) Guard {
	g := IsMissing(file)
	g.refusal = notEmptied
	return g
}

// HasNoTermAfter holds while no metadata file of a Raft directory has a later term. The term is
// the third of the four 64-bit numbers in each. The zeros give an answer for a directory without these files.
func HasNoTermAfter(dir string, term uint64) Guard {
	isHighest := shell.Cmd(Line(`awk '{ print $3 }' | sort -rn | { read -r term && [ "$term" -le %d ]; }`, term))
	return Guard{before: "od -An -w32 -tu8 -N96 ", file: path.Join(dir, "metadata"), after: "? /dev/zero", filter: isHighest}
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

	closed := matching(closedSegment)
	if len(closed) == 0 { // the directory itself is counted too, which shows that it was listed
		isFew := shell.Cmd(Line(`{ read -r n && [ "$n" -ge 1 ] && [ "$n" -le %d ]; }`, inUse+1))
		filter := shell.Pipe(shell.Cmd(Line("grep -cxE %s", `\.|`+pattern)), isFew)
		return Guard{before: "ls -a ", file: dir, after: "/", filter: filter, onlyIf: "-e", isLocal: true}
	}

	isAnalyzed := shell.Pipe(shell.Cmd(Line("tail -n %d", inUse+1)), shell.Cmd(Line("grep -qx %s", slices.Max(closed))))
	return Guard{before: "ls ", file: dir, after: "/", filter: shell.Pipe(shell.Cmd(Line("grep -xE %s", pattern)), isAnalyzed), isLocal: true}
}

// hasOption holds while an option file sets one of the options, given as for Configure.
func hasOption(options []string) Guard {
	return Guard{before: Line("grep -qE %s ", `^\s*(loose.)?(`+strings.Join(lists.Map(options, optionPattern), "|")+")")}
}

// literalPattern makes a basic regular expression that matches a text alone.
var literalPattern = strings.NewReplacer(`\`, `\\`, `.`, `\.`, `*`, `\*`, `[`, `\[`, `^`, `\^`, `$`, `\$`, "\n", ".")

// isAffectedBy reports whether a change of a file or directory can falsify the guard.
func (g Guard) isAffectedBy(changed string) bool {
	file := path.Clean(g.file)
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
	return Guard{before: "[ -e ", file: file, after: " ]", needsFile: true}
}
