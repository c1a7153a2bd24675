package verify

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A RollForward says how far the files of other nodes take a Galera backup forward.
type RollForward struct {
	Last         uint64 `json:"last_index"` // the position of the backup if nothing can be replayed
	Transactions uint64 `json:"transactions"`
	Complete     bool   `json:"complete"` // no provided node of its history has committed more
	Text         string `json:"text"`
	Extract      string `json:"extract"` // the command line that writes the transactions, "" if there are none
}

// RollForward adds how far each restorable backup can be rolled forward. A directory counts as a
// backup if a backup tool wrote it, or if it is the first of several arguments.
func (r *Result) RollForward(clusters []analyze.Cluster, args []string, read analyze.ReplayReader) {
	for _, c := range clusters {
		inFirst := lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Input == 0 })
		for _, n := range c.Nodes {
			s, ok := galera.SourcesOf(n)
			i := slices.IndexFunc(r.Nodes, func(v Node) bool { return v.Name == n.Name })
			isFirst := len(args) > 1 && len(inFirst) == 1 && n == inFirst[0]
			isBackup := ok && s.HasPosition && (s.IsBackup || isFirst)
			if isBackup && i >= 0 && r.Nodes[i].Restorable {
				r.Nodes[i].RollForward = rollForward(n, s, c.Nodes, args, read)
			}
		}
	}
}

// rollForward returns nil if no node is ahead of the backup.
func rollForward(backup *analyze.Node, position *galera.Sources, all []*analyze.Node, args []string, read analyze.ReplayReader) *RollForward {
	var best analyze.Replayable
	var source string
	var end uint64
	for _, n := range all {
		s, ok := galera.SourcesOf(n)
		if !ok || s.History != position.History || s.Upper <= position.Upper || s.IsVotedOut {
			continue
		}
		end = max(end, uint64(s.Upper))
		found, ok := read(n, backup, all, 0, 0)
		switch {
		case !ok:
			found = analyze.Replayable{Obstacle: "the transactions of " + n.Name + " cannot be read; a bundle has none"}
		case found.Forked:
			found = analyze.Replayable{Obstacle: n.Name + " is on another side of a split brain"}
		}
		if source == "" || found.Last > best.Last {
			best, source = found, n.Name
		}
	}
	if source == "" {
		return nil
	}
	out := &RollForward{Last: max(best.Last, uint64(position.Lower)), Transactions: best.Transactions, Complete: best.Last >= end}
	switch {
	case out.Complete && best.Transactions == 0:
		out.Text = "the other nodes have no further transaction"
	case best.Transactions == 0:
		out.Text = "cannot be rolled forward"
	default:
		out.Text = fmt.Sprintf("can be rolled forward to %s with %s from %s", prose.Seqno(out.Last), prose.Count(best.Transactions, "transaction"), source)
		out.Extract = answer.ExtractReplay(args, source, backup.Name, best.First, best.Last)
	}
	if !out.Complete {
		out.Text += fmt.Sprintf(". The cluster reached at least %s%s", prose.Seqno(end), prose.If(best.Obstacle != "", " (%s)", best.Obstacle))
	}
	return out
}
