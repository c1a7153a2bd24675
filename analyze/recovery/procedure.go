package recovery

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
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
	terminal := session{isProcedure: true, survivors: survivorsOf(actions, p.Servers)}
	if slices.ContainsFunc(actions, func(a Action) bool { return a.Host.Together() }) {
		terminal.servers = lists.Map(lists.Where(p.Servers, isClusterServer), hostOf)
	}
	return commandsOf(ContinuingUnfinished(actions), terminal)
}
