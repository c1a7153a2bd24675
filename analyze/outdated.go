package analyze

import (
	"slices"
	"strconv"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// longestCollection bounds the time between the readings of one collection. Beyond it, a later time is taken for a wrong clock.
const longestCollection = 5 * time.Minute

// ReadBeforeChange returns the nodes that were read before another one logged a change of the cluster's members or quorum.
// It errs towards more nodes, because another reading costs only time.
func ReadBeforeChange(nodes []*Node) []*Node {
	return lists.Where(nodes, func(n *Node) bool {
		return slices.ContainsFunc(nodes, func(peer *Node) bool {
			run := peer.Observed.History.Last()
			follows := func(at time.Time) bool { return n.isReadBefore(peer, at) }
			return peer != n && slices.ContainsFunc([]time.Time{run.QuorumGained(), run.ViewChanged(), run.QuorumLost()}, follows)
		})
	})
}

// isReadBefore reports whether the host was read before a time in the last run of a peer. Both have whole seconds, so equal ones count.
func (n *Node) isReadBefore(peer *Node, logged time.Time) bool {
	read := n.Observed.Facts.ReadAt().Truncate(time.Second)
	if read.IsZero() || logged.IsZero() || peer.Observed.Facts == nil {
		return false
	}

	at := peer.Observed.RunTime(logged).Earliest()
	return !at.Before(read) && at.Sub(read) < longestCollection
}

// markOutdated finds the servers that were seen without a quorum, which they may have gained since.
// What they lacked then is no fault, and no cause may be sought for it.
func markOutdated(nodes []*Node) {
	serving := lists.Where(nodes, func(n *Node) bool { return n.Observed.Serves() })
	for _, n := range nodes {
		n.Observed.IsOutdated = len(serving) > 0 && n.lacksQuorum() && (n.precedesQuorumOf(serving) || n.mayBeInViewOf(serving, nodes))
	}
}

func (n *Node) lacksQuorum() bool {
	state := n.Observed.NodeState()
	return n.Observed.Running && (state == nodestate.Waiting || state == nodestate.NoQuorum || n.Observed.IsStalled())
}

// precedesQuorumOf reports whether none of the serving members served yet when the node was read.
func (n *Node) precedesQuorumOf(serving []*Node) bool {
	return !slices.ContainsFunc(serving, func(peer *Node) bool { return !n.isReadBefore(peer, peer.Observed.History.Last().QuorumGained()) })
}

// mayBeInViewOf reports whether a Galera server has since entered a view that has more members than were seen in it.
// A later view alone would not do: another node can come and go while this one stays cut off.
func (n *Node) mayBeInViewOf(serving, nodes []*Node) bool {
	seen := len(lists.Where(nodes, func(o *Node) bool {
		state := o.Observed.NodeState()
		return state.HasQuorum() || state == nodestate.Receiving || o.Role == "arbitrator"
	}))
	return slices.ContainsFunc(serving, func(peer *Node) bool {
		size, _ := strconv.Atoi(peer.Observed.Reply().Values["wsrep_cluster_size"]) // other servers have none
		return size > seen && n.isReadBefore(peer, peer.Observed.History.Last().ViewChanged())
	})
}
