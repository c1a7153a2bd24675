package recovery

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// incomingFile is the name of a file while a step copies it.
const incomingFile = ".incoming"

// IsLeftover reports whether a step has left a file: an original, or a copy that it did not install.
// The next attempt replaces such a file, so it says nothing about the state of the data.
func IsLeftover(name string) bool {
	base := path.Base(name)
	return base == incomingFile || strings.HasSuffix(base, staged) || strings.Contains(base, Aside)
}

// replaceFile adds the Replace of a file.
func (s *schedule) replaceFile(a Action) {
	s.stageFile(a.installation(switchToStaged), a.Replacement.Why)
}

// addFile adds a Place. After renames that depend on the file it is staged, so that a failed copy leaves the host as it was.
func (s *schedule) addFile(a Action) {
	if s.switchBefore(a) == len(*s) {
		*s = append(*s, Instruction{Action: a})
		return
	}

	install := Instruction{Action: a, phase: installStaged}
	install.Why = ""
	s.stageFile(install, a.Why)
}

// stageFile adds the installation of a file, and its copy before the first rename that belongs to it.
func (s *schedule) stageFile(install Instruction, why string) {
	first := s.switchBefore(install.Action)
	*s = append(*s, install)
	s.stageBefore(first, Instruction{Action: Action{Op: Place, Host: install.Host, Path: install.Path, From: install.From, Why: why}})

	isStaged := Exists(install.stagedPath())
	isStaged.Refusal = needsCopy
	switches := (*s)[first+1:]
	for i := range len(switches) - 1 { // the installation has that test anyway
		switches[i].Guards = append(slices.Clip(switches[i].Guards), isStaged)
		switches[i].awaitsCopy = true
	}
	joinDirectorySwitch(switches)
}

// switchBefore returns where the last instructions begin that have to wait for the copy of a file.
func (s *schedule) switchBefore(place Action) int {
	return s.trailing(place.Host, func(a Instruction) bool { return a.canAwait(place) })
}

// joinDirectorySwitch lets the actions after the switch of a directory be pasted in one block with it. That switch ends
// the guards on the analyzed files, so a later block could not tell that the server has run in between.
func joinDirectorySwitch(actions []Instruction) {
	hasSwitched := false
	for i, a := range actions {
		actions[i].followsSwitch = a.followsSwitch || hasSwitched
		hasSwitched = hasSwitched || a.Op == PlaceTree && a.phase != stageCopy
	}
}

// canAwait reports whether an action is a part of the switch before a Place, and leaves its directory where it is.
func (a Instruction) canAwait(place Action) bool {
	makesFile := a.Op == Place && a.phase != stageCopy || a.Op == Run && a.To != ""
	isSwitch := makesFile || slices.Contains([]Op{SetAside, Rename, PlaceTree}, a.Op)
	isAbove := func(file string) bool { return strings.HasPrefix(path.Clean(place.Path), file+"/") }
	return isSwitch && !slices.ContainsFunc(a.changedFiles(), isAbove)
}

// movesOriginal reports whether the installation of a file ends by moving the old one into another directory.
func (a Instruction) movesOriginal() bool {
	return a.Op == Place && a.phase == switchToStaged && a.Replacement.KeepIn != ""
}

// placeFile installs a repaired file. fill writes its content to a word of the shell.
func (s *composer) placeFile(fill func(to string) shell.Code) {
	file, copied := s.at(s.Path), s.at(s.stagedPath())
	if s.phase == switchToStaged || s.phase == installStaged {
		s.requireStaged(copied)
		if s.phase == switchToStaged {
			s.setsAside = []string{file}
		}
		s.do(shell.Cmd("mv -T "+copied, file))
		if s.movesOriginal() {
			s.do(shell.Cmd("mv "+file+Aside+"-*", s.at(s.Replacement.KeepIn)+"/"))
		}
		return
	}
	incoming := s.at(path.Join(path.Dir(s.Path), incomingFile)) // a partial copy must not pass for a complete one
	s.do(shell.Or(fill(incoming), shell.Cmd("! rm -f "+incoming)),
		shell.And(s.withFileMode(incoming), s.owned(incoming)),
		shell.And(shell.Cmd("sync "+incoming), shell.Cmd("mv -T "+incoming, prose.Either(s.phase == stageCopy, copied, file))))
}
