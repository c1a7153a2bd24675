package recovery

import (
	"cmp"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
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

// withStagedCopies puts the staging of each directory before the SetAside of the one that it replaces. That SetAside
// becomes a part of the switch, unless the plan needs it earlier or it empties a mount point.
func withStagedCopies(actions []Action) []Action {
	out := lists.Map(actions, Action.withTargetPath)
	for at := 0; at < len(out); at++ {
		aside := out[at]
		if aside.Op != SetAside || !aside.isReplaced || aside.hasStagedCopy {
			continue
		}
		usesPath := func(a Action) bool {
			return a.Host.Node == aside.Host.Node && slices.Contains(a.changedFiles(), path.Clean(aside.Path))
		}
		place := at + 1 + slices.IndexFunc(out[at+1:], usesPath)
		stage := out[place]
		if stage.Op == Clone && slices.ContainsFunc(out[at:place], func(a Action) bool { return !a.changes() }) { // its source is not ready yet
			out[place].isPathFree = !aside.isMountPoint()
			continue
		}
		if stage.Op != PlaceTree && stage.Op != Clone {
			continue
		}
		if stage.Op == Clone {
			out[place].Op = PlaceTree
			out[place].Does = "install the copy"
		}
		stage.phase = stageCopy
		stage.Does = ""
		out, stage.keys = withoutKeysOf(out, place)
		if len(stage.keys) > 0 {
			stage.Why += ". It has no keys or option files, so the host's " + prose.Join(stage.keys) + prose.Verb(len(stage.keys), " is", " are") + " added"
		}
		out[place].Why = ""
		switches := at
		if aside.isMountPoint() || slices.ContainsFunc(out[at:place], Action.startsServer) {
			out[place].phase = installStaged
			out[at].hasStagedCopy = true
		} else {
			out[place].phase = switchToStaged
			out[place].Guards = aside.Guards
			out[place].isBound = aside.isBound
			out[place].Why = aside.Why
			out = slices.Delete(out, at, at+1)
			switches = place - 1
			at-- // another action has moved there
		}
		first := firstSwitch(out, switches)
		stage.Guards = out[first].guardsWithPaths() // they hold at that point
		stage.isBound = out[first].isBound
		stage.leadsSwitch = first == switches && stage.Host.seesFiles() // it is pasted as one block with the switch
		stage.Later = out[first].Later
		out = slices.Insert(out, first, stage)
	}
	return out
}

func (a Action) startsServer() bool { return a.Op == Start || a.Op == Bootstrap || a.Op == Restart }

// firstSwitch returns where the run of stagings and switches that ends at last begins on its host. A node with several
// directories has all their copies before the first is switched.
func firstSwitch(actions []Action, last int) int {
	isPart := func(a Action) bool {
		return a.Host.Node == actions[last].Host.Node && (a.hasStagedCopy || a.phase == stageCopy || a.phase == switchToStaged)
	}
	first := last
	for first > 0 && isPart(actions[first-1]) {
		first--
	}
	return first
}

// withoutKeysOf removes the PutBack actions that complete the directory of a PlaceTree, and returns the names of their files.
func withoutKeysOf(actions []Action, place int) (rest []Action, keys []string) {
	tree := actions[place]
	rest = slices.Clone(actions[:place+1])
	for i, a := range actions[place+1:] {
		if a.Host.Node != tree.Host.Node || a.Op != PutBack && a.Op != PlaceTree && a.Op != Clone {
			return append(rest, actions[place+1+i:]...), keys
		}
		if a.Op == PutBack && path.Dir(a.Path) == path.Clean(tree.Path) {
			keys = append(keys, path.Base(a.Path))
		} else {
			rest = append(rest, a)
		}
	}
	return rest, keys
}

// installHeading is the heading of a PlaceTree or a Place.
func (a Action) installHeading() string {
	name := fileName(a.Path)
	heading := cmp.Or(a.Does, "install the repaired "+name)
	switch a.phase {
	case stageCopy:
		return "prepare the new " + name + " next to the old data"
	case switchToStaged:
		return heading + ", and rename the old " + prose.Either(a.Op == Place, "one", path.Clean(a.Path))
	}
	return heading
}

// stagedPath is where the copy waits, if Path is no symbolic link.
func (a Action) stagedPath() string {
	return path.Clean(a.Path) + prose.If(a.isMountPoint(), "/") + staged
}

// withTargetPath gives a Clone the Path of the directory that it writes.
func (a Action) withTargetPath() Action {
	if a.Op == Clone {
		a.sourcePath, a.Path = a.Path, a.Host.Data
	}
	return a
}

// fillsNewDirectory reports whether an action writes a directory that appears complete or not at all.
func (a Action) fillsNewDirectory() bool {
	return a.Op == PlaceTree || a.Op == Clone && (a.phase == stageCopy || a.isPathFree)
}

// clone copies the directory of another host. On a new host there is no data that it could replace.
func (s *step) clone() {
	source := Line("-- %s", cmp.Or(s.Source.Address, s.Source.Node)+":"+path.Clean(s.sourcePath)+"/")
	rsync := func(to string) shell.Code { return shell.Cmd("rsync -as"+excluded(s.Lines), source, to+"/") }
	if s.fillsNewDirectory() {
		s.placeTree(func() shell.Code { return rsync(`"$new"`) })
		return
	}
	s.do(rsync(s.resolved(s.Path)))
}

// placeTree installs a repaired directory. fill writes its files into "$new".
func (s *step) placeTree(fill func() shell.Code) {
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
	relabel := shell.Cmd(prose.If(s.Host.Labels && s.Host.Service.Owner != "" && !s.Host.environment().numbered(), "restorecon -R %s", dir))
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
func (s *step) fillMountPoint(fill func() shell.Code) {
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
func (s *step) copyTo(prefix, target string, fill shell.Code) shell.Code {
	old := prose.Either(s.isMountPoint(), s.at(s.Path), prefix)
	steps := []shell.Code{fill, s.keepHealthCheck(old)}
	steps = append(steps, lists.Map(s.keys, func(name string) shell.Code { return shell.Cmd("cp -a "+old+"/"+Quote(name), `"$new"`) })...)
	if !s.isMountPoint() && s.Op != Clone {
		steps = slices.Insert(steps, 2, s.Host.sanitized(`find "$new"`), s.ownedAsReplacement(old))
	}
	steps = append(steps, shell.AndFilled(shell.Cmd("sync"), shell.Cmd(`mv -T "$new" `+target)))
	create := shell.AndFilled(shell.Cmd("new=$(mktemp -d "+prefix+".incoming-XXXXXX)"), shell.Cmd(`trap 'rm -rf "$new"' EXIT`))
	return shell.And(create, shell.And(steps...))
}

// ownedAsReplacement gives "$new" to the user of the server. In a volume only numbers are known: those of the
// directory that it replaces, or of the one around it.
func (s *step) ownedAsReplacement(old string) shell.Code {
	if owner := s.Host.Service.Owner; owner != "" && !s.Host.environment().numbered() {
		return shell.Cmd(Line(`chown -R %s "$new"`, owner))
	}
	model := prose.Either(s.phase == stageCopy, old, `"$new"/..`)
	owned := ownedLike(model, "-R ", `"$new"`)
	if !s.Host.environment().numbered() {
		return owned
	}
	hasOwnUser := shell.Cmd(`[ -z "$(find ` + model + ` -maxdepth 0 -user 0 -perm -020)" ]`) // otherwise see modeOf
	return shell.And(owned, shell.Or(hasOwnUser, shell.Cmd(`chmod -R g=u "$new"`)))
}

// requireStaged keeps a directory from being set aside without its replacement.
func (s *step) requireStaged(copied string) {
	s.require(shell.Cmd("[ -e "+copied+" ]"), needsCopy)
}
