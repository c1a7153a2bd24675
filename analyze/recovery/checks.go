package recovery

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/analyze/steps/tableread"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A check is the function of a Guard. It must need a positive answer from each of its programs: TestGuardsFailClosed breaks them in turn.
type check struct {
	name string // by which typed steps call it; "" if they show its body
	body func(word ...string) shell.Code

	refusal   string // what the function prints if it fails
	namesNode bool   // it prints that this is not the node of its first argument instead
	isRange   bool   // it accepts more states of a file than the analyzed one
}

// arguments are words of the shell. An array keeps a Guard comparable.
type arguments [4]string

// theFile stands for the file of the guard, whose word depends on the directory of the step. No result of Quote equals it.
const theFile = "<file>"

// hasName reports whether a typed step can call the guard's function, if a failure is to print a message.
func (g Guard) hasName(message string) bool {
	if g.check == nil || g.check.name == "" || g.unlessEmpty != "" {
		return false
	}

	// The functions for nodes and servers have messages that fit every step. For a file, another message is another remedy.
	return g.About != aboutFiles || message == g.check.refusal
}

// Test returns the code of a guard outside of any step.
func (g Guard) Test() shell.Code { return (&composer{}).test(g) }

func (c *check) function() shell.Func {
	die := step.Statement{Message: c.refusal, IsTest: true}.Die()
	if c.namesNode {
		die = shell.Cmd(`die "this is not $1"`)
	}
	return step.Exiting(shell.Func{Name: c.name, Body: c.body}, die)
}

func testFile(options, file string) shell.Code { return shell.Cmd("[ "+options, file+" ]") }

func grep(options, pattern, file string) shell.Code {
	return shell.Cmd("grep "+options+" "+pattern, file)
}

// grepNone needs the option -c. A negated grep would also pass if it could not run, or read the file.
func grepNone(options, pattern, file string) shell.Code {
	return grep(options, pattern, file+" | grep -qx 0")
}

// onlyIf lets a file pass for which an option of test, such as -e, is false.
func onlyIf(option, file string, test shell.Code) shell.Code {
	return shell.Or(shell.Cmd("[ ! "+option+" "+file+" ]"), test).Between("{ ", "; }")
}

func fingerprint(file string, judge shell.Code) shell.Code {
	return shell.Pipe(shell.Cmd(Line("head -c %d", analyze.FingerprintBytes), file), shell.Pipe(shell.Cmd("sha256sum"), judge))
}

// The checks of a file's existence.
var (
	// OPTIONS FILE
	fileIs = &check{body: func(w ...string) shell.Code { return testFile(w[0], w[1]) }}

	// FILE
	canWrite  = &check{name: "can_write", refusal: needsRoot, body: func(w ...string) shell.Code { return testFile("-w", w[0]) }}
	isEmptied = &check{name: "is_emptied", refusal: notEmptied, body: func(w ...string) shell.Code { return testFile("! -e", w[0]) }}

	hasNoOriginal = &check{
		name: "has_no_original", refusal: step.IsDone + ". If *" + Aside + " is from an earlier recovery, rename it",
		body: func(w ...string) shell.Code { return testFile("! -e", w[0]+Aside) },
	}
)

// The checks of its content.
var (
	// OPTIONS PATTERN FILE
	matches          = &check{body: func(w ...string) shell.Code { return grep(w[0], w[1], w[2]) }}
	lacks            = &check{body: func(w ...string) shell.Code { return grepNone(w[0], w[1], w[2]) }}
	matchesIfPresent = &check{body: func(w ...string) shell.Code { return onlyIf("-e", w[2], matches.body(w...)) }}
	lacksIfPresent   = &check{body: func(w ...string) shell.Code { return onlyIf("-e", w[2], lacks.body(w...)) }}

	// PATTERN FILE
	stillHas = &check{name: "still_has", refusal: analyzeAgain, body: func(w ...string) shell.Code { return grep("-qw", w[0], w[1]) }}

	// FILE BYTES
	hasSize = &check{name: "has_size", refusal: analyzeAgain, body: func(w ...string) shell.Code {
		return shell.Cmd(`[ "$(stat -c %s`, w[0]+`)" = `+w[1]+" ]")
	}}
)

