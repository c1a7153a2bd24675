package analyze

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Service returns what the server does for its clients.
func (o *Observation) Service() nodestate.Service {
	e := o.Evidence()
	return e.Service()
}

// Serves reports whether the server answered a query as a member with a quorum.
func (o *Observation) Serves() bool { return o.Service() == nodestate.Serves }

// MayServe reports whether the server serves, or runs and was not asked.
func (o *Observation) MayServe() bool { return o.Serves() || o.Service() == nodestate.NotAsked }

// MarkStuck records that the node's files or its position show that a running server takes no part in its cluster,
// and needs a restart. why follows "because". It outranks a reply, which a Raft member relays from its leader.
func (o *Observation) MarkStuck(why string) { o.Stuck = why }

// JoinedWithoutPosition reports whether a Galera server began its present run without a state of its own, so that all its data is a donor's.
func (o *Observation) JoinedWithoutPosition() bool {
	last := o.History.Last()
	return last.WasUp && last.Mentions("Local state: 00000000-0000-0000-0000-000000000000:-1")
}

// Reply returns the answer of the server, which is empty if it gave none.
func (o *Observation) Reply() *nodestate.Reply {
	if o.Facts == nil || o.Facts.Reply == nil {
		return &nodestate.Reply{}
	}
	return o.Facts.Reply
}

// FindWritingSides groups the nodes that have answered that they take writes, for Cluster.WritingSides. areApart has to be
// certain: without it, two nodes count as one side.
func FindWritingSides(nodes []*Node, areApart func(a, b *Node) bool) [][]string {
	var sides [][]*Node
	for _, n := range lists.Where(nodes, (*Node).takesWrites) {
		at := slices.IndexFunc(sides, func(side []*Node) bool { return !areApart(side[0], n) })
		if at < 0 {
			at, sides = len(sides), append(sides, nil)
		}
		sides[at] = append(sides[at], n)
	}

	return lists.Map(sides, func(side []*Node) []string { return lists.Map(side, func(n *Node) string { return n.Name }) })
}

func (n *Node) takesWrites() bool {
	reply := n.Observed.Reply()
	return n.Observed.Serves() && !reply.IsReadOnly && !reply.RejectsQueries
}
