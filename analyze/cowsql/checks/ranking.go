package checks

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkRanking compares the members with the newest one.
func checkRanking(g *state.Group) (found check.Problems) {
	w := g.Newest()
	if w == nil {
		return nil
	}
	able := lists.Where(g.Members, func(m *state.Member) bool { return m.Best != nil })
	found = append(found, highestIndex(g, able, w)...)
	for _, m := range able {
		isPrefix := m.Conflict == 0 && m.Wrong == "" && len(g.Relation(m, w).Diffs) == 0
		if m != w && m.Compare(w) < 0 && isPrefix {
			found = append(found, behind(g, m, w)...)
		}
	}
	found = append(found, uncommittedTail(g, w)...)
	for _, m := range g.Members {
		found = append(found, segmentID(g, m)...)
	}
	return found
}

// highestIndex warns of the rule that the highest index wins, where it does not.
func highestIndex(g *state.Group, able []*state.Member, w *state.Member) (found check.Problems) {
	highest := slices.MaxFunc(able, func(a, b *state.Member) int { return cmp.Compare(a.Node.Position.Index, b.Node.Position.Index) })
	if highest.Compare(w) < 0 {
		found = append(found, check.New("LWC062", highest.Name(), append(highest.EntryAt(highest.Log.End), w.EntryAt(w.Log.End)...),
			"%s has the highest index (%s), but %s has the newer last term (%s). Raft compares terms first. "+
				"Procedures that pick the highest index choose the wrong node here and lose acknowledged writes.",
			highest.Name(), state.Position(highest.Node.Position), w.Name(), state.Position(w.Node.Position)))
	}
	return found
}

func behind(g *state.Group, m, w *state.Member) check.Problems {
	first, last := m.Node.Position.Index+1, w.Node.Position.Index
	return check.Problems{check.New("LWC045", m.Name(), m.EntryAt(m.Log.End),
		"It is missing %s, with %s. It ends at %s, and its log is a prefix of the log up to index %s on %s.",
		prose.Range("index", first, last), prose.Count(w.Log.CommandsIn(first, w.Log.End), "transaction"),
		state.Position(m.Node.Position), prose.Number(last), w.Name())}
}

// uncommittedTail is about the last entries of the newest member, if too few members
// have them for a client to have been told of success.
func uncommittedTail(g *state.Group, w *state.Member) check.Problems {
	c, ok := g.Commit(w)
	if !ok || c.Possible >= w.Node.Position.Index {
		return nil
	}
	n := w.Node.Position.Index - c.Possible
	return check.Problems{check.New("LWC051", w.Name(), w.EntryAt(c.Possible+1),
		"%s (%s) of %s on fewer than %d of %d voters. No majority stored %s, so no client received an acknowledgement, provided that the directories "+
			"are unchanged since the crash. If the cluster continues from %s, %s will be committed.",
		prose.Count(n, "entry"), prose.Range("index", c.Possible+1, w.Node.Position.Index), w.Name()+" "+prose.Verb(n, "is", "are"),
		c.Majority, c.Voters, prose.Verb(n, "it", "them"), w.Name(), prose.Verb(n, "it", "they"))}
}

// segmentID warns where the number that Incus and LXD administrators compare
// is not what the node holds.
func segmentID(g *state.Group, m *state.Member) (found check.Problems) {
	if id := m.Node.Facts.(*state.Facts).LatestSegmentID; m.Layout.LocalDB != nil && m.Log.Last > 0 && id != fmt.Sprint(m.Log.Last) {
		found = append(found, check.New("LWC059", m.Name(), m.Itself("latest segment ID "+id),
			"\"cluster edit\" and \"cluster show\" print \"Latest segment ID: %s\". "+
				"That is the end of the last closed segment and ignores open segments and terms. "+
				"The node's real position is %s.", id, state.Position(m.Node.Position)))
	}
	return found
}

// checkCleanStop reports a cluster that was shut down cleanly, if the other checks found no fault.
func checkCleanStop(g *state.Group, others check.Problems) check.Problems {
	unclean := func(m *state.Member) bool { return len(m.Open) > 0 || m.Node.Start.Outcome != analyze.Clean }
	isFault := func(p check.Problem) bool { return p.Severity != analyze.Info }
	if g.Newest() == nil || slices.ContainsFunc(g.Members, unclean) || slices.ContainsFunc(others, isFault) {
		return nil
	}
	if len(g.VotersEndingEarly()) > 0 { // a shutdown does not explain these files best
		return nil
	}
	return check.Problems{check.New("LWC071", "", nil, "No node has an open segment, as after a clean shutdown. They can be started normally.").With(ClosedLogs)}
}
