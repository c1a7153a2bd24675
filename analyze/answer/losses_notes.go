package answer

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// lossNotes returns the sentences that follow a plan's loss statement.
func lossNotes(c *analyze.Cluster, p *analyze.Plan) (notes []string) {
	if slices.ContainsFunc(p.Loses, func(l analyze.Loss) bool { return l.Cause == nodestate.LostSettings }) {
		notes = append(notes, "Set those settings again after the start.")
	}

	for _, note := range []string{lastWrite(c, p), settledLoss(c)} {
		if note != "" {
			notes = append(notes, note)
		}
	}
	return notes
}

// lastWrite dates the data that a plan starts from. Old copies of all nodes agree with each other, and only that date gives them away.
func lastWrite(c *analyze.Cluster, p *analyze.Plan) string {
	// A restore names its point, and a server that runs goes on writing.
	base := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base })
	if base == nil || p.Restore != nil || base.BackupSet != nil || slices.ContainsFunc(c.Nodes, isUp) {
		return ""
	}

	// A replay adds later writes to the base.
	if witness, ok := base.Model.(analyze.WriteWitness); ok && p.Replay == nil {
		if at := witness.LastWrite(); !at.IsZero() {
			return fmt.Sprintf("The last write is from %s.", wallclock.Instant(at))
		}
	}

	// The time of a file proves nothing, because a copy renews it.
	if run := base.Observed.History.Served(); run != nil && run.End.Year() > 1 {
		return fmt.Sprintf("The last run is logged until %s.", base.Observed.LineTime(run.File, run.End))
	}
	return ""
}

// settledLoss returns one line on the latest of the earlier losses that need no more action.
func settledLoss(c *analyze.Cluster) string {
	var latest *analyze.SettledLoss
	for _, f := range c.Findings {
		if f.Settled != nil && (latest == nil || f.Settled.At.Latest().After(latest.At.Latest())) {
			latest = f.Settled
		}
	}
	if latest == nil {
		return ""
	}

	// The statement itself has what the present recovery has accepted.
	if slices.ContainsFunc(analyze.CurrentRecoveries(c.Nodes), latest.IsAnnouncedBy) {
		return ""
	}
	return "Earlier" + prose.If(!latest.At.IsZero(), ", at %s", latest.At) + ", " + latest.Summary + "."
}
