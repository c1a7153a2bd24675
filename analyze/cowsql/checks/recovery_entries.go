package checks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkRecoveryEntries reports the configuration entries that a recovery tool wrote. One with which the node has run is only a note:
// the checks of forks and of left-out members report whatever remains of it.
func checkRecoveryEntries(g *state.Parting, m *state.Member) (found check.Problems) {
	for _, a := range recoveryEntries(g, m) {
		p := check.New("LWC040", m.Name(), m.EntryAt(a.Index),
			"A recovery tool wrote segment %s. The configuration at index %s shows this: %s. ", a.File, prose.Number(a.Index), a.Why)
		if a.Last {
			p.Detail += fmt.Sprintf("It is the last entry and contains no data; the real end of this log is %s.", state.Position(m.Node.Position))
		} else {
			p.Detail += "The node has since run with this configuration."
		}
		if !a.Last || g.HasOutlivedRecovery(m) || g.RepeatedConfiguration(m) != nil {
			p.Severity = analyze.Info
		}
		found = append(found, p)
	}
	return found
}

// checkSeparateRecoveries reports members whose logs end with recovery entries at different indexes.
func checkSeparateRecoveries(g *state.Group) check.Problems {
	reconfigured := lists.Where(g.Members, func(m *state.Member) bool { return EndsWithRecovery(&g.Parting, m) })
	if len(rank.Ranks(reconfigured, (*state.Member).Compare)) <= 1 {
		return nil
	}
	if g.IsEquallyReconfigured() {
		return lists.Map(g.SkippingMembers(), func(m *state.Member) check.Problem { return skipProblem(g, m) })
	}
	return check.Problems{check.New("LWC072", "", nil,
		"%s were each given a separate recovery entry, at different indexes. "+
			"Where one node has that entry, another may have a transaction with the same term. "+
			"Raft treats the two as identical, so the node never receives the transaction. "+
			"Use copies without these entries, or rebuild all nodes from one.",
		prose.Join(state.Names(reconfigured))).With(NeedsRebuild).On(state.Names(reconfigured)...)}
}

// skipProblem reports a member whose recovery entry would hide an entry of the most advanced log.
func skipProblem(g *state.Group, m *state.Member) check.Problem {
	index := m.Log.End + 1
	return check.New("LWC072", m.Name(), append(m.EntryAt(index), g.RefNode.EntryAt(index)...),
		"It has its recovery entry at index %s, where %s has other data. If it starts as it is, Raft can treat the two as identical, "+
			"and its database then differs from that of the others.", prose.Number(index), g.RefNode.Name()).With(check.NeedsResync)
}

// EndsWithRecovery reports whether the member has a recovery entry with which the cluster has not run yet.
func EndsWithRecovery(g *state.Parting, m *state.Member) bool {
	return slices.ContainsFunc(recoveryEntries(g, m), func(a ondisk.Artificial) bool { return a.Last }) && !g.HasOutlivedRecovery(m)
}

func recoveryEntries(g *state.Parting, m *state.Member) []ondisk.Artificial {
	return lists.Where(m.Log.Artificial, func(a ondisk.Artificial) bool { return a.Sure && !genuine(g, m, a) })
}

// genuine reports whether another member holds the same entry inside a longer
// segment: then a leader wrote it.
func genuine(g *state.Parting, m *state.Member, a ondisk.Artificial) bool {
	mine, _, _ := m.Log.At(a.Index)
	return slices.ContainsFunc(g.Members, func(o *state.Member) bool {
		d, s, ok := o.Log.At(a.Index)
		if !ok || o == m || d != mine {
			return false
		}
		return s.Run.Len() > 1 && !strings.HasPrefix(s.File, "open-")
	})
}
