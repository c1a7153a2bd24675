package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkHoles reports committed transactions that are missing below the position.
func checkHoles(g *state.Comparison, m *state.Model) (found check.Problems) {
	holes := m.Holes()
	if len(holes) == 0 || !m.Condition.Usable() {
		return found
	}
	evidence := m.At(m.Engine.At, prose.Seqno(m.Engine.Seqno))
	for _, p := range m.Engine.Prepared[:min(len(m.Engine.Prepared), 8)] {
		evidence = append(evidence, m.At(p.At, fmt.Sprintf("%s prepared", prose.Seqno(p.Seqno)))...)
	}
	if index := m.BinlogIndex(); index != "" {
		evidence = append(evidence, m.Whole(index, "the binary log that was in use")...)
	}
	found = append(found, check.New("LWG053", m.Name(), evidence,
		"After a start %s is at %s but is missing %s. InnoDB ends at %s, commits the prepared transactions that are in the binary log, and has lost the "+
			"rest (innodb_flush_log_at_trx_commit is not 1). The server does not report this, and an IST starts at %s, so %s would permanently differ "+
			"from the other nodes. %s",
		m.Name(), m.Span.Seqno(), prose.Places("seqno", holes), prose.Number(m.Engine.Settled),
		prose.Number(m.Span.Floor.FirstUnproven()), m.Name(), g.HeldBy(m)).
		With(check.NeedsResync|check.ResyncsPeers|check.Demoted).Loses(holeLoss(m)).Warns("%s", holeWarning(g, m)))
	return found
}

// holeLoss is what a cluster that goes on from m gives up below its position.
func holeLoss(m *state.Model) analyze.Loss {
	holes := m.Holes()
	first, last := holes[0], holes[len(holes)-1]
	return analyze.Loss{Node: m.Name(), Entries: uint64(len(holes)), From: first, To: last, Select: state.SeqnoFlags(first, last),
		Text: fmt.Sprintf("%s missing below its position: %s", prose.Count(len(holes), "transaction"), prose.Places("seqno", holes))}
}

// holeWarning is for a plan that continues from w.
func holeWarning(g *state.Comparison, w *state.Model) string {
	text := fmt.Sprintf("%s is missing %s below its position (LWG053), and neither a restart nor an IST repairs that. "+
		"The other nodes start empty and receive an SST, so that all nodes are identical.", w.Name(), prose.Places("seqno", w.Holes()))
	if from := state.Names(g.Holders(w)); len(from) > 0 {
		text += fmt.Sprintf(" %s: export the rows before you discard that directory, or continue from that node.", state.HaveThem(from, len(w.Holes())))
	}
	return text + " The write sets may still be in the binary logs: apply the missing ones by hand once the cluster is running."
}
