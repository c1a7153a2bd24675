package analyze

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// An UnusedDirectory is a data directory in the copy of a host whose server is configured for another one. Both are paths on the host.
type UnusedDirectory struct {
	Path       string `json:"path"`
	ServerPath string `json:"server_path"`
}

// IsOnHostOf reports whether u, which was found at dir, is in the copy of the host that has that root.
func (u *UnusedDirectory) IsOnHostOf(dir, root string) bool {
	return u != nil && path.Join(root, u.Path) == dir
}

// A FormerDirectory is one that the server of a node has left behind.
type FormerDirectory struct {
	UnusedDirectory
	Position Position
}

// Successor returns the directory of the same host that the server is configured to use instead of n, or nil.
// Such a pair remains after datadir was moved by a copy.
func (n *Node) Successor(nodes []*Node) *Node {
	if unused := n.Observed.Unused; unused != nil {
		return lists.First(nodes, func(other *Node) bool { return other.Input == n.Input && unused.IsOnHostOf(n.Dir, other.Dir) })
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

// RequestInstead returns a plan that takes the place of another one, changes nothing, and waits for more evidence.
func RequestInstead(p *Plan, title, doubt string) Plan {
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
