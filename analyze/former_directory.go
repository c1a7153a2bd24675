package analyze

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/nodestate"
)

// Successor returns the directory of the same host that the server is configured to use instead of n, or nil.
// Such a pair remains after datadir was moved by a copy.
func (n *Node) Successor(nodes []*Node) *Node {
	own := n.Observed.Facts
	if n.Observed.Running || !isOfUnit(own) || n.isConfiguredDirectory() {
		return nil
	}
	return lists.First(nodes, func(other *Node) bool {
		facts := other.Observed.Facts
		return isOfUnit(facts) && slices.Equal(facts.Addresses, own.Addresses) && facts.Storage.Path != own.Storage.Path && other.isConfiguredDirectory()
	})
}

func isOfUnit(f *nodestate.Facts) bool {
	return f != nil && f.Manager != nil && f.Storage != nil && len(f.Addresses) > 0
}

func (n *Node) isConfiguredDirectory() bool {
	settings := n.Observed.Settings
	return settings != nil && path.Clean(settings.Options["datadir"]) == n.Observed.Facts.Storage.Path
}
