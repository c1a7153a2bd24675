package recovery

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A command is what an environment makes of an action.
type command struct {
	code  shell.Code  // stands alone, for JSON and the script
	block *step.Block // the same for people; nil if that is the layout of code

	assumed   shell.Code // the guards of code that test the analyzed files
	shown     shell.Code // what it does, for people
	unguarded shell.Code // code without any guard
}

// only returns code as the only command of an action.
func only(code shell.Code) []command { return []command{{code: code}} }

// simple is only for a command that needs no layout.
func simple(line string) []command { return only(shell.Cmd(line)) }

// AllOf runs commands until one fails.
func AllOf(commands []command) shell.Code {
	if len(commands) == 1 {
		return commands[0].code
	}

	// If a later one called a function, the first would run even where that is missing.
	return shell.And(lists.Map(commands, func(c command) shell.Code { return c.code })...).Inline()
}

// A composer collects the shell code of an instruction: its place, guards, actions and checks.
type composer struct {
	Instruction
	isPasted bool   // a person runs it, and no script that knows what is done already
	dir      string // paths below it are relative; "" for none

	variables, guards, actions []part
	checks                     []shell.Code
	backups, setsAside         []string
	essence                    []shell.Code // stands for actions that are mostly tests
}

// A part is a guard or a command of a step. See step.Clause for its fields.
type part struct {
	step.Statement
	exits, testsAccess bool
	assigns, defines   string
}

// worded makes both forms of an action. do adds what the action does.
func worded(a Instruction, do func(*composer)) command {
	alone := &composer{Instruction: a, dir: a.Dir}
	pasted := &composer{Instruction: a, dir: cmp.Or(a.Dir, a.workingDirectory()), isPasted: true}
	for _, s := range []*composer{alone, pasted} {
		for _, g := range a.Guards {
			s.require(g, cmp.Or(g.Refusal, prose.If(a.testsAnalysis, analyzeAgain)))
		}
		do(s)
		if s.checks == nil {
			s.checks = lists.Map(a.AllResults(), s.test)
		}
	}
	c := command{code: alone.code(), assumed: alone.assumed(), shown: alone.shown()}
	if !strings.Contains(c.code.Line(), "\n") { // see shell.Code.Block
		c.block = pasted.block()
	}
	return c
}

// behindGuards returns code that runs in the action's directory, between its guards and results.
func behindGuards(a Instruction, code shell.Code) command {
	if len(a.Guards)+len(a.Results) == 0 && a.Dir+a.Failure == "" || isTask(code) {
		return command{code: code}
	}
	c := worded(a, func(s *composer) { s.do(code) })
	c.unguarded = code
	return c
}

// ownCode returns the commands of a Run. A Text may be a list, and a failed guard must skip all of it.
func (a Action) ownCode() shell.Code { return cmp.Or(a.Code, shell.Seq(shell.Cmd(a.Text))) }

// workingDirectory returns the directory that has the files and the guards of an action, "" if it is not about single files.
func (a Instruction) workingDirectory() string {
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
		files = append(files, path.Clean(cmp.Or(g.File, a.Path))+prose.If(g.isLocal, "/")) // it lists that directory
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
	s.set(OutVariable, shell.Cmd(Line("realpath %s", "OUT/"+node)))
	return `"$out"` + prose.If(file != "", "/%s", Quote(file))
}

// set assigns the output of a command to a variable, before all else.
func (s *composer) set(variable string, value shell.Code) {
	assignment := part{Statement: step.Statement{Code: shell.Capture(variable, value), IsTest: true}, assigns: variable}
	if !slices.Contains(s.variables, assignment) {
		s.variables = append(s.variables, assignment)
	}
}

func (s *composer) do(actions ...shell.Code) {
	for _, action := range slices.DeleteFunc(actions, shell.Code.IsEmpty) {
		s.doOrStop("", action)
	}
}

// doOrStop adds an action whose failure prints a message of its own.
func (s *composer) doOrStop(message string, action shell.Code) {
	s.actions = append(s.actions, part{Statement: step.Statement{Code: action, Message: message}})
}

// callOrStop is doOrStop for an action that people see as the call of a function, which has the message.
func (s *composer) callOrStop(message string, action shell.Code, f shell.Func, args ...string) {
	s.doOrStop(message, action.CalledAs(step.Exiting(f, shell.Say("die", message)), args...))
	s.actions[len(s.actions)-1].exits = true
}

