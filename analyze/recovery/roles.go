package recovery

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/statetable"
)

// A Role is what a procedure does with a node, and what the analysis saw of its server. It selects the node's rows of the state table.
type Role struct {
	Observed analyze.Observation

	IsStopped, IsStarted, IsEdited bool
	IsRecovered                    bool // a step runs the crash recovery of its server
	IsBootstrapped                 bool
	StartsTogether                 bool
	StopsServing                   bool // see analyze.Work
	IsLost                         bool // its only step keeps it from starting if it returns

	System string
}

// IsBystander reports whether no step changes the node.
func (r Role) IsBystander() bool { return !r.IsStopped && !r.IsStarted && !r.IsEdited }

// FirstStage returns the stage of the node before its first step.
func (r Role) FirstStage() statetable.Stage {
	isGalera := r.System == "galera"
	mayRun := r.System == "cowsql" || isGalera && r.Observed.AwaitsCluster() // Raft makes the order of starts irrelevant

	switch {
	case r.IsLost:
		return statetable.Lost
	case r.IsBystander() && isGalera && r.Observed.IsUp() && r.Observed.State() == analyze.StateServing:
		return statetable.Serve
	case r.IsBystander():
		return statetable.Watch
	case r.StopsServing:
		return statetable.StopServing
	case mayRun && !r.IsStopped && !r.IsEdited:
		return statetable.Start
	case isGalera && !r.AllowsShutdown():
		return statetable.Stop
	}
	return statetable.StopRunning
}

// StartedStage returns the stage of the node after its start. The base is the node whose data the plan keeps.
func (r Role) StartedStage(isBase bool) statetable.Stage {
	joins := !isBase && !r.StartsTogether && !r.IsBootstrapped
	if joins || r.System == "cowsql" { // its files decide the membership, so all its starts are alike
		return statetable.Join
	}
	return statetable.Form
}

// AllowsShutdown reports whether the steps were planned for the files that the shutdown of the server leaves.
func (r Role) AllowsShutdown() bool {
	if slices.Contains([]string{"galera", "manticore"}, r.System) { // a joint start needs gvwstate.dat as it was
		return r.IsStopped && r.Observed.Running && !r.StartsTogether
	}
	return r.IsStopped && r.Observed.IsUp()
}

// stage returns the row of the state table that applies directly before an action on a stopped node.
func (a Action) stage() statetable.Stage {
	if a.Op == Start { // it does nothing to a running server, but a bootstrap may restart it
		return statetable.Start
	}
	return statetable.Change
}
