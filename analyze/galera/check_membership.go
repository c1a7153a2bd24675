package galera

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkArbitrators reports the directories of arbitrators.
func checkArbitrators(g *group) (found check.Problems) {
	for _, m := range g.all {
		if m.Arbitrator {
			found = append(found, check.New("LWG034", m.name(), m.conditionEvidence(),
				"%s is an arbitrator: it has a vote but no data. It can neither be bootstrapped nor serve as a donor.",
				m.name()))
		}
	}
	return found
}

// checkOtherClusters reports that the inputs hold more than one cluster.
func checkOtherClusters(g *group) (found check.Problems) {
	if g.clusters > 1 && len(g.nodes) > 0 {
		found = append(found, check.New("LWG047", "", g.nodes[0].stateEvidence(), unlinked, prose.Join(names(g.all))))
	}
	return found
}

// unlinked is said of a cluster where others were given.
const unlinked = "No UUID, member or cluster name links %s to the other directories, so they are analyzed as separate clusters."

// checkMissingMembers reports members of the last view without a directory.
func checkMissingMembers(g *group) (found check.Problems) {
	missing := peerNames(g.missing)
	switch v := g.newestView(); {
	case len(missing) == 0:
	case v == nil:
		found = append(found, check.New("LWG035", "", g.nodes[0].stateEvidence(),
			"There is no data directory of %s, although the stateful set has a pod with a higher ordinal. A missing pod may be ahead. "+
				"If its volume is empty or permanently lost, declare that with --lost.", prose.Join(missing)))
	default:
		found = append(found, check.New("LWG035", "",
			[]analyze.Evidence{{Span: v.Source, Node: g.holder(v), Quote: "members: " + prose.Join(peerNames(v.Members))}},
			"%s %s in the last known view (at %s) but %s not provided, and may be ahead. Use --lost for a member that is permanently lost.",
			prose.Join(missing), prose.Verb(len(missing), "was", "were"), prose.Seqno(v.Seqno), prose.Verb(len(missing), "was", "were")))
	}
	return found
}

// checkLeftBehind reports nodes without which the cluster continued.
func checkLeftBehind(g *group) (found check.Problems) {
	for _, m := range g.nodes {
		if m.Condition == fresh || m.Condition == incomplete || g.copyOf(m) != nil {
			continue
		}
		first, witness := g.goneOn(m)
		if first == nil {
			continue
		}
		found = append(found, check.New("LWG032", m.name(),
			[]analyze.Evidence{{Span: first.Source, Node: witness.name(), Quote: "members: " + prose.Join(peerNames(first.Members))}},
			"From %s on, the cluster consisted of %s. %s had left at %s and missed all later writes.",
			prose.Seqno(first.Seqno), prose.Join(peerNames(first.Members)), m.name(), m.reach()))
	}
	return found
}
