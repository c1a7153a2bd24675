package conclude

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// OutdatedByStop returns the nodes for which a script's own stop would make it outdated: a server that is up rewrites its
// logs and state files when it shuts down, and the steps were computed from them. Galera's steps allow for that, unless they
// install repaired files.
func (a *Analysis) OutdatedByStop(c *analyze.Cluster, p *analyze.Plan) []*analyze.Node {
	needsFiles := map[string]bool{}
	if recovery.TakesCopies(p) && p.Replay == nil {
		for _, part := range analyze.Gather(p.Steps, func(s analyze.Step) []analyze.Part { return s.Parts }) {
			needsFiles[part.Node] = true
		}
	}
	for _, command := range lists.Where(p.Commands, func(x analyze.Command) bool { return x.Work != nil }) {
		for _, s := range command.Work.Sites {
			editsInside := slices.ContainsFunc(command.Work.Files, func(file string) bool { return strings.HasPrefix(file, s.Data+"/") })
			needsFiles[s.Node] = needsFiles[s.Node] || editsInside && c.System != "galera"
		}
	}

	// The plan for one database of a host can also repair its other one.
	roles := recovery.RolesOf(c, p.Commands)
	return lists.Where(a.Nodes(), func(n *analyze.Node) bool {
		// A new membership replaces the entire directory, so only the entries matter, and not the names that a stop gives their files.
		needsOnlyEntries := n.HasFixedLog && writesMembership(p)
		return needsFiles[n.Name] && roles[n.Name].IsStopped && n.Observed.IsUp() && !needsOnlyEntries
	})
}

// announceStopBeforeScript saves the operator of a Raft cluster a collection from which no script can be written.
func (k *conclusion) announceStopBeforeScript(c *analyze.Cluster) {
	if c.System != "cowsql" || !slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Observed.IsUp() }) {
		return
	}

	for i := range c.Plans {
		p := &c.Plans[i]
		if names := lists.Map(k.OutdatedByStop(c, p), func(n *analyze.Node) string { return n.Name }); len(names) > 0 {
			p.Warnings = append(slices.Clip(p.Warnings), "A script needs the files of "+prose.Join(names)+" as a shutdown leaves them. "+
				"For a script, do the stop step first, and then collect with --data.")
		}
	}
}
