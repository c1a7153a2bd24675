package recovery

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/steps/statetable"
	"github.com/lastwrite/lastwrite/internal/steps/step"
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

	system string
}

// RolesOf returns the role of each node of a cluster or of the commands, by its name.
func RolesOf(c *analyze.Cluster, commands []analyze.Command) map[string]Role {
	roles := map[string]Role{}
	for _, n := range c.Nodes {
		roles[n.Name] = Role{Observed: n.Observed, system: c.System}
	}

	hasSteps := map[string]bool{}
	for _, command := range commands {
		w := command.Work
		if w == nil {
			continue
		}

		for _, s := range w.Sites {
			r := roles[s.Node]
			r.system = c.System
			r.IsStopped = r.IsStopped || isStop(command)
			r.IsStarted = r.IsStarted || isStart(command)
			r.IsEdited = r.IsEdited || len(command.Spec.Object.Files) > 0
			r.IsRecovered = r.IsRecovered || command.Spec.Effect.Has(step.Recovers)
			r.IsBootstrapped = r.IsBootstrapped || command.Server() == analyze.Forms
			r.StartsTogether = r.StartsTogether || isStart(command) && !command.Later && len(w.Sites) > 1
			r.StopsServing = r.StopsServing || command.Spec.Traits.Has(step.StopsServing)
			r.IsLost = (r.IsLost || !hasSteps[s.Node]) && command.Later && isStop(command)
			roles[s.Node], hasSteps[s.Node] = r, true
		}
	}
	return roles
}

// IsBystander reports whether no step changes the node.
func (r Role) IsBystander() bool { return !r.IsStopped && !r.IsStarted && !r.IsEdited }

// FirstStage returns the stage of the node before its first step.
func (r Role) FirstStage() statetable.Stage {
	isGalera := r.system == "galera"
	mayRun := r.system == "cowsql" || isGalera && r.Observed.AwaitsCluster() // Raft makes the order of starts irrelevant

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
	if joins || r.system == "cowsql" { // its files decide the membership, so all its starts are alike
		return statetable.Join
	}
	return statetable.Form
}

// AllowsShutdown reports whether the steps were planned for the files that the shutdown of the server leaves.
func (r Role) AllowsShutdown() bool {
	if slices.Contains([]string{"galera", "manticore"}, r.system) { // a joint start needs gvwstate.dat as it was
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
