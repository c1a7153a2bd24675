package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkLag reports what each node lacks and how it would get it.
func checkLag(g *state.Group) (found check.Problems) {
	if !g.Verdict.Decided {
		return found
	}
	w := g.Node(g.Verdict.Recommended)
	best := g.Reach[w].Floor.LastProven()
	for _, m := range g.Nodes {
		if m == w || m.UUID != w.UUID || !m.Condition.Usable() {
			continue
		}
		b := g.Reach[m]
		if b.Exact() && g.Reach[w].Floor.IsAbove(b.Ceiling) {
			t := g.Itemise(w, b.Floor.FirstUnproven(), best)
			switch {
			case g.MayHoldMore(w):
				found = append(found, check.New("LWG022", m.Name(), m.PositionEvidence(),
					"%s is at %s, and %s is at %s. It is missing at least %s (%s).",
					m.Name(), b.Number(), w.Name(), w.Reach(), t, prose.Range("seqno", b.Floor.FirstUnproven(), best)))
			case g.Apart(m, w): // LWG069 describes the difference
			case t.Transactions+t.Schema+t.Unknown+t.Skipped == 0:
				found = append(found, check.New("LWG023", m.Name(), m.PositionEvidence(),
					"%s is at %s, and %s is at %s. They differ by %s and no transactions, so their rows are the same.",
					m.Name(), b.Number(), w.Name(), g.Reach[w].Number(), t))
			default:
				found = append(found, check.New("LWG022", m.Name(), m.PositionEvidence(),
					"%s is at %s, and %s is at %s. It is missing %s (%s).",
					m.Name(), b.Number(), w.Name(), g.Reach[w].Number(), t, prose.Range("seqno", b.Floor.FirstUnproven(), best)))
			}
		}
		if m.Span.Known && m.Span.Floor.IsAbove(g.Reach[w].Ceiling) {
			found = append(found, check.New("LWG042", m.Name(), m.PositionEvidence(),
				"%s is at %s, and %s is at %s, but the extra seqnos are only view changes. "+
					"If the cluster continues from %s, this node fails to join with \"Reversing history: ... "+
					"this member has applied %d more events than the primary component\". Let it join with an empty directory, so that it receives an SST.",
				m.Name(), m.Span.Seqno(), w.Name(), g.Reach[w].Number(), w.Name(), m.Span.Floor.LastProven()-best))
		}
	}
	for _, m := range g.Nodes {
		if m == w {
			continue
		}
		if j := m.JoinAsIs(w); j.How == state.SST {
			found = append(found, check.New("LWG030", m.Name(), m.StateEvidence(),
				"%s cannot join %s by IST: %s. A full state transfer (SST) replaces all its files%s.",
				m.Name(), w.Name(), j.Why, g.Volume(w)))
		}
	}
	return found
}

// checkUncommitted reports write sets that a cache received and no node committed.
func checkUncommitted(g *state.Group) (found check.Problems) {
	best := g.Usable()
	if g.Verdict.Decided {
		best = []*state.Model{g.Node(g.Verdict.Recommended)}
	}
	b := g.Beyond(best)
	if b.Holder == nil {
		return nil
	}
	told := "The nodes that sent them were analyzed and did not commit them, so no client received an acknowledgement, unless InnoDB flushes its log " +
		"late there (innodb_flush_log_at_trx_commit)."
	if b.Told > 0 {
		told = fmt.Sprintf("Only clients of %s may have received an acknowledgement.", prose.Join(b.By))
	}
	if by, _ := b.Holder.Cache.Answered(); b.Answered > 0 && g.IsAbsent(by) {
		told = fmt.Sprintf("Clients of %s received acknowledgements up to at least %s. "+
			"%[1]s had committed those transactions, but the analyzed nodes had not applied them yet.",
			g.NameOf(by), prose.Seqno(b.Answered))
	} else if b.Answered > 0 {
		told = fmt.Sprintf("Clients received acknowledgements up to at least %s, because their connections continued with another transaction. "+
			"The data was therefore newer than these directories: an older backup or snapshot was restored, or InnoDB flushes its log late "+
			"(innodb_flush_log_at_trx_commit). Look for the replaced data before you start any server.", prose.Seqno(b.Answered))
	}
	found = append(found, check.New("LWG024", b.Holder.Name(), b.Holder.EventEvidence(b.First),
		"The gcache of %s has %s (%s) that no analyzed node committed. The server does not apply write sets from the gcache at startup. %s",
		b.Holder.Name(), b.All, prose.Range("seqno", b.First, b.Last), told))
	return found
}
