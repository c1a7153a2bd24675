package cowsql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// checkRecoveryEntries reports the configuration entries that a recovery tool wrote. One with which the node has run is only a note:
// the checks of forks and of left-out members report whatever remains of it.
func checkRecoveryEntries(g *parting, m *member) (found check.Problems) {
	for _, a := range g.recoveryEntries(m) {
		p := check.New("LWC040", m.name(), m.entryAt(a.Index),
			"A recovery tool wrote segment %s. The configuration at index %s shows this: %s. ", a.File, prose.Number(a.Index), a.Why)
		if a.Last {
			p.Detail += fmt.Sprintf("It is the last entry and contains no data; the real end of this log is %s.", position(m.Node.Position))
		} else {
			p.Detail += "The node has since run with this configuration."
		}
		if !a.Last || g.hasOutlivedRecovery(m) || g.repeatedConfiguration(m) != nil {
			p.Severity = analyze.Info
		}
		found = append(found, p)
	}
	return found
}

// checkSeparateRecoveries reports members whose logs end with recovery entries at different indexes.
func checkSeparateRecoveries(g *group) check.Problems {
	reconfigured := lists.Where(g.members, g.endsWithRecovery)
	if len(rank.Ranks(reconfigured, (*member).compare)) <= 1 {
		return nil
	}
	if g.isEquallyReconfigured() {
		return lists.Map(g.skippingMembers(), g.skipProblem)
	}
	return check.Problems{check.New("LWC072", "", nil,
		"%s were each given a separate recovery entry, at different indexes. "+
			"Where one node has that entry, another may have a transaction with the same term. "+
			"Raft treats the two as identical, so the node never receives the transaction. "+
			"Use copies without these entries, or rebuild all nodes from one.",
		prose.Join(names(reconfigured))).With(needsRebuild).On(names(reconfigured)...)}
}

// skipProblem reports a member whose recovery entry would hide an entry of the most advanced log.
func (g *group) skipProblem(m *member) check.Problem {
	index := m.Log.End + 1
	return check.New("LWC072", m.name(), append(m.entryAt(index), g.refNode.entryAt(index)...),
		"It has its recovery entry at index %s, where %s has other data. If it starts as it is, Raft can treat the two as identical, "+
			"and its database then differs from that of the others.", prose.Number(index), g.refNode.name()).With(check.NeedsResync)
}

// endsWithRecovery reports whether the member has a recovery entry with which the cluster has not run yet.
func (g *parting) endsWithRecovery(m *member) bool {
	return slices.ContainsFunc(g.recoveryEntries(m), func(a artificial) bool { return a.Last }) && !g.hasOutlivedRecovery(m)
}

func (g *parting) recoveryEntries(m *member) []artificial {
	return lists.Where(m.Log.Artificial, func(a artificial) bool { return a.Sure && !g.genuine(m, a) })
}

// genuine reports whether another member holds the same entry inside a longer
// segment: then a leader wrote it.
func (g *parting) genuine(m *member, a artificial) bool {
	mine, _, _ := m.Log.at(a.Index)
	return slices.ContainsFunc(g.members, func(o *member) bool {
		d, s, ok := o.Log.at(a.Index)
		if !ok || o == m || d != mine {
			return false
		}
		return s.Run.Len() > 1 && !strings.HasPrefix(s.File, "open-")
	})
}
