package analyze

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
)

// An UnusedDirectory is a data directory in the copy of a host whose server is configured for another one. Both are paths on the host.
type UnusedDirectory struct {
	Path       string `json:"path"`
	ServerPath string `json:"server_path"`
}

// isOnHostOf reports whether u, which was found at dir, is in the copy of the host that has that root.
func (u *UnusedDirectory) isOnHostOf(dir, root string) bool {
	return u != nil && path.Join(root, u.Path) == dir
}

// A FormerDirectory is one that the server of a node has left behind.
type FormerDirectory struct {
	UnusedDirectory
	Position Position
}

// nameDirectories names all candidates. In the copy of a host, the server's directory gets the name of the host.
func (r *run) nameDirectories(inUse []string) {
	successors := map[*found]*found{}
	for _, f := range lists.Where(r.all, func(f *found) bool { return f.candidate.Unused != nil }) {
		successors[f] = lists.First(r.all, func(other *found) bool {
			return other.source == f.source && other.system.Name() == f.system.Name() && f.candidate.Unused.isOnHostOf(f.candidate.Dir, other.candidate.Dir)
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
func (r *run) withoutOutdatedDirectories(ctx context.Context, nodes []*Node) []*Node {
	alone := func(n *Node) *Node {
		if f := lists.First(r.all, func(f *found) bool { return f.name == n.Name }); f != nil {
			return r.judgeAlone(ctx, f)
		}
		return &Node{}
	}

	return lists.Where(nodes, func(n *Node) bool {
		next := n.Successor(nodes)
		if next == nil || n.Name == r.options.Choose {
			return true
		}

		former := alone(n)
		if !former.isOutrunBy(alone(next)) {
			return true
		}
		paths := UnusedDirectory{Path: n.hostDirectory(), ServerPath: n.ServerDirectory(nodes)}
		next.FormerDirectories = append(next.FormerDirectories, FormerDirectory{paths, former.Position})
		return false
	})
}

// isOutrunBy compares two directories that were analyzed alone. The counters of different histories prove nothing.
func (n *Node) isOutrunBy(next *Node) bool {
	old, current := n.Position, next.Position
	if current.History == "" || next.holdsNoTables() {
		return false
	}

	if model, ok := n.Model.(ReplicationWitness); ok && model.HasNeverReplicated() {
		return true
	}
	return old.History == current.History && old.Bound == Exact && old.Index < current.Index
}

// hostDirectory returns the path on its host of a node that has a ServerDirectory.
func (n *Node) hostDirectory() string {
	if unused := n.Observed.Unused; unused != nil {
		return unused.Path
	}
	return n.Observed.Facts.Storage.Path
}

// Successor returns the directory of the same host that the server is configured to use instead of n, or nil.
// Such a pair remains after datadir was moved by a copy.
func (n *Node) Successor(nodes []*Node) *Node {
	if unused := n.Observed.Unused; unused != nil {
		return lists.First(nodes, func(other *Node) bool { return other.Input == n.Input && unused.isOnHostOf(n.Dir, other.Dir) })
	}

	own := n.Observed.Facts
	if n.Observed.Running || !isOfUnit(own) || n.isConfiguredDirectory() {
		return nil
	}
	return lists.First(nodes, func(other *Node) bool {
		facts := other.Observed.Facts
		isOnSameHost := isOfUnit(facts) && slices.Equal(facts.Addresses, own.Addresses) && facts.Storage.Path != own.Storage.Path
		return isOnSameHost && (facts.Storage.Path == own.Storage.ServerPath || other.isConfiguredDirectory())
	})
}

// ServerDirectory returns the path that the host's server uses instead of n, whether or not it is among the nodes; "" if there is none.
func (n *Node) ServerDirectory(nodes []*Node) string {
	if unused := n.Observed.Unused; unused != nil {
		return unused.ServerPath
	}
	if next := n.Successor(nodes); next != nil {
		return next.Observed.Facts.Storage.Path
	}
	if facts := n.Observed.Facts; facts != nil && facts.Storage != nil {
		return facts.Storage.ServerPath
	}
	return ""
}

// withoutFormerDirectories withdraws the steps that start a server for a directory that it does not use: they would start other data.
func (c *Cluster) withoutFormerDirectories() {
	for _, n := range c.Nodes {
		used := n.ServerDirectory(c.Nodes)
		if used == "" {
			continue
		}
		startsIt := func(p Plan) bool { return p.FateOf(n.Name) != "" && p.FateOf(n.Name) != FateUnused }
		c.Plans = lists.Where(c.Plans, func(p Plan) bool {
			return !startsIt(p) || !slices.ContainsFunc(c.Plans, func(q Plan) bool { return q.Base == p.Base && !startsIt(q) })
		})
		for i, p := range c.Plans {
			if startsIt(p) {
				c.Plans[i] = askWhichDirectory(&p, n, used)
			}
		}
	}
}

func askWhichDirectory(p *Plan, n *Node, used string) Plan {
	own := n.hostDirectory()
	task := fmt.Sprintf("If the current data is in %[1]s, make it available, and copy it or collect this host with --path %[1]s. "+
		"To use %[2]s instead, stop the server and set that directory in its configuration. Then collect and analyze again.", used, own)
	title := fmt.Sprintf("The data of %s is in %s, but its server is configured to use %s", n.Name, own, used)
	if p.Base == n.Name {
		title += ". Among the analyzed directories, the recovery needs " + own
	}
	ask := request(p, title, "a start would not use the data of "+n.Name).Stating(title)
	ask.Commands = []Command{{Node: n.Name, Run: Task(task), Does: "choose the data directory"}}
	ask.Never = []Command{{Why: "bootstrap any node, or start the server of " + n.Name + ", before the new analysis"}}
	if p.Kind == Choose {
		ask.Kind = Choose
	}
	return ask
}

// request returns a plan that takes the place of another one, changes nothing, and waits for more evidence.
func request(p *Plan, title, doubt string) Plan {
	ask := Request(p.ID, title, doubt, []Loss{}...)
	ask.Base = p.Base
	ask.Sought = true
	ask.Secondary = p.Secondary
	ask.Warnings = []string{}
	ask.Commands = []Command{}
	ask.Never = p.Never
	return ask
}

func isOfUnit(f *nodestate.Facts) bool {
	return f != nil && f.Manager != nil && f.Storage != nil && len(f.Addresses) > 0
}

func (n *Node) isConfiguredDirectory() bool {
	settings := n.Observed.Settings
	return settings != nil && path.Clean(settings.Options["datadir"]) == n.Observed.Facts.Storage.Path
}
