package analyze

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// HaveAgreeingRows reports whether comparisons have found the same rows on all these nodes, since the last start of each.
// Replication keeps them equal from then on. Comparisons by hand have two nodes each, so several can be needed.
func HaveAgreeingRows(nodes []*Node) bool {
	groups := agreeingGroups(nodes)
	if len(groups) == 0 {
		return false
	}

	agreeing := map[*Node]bool{nodes[0]: true}
	for range nodes { // each round adds a node, if any is left to add
		for _, group := range groups {
			if !slices.ContainsFunc(group, func(n *Node) bool { return agreeing[n] }) {
				continue
			}
			for _, n := range group {
				agreeing[n] = true
			}
		}
	}
	return len(agreeing) == len(nodes)
}

// agreeingGroups returns, for each recorded agreement, those of its nodes that have served ever since.
func agreeingGroups(nodes []*Node) (groups [][]*Node) {
	for _, r := range Gather(nodes, (*Node).records) {
		group := lists.Where(nodes, func(n *Node) bool {
			own := n.recordOf(r.Script)
			return slices.Contains(r.Agreement.Nodes, own.Node) && n.Observed.hasStayedUpSince(agreedAt(own, r))
		})
		if len(group) > 1 {
			groups = append(groups, group)
		}
	}
	return groups
}

// agreedAt returns the time of an agreement, by the clock of a node if its own record has the same one.
func agreedAt(own, witness nodestate.Record) time.Time {
	if slices.Equal(own.Agreement.Nodes, witness.Agreement.Nodes) {
		return own.Agreement.Found
	}
	return witness.Agreement.Found
}

// hasStayedUpSince needs the word of the server itself: a start can have replaced its data, and its log may lack that start.
func (o *Observation) hasStayedUpSince(moment time.Time) bool {
	if o.Facts == nil || o.Facts.Reply == nil || o.Facts.Reply.Uptime == 0 {
		return false
	}

	started := o.Facts.ServerStarted()
	if started.IsZero() {
		started = o.Facts.ReadAt().Add(-time.Duration(o.Facts.Reply.Uptime) * time.Second)
	}
	return !o.Facts.ReadAt().IsZero() && !started.Truncate(time.Second).After(moment)
}

// WasKeptByScript reports whether a finished script has continued from this node at a position, and the node has served ever since.
// That script has checked the node's files and its server against the position.
func (n *Node) WasKeptByScript(history string, seqno uint64) bool {
	return slices.ContainsFunc(n.recordsThatKept(history, seqno), func(r nodestate.Record) bool { return n.Observed.hasStayedUpSince(r.Finished) })
}

// WasStartedByScript reports whether a finished script has started this node at a position, and has finished on the host of a peer too.
func (n *Node) WasStartedByScript(history string, seqno uint64, peer *Node) bool {
	return slices.ContainsFunc(n.recordsThatKept(history, seqno), func(r nodestate.Record) bool {
		return r.Started && !peer.recordOf(r.Script).Finished.IsZero()
	})
}

// recordsThatKept returns the finished scripts that have continued from this node at a position.
func (n *Node) recordsThatKept(history string, seqno uint64) []nodestate.Record {
	return lists.Where(n.finishedRecords(), func(r nodestate.Record) bool {
		return history != "" && r.Base == n.Name && r.KeptHistory == history && r.KeptSeqno == seqno
	})
}
