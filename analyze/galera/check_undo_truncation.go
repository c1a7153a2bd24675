package galera

import (
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkUndoTruncation reports a position that the truncation of an undo tablespace set
// back. An IST would apply transactions that the node already has.
func checkUndoTruncation(_ *comparison, m *model) check.Problems {
	if !m.Condition.usable() || !m.positionMayLag() {
		return nil
	}
	p := check.New("LWG075", m.name(), append(m.stateEvidence(), m.positionEvidence()...),
		"InnoDB records %s, but the data reaches %s: truncating an undo tablespace erases the positions stored in it. "+
			"The node cannot join by IST, so it needs an SST unless it is the one to bootstrap.", prose.Seqno(m.Engine.Seqno), m.reach()).
		With(check.NeedsResync | check.Demoted)
	if !m.Span.Exact() { // a bootstrap continues at InnoDB's seqno, so that equal seqnos no longer mean equal data
		p = p.With(check.ResyncsPeers)
	}
	return check.Problems{p}
}
