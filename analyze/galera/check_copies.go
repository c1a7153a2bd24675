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
		if last := m.wentOn(); s == nil && last > 0 && !m.flushesLate() { // LWG024 explains that
			found = append(found, check.New("LWG020", m.name(), append(m.positionEvidence(), m.eventEvidence(last)...),
				"The data ends at %s, but %s had committed %s for a client that then sent another transaction. "+
					"The data is therefore older than the gcache: a backup or snapshot was restored, or InnoDB flushes its log late "+
					"(innodb_flush_log_at_trx_commit). Look for the newer data.", m.reach(), m.name(), prose.Seqno(last)))
		}
		if s == nil {
			continue
		}
		found = append(found, check.New("LWG020", m.name(), append(m.positionEvidence(), analyze.Evidence{Span: s.Source, Node: g.holder(s), Quote: "members: " + prose.Join(peerNames(s.Members))}),
			"The data ends at %s, but %s was still a member at %s. This is an older copy, such as a backup, and not the node's latest state. "+
				"Never bootstrap it, and find the node's current data directory.",
			m.reach(), cmp.Or(lists.First(s.Members, m.is).Name, m.name()), prose.Seqno(s.Seqno)))
	}
	for i, a := range g.nodes {
		for _, b := range g.nodes[i+1:] {
			if sameProcess(a, b) {
				ua, _ := a.self()
				ub, _ := b.self()
				found = append(found, check.New("LWG021", "", append(a.at(a.View.MyUUIDField.Span, ua.String()), b.at(b.View.MyUUIDField.Span, ub.String())...),
					"%s and %s are directories of the same node: both were written by process %s. If they are two copies of one host, omit one. "+
						"If the directory was cloned to another host, remove gvwstate.dat there; "+
						"otherwise the cluster rejects the clone as a duplicate.", a.name(), b.name(), ua))
			}
		}
	}
	return found
}
