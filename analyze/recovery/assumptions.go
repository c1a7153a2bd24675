package recovery

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/statetable"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// The Guards of an action are its assumptions, in the order of their tests: the shell may write, this is the right node,
// its files are the analyzed ones, and its server is stopped. Pasted blocks, Command.Run and recover.sh are all written from them.
// The server comes last: "stop it" is the wrong advice on another node, and for a server that has changed its files.

// A subject is what a Guard is about.
type subject uint8

const (
	aboutFiles subject = iota
	aboutAccess
	AboutNode
	aboutServer
)

// The messages of failed tests.
const (
	analyzeAgain  = step.AnalyzeAgain
	needsRoot     = step.NeedsRoot
	serverRuns    = "the server is running"
	needsStop     = serverRuns + ": stop it"
	needsLastStep = "do the earlier steps, or analyze again"
	needsCopy     = "prepare the copy first"
	notEmptied    = "not emptied, or it has run since: analyze again"
)

// stateDependent are the operations that lose data, or pick the wrong node, once a server has
// run since the analysis, and the backup that precedes them. The others only add files.
var stateDependent = []Op{SetAside, Replace, Place, Renew, CutLine, Keep, Remove, Rename, Edit, EditList, Cut, Write, Append, Recover}

// Guarded ties the edits, installations, bootstraps and overwriting starts of a plan to their nodes and files. unchanged
// returns the identities of a host, and the guards that hold on it until its server runs again; nil if it was not analyzed.
// A guard ends where the actions themselves change its file, or start that server.
func Guarded(actions []Action, unchanged func(*Host) []Guard) []Action {
	out := withRequiredOutput(actions) // the installations of two nodes are not the same action
	nodes := newNodeStates(out, unchanged)
	for i, a := range out {
		node := nodes.byName[a.Host.Node]
		out[i] = node.bind(a)
		node.apply(a)
	}
	nodes.reset()
	bindToNodes(out, nodes)
	return withoutSplitStarts(out)
}

// A NodeState has what is known to hold on a node at one point of a plan.
type NodeState struct {
	name     string
	Analyzed []Guard // before the first action
	guards   []Guard
	edited   map[string]bool // paths

	isStopped   bool
	hasStarted  bool
	isUncertain bool // a command or a task may have changed any of its files
	hasWarned   bool
}

// nodeStates are the nodes of a plan.
type nodeStates struct {
	all    []*NodeState
	byName map[string]*NodeState
}

func newNodeStates(actions []Action, unchanged func(*Host) []Guard) *nodeStates {
	nodes := &nodeStates{byName: map[string]*NodeState{}}
	for _, a := range actions {
		if nodes.byName[a.Host.Node] == nil {
			n := &NodeState{name: a.Host.Node, Analyzed: lists.Where(unchanged(a.Host), func(g Guard) bool { return !g.isForStop })}
			nodes.byName[n.name] = n
			nodes.all = append(nodes.all, n)
		}
	}
	nodes.reset()
	return nodes
}

// reset returns to the point before the first action.
func (nodes *nodeStates) reset() {
	for _, n := range nodes.all {
		*n = NodeState{name: n.name, Analyzed: n.Analyzed, guards: n.Analyzed, edited: map[string]bool{}}
	}
}

// bind returns the action with the guards and the identities that hold before it.
func (n *NodeState) bind(a Action) Action {
	if a.startsServer() {
		return n.bindStart(a)
	}
	if !a.changes() && a.To == "" || a.Recursive || path.Base(a.Path) == holdFile { // a pod is held whatever its volume has
		return a
	}
	isCommand := a.Op == Run && a.Host.seesFiles() && !a.isTask()
	usesState := isCommand || slices.Contains(stateDependent, a.Op)
	switch {
	case len(a.Guards) > 0:
	case a.Op == Configure && !n.edited[path.Clean(a.Path)]:
		a.Guards = []Guard{HasOption(a.Lines)}
	case usesState:
		a.Guards = lists.Where(n.guards, func(g Guard) bool { return g.About == aboutFiles && !g.isLocal && !g.isForStart })
		a.testsAnalysis = true
	}
	isChanged := func(g Guard) bool { return g.isLocal && slices.ContainsFunc(a.changedFiles(), g.isAffectedBy) }
	a.Guards = slices.Concat(a.Guards, lists.Where(n.guards, isChanged))
	if !n.isKnown() || !usesState && a.Op != PlaceTree && a.Op != Clone {
		return a
	}
	if len(a.Guards) == 0 && !n.isReplacing(a) {
		a = n.withoutFileTest(a)
	}
	a.Guards = slices.Concat(a.Guards, lists.Where(n.guards, isIdentity))
	a.isBound = true
	return a
}

