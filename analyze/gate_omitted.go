package analyze

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// An OmittedBackup was provided, and is not among the analyzed nodes.
type OmittedBackup struct {
	Name     string   `json:"name"`
	System   string   `json:"system" redact:"keep"` // "" if it was not read
	Position Position `json:"position"`             // its History is "" for a raft log
	// IsRecent decides nothing. It is stored as true, so that an older release that reads the bundle keeps the condition too.
	IsRecent bool `json:"is_recent"`
}

// mayBeAheadOf is false only if the positions prove it. File times do not: a failed start or a copy renews them.
func (b OmittedBackup) mayBeAheadOf(n *Node) bool {
	if b.System != "" && b.System != n.System {
		return false
	}
	isSameHistory := b.Position.History == "" || b.Position.History == n.Position.History
	if b.Position.Bound != Exact || n.Position.Bound == None || !isSameHistory {
		return true
	}
	return b.Position.Index > n.Position.Index
}

// weighBackups qualifies the loss of each plan whose base is a backup, or may be older than an omitted backup.
func (c *Cluster) weighBackups(omitted []OmittedBackup) {
	for _, p := range c.plansAndFallbacks() {
		base := lists.First(c.Nodes, func(n *Node) bool { return n.Name == p.Base })
		if base == nil || len(p.Basis) == 0 || base.Observed.IsUp() {
			continue
		}
		if base.BackupSet != nil && p.Replay == nil {
			p.Basis = append(slices.Clip(p.Basis), LatestState.Of(base.Name).Unknown(base.BackupSet.Doubt()).InGeneral())
		} else if at := slices.IndexFunc(omitted, func(b OmittedBackup) bool { return b.mayBeAheadOf(base) }); at >= 0 {
			condition := "the backup " + omitted[at].Name + " has no newer data than " + base.Name
			p.Basis = append(slices.Clip(p.Basis), LatestState.Of(base.Name).Assumed(condition).EndedBy("compare the time that lastwrite verify shows for that backup with the last write of "+base.Name))
		}
	}
}
