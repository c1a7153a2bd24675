package plan

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A cluster answers which problems of a draft concern which nodes, and which end with its steps.
type cluster struct {
	*Draft
	byName map[string]*Node
}

func (c cluster) baseFirst() check.Problems {
	ofBase := lists.Where(c.Problems, func(p check.Problem) bool { return p.Node == c.Base && p.Loss != nil })
	return append(ofBase, lists.Where(c.Problems, func(p check.Problem) bool { return p.Node != c.Base || p.Loss == nil })...)
}

// affectedBy returns the nodes that the effects of a problem apply to. The cluster itself counts
// as a kept node without a name, and so does a node that the strategy has omitted.
func (c cluster) affectedBy(p check.Problem) []*Node {
	names := p.Nodes
	if len(names) == 0 {
		names = []string{p.Node}
	}
	return lists.Map(names, func(name string) *Node { return cmp.Or(c.byName[name], &Node{Fate: analyze.FateKept}) })
}

// restores reports whether a problem ends on a node, and costs nothing that the draft does not count.
func (c cluster) restores(n *Node, p check.Problem) bool {
	if p.Has(check.Diverges) {
		return c.keepsOneSide(p)
	}
	return p.Has(c.Restores | n.Restores)
}

func (c cluster) keepsOneSide(p check.Problem) bool {
	if len(p.Nodes) > 0 {
		return len(lists.Where(c.affectedBy(p), func(n *Node) bool { return n.Fate == analyze.FateKept })) <= 1
	}
	return !slices.ContainsFunc(c.Nodes, func(n Node) bool { return n.Fate == analyze.FateKept && n.Comparison.Relation == Forked })
}

// repairsFiles reports whether the files that the strategy writes no longer have the problem.
func (n *Node) repairsFiles(p check.Problem) bool {
	if n.Remaining != nil {
		return !slices.ContainsFunc(*n.Remaining, func(again check.Problem) bool { return refOf(again) == refOf(p) })
	}
	return len(p.Evidence) > 0 && slices.Contains(n.Rewrites, p.Evidence[0].File)
}
