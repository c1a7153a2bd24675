package recovery

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// A command is what an environment makes of an action.
type command struct {
	code  shell.Code     // stands alone, for JSON and the script
	block *analyze.Block // the same for people; nil if that is the layout of code

	assumed   shell.Code // the guards of code that test the analyzed files
	shown     shell.Code // what it does, for people
	unguarded shell.Code // code without any guard
}

// only returns code as the only command of an action.
func only(code shell.Code) []command { return []command{{code: code}} }

// simple is only for a command that needs no layout.
func simple(line string) []command { return only(shell.Cmd(line)) }

// allOf runs commands until one fails.
func allOf(commands []command) shell.Code {
	return shell.And(lists.Map(commands, func(c command) shell.Code { return c.code })...)
}

// A composer collects the shell code of an instruction: its place, guards, actions and checks.
type composer struct {
	instruction
	isPasted bool   // a person runs it, and no script that knows what is done already
	dir      string // paths below it are relative; "" for none

	variables, guards, actions, checks []shell.Code
	refusals                           []string              // of the guards
	failures                           map[shell.Code]string // of the actions that have a message of their own
	backups, setsAside                 []string
	essence                            []shell.Code // stands for actions that are mostly tests
}

// worded makes both forms of an action. do adds what the action does.
func worded(a instruction, do func(*composer)) command {
	alone := &composer{instruction: a, dir: a.Dir}
	pasted := &composer{instruction: a, dir: cmp.Or(a.Dir, a.workingDirectory()), isPasted: true}
	for _, s := range []*composer{alone, pasted} {
		for _, g := range a.Guards {
			s.require(s.test(g), cmp.Or(g.refusal, prose.If(a.testsAnalysis, analyzeAgain)))
		}
		do(s)
		if s.checks == nil {
			s.checks = lists.Map(a.results(), s.test)
		}
	}
	c := command{code: alone.code(), assumed: alone.assumed(), shown: alone.shown()}
	if !strings.Contains(c.code.Line(), "\n") { // see shell.Code.Block
		c.block = pasted.block()
	}
	return c
}

// behindGuards returns code that runs in the action's directory, between its guards and results.
func behindGuards(a instruction, code shell.Code) command {
	if len(a.Guards)+len(a.Results) == 0 && a.Dir+a.Failure == "" || isTask(code) {
		return command{code: code}
	}
	c := worded(a, func(s *composer) { s.do(code) })
	c.unguarded = code
	return c
}

// ownCode returns the commands of a Run.
func (a Action) ownCode() shell.Code {
	switch {
	case !a.Code.IsEmpty():
		return a.Code
	case strings.Contains(a.Text, " || "), strings.Contains(a.Text, ";"): // a failed guard must skip all of it
		return shell.Seq(shell.Cmd(a.Text))
	}
	return shell.Cmd(a.Text)
}

// workingDirectory returns the directory that has the files and the guards of an action, "" if it is not about single files.
func (a instruction) workingDirectory() string {
	onFile := []Op{SetAside, Place, CutLine, Keep, Remove, Rename, Edit, EditList, Cut, Write, Append, Configure, Recover}
	if !slices.Contains(onFile, a.Op) || a.Recursive || a.isRecreated || path.Clean(a.Path) == path.Clean(a.Host.Data) {
		return ""
	}
	if a.followsSwitch || a.Op == Place && !a.Host.seesFiles() { // that Place creates the directory
		return ""
	}
	if a.Op == Remove && !strings.HasPrefix(a.Path, path.Clean(a.Host.Data)+"/") {
		return prose.If(len(a.Guards) > 0, "%s", a.Host.Data)
	}
	files := a.changedFiles()
	for _, g := range slices.Concat(a.fileGuards(), a.Results) {
		files = append(files, path.Clean(cmp.Or(g.file, a.Path))+prose.If(g.isLocal, "/")) // it lists that directory
	}
	if a.List != "" {
		files = append(files, path.Join(a.Host.Data, path.Base(a.List)))
	}
	for dir := path.Dir(path.Clean(a.Path)); dir != "/" && dir != "."; dir = path.Dir(dir) {
		if !slices.ContainsFunc(files, func(file string) bool { return !strings.HasPrefix(file, dir+"/") }) {
			return dir
		}
	}
	return ""
}

