package recovery

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// pending returns a test that holds before the step and fails after it, so that a second paste changes
// nothing. It is one of the guards where the step falsifies that. It is empty if there is no such test.
func (s *composer) pending() shell.Code {
	if i := slices.IndexFunc(s.Guards, s.falsifies); i >= 0 {
		return s.guards[i]
	}
	file := s.at(s.Path)
	switch s.Op {
	case SetAside, Rename:
		if s.keepsName() && len(s.guards) > len(s.Guards) { // see composer.moveAside
			return s.guards[len(s.guards)-1]
		}
		if !s.isRewritten && s.List == "" && !s.isMountPoint() {
			return s.test(Exists(""))
		}
	case PlaceTree:
		if s.phase == switchToStaged && !s.isMountPoint() && len(s.guards) > len(s.Guards) { // see composer.requireFreeName
			return s.guards[len(s.guards)-1]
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
		if !s.isMountPoint() && !s.hasMarker {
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

func negated(test shell.Code) shell.Code {
	if line, ok := strings.CutPrefix(test.Line(), "! "); ok {
		return shell.Layouts(line, strings.TrimPrefix(test.Block(), "! "))
	}
	return test.Between("! ", "")
}

// falsifies reports whether a guard is certain to fail after the action.
func (a Action) falsifies(g Guard) bool {
	file, p := path.Clean(cmp.Or(g.file, a.Path)), path.Clean(a.Path)
	switch a.Op {
	case Recover:
		return file == p && a.Position.Records && g.key == "seqno" && g.value == "-1"
	case Edit, Write:
		setsOtherValue := func(line string) bool {
			key, value, _ := strings.Cut(line, ":")
			return key == g.key && strings.TrimSpace(value) != g.value
		}
		return file == p && (g == IsMissing(g.file) || g.key != "" && slices.ContainsFunc(a.Lines, setsOtherValue))
	case Place:
		return file == p && g == IsMissing(g.file)
	case Renew:
		return g.needsFile && strings.HasPrefix(file, p+"/")
	}
	return false
}
