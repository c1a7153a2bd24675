package answer

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// RolesOf returns the role of each node of a cluster or of the commands, by its name.
func RolesOf(c *analyze.Cluster, commands []analyze.Command) map[string]recovery.Role {
	roles := map[string]recovery.Role{}
	for _, n := range c.Nodes {
		roles[n.Name] = recovery.Role{Observed: n.Observed, System: c.System}
	}

	hasSteps := map[string]bool{}
	for _, command := range commands {
		w := command.Work
		if w == nil {
			continue
		}

		for _, s := range w.Sites {
			r := roles[s.Node]
			r.System = c.System
			r.IsStopped = r.IsStopped || recovery.IsStop(command)
			r.IsStarted = r.IsStarted || isStart(command)
			r.IsEdited = r.IsEdited || len(command.Spec.Object.Files) > 0
			r.IsRecovered = r.IsRecovered || command.Spec.Effect.Has(step.Recovers)
			r.IsBootstrapped = r.IsBootstrapped || command.Server() == analyze.Forms
			r.StartsTogether = r.StartsTogether || isJointStart(command)
			r.StopsServing = r.StopsServing || command.Spec.Traits.Has(step.StopsServing)
			r.IsLost = (r.IsLost || !hasSteps[s.Node]) && command.Later && recovery.IsStop(command)
			roles[s.Node], hasSteps[s.Node] = r, true
		}
	}
	return roles
}

// isJointStart is false for nodes that take turns: they join members that already serve.
func isJointStart(c analyze.Command) bool {
	return isStart(c) && !c.Later && len(c.Work.Sites) > 1 && c.Order != analyze.OneAtATime
}
