package recovery

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// An Instruction is an action, or a phase of one, with what follows from its place in the plan. Environments word instructions.
type Instruction struct {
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
type schedule []Instruction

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
			clone := Instruction{Action: a, sourcePath: a.Path}
			clone.Path = a.Host.Data
			s = append(s, clone)
		default:
			s = append(s, Instruction{Action: a})
		}
	}

	s.noteLaterUses()
	s.addHostAssumptions()
	return s
}

// trailing returns where the last instructions begin that are all on a host, and all pass a test.
func (s schedule) trailing(h *Host, test func(Instruction) bool) int {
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
	nextUse := map[file]*Instruction{}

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

// A Session is the shell that a list of commands is typed into.
type Session struct {
	running map[string]pods // of each stateful set
	All     []Instruction
	Alike   []Instruction // the current one, for all its hosts
	started []command     // the lines that did it for all of them
	set     string        // whose pods these lines start; "" for all
	halted  []string      // pods that KubeBlocks must not start
	once    []string      // nodes whose server runs in a container for this start only
	unnamed []string      // nodes whose container has a placeholder that was explained
	define  shell.Code    // a function that the next command needs

	servers   []*Host // of all analyzed nodes, if a manager has one switch for them
	Survivors []*Host // see survivorsOf

	// consequences are the reach and the leftovers of the current instruction. Its environment states them beside the commands.
	consequences step.Step

	isProcedure bool // the commands are steps, and not only quoted, as after NEVER
}

// beginRun notes which of the remaining instructions do the same as the first, on their hosts.
func (s *Session) beginRun(rest []Instruction) {
	s.Alike, s.started = rest, nil
	if n := slices.IndexFunc(rest, func(b Instruction) bool { return !alike(rest[0], b) }); n > 0 {
		s.Alike = rest[:n]
	}
}

// alsoStops states that the commands end the servers of all hosts that pass a test, whichever node they are for.
func (s *Session) alsoStops(isReached func(*Host) bool) {
	for _, h := range lists.Where(s.servers, isReached) {
		s.consequences.Reach.Stops = append(s.consequences.Reach.Stops, h.Node)
	}
}

// leaves states that the commands make temporary settings.
func (s *Session) leaves(settings ...step.Leftover) {
	s.consequences.Leaves = append(s.consequences.Leaves, settings...)
}

// removes states that the commands take such settings back.
func (s *Session) removes(settings ...step.Leftover) {
	s.consequences.Removes = append(s.consequences.Removes, settings...)
}

// hold returns the setting that keeps the host's server from starting, until a command releases it.
func (h *Host) hold(release shell.Code) step.Leftover {
	return step.Leftover{Setting: "a hold", Owner: h.Node, Remedy: release.Line(), IsHold: true}
}

// noteHold states the holds that all environments have in common. One without a command for Enable has none.
func (s *Session) noteHold(a Instruction) {
	switch h := a.Host; {
	case a.Op == Enable, a.Unlock:
		s.removes(h.hold(shell.Code{}))
	case a.Op == Disable:
		if release := h.Code(Action{Op: Enable}); !release.IsEmpty() {
			s.leaves(h.hold(release))
		}
	}
}