// The checks of a Raft directory.
var (
	// PREFIX TERM. The term is the third of the four 64-bit numbers in each metadata file. The zeros give an answer without these files.
	termAtMost = &check{name: "term_at_most", refusal: analyzeAgain, isRange: true, body: func(w ...string) shell.Code {
		isHighest := shell.Cmd(`awk '{ print $3 }' | sort -rn | { read -r term && [ "$term" -le ` + w[1] + " ]; }")
		return shell.Pipe(shell.Cmd("od -An -w32 -tu8 -N96", w[0]+"? /dev/zero"), isHighest)
	}}

	// DIRECTORY PATTERN COUNT NAME: the segment of that name is among the last ones.
	logEndsAt = &check{name: "log_ends_at", refusal: analyzeAgain, isRange: true, body: func(w ...string) shell.Code {
		return shell.Pipe(shell.Cmd("ls", w[0]+"/"), shell.Cmd("grep -xE "+w[1]), shell.Cmd("tail -n "+w[2]), shell.Cmd("grep -qx "+w[3]))
	}}

	// DIRECTORY PATTERN COUNT. The pattern matches the directory itself too, which shows that it was listed.
	hasFewSegments = &check{isRange: true, body: func(w ...string) shell.Code {
		isFew := shell.Cmd(`{ read -r n && [ "$n" -ge 1 ] && [ "$n" -le ` + w[2] + " ]; }")
		return onlyIf("-e", w[0], shell.Pipe(shell.Cmd("ls -a", w[0]+"/"), shell.Cmd("grep -cxE "+w[1]), isFew))
	}}
)

// The checks that tell nodes apart.
var (
	// NODE HOST, and NODE HOST HOST
	isHost       = &check{name: "is_host", namesNode: true, body: func(w ...string) shell.Code { return isNamed(w[1:]) }}
	isEitherHost = &check{name: "is_either_host", namesNode: true, body: isHost.body}

	// NODE PATTERN FILE, where the pattern matches the other nodes
	lacksOtherIDs = &check{name: "is_node_by_id", namesNode: true, body: func(w ...string) shell.Code {
		return lacksIfPresent.body("-cE", w[1], w[2])
	}}
	lacksOtherHashes = &check{name: "is_node_by_hash", namesNode: true, body: func(w ...string) shell.Code {
		const hasReadData = "grep -v ^e3b0c442 | grep -q ' -$'" // that is the digest of nothing
		return onlyIf("-s", w[2], fingerprint(w[2], shell.Cmd("grep -vE "+w[1]+" | "+hasReadData)))
	}}

	// PATTERN FILE
	hasHash = &check{body: func(w ...string) shell.Code { return fingerprint(w[1], shell.Cmd("grep -q "+w[0])) }}
)

func isNamed(hosts []string) shell.Code {
	patterns := lists.Map(hosts, func(host string) string { return "-e " + host })
	return shell.Pipe(shell.Cmd("uname -n"), shell.Filled(append([]string{"grep -qxF"}, patterns...)...))
}

// ReadAllTables returns the test that a MariaDB or MySQL server can read all its rows. otherwise is what the operator does if it cannot.
func (h *Host) ReadAllTables(why, otherwise string) Action {
	return Action{
		Op: Check, Host: h, Text: tableread.Line(), IsTest: true,
		Does:    "read all tables",
		Why:     why + prose.If(!h.Service.HasMariaDBClient(), ". A damaged page can make this server exit"),
		Failure: "not all tables were read. " + otherwise + ". If a table is damaged, run: lastwrite explain LWX023",
	}.withEffect(step.ReadsAllRows)
}

// tableRead returns the command of that test.
func (h *Host) tableRead(a Instruction) []command {
	ask := h.Environment().Ask(h, a.Text)
	read := readingTables(ask)
	if ask == (machine{}).Ask(h, a.Text) { // in a container, the statements are part of another command line
		read = read.CalledAs(readAllTables, h.Service.Client)
	}

	return []command{{
		code:  shell.Subshell(shell.Or(read, shell.Group(fail("STOP: "+a.Failure)))),
		shown: shell.Cmd("# CHECKSUM TABLE, for every table"),
	}}
}

var readAllTables = shell.Func{Name: "read_all_tables", Body: func(client ...string) shell.Code {
	return readingTables(shell.Cmd(client[0]+" -NBe", Quote(tableread.Line())))
}}

// readingTables passes only if ask, which sends the statements of package tableread, gets a checksum for each table.
func readingTables(ask shell.Code) shell.Code {
	ask = shell.Layouts(ask.Line(), strings.Replace(ask.Block(), tableread.Line(), shell.Hang(tableread.SQL), 1))
	verdict := shell.Pipe(shell.Cmd(`printf '%s\n' "$sums"`), shell.Cmd(tableread.Verdict))
	return shell.And(shell.Capture("sums", ask), verdict)
}
