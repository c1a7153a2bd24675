package pipeline

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// mayBeAheadOf is false only if the positions prove it. File times do not: a failed start or a copy renews them.
func mayBeAheadOf(b analyze.OmittedBackup, n *analyze.Node) bool {
	if b.System != "" && b.System != n.System {
		return false
	}
	isSameHistory := b.Position.History == "" || b.Position.History == n.Position.History
	if b.Position.Bound != analyze.Exact || n.Position.Bound == analyze.None || !isSameHistory {
		return true
	}
	return b.Position.Index > n.Position.Index
}

// remedy gives the operator the times that are known. They prove nothing, because clocks and zones may differ.
func remedy(b analyze.OmittedBackup, base *analyze.Node) string {
	backupTime := "the time that lastwrite verify shows for that backup"
	if !b.Time.IsZero() {
		backupTime = "the time of that backup (" + b.Time.UTC().Format(time.DateTime) + prose.Either(b.IsLocalTime, " "+wallclock.Local, " UTC") +
			prose.If(!b.IsTimeStated, ", by its name or file") + ")"
	}
	text := "compare " + backupTime + " with the last write of " + base.Name

	// After a failed start, Since is the time of that start.
	if s := base.Status; s != nil && s.State == nodestate.Stopped && s.FailedStarts == 0 && s.Since != "" {
		text += " (it stopped at " + s.Since + ", by its log)"
	}
	return text
}

// weighBackups qualifies the loss of each plan whose base is a backup, or may be older than an omitted backup.
func weighBackups(c *analyze.Cluster, omitted []analyze.OmittedBackup) {
	for _, p := range plansAndFallbacks(c) {
		base := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base })
		if base == nil || len(p.Basis) == 0 || base.Observed.IsUp() {
			continue
		}
		if base.BackupSet != nil && p.Replay == nil {
			p.Basis = append(slices.Clip(p.Basis), analyze.LatestState.Of(base.Name).Unknown(base.BackupSet.Doubt()).InGeneral())
		} else if at := slices.IndexFunc(omitted, func(b analyze.OmittedBackup) bool { return mayBeAheadOf(b, base) }); at >= 0 {
			condition := "the backup " + omitted[at].Name + " has no newer data than " + base.Name
			p.Basis = append(slices.Clip(p.Basis), analyze.LatestState.Of(base.Name).Assumed(condition).EndedBy(remedy(omitted[at], base)))
		}
	}
}
