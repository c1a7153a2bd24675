// Package statetable decides what a recovery does with a server in each observed state, for all families.
// The preconditions of the typed steps and the checks of recover.sh are both rendered from it.
package statetable

import (
	"maps"
	"slices"
)

// A State is what a host shows of its server and its files.
type State string

// The states. A server that serves is Serving or Foreign, whatever its files are.
const (
	Down      State = "down"      // nothing runs, and the files are as the plan expects
	Changed   State = "changed"   // no observed start or stop explains the files
	Failed    State = "failed"    // the plan's start was seen to fail, and the node has no writes of its own
	Looping   State = "looping"   // its manager keeps restarting it after the plan's start
	Open      State = "open"      // its unit is down, and another process has its files open
	Starting  State = "starting"  // it starts, restarts, or waits for its cluster
	Receiving State = "receiving" // a donor sends it a state transfer
	Running   State = "running"   // it runs, and its product has no query
	Silent    State = "silent"    // it runs and does not answer, so it may serve
	Isolated  State = "isolated"  // it has no Primary Component or no leader
	Serving   State = "serving"   // it serves, and nothing contradicts the planned cluster
	Foreign   State = "foreign"   // it serves another history, position or membership, or is Inconsistent
	Unknown   State = "unknown"   // the environment does not show the server
)

// A Stage is the point that a node has reached in a procedure.
type Stage string

// The stages.
const (
	Stop        Stage = "stop"         // a stop is next, and the plan needs files that a shutdown would rewrite
	StopRunning Stage = "stop-running" // a stop is next, and the plan allows for a server without a quorum
	StopServing Stage = "stop-serving" // a stop is next, and the plan allows for all commits until then
	Replace     Stage = "replace"      // a stop is next, and a backup replaces the data
	Change      Stage = "change"       // an edit, a crash recovery or a start that depends on them is next
	Start       Stage = "start"        // only a start is next, which an operator or a manager may have done
	Form        Stage = "form"         // it was bootstrapped, or started together with the members of its view
	Join        Stage = "join"         // it was started to join, or as a member of a Raft cluster
	Serve       Stage = "serve"        // the remaining steps rely on it to serve
	Finished    Stage = "finished"     // the procedure has confirmed it
	Watch       Stage = "watch"        // it has no steps
	Lost        Stage = "lost"         // it was declared lost, and is stopped if it returns
)

// An Action is the reaction to a State.
type Action string

// The actions.
const (
	Proceed Action = "proceed"
	Done    Action = "done"    // the start has reached its goal, so the hold ends
	Wait    Action = "wait"    // the step is not repeated; wait while there is progress
	Recheck Action = "recheck" // observe again for a minute, then Refuse
	Retry   Action = "retry"   // repeat the start
	Halt    Action = "halt"    // end the run; the same plan continues once the cause is fixed
	Refuse  Action = "refuse"  // end the plan; the cluster needs a new analysis
)

// States returns all states.
func States() []State {
	return []State{Down, Changed, Failed, Looping, Open, Starting, Receiving, Running, Silent, Isolated, Serving, Foreign, Unknown}
}

// Stages returns all stages.
func Stages() []Stage { return slices.Sorted(maps.Keys(table)) }

// table lists each state at most once for a stage. The others are refused.
var table = map[Stage]map[Action][]State{
	// The shutdown of a Galera survivor deletes gvwstate.dat, and would end the plan with all nodes down.
	Stop:        {Proceed: {Down, Open, Starting, Running, Unknown}, Halt: {Silent}},
	StopRunning: {Proceed: {Down, Open, Starting, Running, Isolated, Unknown}, Halt: {Silent}},
	StopServing: {Proceed: {Down, Open, Starting, Running, Isolated, Serving, Unknown}, Halt: {Silent}},
	Replace:     {Proceed: {Down, Open, Starting, Receiving, Running, Silent, Isolated, Serving, Unknown}},

	// The process may be a command of an interrupted run.
	Change: {Proceed: {Down, Unknown}, Wait: {Open}},
	Start:  {Proceed: {Down, Starting, Receiving, Running, Silent, Isolated, Unknown}, Wait: {Open}, Done: {Serving}},

	// Down means that the start has left no trace. Otherwise it has reset the saved seqno, and a second one could elect an older node.
	Form: {
		Proceed: {Down, Running, Unknown}, Done: {Serving},
		Wait: {Open, Starting, Receiving, Silent, Isolated}, Halt: {Looping},
	},
	Join: {
		Proceed: {Running, Unknown}, Done: {Serving}, Retry: {Down, Failed},
		Wait: {Open, Starting, Receiving, Silent, Isolated}, Halt: {Looping},
	},

	// A donor can be too busy to answer, and a joiner that fails can cost it the quorum for a moment.
	Serve:    {Proceed: {Open, Starting, Receiving, Running, Silent, Unknown}, Done: {Serving}, Recheck: {Isolated}},
	Finished: {Proceed: {Running, Unknown}, Done: {Serving}},

	Watch: {Proceed: slices.DeleteFunc(States(), func(s State) bool { return s == Foreign })},
	Lost:  {Proceed: States()},
}

// On returns the action for a state.
func (s Stage) On(state State) Action {
	for action, states := range table[s] {
		if slices.Contains(states, state) {
			return action
		}
	}
	return Refuse
}

// Forbids reports whether the next step must not run in a state. A typed step tests for such states.
func (s Stage) Forbids(state State) bool {
	return slices.Contains([]Action{Halt, Refuse}, s.On(state))
}
