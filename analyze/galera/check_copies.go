package galera

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkCopies reports older copies of a node, and two directories of the same node.
func checkCopies(g *group) (found check.Problems) {
	for _, m := range g.nodes {
		s := g.copyOf(m)
		if last := m.wentOn(); s == nil && last > 0 {
			found = append(found, check.New("LWG020", m.name(), append(m.positionEvidence(), m.eventEvidence(last)...),
				"The directory ends at %s, but %s had committed %s for a client, which then sent another transaction. "+
					"The data is older than the write-set cache beside it: somebody put back a backup or a snapshot, or InnoDB writes its log "+
					"late (innodb_flush_log_at_trx_commit). Look for the data that was there before.", m.reach(), m.name(), prose.Seqno(last)))
		}
		if s == nil {
			continue
		}
		found = append(found, check.New("LWG020", m.name(), append(m.positionEvidence(), analyze.Evidence{Span: s.Source, Node: g.holder(s), Quote: "members: " + prose.Join(peerNames(s.Members))}),
			"The directory ends at %s, but %s was a member again at %s: this is an older copy, a backup for instance, and not what the "+
				"node held last. Never bootstrap it, and look for the node's own directory.",
			m.reach(), cmp.Or(lists.First(s.Members, m.is).Name, m.name()), prose.Seqno(s.Seqno)))
	}
	for i, a := range g.nodes {
		for _, b := range g.nodes[i+1:] {
			if sameProcess(a, b) {
				ua, _ := a.self()
				ub, _ := b.self()
				found = append(found, check.New("LWG021", "", append(a.at(a.View.MyUUIDField.Span, ua.String()), b.at(b.View.MyUUIDField.Span, ub.String())...),
					"%s and %s are directories of the same node: both were written by the process %s. "+
						"If they are two copies of one host, leave one out. If one was copied to another host, that one joins as a new member once "+
						"its gvwstate.dat is gone; with it the cluster refuses the second one.", a.name(), b.name(), ua))
			}
		}
	}
	return found
}
