package recovery

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// withStagedFiles is withStagedCopies for single files. A host gets the copies of all its files before the first rename
// that belongs to their installation.
func withStagedFiles(actions []Action) []Action {
	out := slices.Clone(actions)
	for at := 0; at < len(out); at++ {
		stage := out[at]
		if stage.Op != Place || stage.phase != copyAndInstall {
			continue
		}
		first := at
		for first > 0 && out[first-1].canAwait(stage) {
			first--
		}
		if first == at {
			continue
		}
		stage.phase = stageCopy
		stage.Does = ""
		stage.Guards = out[first].guardsWithPaths() // they hold at that point
		stage.isBound = out[first].isBound
		stage.Later = out[first].Later
		out[at].phase = installStaged
		out[at].Why = ""
		if aside := out[at-1]; aside.Op == SetAside && path.Clean(aside.Path) == path.Clean(stage.Path) && aside.List == "" && !aside.keepsName() {
			out[at].phase = switchToStaged
			out[at].Guards = aside.Guards
			out[at].isBound = aside.isBound
			out[at].Why = aside.Why
			at--
			out = slices.Delete(out, at, at+1)
		}
		isStaged := Exists(stage.stagedPath())
		isStaged.refusal = needsCopy
		for i := first; i < at; i++ {
			out[i].Guards = append(slices.Clip(out[i].Guards), isStaged)
			out[i].awaitsCopy = true
		}
		joinDirectorySwitch(out[first : at+1])
		out = slices.Insert(out, first, stage)
	}
	return out
}

// joinDirectorySwitch lets the actions after the switch of a directory be pasted in one block with it. That switch ends
// the guards on the analyzed files, so a later block could not tell that the server has run in between.
func joinDirectorySwitch(actions []Action) {
	hasSwitched := false
	for i, a := range actions {
		actions[i].followsSwitch = a.followsSwitch || hasSwitched
		hasSwitched = hasSwitched || a.Op == PlaceTree && a.phase != stageCopy
	}
}

// canAwait reports whether an action is a part of the switch on the host of a Place, and leaves its directory where it is.
func (a Action) canAwait(place Action) bool {
	makesFile := a.Op == Place && a.phase != stageCopy || a.Op == Run && a.To != ""
	isSwitch := makesFile || slices.Contains([]Op{SetAside, Rename, PlaceTree}, a.Op)
	isAbove := func(file string) bool { return strings.HasPrefix(path.Clean(place.Path), file+"/") }
	return isSwitch && a.Host.Node == place.Host.Node && !slices.ContainsFunc(a.changedFiles(), isAbove)
}

// placeFile installs a repaired file. fill writes its content to a word of the shell.
func (s *step) placeFile(fill func(to string) shell.Code) {
	file, copied := s.at(s.Path), s.at(s.stagedPath())
	if s.phase == switchToStaged || s.phase == installStaged {
		s.requireStaged(copied)
		if s.phase == switchToStaged {
			s.setsAside = []string{file}
		}
		s.do(shell.Cmd("mv -T "+copied, file))
		return
	}
	incoming := s.at(path.Join(path.Dir(s.Path), ".incoming")) // a partial copy must not pass for a complete one
	s.do(shell.Or(fill(incoming), shell.Cmd("! rm -f "+incoming)),
		shell.AndFilled(s.withFileMode(incoming), s.owned(incoming)),
		shell.AndFilled(shell.Cmd("sync "+incoming), shell.Cmd("mv -T "+incoming, prose.Either(s.phase == stageCopy, copied, file))))
}
