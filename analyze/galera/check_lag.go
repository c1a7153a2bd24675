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
	best := g.reach[w].Lower
	for _, m := range g.nodes {
		if m == w || m.UUID != w.UUID || !m.Condition.usable() {
			continue
		}
		b := g.reach[m]
		if b.Exact() && b.Upper < best {
			t := g.itemise(w, b.Upper+1, best)
			switch {
			case g.mayHoldMore(w):
				found = append(found, check.New("LWG022", m.name(), m.positionEvidence(),
					"%s ends at %s, %s at %s. It lacks at least %s (%s).",
					m.name(), prose.Number(b.Upper), w.name(), w.reach(), t, prose.Range("seqno", b.Upper+1, best)))
			case g.apart(m, w): // LWG069 describes the difference
			case t.Transactions+t.Schema+t.Unknown+t.Skipped == 0:
				found = append(found, check.New("LWG023", m.name(), m.positionEvidence(),
					"%s ends at %s, %s at %s: between them are only %s and no transaction, so the rows are the same.",
					m.name(), prose.Number(b.Upper), w.name(), prose.Number(best), t))
			default:
				found = append(found, check.New("LWG022", m.name(), m.positionEvidence(),
					"%s ends at %s, %s at %s. It lacks %s (%s).",
					m.name(), prose.Number(b.Upper), w.name(), prose.Number(best), t, prose.Range("seqno", b.Upper+1, best)))
			}
		}
		if m.Span.Known && m.Span.Lower > g.reach[w].Lower {
			found = append(found, check.New("LWG042", m.name(), m.positionEvidence(),
				"%s is at %s, %s at %s: what it has more is only view changes of its own. "+
					"If the cluster continues from %s, it ends with \"Reversing history: ... "+
					"this member has applied %d more events than the primary component\" when it joins; let it join from an empty directory then, "+
					"for a full state transfer.",
				m.name(), prose.Seqno(m.Span.Lower), w.name(), prose.Number(best), w.name(), m.Span.Lower-best))
		}
	}
	for _, m := range g.nodes {
		if m == w {
			continue
		}
		if j := m.joinAsIs(w); j.How == sst {
			found = append(found, check.New("LWG030", m.name(), m.stateEvidence(),
				"%s cannot join %s incrementally: %s. A full state transfer replaces all its files%s.",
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
	told := "The nodes that sent them are here and did not commit them, so no client was told of success, unless InnoDB writes its log late there (innodb_flush_log_at_trx_commit)."
	if b.Told > 0 {
		told = fmt.Sprintf("Clients of %s may have been told of success; nobody else was.", prose.Join(b.By))
	}
	if by, _ := b.Holder.Cache.answered(); b.Answered > 0 && g.isAbsent(by) {
		told = fmt.Sprintf("Clients of %s were told of success up to %s at least. That node had committed them, and these had not applied them yet.",
			g.nameOf(by), prose.Seqno(b.Answered))
	} else if b.Answered > 0 {
		told = fmt.Sprintf("Clients were told of success up to %s at least: their connections went on with another transaction. So the data was newer than it is in these directories: somebody put back an older backup or snapshot, or InnoDB writes its log late (innodb_flush_log_at_trx_commit). Look for what was replaced before any server starts.", prose.Seqno(b.Answered))
	}
	found = append(found, check.New("LWG024", b.Holder.name(), b.Holder.eventEvidence(b.First),
		"The write-set cache of %s holds %s after %s (%s). What is there was ordered in the group, but no given node committed it, "+
			"and no server applies it from the cache at a start. %s",
		b.Holder.name(), b.All, prose.Seqno(b.First-1), prose.Range("seqno", b.First, b.Last), told))
	return found
}
