package manticore

import (
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkOverwrites reports the SSTs that may have replaced the last copy of some transactions. Unlike
// checkSupersededLogs it needs no binlog, which a clean stop deletes.
func checkOverwrites(g *group) (found check.Problems) {
	for _, m := range g.members {
		open := lists.Where(g.unexplainedOverwrites(m), func(o overwrite) bool { return !g.accountsFor(m, o) })
		if len(open) == 0 {
			continue
		}

		// The problem belongs to the cluster, because the loss remains whatever a plan does with the node.
		o := open[len(open)-1]
		if doubted := lists.Where(open, func(o overwrite) bool { return g.overwriteEvent(m, o).Settlement() == "" }); len(doubted) > 0 {
			o = doubted[len(doubted)-1]
		}
		at := loggedTime(o.line)
		p := check.New("LWM063", "", m.Host.at(o.line.Span, o.line.Text),
			"An SST%s replaced the tables of %s%s with those of another history%s. "+
				"If that history began on older tables, the later transactions of %s are lost. Check that the last writes before that time are present.",
			prose.If(!at.IsZero(), " at %s", at.Format(time.DateTime)), m.name(), o.describeOldPosition(),
			prose.If(o.newUUID != "", " (%.8s)", o.newUUID), m.name())

		p = p.LossUnknown(overwriteWords + " of " + m.name()).Earlier()
		p.Settle(g.overwriteEvent(m, o))
		found = append(found, p)
	}
	return found
}

// overwriteWords begin the loss statement about an overwrite.
const overwriteWords = "an SST may have overwritten newer tables"

func (g *group) overwriteEvent(m *member, o overwrite) analyze.PastEvent {
	e := analyze.PastEvent{Kind: analyze.PossibleLoss, Node: m.Host.Node, Logged: loggedTime(o.line), Words: overwriteWords}
	if founder := g.outlastingFounder(m, o); founder != nil {
		e.EndedBy = fmt.Sprintf("That history began on %s, which was shut down after %s. It had all transactions, unless the network had separated them.",
			founder.name(), m.name())
	} else if g.wasRecoveredFrom(m, o) {
		e.EndedBy = "A plan has reset a node since, and has stated its loss."
	}
	return e
}

// accountsFor reports whether the plans keep or count what m had before an overwrite.
func (g *group) accountsFor(m *member, o overwrite) bool {
	// Plans count the write sets that remain in a cache, except in that of their base.
	cached, isCached := g.surviving()
	isBase := m.name() == g.verdict.Recommended || m.name() == g.options.Choose
	if isCached && cached.member == m && cached.last == o.oldSeqno && !isBase {
		return true
	}

	return slices.ContainsFunc(g.inHistory(o.oldUUID), func(peer *member) bool {
		if o.followsCrash {
			replayed := replayedTIDs(m.arrivalRuns())
			return !slices.ContainsFunc(m.Tables, func(name string) bool { return peer.Host.held(name) < replayed[name] })
		}

		seqno, isProven := g.inheritedSeqno(m, peer)
		return o.oldSeqno == 0 || isProven && seqno >= o.oldSeqno
	})
}

func (o overwrite) describeOldPosition() string {
	if o.hasLoggedUUIDs {
		return fmt.Sprintf(" (state UUID %.8s%s)", o.oldUUID, prose.If(o.oldSeqno > 0, ", %s", prose.Seqno(o.oldSeqno)))
	}
	return prose.If(o.oldSeqno > 0, " (%s)", prose.Seqno(o.oldSeqno))
}
