package command

import "github.com/lastwrite/lastwrite/analyze"

// describeProduct says what a node is, as a clause. A standalone server is no node of the family that reads it.
func describeProduct(n *analyze.Node) string {
	if n.Standalone {
		return n.Name + " is a standalone " + n.ProductName() + " server"
	}
	return n.Name + " is a " + n.System + " node"
}