// require adds a test before the actions. refusal is "" for the usual message.
func (s *composer) require(g Guard, refusal string) {
	p := part{Statement: step.Statement{Code: s.test(g), Message: cmp.Or(refusal, s.Failure, analyzeAgain), IsTest: true}}
	p.testsAccess = g.About == aboutAccess && s.at(g.File) == "."

	if s.isPasted && g.hasName(p.Message) {
		p.Code, p.exits = p.Code.CalledAs(g.check.function(), s.arguments(g)...), true
	}
	s.guards = append(s.guards, p)
}

// test returns the code of a guard, without its message.
func (s *composer) test(g Guard) shell.Code {
	if g.check == nil {
		return g.Code
	}

	test := g.check.body(s.arguments(g)...)
	if g.unlessEmpty != "" {
		return shell.Or(HasNoData(s.at(g.unlessEmpty)), test)
	}
	return test
}

func (s *composer) arguments(g Guard) []string {
	words := lists.Where(g.args[:], func(word string) bool { return word != "" })
	return lists.Map(words, func(word string) string { return prose.Either(word == theFile, s.at(cmp.Or(g.File, s.Path)), word) })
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

// OutVariable has the path of a node's directory in the output of repair.
const OutVariable = "out"

const NeedsOutput = "the output of repair is not in this directory"

// dated ends the name of an original.
const dated = step.Dated

// code returns the step as a command that stands alone.
func (s *composer) code() shell.Code {
	enter := part{Statement: step.Statement{Code: s.enter(), IsTest: true}}
	before := slices.Concat([]shell.Code{s.unlessDone()}, lists.Map(s.backups, step.BackUp), lists.Map(s.setsAside, step.SetAside))
	all := slices.Concat(s.entry(enter), s.guards, s.withFailure(slices.Concat(partsOf(before), s.actions, partsOf(s.checks))))

	hasState := s.dir != "" || !s.Code.IsEmpty() || s.fillsNewDirectory() || s.isBound
	return step.UntilFailure(lists.Map(all, func(p part) step.Statement { return p.Statement }), hasState)
}

// shown returns the commands without their guards, backups and checks.
func (s *composer) shown() shell.Code {
	all := codesOf(s.variables)
	if !s.startsServer() {
		all = append(all, s.enter())
	}

	actions := s.essence
	if actions == nil {
		actions = codesOf(s.actions)
	}
	return shell.And(slices.Concat(all, lists.Map(s.setsAside, step.SetAside), actions)...)
}

// assumed returns the guards whose failure needs a new analysis.
func (s *composer) assumed() shell.Code {
	tests := codesOf(lists.Where(s.guards, func(p part) bool { return p.Message == analyzeAgain }))
	if len(tests) == 0 || !s.Host.seesFiles() {
		return shell.Code{}
	}
	return shell.And(s.enter(), shell.And(tests...))
}

// block returns the step as data.
func (s *composer) block() *step.Block {
	clauses := func(parts []part) []step.Clause { return lists.Map(parts, part.clause) }
	isFileOperation := s.Op != Run && s.changes()
	return &step.Block{
		Variables: clauses(s.entry()), Directory: prose.If(s.dir != "", "%s", Quote(s.dir)),
		Guards: clauses(s.guards), Pending: s.pending().Operand().Block(),
		Backups: s.backups, SetsAside: s.setsAside,
		Actions: clauses(s.withFailure(s.actions)), Checks: clauses(s.withFailure(partsOf(s.checks))),
		Failure: s.failure(), Merges: isFileOperation || s.Op == Bootstrap && s.isBound || s.completesEmptying(),
	}
}

func (p part) clause() step.Clause {
	c := p.Clause()
	c.Exits, c.TestsAccess, c.Assigns, c.Defines = p.exits, p.testsAccess, p.assigns, p.defines
	return c
}

func (s *composer) enter() shell.Code { return shell.Cmd(prose.If(s.dir != "", "cd %s", Quote(s.dir))) }

// entry returns the assignments, and what else precedes the guards. They fail like the first guard.
func (s *composer) entry(more ...part) []part {
	return lists.Map(slices.Concat(s.variables, more), func(p part) part {
		if p.assigns == OutVariable {
			p.Message = NeedsOutput
		} else if len(s.guards) > 0 {
			p.Message = s.guards[0].Message
		}
		return p
	})
}

// withFailure gives the step's message to the parts that have none.
func (s *composer) withFailure(parts []part) []part {
	return lists.Map(parts, func(p part) part {
		p.Message = cmp.Or(p.Message, s.failure())
		return p
	})
}

func partsOf(codes []shell.Code) []part {
	return lists.Map(codes, func(code shell.Code) part { return part{Statement: step.Statement{Code: code}} })
}

func codesOf(parts []part) []shell.Code {
	return lists.Map(parts, func(p part) shell.Code { return p.Code })
}
