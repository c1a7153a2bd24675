package conclude

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// OutdatedByStop returns the nodes for which a script's own stop would make it outdated: a server that is up rewrites its
// logs and state files when it shuts down, and the steps were computed from them. Galera's steps allow for that, unless they
// install repaired files.
func (a *Analysis) OutdatedByStop(c *analyze.Cluster, p *analyze.Plan) []*analyze.Node {
	needsFiles := map[string]bool{}
	if answer.TakesCopies(p) && p.Replay == nil {
		for _, part := range analyze.Gather(p.Steps, func(s analyze.Step) []analyze.Part { return s.Parts }) {
			needsFiles[part.Node] = true
		}
	}
	for _, command := range lists.Where(p.Commands, func(x analyze.Command) bool { return x.Work != nil }) {
		for _, s := range command.Work.Sites {
			editsInside := slices.ContainsFunc(command.Spec.Object.Files, func(file string) bool { return strings.HasPrefix(file, s.Data+"/") })
			needsFiles[s.Node] = needsFiles[s.Node] || editsInside && c.System != "galera"
		}
	}

	// The plan for one database of a host can also repair its other one.
	roles := answer.RolesOf(c, p.Commands)
	return lists.Where(a.Nodes(), func(n *analyze.Node) bool {
		// These plans replace the entire directory, so only the entries matter, and not the names that a stop gives their files.
		needsOnlyEntries := n.HasFixedLog && (writesMembership(p) || roles[n.Name].StopsServing)
		return needsFiles[n.Name] && roles[n.Name].IsStopped && n.Observed.IsUp() && !needsOnlyEntries
	})
}

// StoppedWhileServing returns the nodes at which a script would end, because it never stops a server that accepts writes.
// Only an analysis after the stop covers their last writes.
func (a *Analysis) StoppedWhileServing(c *analyze.Cluster, p *analyze.Plan) []*analyze.Node {
	allowsForWrites := slices.ContainsFunc(p.Commands, func(x analyze.Command) bool { return x.Work != nil && x.Spec.Traits.Has(step.StopsServing) })
	if allowsForWrites || c.System != "galera" && c.System != "cowsql" {
		return nil
	}

	return lists.Where(a.Nodes(), func(n *analyze.Node) bool {
		stops := func(x analyze.Command) bool {
			return x.Work != nil && x.Server() == analyze.Stops && slices.ContainsFunc(x.Work.Sites, func(s analyze.Site) bool { return s.Node == n.Name })
		}
		return n.Observed.IsUp() && n.Observed.State() == analyze.StateServing && slices.ContainsFunc(p.Commands, stops)
	})
}

// needsStopBeforeScript reports whether no script can be written until the operator has stopped a server.
func (a *Analysis) needsStopBeforeScript(c *analyze.Cluster, p *analyze.Plan) bool {
	isAnyUp := slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Observed.IsUp() })
	return isAnyUp && len(a.OutdatedByStop(c, p))+len(a.StoppedWhileServing(c, p)) > 0
}