// at returns the word of the shell for a path.
func (s *composer) at(p string) string {
	p = path.Clean(p)
	below, isBelow := strings.CutPrefix(p, path.Clean(s.dir)+"/")
	switch {
	case s.dir != "" && p == path.Clean(s.dir):
		return "."
	case s.dir == "" || !isBelow:
		return Quote(p)
	case strings.HasPrefix(below, "-"):
		return Quote("./" + below)
	}
	return Quote(below)
}

// repaired returns the word of the shell for From.
func (s *composer) repaired() string {
	if s.dir == "" {
		return Quote(path.Join("OUT", s.From))
	}
	node, file, _ := strings.Cut(path.Clean(s.From), "/")
	s.set("out", shell.Cmd(Line("realpath %s", "OUT/"+node)))
	return `"$out"` + prose.If(file != "", "/%s", Quote(file))
}

// set assigns the output of a command to a variable, before all else.
func (s *composer) set(variable string, value shell.Code) {
	if assignment := shell.Capture(variable, value); !slices.Contains(s.variables, assignment) {
		s.variables = append(s.variables, assignment)
	}
}

func (s *composer) do(actions ...shell.Code) {
	s.actions = append(s.actions, slices.DeleteFunc(actions, shell.Code.IsEmpty)...)
}

// doOrStop adds an action whose failure prints a message of its own.
func (s *composer) doOrStop(message string, action shell.Code) {
	if s.failures == nil {
		s.failures = map[shell.Code]string{}
	}
	s.failures[action] = message
	s.do(action)
}

func (s *composer) failureOf(action shell.Code) string {
	return cmp.Or(s.failures[action], s.failure())
}

// require adds a test before the actions. refusal is "" for the usual message.
func (s *composer) require(test shell.Code, refusal string) {
	s.guards = append(s.guards, test)
	s.refusals = append(s.refusals, cmp.Or(refusal, s.Failure, analyzeAgain))
}

func (s *composer) test(g Guard) shell.Code {
	if !g.code.IsEmpty() {
		return g.code
	}

	file := s.at(cmp.Or(g.file, s.Path))
	test := shell.Pipe(shell.Cmd(strings.TrimSpace(g.before), file+g.after), g.filter)
	if g.onlyIf != "" {
		test = shell.Or(shell.Cmd("[ ! "+g.onlyIf+" "+file+" ]"), test).Between("{ ", "; }")
	}
	if g.unlessEmpty != "" {
		return shell.Or(hasNoData(s.at(g.unlessEmpty)), test)
	}
	return test
}

// failure returns what the step prints if one of its actions or checks fails.
func (s *composer) failure() string {
	switch {
	case s.Failure != "":
		return s.Failure
	case s.Op == Recover:
		return stateNotWritten
	case s.unguarded != nil:
		return "the start failed: read the server log"
	case s.phase == stageCopy, s.phase == copyAndInstall && (s.Op == Place || s.fillsNewDirectory()):
		return "the copy failed, the data is unchanged: repeat this step"
	case s.phase != copyAndInstall:
		return "start no server: look for " + Aside
	}
	return prose.If(len(s.guards)+len(s.checks) > 0, analyzeAgain)
}

// code returns the step as a command that stands alone.
func (s *composer) code() shell.Code {
	all := entryClauses(s.variables, shell.Cmd(prose.If(s.dir != "", "cd %s", Quote(s.dir))), s.refusals)
	for i, test := range s.guards {
		all = append(all, clause{code: test, message: s.refusals[i], isTest: true})
	}
	all = append(all, clauses(s.failure(), s.unlessDone())...)
	for _, action := range slices.Concat(lists.Map(s.backups, backedUp), lists.Map(s.setsAside, setAside), s.actions, s.checks) {
		all = append(all, clauses(s.failureOf(action), action)...)
	}
	return untilFailure(all, s.dir != "" || !s.Code.IsEmpty() || s.fillsNewDirectory() || s.isBound)
}

