package checks

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkCopies reports older copies of a node, and two directories of the same node.
func checkCopies(g *state.Group) (found check.Problems) {
	for _, m := range g.Nodes {
		s := g.CopyOf(m)
		if last := m.WentOn(); s == nil && last > 0 && !m.FlushesLate() { // LWG024 explains that
			found = append(found, check.New("LWG020", m.Name(), append(m.PositionEvidence(), m.EventEvidence(last)...),
				"The data ends at %s, but %s had committed %s for a client that then sent another transaction. "+
					"The data is therefore older than the gcache: a backup or snapshot was restored, or InnoDB flushes its log late "+
					"(innodb_flush_log_at_trx_commit). Look for the newer data.", m.Reach(), m.Name(), prose.Seqno(last)))
		}
		if s == nil {
			continue
		}
		found = append(found, check.New("LWG020", m.Name(), append(m.PositionEvidence(), analyze.Evidence{Span: s.Source, Node: g.Holder(s), Quote: "members: " + prose.Join(state.PeerNames(s.Members))}),
			"The data ends at %s, but %s was still a member at %s. This is an older copy, such as a backup, and not the node's latest state. "+
				"Never bootstrap it, and find the node's current data directory.",
			m.Reach(), cmp.Or(lists.First(s.Members, m.Is).Name, m.Name()), prose.Seqno(s.Seqno)))
	}
	for i, a := range g.Nodes {
		for _, b := range g.Nodes[i+1:] {
			if state.SameProcess(a, b) {
				ua, _ := a.Self()
				ub, _ := b.Self()
				found = append(found, check.New("LWG021", "", append(a.At(a.View.MyUUIDField.Span, ua.String()), b.At(b.View.MyUUIDField.Span, ub.String())...),
					"%s and %s are directories of the same node: both were written by process %s. If they are two copies of one host, omit one. "+
						"If the directory was cloned to another host, remove gvwstate.dat there; "+
						"otherwise the cluster rejects the clone as a duplicate.", a.Name(), b.Name(), ua))
			}
		}
	}
	return found
}
