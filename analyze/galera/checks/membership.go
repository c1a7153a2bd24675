package checks

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkArbitrators reports the directories of arbitrators.
func checkArbitrators(g *state.Group) (found check.Problems) {
	for _, m := range g.All {
		if m.Arbitrator {
			found = append(found, check.New("LWG034", m.Name(), m.ConditionEvidence(),
				"%s is an arbitrator: it has a vote but no data. It can neither be bootstrapped nor serve as a donor.",
				m.Name()))
		}
	}
	return found
}

// checkOtherClusters reports that the inputs hold more than one cluster.
func checkOtherClusters(g *state.Group) (found check.Problems) {
	if g.Clusters > 1 && len(g.Nodes) > 0 {
		found = append(found, check.New("LWG047", "", g.Nodes[0].StateEvidence(), Unlinked, prose.Join(state.Names(g.All))))
	}
	return found
}

// Unlinked is said of a cluster where others were given.
const Unlinked = "No UUID, member or cluster name links %s to the other directories, so they are analyzed as separate clusters."

// checkMissingMembers reports members of the last view without a directory.
func checkMissingMembers(g *state.Group) (found check.Problems) {
	missing := state.PeerNames(g.Missing)
	switch v := g.NewestView(); {
	case len(missing) == 0:
	case v == nil:
		found = append(found, check.New("LWG035", "", g.Nodes[0].StateEvidence(),
			"There is no data directory of %s, although the stateful set has a pod with a higher ordinal. A missing pod may be ahead. "+
				"If its volume is empty or permanently lost, declare that with --lost.", prose.Join(missing)))
	default:
		found = append(found, check.New("LWG035", "",
			[]analyze.Evidence{{Span: v.Source, Node: g.Holder(v), Quote: "members: " + prose.Join(state.PeerNames(v.Members))}},
			"%s %s in the last known view (at %s) but %s not provided, and may be ahead. Use --lost for a member that is permanently lost.",
			prose.Join(missing), prose.Verb(len(missing), "was", "were"), prose.Seqno(v.Seqno), prose.Verb(len(missing), "was", "were")))
	}
	return found
}

// checkLeftBehind reports nodes without which the cluster continued.
func checkLeftBehind(g *state.Group) (found check.Problems) {
	for _, m := range g.Nodes {
		if m.Condition == state.Fresh || m.Condition == state.Incomplete || g.CopyOf(m) != nil {
			continue
		}
		first, witness := g.GoneOn(m)
		if first == nil {
			continue
		}
		found = append(found, check.New("LWG032", m.Name(),
			[]analyze.Evidence{{Span: first.Source, Node: witness.Name(), Quote: "members: " + prose.Join(state.PeerNames(first.Members))}},
			"From %s on, the cluster consisted of %s. %s had left at %s and missed all later writes.",
			prose.Seqno(first.Seqno), prose.Join(state.PeerNames(first.Members)), m.Name(), m.Reach()))
	}
	return found
}
