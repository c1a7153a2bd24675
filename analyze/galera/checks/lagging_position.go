package checks

import (
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkLaggingPosition reports a position in InnoDB that is lower than that of the data. An IST from
// the saved seqno fails, and one from InnoDB's would apply write sets that the node already has.
func checkLaggingPosition(_ *state.Comparison, m *state.Model) check.Problems {
	if !m.Condition.Usable() {
		return nil
	}

	if m.MayRecoverTooLow() {
		return check.Problems{check.New("LWG075", m.Name(), m.PositionEvidence(),
			"Two prepared transactions share a rollback segment, so the server may recover a lower seqno than its data has. "+
				"No IST to or from this node is safe.").With(check.NeedsResync | check.Demoted | check.ResyncsPeers)}
	}
	if !m.PositionMayLag() {
		return nil
	}

	cause := "some writes, such as NEXTVAL, do not record their seqno in InnoDB"
	if m.Engine.UndoErased {
		cause = "truncating an undo tablespace erases the positions stored in it"
	}
	_, _, isSaved := m.SavedPosition()
	if !isSaved && m.HasLostSavedSeqno() {
		cause += ", and a failed start " + prose.Either(m.Node.Observed.OnlyStartedSinceShutdown(), "has", "may have") + " reset the seqno in grastate.dat"
	} else if m.Clean() && !m.Span.Exact() {
		cause += ". No gcache confirms grastate.dat, so the file may also have been edited"
	}

	p := check.New("LWG075", m.Name(), append(m.StateEvidence(), m.PositionEvidence()...),
		"InnoDB records %s, but the data reaches %s: %s. The node cannot join by IST, so it needs an SST unless it is the one to bootstrap.",
		prose.Seqno(m.Engine.Seqno), m.Reach(), cause).
		With(check.NeedsResync | check.Demoted)
	if !m.Span.Exact() || !isSaved { // a bootstrap may continue at another seqno than the data has, so that equal seqnos no longer mean equal data
		p = p.With(check.ResyncsPeers)
	}
	return check.Problems{p}
}
