package checks

import (
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// maxQuotedVotes is how many rollbacks a finding gives as evidence.
const maxQuotedVotes = 3

// checkRejected reports a node whose tables have transactions that a vote has rolled back on the others.
func checkRejected(g *state.Comparison, m *state.Model) check.Problems {
	wasMadeEqual := func(o *state.Model) bool { return len(m.RejectedOnlyOn(o)) > 0 && g.HasNoOwnRows(m, o) }
	if len(m.Rejected) == 0 || slices.ContainsFunc(g.Usable(), wasMadeEqual) {
		return nil
	}

	count := len(m.Rejected)
	evidence := analyze.Gather(m.Rejected[:min(count, maxQuotedVotes)], func(r state.Rejection) []analyze.Evidence { return r.Evidence })
	p := check.New("LWG210", m.Name(), evidence,
		"It committed %s (%s) that the other nodes could not apply, and rolled back. Their positions count %[3]s, and their tables lack %[3]s. "+
			"Save %[3]s with extract before the node gets an SST.",
		prose.Count(count, "transaction"), state.BriefSeqnos(m.RejectedSeqnos()), prose.Verb(count, "it", "them"))
	if !m.Condition.Usable() {
		p.Severity = analyze.Warning // LWG007 is the error
		return check.Problems{p}
	}

	// Its state was made valid again, or it crashed before the result of the vote. An IST would keep the difference.
	if m.IsOutsideCluster() {
		p = p.With(check.NeedsResync | check.ResyncsPeers | check.Demoted)
	}
	return check.Problems{p.LossUnknown(m.Name() + " has a transaction that the other nodes rolled back in a vote, so their rows differ")}
}

// checkEarlierRejections reports the transactions that a vote has rolled back, and that the tables of no analyzed node have.
func checkEarlierRejections(g *state.Group) check.Problems {
	held := analyze.Gather(g.Nodes, (*state.Model).RejectedSeqnos)
	for _, m := range lists.Where(g.Usable(), (*state.Model).CacheFits) {
		// A schema change is replicated before it runs, and may have failed on its writer too. A transaction is replicated at its commit.
		seqnos := lists.Where(m.VotedRollbacks(), func(seqno uint64) bool {
			e, _ := m.Cache.At(seqno)
			return e.Flags&(galera.Commit|galera.TOI) == galera.Commit && !slices.Contains(held, seqno)
		})
		if len(seqnos) > 0 {
			return check.Problems{earlierRejectionProblem(m, seqnos)}
		}
	}
	return nil
}

// earlierRejectionProblem describes seqnos that the gcache of a witness has as rolled back.
func earlierRejectionProblem(witness *state.Model, seqnos []uint64) check.Problem {
	last := seqnos[len(seqnos)-1]
	amount := fmt.Sprintf("%s (%s)", prose.Count(len(seqnos), "transaction"), state.BriefSeqnos(seqnos))
	event := analyze.PastEvent{
		Kind: analyze.ProvenLoss, Node: witness.Node, Cause: nodestate.LostData, From: seqnos[0], To: last,
		Summary: "a vote rolled back " + amount + " that the majority could not apply",
	}
	if at, _ := writeTimesAfter(witness, last-1); at > 0 {
		event.UTC = time.Unix(at, 0)
	}

	p := check.New("LWG210", "", witness.EventEvidence(last), "%s. A client may have got an OK, and no analyzed node has the changes. "+
		"extract saves %s from the gcache with --node %s %s.",
		prose.Sentence(event.Summary), prose.Seqno(last), witness.Name(), state.SeqnoFlags(last, last))
	p.Title = "A vote has rolled back a transaction"

	// Until the writer is back, the vote is a part of this outage, and the SST that erases the transaction is still to come.
	if hasWriterReturned(witness, last) || event.IsLongAgo() {
		p.Severity = analyze.Info
		p.Settled = &analyze.SettledLoss{Key: event.Key(), At: wallclock.Instant(event.UTC), Summary: event.Summary}
		return p
	}

	text := amount + " that a vote has rolled back"
	loss := analyze.Loss{
		Node: witness.Name(), From: seqnos[0], To: last, Entries: last - seqnos[0] + 1, Uncounted: last - seqnos[0] + 1 - uint64(len(seqnos)),
		Text: text, Brief: text, Select: state.SeqnoFlags(last, last),
	}
	p.Severity = analyze.Warning
	return p.Loses(loss).Earlier()
}

// hasWriterReturned reports whether another run of the writer of a seqno was in a later view of the witness.
func hasWriterReturned(witness *state.Model, seqno uint64) bool {
	e, _ := witness.Cache.At(seqno)
	writer, _ := witness.Cache.Index.Source(e)
	name := witness.Named(writer)
	isLaterRun := func(p ondisk.Peer) bool { return name != "" && p.Name == name && !p.UUID.SameProcess(writer) }
	return slices.ContainsFunc(witness.PrimaryViews(), func(v *ondisk.Sighting) bool { return v.Seqno > seqno && slices.ContainsFunc(v.Members, isLaterRun) })
}
