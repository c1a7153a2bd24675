package answer

import (
	"fmt"
	"slices"
	"time"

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

	if note := lastWrite(c, p); note != "" {
		notes = append(notes, note)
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

// settledLosses returns a dated line for each proven loss of the present incident's finished scripts, or else for the latest of the
// earlier losses that need no more action. A doubt that a finished script has announced gets none.
func settledLosses(c *analyze.Cluster, statement analyze.Losses) []string {
	current := analyze.CurrentRecoveries(c.Nodes)
	if own := lossesOfRuns(c, current, statement); len(own) > 0 {
		return lists.Map(own, datedLine)
	}

	isRecent := func(l analyze.SettledLoss) bool {
		return slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool {
			return n.Observed.Facts != nil && !analyze.PastEvent{Node: n, Logged: l.At}.IsLongAgo()
		})
	}
	all := lists.Where(lossesOfRuns(c, analyze.RecoveriesSince(c.Nodes, time.Time{}), statement), isRecent)
	for _, f := range c.Findings {
		// The statement itself has what an unfinished recovery has accepted.
		if f.Settled != nil && !slices.ContainsFunc(UnfinishedRuns(c), f.Settled.IsAnnouncedBy) {
			all = append(all, *f.Settled)
		}
	}
	if len(all) == 0 {
		return nil
	}
	return []string{datedLine(slices.MaxFunc(all, func(a, b analyze.SettledLoss) int { return a.At.Latest().Compare(b.At.Latest()) }))}
}

// lossesOfRuns returns what ended scripts are known to have given up, apart from what a statement has.
func lossesOfRuns(c *analyze.Cluster, runs []nodestate.Record, statement analyze.Losses) (losses []analyze.SettledLoss) {
	for _, run := range distinctLosses(runs[:endedCount(runs)], statement.Upgraded()) {
		if amount := provenAmount(c, analyze.RecordedLosses(run)); amount != "" {
			losses = append(losses, analyze.SettledLoss{At: wallclock.Instant(run.Begun), Summary: "a recovery " + gaveUp(amount)})
		}
	}
	return losses
}

// provenAmount returns the part of a recorded statement that is no mere doubt, "" if there is none.
func provenAmount(c *analyze.Cluster, l analyze.Losses) string {
	switch {
	case l.Kind == analyze.LosesData:
		return l.Amount
	case l.Entries > 0:
		return "at least " + prose.Count(l.Entries, c.Units.Entry)
	}
	return prose.If(slices.ContainsFunc(l.Keys, analyze.LossKey.IsProven), "an unknown amount of data")
}

func datedLine(l analyze.SettledLoss) string {
	return "Earlier" + prose.If(!l.At.IsZero(), ", at %s", l.At) + ", " + l.Summary + "."
}
