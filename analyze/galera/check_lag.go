package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkLag reports what each node lacks and how it would get it.
func checkLag(g *group) (found check.Problems) {
	if !g.verdict.Decided {
		return found
	}
	w := g.node(g.verdict.Recommended)
	best := g.reach[w].Floor.LastProven()
	for _, m := range g.nodes {
		if m == w || m.UUID != w.UUID || !m.Condition.usable() {
			continue
		}
		b := g.reach[m]
		if b.Exact() && g.reach[w].Floor.IsAbove(b.Ceiling) {
			t := g.itemise(w, b.Floor.FirstUnproven(), best)
			switch {
			case g.mayHoldMore(w):
				found = append(found, check.New("LWG022", m.name(), m.positionEvidence(),
					"%s is at %s, and %s is at %s. It is missing at least %s (%s).",
					m.name(), b.number(), w.name(), w.reach(), t, prose.Range("seqno", b.Floor.FirstUnproven(), best)))
			case g.apart(m, w): // LWG069 describes the difference
			case t.Transactions+t.Schema+t.Unknown+t.Skipped == 0:
				found = append(found, check.New("LWG023", m.name(), m.positionEvidence(),
					"%s is at %s, and %s is at %s. They differ by %s and no transactions, so their rows are the same.",
					m.name(), b.number(), w.name(), g.reach[w].number(), t))
			default:
				found = append(found, check.New("LWG022", m.name(), m.positionEvidence(),
					"%s is at %s, and %s is at %s. It is missing %s (%s).",
					m.name(), b.number(), w.name(), g.reach[w].number(), t, prose.Range("seqno", b.Floor.FirstUnproven(), best)))
			}
		}
		if m.Span.Known && m.Span.Floor.IsAbove(g.reach[w].Ceiling) {
			found = append(found, check.New("LWG042", m.name(), m.positionEvidence(),
				"%s is at %s, and %s is at %s, but the extra seqnos are only view changes. "+
					"If the cluster continues from %s, this node fails to join with \"Reversing history: ... "+
					"this member has applied %d more events than the primary component\". Let it join with an empty directory, so that it receives an SST.",
				m.name(), m.Span.seqno(), w.name(), g.reach[w].number(), w.name(), m.Span.Floor.LastProven()-best))
		}
	}
	for _, m := range g.nodes {
		if m == w {
			continue
		}
		if j := m.joinAsIs(w); j.How == sst {
			found = append(found, check.New("LWG030", m.name(), m.stateEvidence(),
				"%s cannot join %s by IST: %s. A full state transfer (SST) replaces all its files%s.",
				m.name(), w.name(), j.Why, g.volume(w)))
		}
	}
	return found
}

// checkUncommitted reports write sets that a cache received and no node committed.
func checkUncommitted(g *group) (found check.Problems) {
	best := g.usable()
	if g.verdict.Decided {
		best = []*model{g.node(g.verdict.Recommended)}
	}
	b := g.beyond(best)
	if b.Holder == nil {
		return nil
	}
	told := "The nodes that sent them were analyzed and did not commit them, so no client received an acknowledgement, unless InnoDB flushes its log " +
		"late there (innodb_flush_log_at_trx_commit)."
	if b.Told > 0 {
		told = fmt.Sprintf("Only clients of %s may have received an acknowledgement.", prose.Join(b.By))
	}
	if by, _ := b.Holder.Cache.Answered(); b.Answered > 0 && g.isAbsent(by) {
		told = fmt.Sprintf("Clients of %s received acknowledgements up to at least %s. "+
			"%[1]s had committed those transactions, but the analyzed nodes had not applied them yet.",
			g.nameOf(by), prose.Seqno(b.Answered))
	} else if b.Answered > 0 {
		told = fmt.Sprintf("Clients received acknowledgements up to at least %s, because their connections continued with another transaction. "+
			"The data was therefore newer than these directories: an older backup or snapshot was restored, or InnoDB flushes its log late "+
			"(innodb_flush_log_at_trx_commit). Look for the replaced data before you start any server.", prose.Seqno(b.Answered))
	}
	found = append(found, check.New("LWG024", b.Holder.name(), b.Holder.eventEvidence(b.First),
		"The gcache of %s has %s (%s) that no analyzed node committed. The server does not apply write sets from the gcache at startup. %s",
		b.Holder.name(), b.All, prose.Range("seqno", b.First, b.Last), told))
	return found
}
