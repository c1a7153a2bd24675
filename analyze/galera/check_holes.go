package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkHoles reports committed transactions that are missing below the position.
func checkHoles(g *comparison, m *model) (found check.Problems) {
	holes := m.holes()
	if len(holes) == 0 || !m.Condition.usable() {
		return found
	}
	evidence := m.at(m.Engine.At, prose.Seqno(m.Engine.Seqno))
	for _, p := range m.Engine.Prepared[:min(len(m.Engine.Prepared), 8)] {
		evidence = append(evidence, m.at(p.At, fmt.Sprintf("%s prepared", prose.Seqno(p.Seqno)))...)
	}
	if index := m.binlogIndex(); index != "" {
		evidence = append(evidence, m.whole(index, "the binary log that was in use")...)
	}
	found = append(found, check.New("LWG053", m.name(), evidence,
		"%s is at %s after a start, but without %s: InnoDB ends at %s, commits what is prepared and is in the binary log, and lost "+
			"the rest (innodb_flush_log_at_trx_commit is not 1). The server says nothing, and an incremental transfer begins at %s, so %s "+
			"would differ from the other nodes for good. %s",
		m.name(), prose.Seqno(m.Span.Lower), prose.Places("seqno", holes), prose.Number(m.Engine.Settled), prose.Number(m.Span.Lower+1), m.name(), g.heldBy(m)).
		With(check.NeedsResync|check.ResyncsPeers|check.Demoted).Loses(m.holeLoss()).Warns("%s", g.holeWarning(m)))
	return found
}

// holeLoss is what a cluster that goes on from m gives up below its position.
func (m *model) holeLoss() analyze.Loss {
	holes := m.holes()
	first, last := holes[0], holes[len(holes)-1]
	return analyze.Loss{Node: m.name(), Entries: uint64(len(holes)), From: first, To: last, Select: seqnoFlags(first, last),
		Text: fmt.Sprintf("%s below its position that it has lost: %s", prose.Count(len(holes), "transaction"), prose.Places("seqno", holes))}
}

// holeWarning is for a plan that continues from w.
func (g *comparison) holeWarning(w *model) string {
	text := fmt.Sprintf("%s lacks %s below its position (LWG053), and no start and no incremental transfer brings that back. So that all nodes are the same, the others start empty.", w.name(), prose.Places("seqno", w.holes()))
	if from := names(g.holders(w)); len(from) > 0 {
		text += fmt.Sprintf(" %s: read the rows there before that directory is given up, or continue from there.", haveThem(from, len(w.holes())))
	}
	return text + " The write sets may still be in the binary logs: write what is missing by hand once the cluster runs."
}
