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
	if index := m.BinlogIndex(); index != "" {
		evidence = append(evidence, m.whole(index, "the binary log that was in use")...)
	}
	found = append(found, check.New("LWG053", m.name(), evidence,
		"After a start %s is at %s but is missing %s. InnoDB ends at %s, commits the prepared transactions that are in the binary log, and has lost the "+
			"rest (innodb_flush_log_at_trx_commit is not 1). The server does not report this, and an IST starts at %s, so %s would permanently differ "+
			"from the other nodes. %s",
		m.name(), m.Span.seqno(), prose.Places("seqno", holes), prose.Number(m.Engine.Settled),
		prose.Number(m.Span.Floor.FirstUnproven()), m.name(), g.heldBy(m)).
		With(check.NeedsResync|check.ResyncsPeers|check.Demoted).Loses(m.holeLoss()).Warns("%s", g.holeWarning(m)))
	return found
}

// holeLoss is what a cluster that goes on from m gives up below its position.
func (m *model) holeLoss() analyze.Loss {
	holes := m.holes()
	first, last := holes[0], holes[len(holes)-1]
	return analyze.Loss{Node: m.name(), Entries: uint64(len(holes)), From: first, To: last, Select: seqnoFlags(first, last),
		Text: fmt.Sprintf("%s missing below its position: %s", prose.Count(len(holes), "transaction"), prose.Places("seqno", holes))}
}

// holeWarning is for a plan that continues from w.
func (g *comparison) holeWarning(w *model) string {
	text := fmt.Sprintf("%s is missing %s below its position (LWG053), and neither a restart nor an IST repairs that. "+
		"The other nodes start empty and receive an SST, so that all nodes are identical.", w.name(), prose.Places("seqno", w.holes()))
	if from := names(g.holders(w)); len(from) > 0 {
		text += fmt.Sprintf(" %s: export the rows before you discard that directory, or continue from that node.", haveThem(from, len(w.holes())))
	}
	return text + " The write sets may still be in the binary logs: apply the missing ones by hand once the cluster is running."
}
