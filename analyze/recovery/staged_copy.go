package recovery

import (
	"cmp"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A directory is replaced in two steps. All that can fail, as on a full disk, happens while the copy is staged next to
// the data. The switch is only renames.

// staged ends the name of a copy that is complete, and waits for the switch. In a mount point it is the whole name.
const staged = ".recovery-staged"

// An installPhase is the part of an installation that an action does.
type installPhase uint8

const (
	copyAndInstall installPhase = iota // nothing is in the way
	stageCopy
	switchToStaged // it sets the old directory aside too
	installStaged  // an earlier SetAside has done that
)

// replaceDirectory adds a Replace, or its first part, and the staging of its copy.
func (s *schedule) replaceDirectory(a Action) {
	// A node with several directories has all their copies before the first is switched.
	first := s.trailing(a.Host, Instruction.preparesOrSwitchesDirectory)
	stage := a.directoryStaging()
	stage.leadsSwitch = first == len(*s) && a.Host.seesFiles() // it is pasted as one block with the switch

	if a.Op == Replace {
		*s = append(*s, a.installation(switchToStaged))
	} else {
		*s = append(*s, Instruction{Action: a})
	}
	s.stageBefore(first, stage)
}

func (a Instruction) preparesOrSwitchesDirectory() bool {
	return a.Replacement != nil && !a.Replacement.IsFile && a.phase != installStaged
}

// directoryStaging returns the instruction that makes the copy of a directory.
func (a Action) directoryStaging() Instruction {
	r := a.Replacement
	stage := Instruction{Action: Action{Op: PlaceTree, Host: a.Host, Path: a.Path, From: r.From, Why: r.Why, Replacement: r}}
	if r.Source != nil {
		stage.Op, stage.Source, stage.sourcePath, stage.Lines = Clone, r.Source, r.SourcePath, r.Without
	}
	if len(r.Keys) > 0 {
		stage.Why += ". It has no keys or option files, so the host's " + prose.Join(r.Keys) + prose.Verb(len(r.Keys), " is", " are") + " added"
	}
	return stage
}

// installation returns the instruction that puts the staged copy of a Replacement in its place.
func (a Action) installation(phase installPhase) Instruction {
	r := a.Replacement
	a.Op, a.From, a.Does = PlaceTree, r.From, r.Does
	if r.IsFile {
		a.Op = Place
	}
	if r.Source != nil {
		a.Does = "install the copy"
	}
	return Instruction{Action: a, phase: phase}
}

// stageBefore inserts the making of a copy. It takes the guards of the instruction after it, which hold at that point.
func (s *schedule) stageBefore(at int, stage Instruction) {
	next := (*s)[at]
	stage.phase = stageCopy
	stage.Guards = next.GuardsWithPaths()
	stage.isBound = next.isBound
	stage.Later = next.Later
	*s = slices.Insert(*s, at, stage)
}

// keys returns the files that the copy of a directory takes from the old one.
func (a Instruction) keys() []string {
	if a.Replacement == nil {
		return nil
	}
	return a.Replacement.Keys
}

// stagedPath is where the copy waits, if Path is no symbolic link.
func (a Action) stagedPath() string {
	return path.Clean(a.Path) + prose.If(a.isMountPoint(), "/") + staged
}

// fillsNewDirectory reports whether an action writes a directory that appears complete or not at all.
func (a Instruction) fillsNewDirectory() bool {
	return a.Op == PlaceTree || a.Op == Clone && (a.phase == stageCopy || a.isPathFree)
}

// clone copies the directory of another host. On a new host there is no data that it could replace.
func (s *composer) clone() {
	source := Line("-- %s", cmp.Or(s.Source.Address, s.Source.Node)+":"+path.Clean(s.sourcePath)+"/")
	rsync := func(to string) shell.Code { return shell.Cmd("rsync -as"+excluded(s.Lines), source, to+"/") }
	if s.fillsNewDirectory() {
		s.placeTree(func() shell.Code { return rsync(`"$new"`) })
		return
	}
	s.do(rsync(s.resolved(s.Path)))
}

// placeTree installs a repaired directory. fill writes its files into "$new".
func (s *composer) placeTree(fill func() shell.Code) {
	if s.isMountPoint() {
		s.fillMountPoint(fill)
		return
	}
	dir := s.resolved(s.Path)
	if s.phase == switchToStaged || s.phase == installStaged {
		s.requireStaged(dir + staged)
	}
	if s.leadsSwitch || s.phase == switchToStaged {
		s.requireFreeName(dir)
	}
	relabel := shell.Cmd(prose.If(s.Host.Labels && s.Host.Service.Owner != "" && !s.Host.Environment().numbered(), "restorecon -R %s", dir))
	install := shell.Cmd("mv -T "+dir+staged, dir) // it replaces an empty directory, which a server may have made, and fails on any other
	switch s.phase {
	case copyAndInstall:
		s.do(s.copyTo(dir, dir, fill()), relabel)
	case stageCopy:
		s.do(shell.Cmd("rm -rf "+dir+staged), s.copyTo(dir, dir+staged, fill()))
	case switchToStaged:
		s.do(s.renamedAside(dir), install, relabel)
	case installStaged:
		s.do(install, relabel)
	}
}

// fillMountPoint stages the copy inside the mount point, and moves its content up once the old one is set aside.
func (s *composer) fillMountPoint(fill func() shell.Code) {
	root := s.at(s.Path)
	copied := root + "/" + staged
	if s.phase != installStaged {
		s.do(shell.Cmd("rm -rf "+copied), s.copyTo(root+"/", copied, fill()))
	}
	if s.phase != stageCopy {
		moving := root + "/.incoming-switch" // a half-moved copy must not pass for a complete one
		s.do(shell.Cmd("mv -T "+copied, moving), shell.Cmd("find "+moving+" -mindepth 1 -maxdepth 1", "-exec mv -t "+root+" {} +"), shell.Cmd("rmdir "+moving))
		s.do(s.Host.Sanitize(root), s.owned(root))
	}
}

// copyTo makes a directory that appears complete or not at all. Until then its name begins with prefix.
func (s *composer) copyTo(prefix, target string, fill shell.Code) shell.Code {
	prepare := s.prepareCopy(prefix, fill)
	if s.Op == PlaceTree && s.Host.seesFiles() && !s.isMountPoint() { // prefix is a variable then
		fromArgument := func(from ...string) shell.Code { return s.prepareCopy(prefix, copyTree(from[0])) }
		prepare = prepare.CalledAs(shell.Func{Name: "stage_copy", Body: fromArgument}, s.repaired())
	}
	return shell.And(prepare, shell.Cmd("sync"), shell.Cmd(`mv -T "$new" `+target))
}

func copyTree(from string) shell.Code { return shell.Cmd("cp -aT "+from, `"$new"`) }

// prepareCopy makes the temporary directory "$new", with all that the server needs.
func (s *composer) prepareCopy(prefix string, fill shell.Code) shell.Code {
	old := prose.Either(s.isMountPoint(), s.at(s.Path), prefix)
	steps := []shell.Code{shell.Cmd("new=$(mktemp -d " + prefix + ".incoming-XXXXXX)"), shell.Cmd(`trap 'rm -rf "$new"' EXIT`), fill, s.keepHealthCheck(old)}
	if !s.isMountPoint() && s.Op != Clone {
		steps = append(steps, s.Host.sanitized(`find "$new"`), s.ownedAsReplacement(old))
	}

	for _, name := range s.keys() {
		steps = append(steps, shell.Cmd("cp -a "+old+"/"+Quote(name), `"$new"`))
	}
	return shell.And(steps...)
}

// ownedAsReplacement gives "$new" to the user of the server. In a volume only numbers are known: those of the
// directory that it replaces, or of the one around it.
func (s *composer) ownedAsReplacement(old string) shell.Code {
	if owner := s.Host.Service.Owner; owner != "" && !s.Host.Environment().numbered() {
		return shell.Cmd(Line(`chown -R %s "$new"`, owner))
	}
	model := prose.Either(s.phase == stageCopy, old, `"$new"/..`)
	owned := ownedLike(model, "-R ", `"$new"`)
	if !s.Host.Environment().numbered() {
		return owned
	}
	hasOwnUser := shell.Cmd(`[ -z "$(find ` + model + ` -maxdepth 0 -user 0 -perm -020)" ]`) // otherwise see modeOf
	return shell.And(owned, shell.Or(hasOwnUser, shell.Cmd(`chmod -R g=u "$new"`)))
}

// requireStaged keeps a directory from being set aside without its replacement.
func (s *composer) requireStaged(copied string) {
	s.require(Guard{Code: testFile("-e", copied)}, needsCopy)
}
