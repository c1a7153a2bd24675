package pipeline

import (
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// nameDirectories names all candidates. In the copy of a host, the server's directory gets the name of the host.
func (r *run) nameDirectories(inUse []string) {
	successors := map[*found]*found{}
	for _, f := range lists.Where(r.all, func(f *found) bool { return f.candidate.Unused != nil }) {
		successors[f] = lists.First(r.all, func(other *found) bool {
			return other.source == f.source && other.system.Name() == f.system.Name() && f.candidate.Unused.IsOnHostOf(f.candidate.Dir, other.candidate.Dir)
		})
	}

	nameAll(lists.Where(r.all, func(f *found) bool { return successors[f] == nil }), r.sources, inUse)
	for f, next := range successors {
		if next != nil {
			f.name = next.name + f.candidate.Unused.Path
		}
	}
}

// withoutOutdatedDirectories takes the directories out of the ranking that their servers have left and outrun. No step touches them.
// Any other one stays a node: the configuration may be what is wrong, or the move may be incomplete.
func (r *run) withoutOutdatedDirectories(ctx context.Context, nodes []*analyze.Node) []*analyze.Node {
	alone := func(n *analyze.Node) *analyze.Node {
		if f := lists.First(r.all, func(f *found) bool { return f.name == n.Name }); f != nil {
			return r.judgeAlone(ctx, f)
		}
		return &analyze.Node{}
	}

	return lists.Where(nodes, func(n *analyze.Node) bool {
		next := n.Successor(nodes)
		if next == nil || n.Name == r.options.Choose {
			return true
		}

		former := alone(n)
		if !isOutrunBy(former, alone(next)) {
			return true
		}
		paths := analyze.UnusedDirectory{Path: hostDirectory(n), ServerPath: n.ServerDirectory(nodes)}
		next.FormerDirectories = append(next.FormerDirectories, analyze.FormerDirectory{UnusedDirectory: paths, Position: former.Position})
		return false
	})
}

// isOutrunBy compares two directories that were analyzed alone. The counters of different histories prove nothing.
func isOutrunBy(n *analyze.Node, next *analyze.Node) bool {
	old, current := n.Position, next.Position
	if current.History == "" || holdsNoTables(next) {
		return false
	}

	if model, ok := n.Model.(analyze.ReplicationWitness); ok && model.HasNeverReplicated() {
		return true
	}
	return old.History == current.History && old.Bound == analyze.Exact && old.Index < current.Index
}

// hostDirectory returns the path on its host of a node that has a ServerDirectory.
func hostDirectory(n *analyze.Node) string {
	if unused := n.Observed.Unused; unused != nil {
		return unused.Path
	}
	return n.Observed.Facts.Storage.Path
}

// withoutFormerDirectories withdraws the steps that start a server for a directory that it does not use: they would start other data.
func withoutFormerDirectories(c *analyze.Cluster) {
	for _, n := range c.Nodes {
		used := n.ServerDirectory(c.Nodes)
		if used == "" {
			continue
		}
		startsIt := func(p analyze.Plan) bool { return p.FateOf(n.Name) != "" && p.FateOf(n.Name) != analyze.FateUnused }
		c.Plans = lists.Where(c.Plans, func(p analyze.Plan) bool {
			return !startsIt(p) || !slices.ContainsFunc(c.Plans, func(q analyze.Plan) bool { return q.Base == p.Base && !startsIt(q) })
		})
		for i, p := range c.Plans {
			if startsIt(p) {
				c.Plans[i] = askWhichDirectory(&p, n, used)
			}
		}
	}
}

func askWhichDirectory(p *analyze.Plan, n *analyze.Node, used string) analyze.Plan {
	own := hostDirectory(n)
	task := fmt.Sprintf("If the current data is in %[1]s, make it available, and copy it or collect this host with --path %[1]s. "+
		"To use %[2]s instead, stop the server and set that directory in its configuration. Then collect and analyze again.", used, own)
	state := fmt.Sprintf("The data of %s is in %s, but its server is configured to use %s", n.Name, own, used)
	if p.Base == n.Name {
		state += ". Among the analyzed directories, the recovery needs " + own
	}
	ask := analyze.RequestInstead(p, "", "a start would not use the data of "+n.Name).Stating(state)
	ask.Commands = []analyze.Command{{Node: n.Name, Run: analyze.Task(task), Does: "choose the data directory"}}
	ask.Never = []analyze.Command{{Why: "bootstrap any node, or start the server of " + n.Name + ", before the new analysis"}}
	if p.Kind == analyze.Choose {
		ask.Kind = analyze.Choose
	}
	return ask
}
