package recovery

import (
	"path"
	"slices"
)

// An instruction is an action, or a phase of one, with what follows from its place in the plan. Environments word instructions.
type instruction struct {
	Action

	phase         installPhase // PlaceTree, Place, Clone
	leadsSwitch   bool         // PlaceTree: the next instruction sets the old directory aside
	followsSwitch bool         // SetAside, Rename, Place: see joinDirectorySwitch
	awaitsCopy    bool         // SetAside: one of its guards is for a staged file
	awaitsStop    bool         // it runs in a volume, whose server the plan has stopped
	sourcePath    string       // Clone: the directory of Source. Path is that of the host

	// See noteLaterUses.
	isRecreated bool // SetAside: a later instruction makes a directory at Path
	isRewritten bool // SetAside, Rename: a later instruction changes Path
	isReadLater bool // SetAside: a later instruction reads the renamed file
	isPathFree  bool // Clone: an earlier instruction has set the old directory aside
}

// A schedule is the instructions of a plan, in order.
type schedule []instruction

// newSchedule splits each installation into its phases, and lets a host make all its copies before it renames the first original.
func newSchedule(actions []Action) schedule {
	var s schedule
	for _, a := range actions {
		switch {
		case a.replacesDirectory():
			s.replaceDirectory(a)
		case a.Op == PlaceTree && a.Replacement != nil:
			a.Why = "" // its first part has said it
			s = append(s, a.installation(installStaged))
		case a.Op == Replace:
			s.replaceFile(a)
		case a.Op == Place:
			s.addFile(a)
		case a.Op == Clone:
			clone := instruction{Action: a, sourcePath: a.Path}
			clone.Path = a.Host.Data
			s = append(s, clone)
		default:
			s = append(s, instruction{Action: a})
		}
	}

	s.noteLaterUses()
	s.addHostAssumptions()
	return s
}

// trailing returns where the last instructions begin that are all on a host, and all pass a test.
func (s schedule) trailing(h *Host, test func(instruction) bool) int {
	first := len(s)
	for first > 0 && s[first-1].Host.Node == h.Node && test(s[first-1]) {
		first--
	}
	return first
}

// noteLaterUses tells each rename what becomes of its two names. That decides whether the new name has the time in it,
// whether a symbolic link or its target is renamed, and whether a missing file shows that the step is done.
func (s schedule) noteLaterUses() {
	type file struct{ node, path string }
	isCreated := map[file]bool{}
	nextUse := map[file]*instruction{}

	for i := range slices.Backward(s) {
		a := &s[i]
		at := file{a.Host.Node, path.Clean(a.Path)}
		next := nextUse[at]
		a.isRewritten = next != nil

		switch a.Op {
		case Empty, PlaceTree, Clone:
			isCreated[at] = true
		case SetAside:
			a.isRecreated = isCreated[at]
			a.isReadLater = nextUse[file{at.node, at.path + Aside}] != nil
			if next != nil && next.Op == Clone {
				next.isPathFree = !a.isMountPoint()
			}
		}

		for _, changed := range a.changedFiles() {
			nextUse[file{at.node, changed}] = a
		}
	}
}
