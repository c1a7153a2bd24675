package state

import (
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// beforeStop is the suffix of the copy that keeps db.bin through a shutdown. The next analysis reads it as a source.
const beforeStop = ".before-stop"

// RunsWithoutStoredWrites reports whether a running single server lacks writes that a plan can restore from its files.
// It then gets the findings and the plans of a copy of its directory.
func (g *Group) RunsWithoutStoredWrites() bool {
	m := g.Members[0]
	runsOnThisLog := m.Node.Observed.IsUp() && m.IsInPlace() && m.Load.Starts()
	if !g.IsSoleVoter() || !runsOnThisLog || m.Best == nil {
		return false
	}

	_, beforeStart, _ := g.RolledBackMember(m)
	continuesLog := func(l ondisk.Leftover) bool { return l.Used > 0 }
	regainsEntries := m.Best.End > m.Load.LastIndex && slices.ContainsFunc(m.QuarantinedByOnlyVoter(), continuesLog)
	return beforeStart != nil || regainsEntries || g.HasDumpAtRisk()
}

// HasDumpAtRisk reports whether a single server has continued without writes that are in its db.bin. Its next shutdown overwrites that.
func (g *Group) HasDumpAtRisk() bool {
	m := g.Members[0]
	d := g.DumpOf(m, m.Log)
	if len(m.Log.Holes) > 0 && len(m.DroppedSegments()) == 0 { // a running server may have renamed a segment while it was read
		return false
	}
	return d.Since > 0 || d.Index > 0 || m.IsDumpAheadOfLog() || m.IsOnlyDumpIntact()
}

// LeadWithStoredWrites opens the page of a server that runs short with the file that has the writes, and how to keep it.
func (g *Group) LeadWithStoredWrites() {
	m := g.Members[0]
	at := slices.IndexFunc(g.Reported, func(p check.Problem) bool { return p.Severity == analyze.Error })
	if !m.RunsShort || at < 0 {
		return
	}
	if !g.HasDumpAtRisk() {
		g.Reported[at].Lead = "The running server lacks writes that its quarantined corrupt-* files still have. Keep those files."
		return
	}

	copyName := path.Base(m.Data) + beforeStop
	hasSameDump := func(s *Model) bool {
		return path.Base(s.Data) == copyName && s.Database != nil && m.Database != nil && maps.Equal(s.Database.Dump, m.Database.Dump)
	}
	fact := prose.Either(m.IsMalformed(), "The database of the running server is malformed, and db.bin is still intact.",
		"db.bin still has writes that the running server lacks.")
	advice := "A shutdown overwrites db.bin: before you stop the daemon or reboot, copy " + m.Live(m.Host(), m.Data) + " to " + copyName + "."
	if slices.ContainsFunc(m.Siblings, hasSameDump) {
		advice = "It has been copied to " + copyName + "."
	}
	g.Reported[at].Lead = fact + " " + advice
}
