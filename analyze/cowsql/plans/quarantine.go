package plans

import (
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// droppedSentence says when a sole voter last quarantined a segment, "" if it never did.
func droppedSentence(m *state.Member) string {
	quarantined := lists.Map(m.QuarantinedByOnlyVoter(), func(l ondisk.Leftover) int64 { return ondisk.SetAsideAt(l.File) })
	if len(quarantined) == 0 {
		return ""
	}
	last := slices.Max(quarantined)
	when := prose.If(last > 0, " at %s UTC", time.Unix(0, last).UTC().Format("2006-01-02 15:04"))
	return fmt.Sprintf("A start of %s%s dropped a damaged segment with its writes", prose.Name(m.Name()), when)
}

// tellDropped adds sentences on a dropped segment to a title.
func tellDropped(d *plan.Draft, state, advice string) {
	if d.Kind == analyze.Begin {
		d.Title.SetOpening(advice)
		advice = ""
	}
	tellState(d, state)
	d.Title.Suffix += prose.If(advice != "", ". %s", advice)
}

// tellState adds a sentence on what is the matter to a title. A repair follows "If there is no backup" once any loss or doubt
// is added to it, so the sentence comes after its instructions.
func tellState(d *plan.Draft, state string) {
	if d.Kind == analyze.Begin || d.Kind == analyze.Fine {
		d.Title.Tell(state)
	} else {
		d.Title.Remark(state)
	}
}

// storageAdvice follows a sentence about lost writes with the command that finds instances again.
func storageAdvice(m *state.Member) string {
	if !m.IsIncusOrLXD() {
		return ""
	}
	admin := prose.Either(m.Layout.Product == hostlayout.Incus, "incus admin", "lxd")
	return `Once the daemon runs, "` + admin + ` recover" can import missing instances and volumes from their storage pools`
}

// earlierLosses returns the entries of the quarantined segments that the log of a sole voter lacks.
func earlierLosses(g *state.Group, m *state.Member) []analyze.Loss {
	losses := droppedLosses(m)
	if readable := g.SetAside(m); readable > 0 {
		loss := analyze.Loss{Node: m.Name(), Entries: readable, Text: "in files that an earlier start quarantined", Cause: nodestate.Quarantine, IsEarlier: true}
		losses = append(losses, withSalvage(m, loss))
	}
	return losses
}

// hasDroppedWrites reports whether a quarantine has cost a sole voter entries, counted or not.
func hasDroppedWrites(g *state.Group, m *state.Member) bool {
	isUncounted := slices.ContainsFunc(m.Log.Leftovers, m.IsUnreadableOpenSegment)
	return droppedSentence(m) != "" && (len(earlierLosses(g, m)) > 0 || isUncounted)
}
