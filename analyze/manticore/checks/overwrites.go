package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkOverwrites reports the SSTs that may have replaced the last copy of some transactions. Unlike
// checkSupersededLogs it needs no binlog, which a clean stop deletes.
func checkOverwrites(g *state.Group) (found check.Problems) {
	for _, m := range g.Members {
		open := lists.Where(g.UnexplainedOverwrites(m), func(o ondisk.Overwrite) bool { return !accountsFor(g, m, o) })
		if len(open) == 0 {
			continue
		}

		// The problem belongs to the cluster, because the loss remains whatever a plan does with the node.
		o := open[len(open)-1]
		if doubted := lists.Where(open, func(o ondisk.Overwrite) bool { return overwriteEvent(g, m, o).Settlement() == "" }); len(doubted) > 0 {
			o = doubted[len(doubted)-1]
		}
		event := overwriteEvent(g, m, o)
		p := check.New("LWM063", "", m.Host.At(o.Line.Span, o.Line.Text),
			"An SST%s replaced the tables of %s%s with those of another history%s. "+
				"If that history began on older tables, the later transactions of %s are lost. Check that the last writes before that time are present.",
			prose.If(!event.Logged.IsZero(), " at %s", event.Logged), m.NodeName(), describeOldPosition(o),
			prose.If(o.NewUUID != "", " (%.8s)", o.NewUUID), m.NodeName())

		p = p.LossUnknown("an SST may have overwritten newer tables of " + m.NodeName()).Earlier()
		p.Settle(event)
		found = append(found, p)
	}
	return found
}

func overwriteEvent(g *state.Group, m *state.Member, o ondisk.Overwrite) analyze.PastEvent {
	e := analyze.PastEvent{Kind: analyze.PossibleLoss, Node: m.Host.Node, Logged: m.Host.InZone(ondisk.LoggedTime(o.Line)), Cause: nodestate.ReplacedTables}
	if founder := g.OutlastingFounder(m, o); founder != nil {
		e.EndedBy = fmt.Sprintf("That history began on %s, which was shut down after %s. It had all transactions, unless the network had separated them.",
			founder.NodeName(), m.NodeName())
	} else if g.WasRecoveredFrom(m, o) {
		e.EndedBy = "A plan has reset a node since, and has stated its loss."
	}
	return e
}

// accountsFor reports whether the plans keep or count what m had before an overwrite.
func accountsFor(g *state.Group, m *state.Member, o ondisk.Overwrite) bool {
	// Plans count the write sets that remain in a cache, except in that of their base.
	cached, isCached := g.Surviving()
	isBase := m.NodeName() == g.Verdict.Recommended || m.NodeName() == g.Options.Choose
	if isCached && cached.Member == m && cached.Last == o.OldSeqno && !isBase {
		return true
	}

	return slices.ContainsFunc(g.InHistory(o.OldUUID), func(peer *state.Member) bool {
		if o.FollowsCrash {
			replayed := ondisk.ReplayedTIDs(m.ArrivalRuns())
			return !slices.ContainsFunc(m.Tables, func(name string) bool { return peer.Host.Held(name) < replayed[name] })
		}

		seqno, isProven := g.InheritedSeqno(m, peer)
		return o.OldSeqno == 0 || isProven && seqno >= o.OldSeqno
	})
}

func describeOldPosition(o ondisk.Overwrite) string {
	if o.HasLoggedUUIDs {
		return fmt.Sprintf(" (state UUID %.8s%s)", o.OldUUID, prose.If(o.OldSeqno > 0, ", %s", prose.Seqno(o.OldSeqno)))
	}
	return prose.If(o.OldSeqno > 0, " (%s)", prose.Seqno(o.OldSeqno))
}
