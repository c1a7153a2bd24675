package analyze

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// A FormerHistory is what the evidence shows about the history that an SST has taken from a node.
// It has no seqnos: those of two histories do not tell which has more data.
type FormerHistory struct {
	ContinuedBy  string // the node that began the present history with all its writes, "" if that is not shown
	HadNoWrites  bool
	HasOldTables bool // the present history did not begin on an empty directory
	IsYounger    bool // it began after the present one, so the node has joined an established cluster
}

// Replacement returns the SST that gave a node a history instead of another, or nil.
func (n *Node) Replacement(history string) *startlog.Replacement {
	if log := n.Observed.Log; log != nil && log.Replacement != nil && log.Replacement.NewUUID == history {
		return log.Replacement
	}
	return nil
}

func (n *Node) replacement() *startlog.Replacement { return n.Replacement(n.Position.History) }

func (n *Node) formerHistory() FormerHistory {
	if witness, ok := n.Model.(HistoryWitness); ok {
		return witness.FormerHistory()
	}
	return FormerHistory{}
}

// mayHaveLostWrites reports whether an SST has replaced writes of the node that its present history is not shown to have, and that is still open.
func (n *Node) mayHaveLostWrites() bool {
	r := n.replacement()
	if r == nil || r.OldSeqno == 0 {
		return false
	}

	former := n.formerHistory()
	return former.ContinuedBy == "" && !former.HadNoWrites && n.replacementEvent().Settlement() == ""
}

func (n *Node) replacementEvent() PastEvent {
	r := n.replacement()
	event := PastEvent{Kind: PossibleLoss, Node: n, Logged: n.Observed.LineTime(r.File, r.Time), Cause: nodestate.ReplacedHistory}
	if former := n.formerHistory(); r.OldSeqno != 0 && former.ContinuedBy == "" && !former.HadNoWrites && !former.IsYounger {
		event.Summary = "an SST replaced the data of " + n.Name + " with that of a new cluster UUID"
	}
	return event
}

// HasLostHistory reports whether a new history has recently replaced the node's data, and may lack it, as after the bootstrap of an empty node.
func (n *Node) HasLostHistory() bool { return n.mayHaveLostWrites() && !n.formerHistory().IsYounger }

// ReportReplacedHistories reports each history that only the logs still know.
func (c *Cluster) ReportReplacedHistories() {
	replaced := lists.Where(c.Nodes, func(n *Node) bool { return n.replacement() != nil })
	for _, old := range lists.Distinct(replaced, func(n *Node) string { return n.replacement().OldUUID }) {
		nodes := lists.Where(replaced, func(n *Node) bool { return n.replacement().OldUUID == old })
		r := slices.MaxFunc(lists.Map(nodes, (*Node).replacement), func(a, b *startlog.Replacement) int { return cmp.Compare(a.OldSeqno, b.OldSeqno) })

		// The comparison of the nodes has that history, unless the overwritten ones were further in it.
		hasIt := func(n *Node) bool { return n.Position.History == old && int64(n.Position.Index) >= r.OldSeqno }
		if !slices.ContainsFunc(c.Nodes, hasIt) {
			c.Findings = append(c.Findings, replacedHistory(nodes, r))
		}
	}
}

// replacedHistory describes the SSTs that took one history from some nodes. r is that of the most advanced.
func replacedHistory(nodes []*Node, r *startlog.Replacement) Finding {
	names := func(nodes []*Node) string {
		return prose.Join(lists.Map(nodes, func(n *Node) string { return n.Name }))
	}
	furthest := lists.First(nodes, func(n *Node) bool { return n.replacement() == r })
	sentence := fmt.Sprintf("An SST%s replaced the data of %s (cluster UUID %.8s%s) with that of a different cluster UUID (%.8s).",
		prose.If(r.Time.Year() > 1, " at %s", furthest.replacementEvent().Logged), names(nodes),
		r.OldUUID, prose.If(r.OldSeqno >= 0, ", %s", prose.Seqno(r.OldSeqno)), r.NewUUID)
	evidence := Gather(nodes, func(n *Node) []Evidence {
		return Quote(n.Name, parse.Span{File: n.replacement().File, Offset: n.replacement().Offset}, "Local state: "+r.OldUUID)
	})

	outcome := "No analyzed node has all of the earlier history."
	if !slices.ContainsFunc(nodes, func(n *Node) bool { return n.formerHistory().ContinuedBy == "" }) {
		outcome = nodes[0].formerHistory().ContinuedBy + " had all those writes when it began the new history."
	}
	var found Findings
	found.Add("LWX012", "", evidence, "%s %s", sentence, outcome)
	f := found.Found[0]

	victims := lists.Where(nodes, (*Node).mayHaveLostWrites)
	if len(victims) == 0 {
		f.Severity = Info
		f.Settle(nodes[0].replacementEvent())
		return f
	}

	f.Report(lists.Map(victims, (*Node).replacementEvent)...)

	// A restore discards all writes since the backup, so only missing data can justify it.
	f.Impact = Impact{LossUnknown: "an SST may have erased writes of " + names(victims), IsEarlier: true}
	switch former := victims[0].formerHistory(); {
	case former.IsYounger:
		f.Severity = Warning
	case former.HasOldTables:
		f.Lead = sentence + " The cluster has kept its tables: check that they have the last writes before that time."
	default:
		f.Lead = sentence + " Check the tables. If their data is gone, stop all writes and restore a backup."
	}
	return f
}
