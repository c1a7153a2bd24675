// Package phrase says in words what is in a report, for all renderers
// that are read by people. It returns text as it is in the report: whoever
// prints it has to escape it.
package phrase

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Cluster returns the title of a cluster: what it is, and how many of its nodes were analyzed. The ID is
// only told where there is more than one.
func Cluster(c *analyze.Cluster, several bool) string {
	var title string
	switch {
	case c.FromText:
		title = prose.Either(c.ShownProduct != "", c.ShownProduct+", from text only", "From text only")
	case restoreTitle(c) != "":
		title = restoreTitle(c)
	case len(c.Sources) > 0:
		title = c.ProductName() + " server" + prose.If(len(c.Sources) > 1, ", %s analyzed", prose.Count(len(c.Sources), "source"))
	case c.IsSingleServer() && c.Nodes[0].Role == "replica":
		title = c.Nodes[0].ProductName() + " replica"
	case c.IsSingleServer():
		title = "Standalone " + c.Nodes[0].ProductName() + " server"
	case c.ShowsNoCluster:
		title = c.ProductName() + " server" + prose.If(len(c.Nodes) > 1, "s, %d analyzed", len(c.Nodes))
	default:
		nodes := lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Role != objectStore })
		title = c.ProductName() + " cluster" + prose.If(c.Name != "", ` "%s"`, c.Name)
		title += ", " + prose.Count(len(nodes), "node") + " analyzed" // the cluster may have more
	}
	if several {
		title += " (--cluster " + c.ID + ")"
	}
	return title
}

// Names returns names as a list, or all of a cluster's nodes as a number.
func Names(c *analyze.Cluster, names []string) string {
	if len(names) > 3 && len(names) == len(c.Nodes) {
		return fmt.Sprintf("all %d nodes", len(names))
	}
	return strings.Join(names, ", ")
}

// Start returns what the forecasts of a cluster are about: a start, or the
// bootstrap of a cluster. The server is told if there is one.
func Start(c *analyze.Cluster, server string) string {
	start := "a start"
	if c.Units.Bootstrap && !c.ShowsNoCluster {
		start = "a bootstrap"
	}
	if server != "" {
		start += " of " + server
	}
	return start
}

// Server returns the server that all forecasts of a cluster are for, "" if
// they differ.
func Server(c *analyze.Cluster) string {
	server := ""
	for i, n := range c.Nodes {
		if i > 0 && n.Start.Server != server {
			return ""
		}
		server = n.Start.Server
	}
	return server
}

// HasPosition reports whether anything is known about how far n goes.
func HasPosition(n *analyze.Node) bool {
	return n.Position.Bound != "" && n.Position.Bound != analyze.None
}

// Position returns how far n goes in the notation that scripts and the servers'
// own logs use: term^index of a raft log, else uuid:seqno. Without a position it
// returns "-".
func Position(c *analyze.Cluster, n *analyze.Node) string {
	switch {
	case !HasPosition(n):
		return "-"
	case !c.Units.Seqnos:
		return fmt.Sprintf("%d^%d", n.Position.Term, n.Position.Index)
	case n.Position.History != "":
		return fmt.Sprintf("%s:%d", n.Position.History, n.Position.Index)
	}
	return strconv.FormatUint(n.Position.Index, 10)
}

// Role returns the role of n, "" for those that all nodes have.
func Role(n *analyze.Node) string {
	if n.Role == "data" {
		return ""
	}
	return n.Role
}

// Because says what points to the server that the forecasts are for, "" if
// they are for several or nothing is known.
func Because(c *analyze.Cluster) string {
	if Server(c) == "" {
		return ""
	}
	for _, n := range c.Nodes {
		if n.Start.Why != "" {
			return "Assumes " + Server(c) + ": " + n.Start.Why + "."
		}
	}
	return ""
}