// isKnown reports whether the evidence says anything about the node at this point.
func (n *NodeState) isKnown() bool { return len(n.Analyzed) > 0 && !n.hasStarted }

// isReplacing reports whether an action installs what an earlier one has set aside. Its staging takes the guards of that one.
func (n *NodeState) isReplacing(a Action) bool {
	return (a.Op == Place || a.Op == PlaceTree || a.Op == Clone) && n.edited[path.Clean(a.Path)]
}

// bindStart guards a bootstrap, and a start that lets a transfer overwrite the node. A command of a cluster manager or
// of kubectl is typed on any host, and starts other nodes too.
func (n *NodeState) bindStart(a Action) Action {
	isRisky := a.Op == Bootstrap || a.Op == Start && a.Overwrites && n.isStopped
	if !isRisky || !n.isKnown() || !a.Host.seesFiles() || a.Host.Together() {
		return a
	}
	guards := lists.Where(n.guards, func(g Guard) bool { return !g.isLocal && (isIdentity(g) || g.isWritten || !n.isUncertain) })
	if len(guards) == 0 && a.Op == Start {
		return a
	}
	unguarded := a
	a.unguarded = &unguarded
	if at := slices.IndexFunc(guards, func(g Guard) bool { return g.check == isEmptied }); at >= 0 { // no other node passes that
		a.Guards = slices.Concat(a.Guards, guards[at:at+1])
		return a
	}
	a = n.withoutFileTest(a)
	a.Guards = slices.Concat(a.Guards, guards)
	a.Dir = a.Host.Data
	a.isBound = true
	return a
}

// withoutFileTest lets the first step of a node say so if the evidence allows no test of its files, as for a running server.
func (n *NodeState) withoutFileTest(a Action) Action {
	if !n.hasWarned && !slices.ContainsFunc(n.Analyzed, func(g Guard) bool { return g.About == aboutFiles }) {
		n.hasWarned = true
		a.Why = withSentence(a.Why, "this cannot test whether the data has changed since the analysis")
	}
	return a
}

func withSentence(why, clause string) string {
	if why == "" {
		return clause
	}
	return why + ". " + prose.Sentence(clause)
}

// apply ends the guards that an action falsifies, and adds those that it makes true.
func (n *NodeState) apply(a Action) {
	switch {
	case a.Op == Stop, a.Op == Disable:
		n.isStopped = true
	case a.startsServer():
		n.guards = nil
		n.hasStarted = true
	case a.hasUnknownEffect():
		n.isUncertain = true
		n.guards = lists.Where(n.guards, func(g Guard) bool { return !g.isWritten })
	case (a.changes() || a.To != "") && !a.Recursive:
		for _, file := range a.changedFiles() {
			n.edited[file] = true
		}
		before := n.guards
		n.guards = append(lists.Where(before, func(g Guard) bool { return !a.ends(g) }), a.leaves(before)...)
	}
}

// ends reports whether a guard may fail after the action.
func (a Action) ends(g Guard) bool {
	demandsLine := g.key != "" && g.About == aboutFiles
	editsLines := (a.Op == Edit || a.Op == Recover) && a.Only == ""
	switch {
	case a.Recovers && g.IsDigest:
		return true
	case a.Op == CarryOver, a.Op == Keep:
		return false
	case a.Op == Recover && g.key == "seqno":
		return true
	case editsLines && demandsLine && path.Clean(g.File) == path.Clean(a.Path):
		return a.lineWith(g.key) != ""
	}
	return slices.ContainsFunc(a.changedFiles(), g.isAffectedBy)
}

// lineWith returns the line that an Edit writes for a key, "" if there is none.
func (a Action) lineWith(key string) string {
	return lists.First(a.Lines, func(line string) bool { return strings.HasPrefix(line, key+":") })
}

// leaves returns the guards that hold after the action. An edited file is known by the line that was written.
func (a Action) leaves(before []Guard) []Guard {
	guards := lists.Map(a.Leaves, func(g Guard) Guard {
		g.isForStart = true
		g.isWritten = true
		if g.About == aboutFiles {
			g.Refusal = cmp.Or(g.Refusal, needsLastStep)
		}
		return g
	})
	if a.Op == Recover { // a start needs all of it
		return append(guards, lists.Map(a.recoveryResults(), func(g Guard) Guard {
			g.Refusal, g.isWritten = needsLastStep, true
			return g
		})...)
	}

	old := lists.First(before, func(g Guard) bool { return g.About == aboutFiles && path.Clean(g.File) == path.Clean(a.Path) })
	if a.Op != Edit || len(a.Lines) == 0 || old.File != "" && !a.ends(old) {
		return guards
	}
	written := HasLines(a.Path, []string{cmp.Or(a.lineWith(old.key), a.Lines[0])})[0]
	written.Refusal = needsLastStep
	written.isWritten = true
	return append(guards, written)
}

