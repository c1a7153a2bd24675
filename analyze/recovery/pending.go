package recovery

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// pending returns a test that holds before the step and fails after it, so that a second paste changes
// nothing. It is one of the guards where the step falsifies that. It is empty if there is no such test.
func (s *composer) pending() shell.Code {
	if i := slices.IndexFunc(s.Guards, s.falsifies); i >= 0 {
		return s.guards[i].Code
	}
	file := s.at(s.Path)
	switch s.Op {
	case SetAside, Rename:
		if s.keepsName() && len(s.guards) > len(s.Guards) { // see composer.moveAside
			return s.guards[len(s.guards)-1].Code
		}
		if !s.isRewritten && s.List == "" && !s.isMountPoint() {
			return s.test(Exists(""))
		}
	case PlaceTree:
		if s.phase == switchToStaged && !s.isMountPoint() && len(s.guards) > len(s.Guards) { // see composer.requireFreeName
			return s.guards[len(s.guards)-1].Code
		}
	case Place:
		if s.Host.seesFiles() && s.phase <= stageCopy {
			// The original may have the same content, but cp -a also gives the copy its time.
			return shell.Or(shell.Cmd("! cmp -s "+s.repaired(), file), shell.Cmd("[ "+s.repaired(), "-nt "+file+" ]"))
		}
	case Write:
		return shell.Pipe(printed(s.Lines), shell.Cmd("cmp -s - "+file)).Between("! ", "")
	case Append:
		return shell.Cmd("! grep -qsxFe", Quote(strings.Join(s.Lines, "\n")), file)
	case Cut:
		return negated(s.test(HasSize("", s.Size)))
	case Renew:
		if !s.isMountPoint() && !s.HasMarker {
			hasFiles := shell.Cmd(`ls "$d" | grep -qvxF lost+found`)
			return shell.Or(hasFiles, shell.Cmd(`[ ! -e "$d`+Aside+`" ]`))
		}
	case Edit, EditList, Configure, CutLine:
		return s.pendingEdit()
	case Recover: // without a change of its own, it can be repeated
		if len(s.Lines) > 0 && !s.Position.Repeats {
			return s.pendingEdit()
		}
	case Run:
		return shell.And(lists.Map(s.Pending, s.test)...)
	}
	return shell.Code{}
}

func (s *composer) pendingEdit() shell.Code {
	if slices.ContainsFunc(s.Guards, func(g Guard) bool { return g.isLoose }) {
		return shell.Code{}
	}
	tests := lists.Map(s.checks, negated)
	if key, _, ok := strings.Cut(s.Only, " "); ok {
		tests[len(s.Lines)] = shell.Cmd(Line("[ $(grep -c %s ", "^"+key) + s.at(cmp.Or(s.Also, s.Path)) + ") -gt 1 ]")
	}
	return shell.Or(tests...)
}

// negated takes a pipe that is not negated already.
func negated(test shell.Code) shell.Code { return test.Between("! ", "") }

// falsifies reports whether a guard is certain to fail after the action.
func (a Action) falsifies(g Guard) bool {
	file, p := path.Clean(cmp.Or(g.File, a.Path)), path.Clean(a.Path)
	switch a.Op {
	case Recover:
		return file == p && g.key == "seqno" && g.Value == "-1"
	case Edit, Write:
		setsOtherValue := func(line string) bool {
			key, value, _ := strings.Cut(line, ":")
			return key == g.key && strings.TrimSpace(value) != g.Value
		}
		return file == p && (g == IsMissing(g.File) || g.key != "" && slices.ContainsFunc(a.Lines, setsOtherValue))
	case Place:
		return file == p && g == IsMissing(g.File)
	case Renew:
		return g.needsFile && strings.HasPrefix(file, p+"/")
	}
	return false
}

// unlessDone ends a command whose result is there already. Unlike a pasted block it then succeeds: the file may have
// had its new content from the start.
func (s *composer) unlessDone() shell.Code {
	isRepeatable := slices.Contains([]Op{Edit, EditList, CutLine, Write, Append, Renew}, s.Op)
	if !s.isBound || slices.ContainsFunc(s.Guards, s.falsifies) || s.pending().IsEmpty() {
		return shell.Code{}
	}

	if s.Op == Recover { // this one fails: the file does not show that its seqno is the server's
		return shell.Or(s.pending(), shell.Group(shell.Seq(shell.Say("echo", "STOP: "+step.IsDone), shell.Cmd("exit 1"))))
	}
	if !isRepeatable {
		return shell.Code{}
	}
	return shell.Or(s.pending(), shell.Group(shell.Seq(shell.Say("echo", "Done already."), shell.Cmd("exit 0"))))
}
