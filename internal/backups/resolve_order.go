package backups

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/internal/logs"
)

func (b *Backup) offset() logs.Offset {
	return logs.Offset{Log: b.Position.File, Bytes: b.Position.Offset}
}

// comparePositions orders the ends of two candidates. ok is false if they may be in the logs of different servers.
func comparePositions(a, b *candidate) (order int, ok bool) {
	order, ok = a.End().Compare(b.End())
	if a.sequence != nil && a.sequence == b.sequence && a.runIndex != b.runIndex {
		return a.runIndex - b.runIndex, true
	}
	if a.sequence != nil && b.sequence != nil {
		return order, ok && a.sharesRunWith(b)
	}
	return order, ok && !a.Backup.contradicts(b.Backup) && !b.Backup.contradicts(a.Backup)
}

// compareCandidates orders by position, and then by recorded time. Of equal states, the one with the shorter replay is the greater.
func compareCandidates(a, b *candidate) int {
	if a.Reached != b.Reached {
		return rank.Int(a.Reached) - rank.Int(b.Reached)
	}
	if order, ok := comparePositions(a, b); ok {
		starts, _ := a.Backup.offset().Compare(b.Backup.offset())
		return cmp.Or(order, starts, Compare(a.Backup, b.Backup))
	}
	return cmp.Or(a.CompareTime(b.Point), Compare(a.Backup, b.Backup))
}

// isAsFarAs reports whether a candidate is known to lack no transaction of another.
func (c *candidate) isAsFarAs(other *candidate) bool {
	order, ok := comparePositions(c, other)

	// The position of a dump with --flush-logs is after the last transaction, in the next log.
	hasAllLogs := c.sharesRunWith(other) && c.Replay.Transactions > 0 && c.Gap == nil
	isAhead := ok && order >= 0
	return c.Reached || !other.Reached && (isAhead || hasAllLogs)
}

func (f *Folder) hasOnlyFileTime(b *Backup) bool {
	return b.Kind == Dump && !b.HasTime && len(b.head.Times) == 0 && !f.hasDatedName(b.Entry)
}

// refuseUnknownOrder refuses an order that a copy of the folder, or another time zone, may have changed.
func (r *resolver) refuseUnknownOrder(chosen *candidate, furthestFirst []*candidate) *Refusal {
	for _, other := range furthestFirst[slices.Index(furthestFirst, chosen)+1:] {
		isPartial := other.Backup.Series.IsExtra() && len(r.neededOf(other.Backup.lackedTables(chosen.Backup))) > 0
		if _, ok := comparePositions(chosen, other); ok || chosen.Reached || isPartial {
			continue
		}

		a, b := chosen.Backup, other.Backup
		both := []*candidate{chosen, other}
		mayBeCopied := !r.hasOnlyFileTime(b) || areConcurrent(a.Time, b.Time)
		if r.hasOnlyFileTime(a) && chosen.Replay.Transactions == 0 && mayBeCopied {
			return refuse(both, "%s states no time, and a copy renews that of its file, so %s may be newer", a.Name, b.Name)
		}
		if dump := dumpInUnknownZone(chosen, other); dump != nil {
			return refuse(both, "%s states no time zone, and no position orders it, so either of two backups may be the newer one", dump.Name)
		}
	}
	return nil
}

// dumpInUnknownZone returns the dump whose time zone decides the order of two candidates, nil if there is none.
func dumpInUnknownZone(a, b *candidate) *Backup {
	// Two dumps are taken to be of one clock.
	if _, isKnown := a.Time().Compare(b.Time()); isKnown || a.hasTimeOfDump() == b.hasTimeOfDump() {
		return nil
	}

	for _, c := range []*candidate{a, b} {
		if c.hasTimeOfDump() && !c.Backup.Time.Zone.IsKnown() {
			return c.Backup
		}
	}
	return nil
}

// hasTimeOfDump reports whether only the line of a dump dates a candidate.
func (c *candidate) hasTimeOfDump() bool {
	return c.Backup.Kind == Dump && c.Backup.HasTime && c.Replay.Transactions == 0
}
