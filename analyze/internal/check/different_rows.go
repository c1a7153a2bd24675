package check

import "github.com/lastwrite/lastwrite/analyze"

// DifferentRows returns the problem of a stopped node whose rows recover.sh has found to differ from those of the serving members.
// nodes are those of its cluster.
func DifferentRows(n *analyze.Node, nodes []*analyze.Node) Problems {
	f, isWrongSide := n.WrongSideFinding(nodes)
	if !isWrongSide {
		return nil
	}

	// The full copy discards what only this node has.
	return Problems{Problem{Finding: f}.With(Demoted | NeedsResync | MayBeAhead).Because("it differs from the serving members")}
}
