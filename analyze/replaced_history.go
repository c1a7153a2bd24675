package analyze

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/nodestate"
	"github.com/lastwrite/lastwrite/internal/feature/startlog"
	"github.com/lastwrite/lastwrite/parse"
)

// replacementNotice is how long after it a replaced history counts as a loss of the present incident.
const replacementNotice = 7 * 24 * time.Hour

// replacement returns the SST that gave a node its present history instead of another, or nil.
func (n *Node) replacement() *startlog.Replacement {
	if log := n.Observed.Log; log != nil && log.Replacement != nil && log.Replacement.NewUUID == n.Position.History {
		return log.Replacement
	}
	return nil
}

// HasLostHistory reports whether an SST has recently replaced the node's data with a shorter history, as after the bootstrap of an empty node.
func (n *Node) HasLostHistory() bool {
	r := n.replacement()
	if r == nil || 0 <= r.OldSeqno && r.OldSeqno <= r.NewSeqno {
		return false
	}
	now := cmp.Or(cmp.Or(n.Observed.Facts, &nodestate.Facts{}).Time, n.Observed.history.Last().End)
	return now.Sub(r.Time) < replacementNotice
}

// reportReplacedHistories reports each history that only the logs still know.
func (c *Cluster) reportReplacedHistories() {
	replaced := lists.Where(c.Nodes, func(n *Node) bool { return n.replacement() != nil })
	for _, old := range lists.Distinct(replaced, func(n *Node) string { return n.replacement().OldUUID }) {
		if slices.ContainsFunc(c.Nodes, func(n *Node) bool { return n.Position.History == old }) {
			continue // the comparison of the nodes has it
		}
		nodes := lists.Where(replaced, func(n *Node) bool { return n.replacement().OldUUID == old })
		r := slices.MaxFunc(lists.Map(nodes, (*Node).replacement), func(a, b *startlog.Replacement) int { return cmp.Compare(a.OldSeqno, b.OldSeqno) })
		sentence := fmt.Sprintf("An SST%s replaced the data of %s (cluster UUID %.8s%s) with that of a different cluster (%.8s, %s).",
			prose.If(r.Time.Year() > 1, " at %s", r.Time.Format(time.DateTime)), prose.Join(lists.Map(nodes, func(n *Node) string { return n.Name })),
			old, prose.If(r.OldSeqno >= 0, ", %s", prose.Seqno(r.OldSeqno)), r.NewUUID, prose.Seqno(r.NewSeqno))
		var found Findings
		found.Add("LWX012", "", Gather(nodes, func(n *Node) []Evidence {
			return Quote(n.Name, parse.Span{File: n.replacement().File, Offset: n.replacement().Offset}, "Local state: "+old)
		}), "%s No analyzed node has the earlier history.", sentence)
		if f := &found.Found[0]; slices.ContainsFunc(nodes, (*Node).HasLostHistory) {
			f.Lead = sentence + " If that was not intended, stop all writes and restore a backup."
			f.Impact = Impact{LossUnknown: "the data of the earlier history was overwritten", IsEarlier: true}
		} else {
			f.Severity = Info
		}
		c.Findings = append(c.Findings, found.Found...)
	}
}