func (a Action) isTask() bool { return a.Op == Run && strings.HasPrefix(a.Text, analyze.Task("")) }

// hasUnknownEffect reports whether an action may change any file, or start the server.
func (a Action) hasUnknownEffect() bool {
	return a.Op == Run && a.To == "" && !a.IsHarmless && !a.IsTest
}

// withoutSplitStarts removes the guards from starts that have to run at the same time, unless all have the same ones.
// Otherwise they would become separate steps, and the first would wait for the others.
func withoutSplitStarts(actions []Action) []Action {
	startsNow := func(a Action) bool { return a.Op == Start && !a.Later }
	for first, end := 0, 0; first < len(actions); first = end {
		a := actions[first]
		end = first + 1
		for end < len(actions) && startsNow(a) && startsNow(actions[end]) {
			end++
		}
		together := actions[first:end]
		if !slices.ContainsFunc(together, func(b Action) bool { return !slices.Equal(a.Guards, b.Guards) || a.Why != b.Why }) {
			continue
		}
		for i, b := range together {
			if b.unguarded != nil {
				together[i] = *b.unguarded
			}
		}
	}
	return actions
}

// addHostAssumptions adds the tests that need no evidence: of access, and of the server. A stop can be skipped, and a
// socket can start a daemon again.
func (s schedule) addHostAssumptions() {
	isStopped := map[string]bool{}
	for i, a := range s {
		switch h := a.Host; {
		case !h.seesFiles():
			s[i].awaitsStop = isStopped[h.Node] && a.changes() && a.Op != Run
		case a.isBound || isStopped[h.Node] && a.risksData():
			s[i].Guards = slices.Concat([]Guard{a.accessGuard()}, a.Guards)
			if isStopped[h.Node] && a.stage().Forbids(statetable.Running) {
				s[i].Guards = append(s[i].Guards, h.StoppedGuard(a.whileRunning()))
			}
		}
		switch {
		case a.Op == Stop, a.Op == Disable:
			isStopped[a.Host.Node] = true
		case a.startsServer() && a.Host.Together():
			clear(isStopped)
		case a.startsServer(), a.hasUnknownEffect() && !a.isTask():
			isStopped[a.Host.Node] = false
		}
	}
}

// whileRunning returns the message for a running server. It advises no stop once the plan may have started one.
func (a Action) whileRunning() string {
	switch {
	case a.Op == Bootstrap:
		return serverRuns + " already"
	case a.Later:
		return serverRuns + ": check the host"
	case a.Host.savesDump(Stop):
		return needsStop + " as above"
	}
	return needsStop
}

// risksData reports whether an action on a host that was not analyzed needs the tests of this file. With them a pasted
// block also tests that it has not run before, which a directory always allows.
func (a Instruction) risksData() bool {
	movesData := a.Op == Renew || a.Op == SetAside && (a.isRecreated || a.Path == a.Host.Data)
	isGuardedEdit := slices.Contains(stateDependent, a.Op) && len(a.Guards) > 0
	return movesData || a.recreates || a.phase != copyAndInstall || isGuardedEdit
}

// accessGuard holds if the shell may change the directory in which the action works.
func (a Instruction) accessGuard() Guard {
	dir := cmp.Or(a.Dir, a.workingDirectory(), path.Dir(path.Clean(cmp.Or(a.Path, a.To))))
	if a.isMountPoint() {
		dir = a.Path
	}
	return Guard{About: aboutAccess, check: canWrite, args: arguments{theFile}, File: dir, Refusal: needsRoot}
}

// afterStop lets a command that runs in a volume fail while the server runs. Only the operator's shell can tell that.
func (c command) afterStop(h *Host) command {
	test := shell.Or(h.StoppedGuard("").Test(), shell.Say("! echo", "STOP: the server is running, or its state is unknown: check that its stop was done"))
	c.code = shell.And(test, c.code)
	if c.block != nil && c.block.Within != "" {
		c.block.Within = test.Block() + " &&\n" + c.block.Within
	}
	return c
}