// shown returns the commands without their guards, backups and checks.
func (s *composer) shown() shell.Code {
	actions := s.actions
	if s.essence != nil {
		actions = s.essence
	}
	cd := shell.Cmd(prose.If(s.dir != "" && !s.startsServer(), "cd %s", Quote(s.dir)))
	return shell.And(slices.Concat(s.variables, []shell.Code{cd}, lists.Map(s.setsAside, setAside), actions)...)
}

// assumed returns the guards whose failure needs a new analysis.
func (s *composer) assumed() shell.Code {
	var tests []shell.Code
	for i, test := range s.guards {
		if s.refusals[i] == analyzeAgain {
			tests = append(tests, test)
		}
	}

	if len(tests) == 0 || !s.Host.seesFiles() {
		return shell.Code{}
	}
	return shell.And(shell.Cmd(prose.If(s.dir != "", "cd %s", Quote(s.dir))), shell.And(tests...))
}

// unlessDone ends a command whose result is there already. Unlike a pasted block it then succeeds: the file may have
// had its new content from the start.
func (s *composer) unlessDone() shell.Code {
	isRepeatable := slices.Contains([]Op{Edit, EditList, CutLine, Write, Append, Renew}, s.Op)
	recordsSeqno := s.Op == Recover && s.Position.Records
	if !s.isBound || slices.ContainsFunc(s.Guards, s.falsifies) || s.pending().IsEmpty() {
		return shell.Code{}
	}

	if recordsSeqno { // this one fails: the file does not show that its seqno is the server's
		return shell.Or(s.pending(), shell.Group(shell.Seq(shell.Say("echo", "STOP: this step is done already"), shell.Cmd("exit 1"))))
	}
	if !isRepeatable {
		return shell.Code{}
	}
	return shell.Or(s.pending(), shell.Group(shell.Seq(shell.Say("echo", "Done already."), shell.Cmd("exit 0"))))
}

// entryClauses returns the assignments and the change of directory with which a step begins. They fail like its first guard.
func entryClauses(variables []shell.Code, cd shell.Code, refusals []string) []clause {
	all := clauses("", append(slices.Clone(variables), cd)...)
	for i, c := range all {
		all[i].isTest = true
		if strings.HasPrefix(c.code.Line(), "out=") {
			all[i].message = needsOutput
		} else if len(refusals) > 0 {
			all[i].message = refusals[0]
		}
	}
	return all
}

const needsOutput = "the output of repair is not in this directory"

// block returns the step as data.
func (s *composer) block() *analyze.Block {
	text := func(c shell.Code) string { return c.Operand().Block() }
	isFileOperation := s.Op != Run && s.changes()
	b := &analyze.Block{
		Variables: lists.Map(s.variables, text), Directory: prose.If(s.dir != "", "%s", Quote(s.dir)),
		Guards: lists.Map(s.guards, text), Pending: text(s.pending()),
		Backups: s.backups, SetsAside: s.setsAside, Actions: lists.Map(s.actions, text), Checks: lists.Map(s.checks, text),
		Failure: s.failure(), Merges: isFileOperation || s.Op == Bootstrap && s.isBound || s.completesEmptying(),
	}
	if slices.ContainsFunc(s.refusals, func(refusal string) bool { return refusal != b.Failure }) {
		b.Refusals = s.refusals
	}
	if len(s.failures) > 0 {
		b.Failures = lists.Map(s.actions, s.failureOf)
	}
	return b
}

// dated ends the name of an original. With the time in it, a later recovery does not replace that file.
const dated = Aside + "-$(date +%s)"

func backedUp(file string) shell.Code { return shell.Cmd("cp -p "+file, file+dated) }

func setAside(file string) shell.Code { return shell.Cmd("mv -T "+file, file+dated) }
