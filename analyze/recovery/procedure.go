package recovery

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Procedure is the actions of a plan, and what the analysis knows about their hosts.
type Procedure struct {
	Actions []Action
	Servers []*analyze.Node

	// Unchanged is as for Guarded. Without it only stops are guarded, by Identities, which may be nil too.
	Unchanged, Identities func(*Host) []Guard

	// InstallsCopies marks actions that install what the Steps of repair write. They also work on a new host.
	InstallsCopies bool
	Steps          []analyze.Step
}

// Commands guards the actions, adapts them to what earlier recoveries have left, and words them.
func (p Procedure) Commands() []analyze.Command {
	actions, identities := p.Actions, p.Identities
	if p.Unchanged != nil {
		identities = p.Unchanged
		actions = Guarded(actions, WithHostNames(p.Unchanged, p.Servers))
		if p.InstallsCopies {
			actions = forAnyHost(actions, p.Steps, p.Unchanged)
		}
	}

	actions = GuardedStops(actions, p.Servers, identities)
	terminal := Session{isProcedure: true, Survivors: survivorsOf(actions, p.Servers)}
	if slices.ContainsFunc(actions, func(a Action) bool { return a.Host.Together() }) {
		terminal.servers = lists.Map(lists.Where(p.Servers, isClusterServer), HostOf)
	}
	return CommandsOf(ContinuingUnfinished(actions), terminal)
}

// A HostedModel is the Model of a node that knows more about its host than the node does.
type HostedModel interface{ RecoveryHost() *Host }

// HostOf returns the host of a node that has no step.
func HostOf(n *analyze.Node) *Host {
	if model, ok := n.Model.(HostedModel); ok {
		return model.RecoveryHost()
	}

	h := NewHost(n.Name, n.Product, n.Path, n.Host, n.Identity.Address)
	h.SetStart(n.Observed.Start)
	return h
}
