package checks

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// checkSharedMemory reports shared memory files from which the server takes no position.
func checkSharedMemory(_ *state.Ranking, m *state.Member) (found check.Problems) {
	h := m.Host
	for _, x := range h.Strangers {
		found = append(found, check.New("LWM021", h.Name, h.File(x.File, "does not match data_dir "+h.DataDir),
			"For this data_dir the name would be %s. The file belongs to another server or to a differently spelled data_dir, so this server "+
				"never reads it.", manticore.SharedMemoryName(h.DataDir)))
	}
	if h.Memory != nil && h.Memory.Damage != nil && !h.HasNewerMemory() {
		found = append(found, check.New("LWM021", h.Name, h.Damage(h.Memory.Damage),
			"searchd logs an error, ignores the file and removes it."))
	}
	if p := m.Memory; p != nil && provider.HasHistory(m.State) && p.UUID != m.State.UUID.String() {
		found = append(found, check.New("LWM021", h.Name, h.At(p.Span, fmt.Sprintf("%s:%d", p.UUID, p.Seqno)),
			"The entry for cluster %s has a different state UUID than grastate.dat, so Galera ignores its position.", m.Name))
	}
	return found
}

// checkPosition compares the positions that a member recorded with what its tables hold.
func checkPosition(g *state.Ranking, m *state.Member) (found check.Problems) {
	if !m.Counts {
		return found
	}
	h := m.Host
	seqno, proven, writable := g.Seqno(m)
	if n := g.Ahead(m); n > 0 {
		source, recorded, evidence := "grastate.dat", int64(0), m.QuoteState("seqno")
		if m.Memory != nil && !m.Clean() {
			source, recorded, evidence = "the shared memory copy", m.Memory.Seqno, h.At(m.Memory.Span, prose.Seqno(m.Memory.Seqno))
		} else if m.Clean() {
			recorded = m.State.Seqno
		}
		do := "Let it rejoin by SST, and never bootstrap it."
		if m.Memory != nil {
			do = "Remove " + path.Join("/dev/shm", path.Base(m.Memory.Span.File)) +
				" before its next start so that it rejoins by SST, and never bootstrap it."
		}
		p := check.New("LWM019", h.Name, append(evidence, m.QuoteTables()...),
			"%s records %s, but the tables on disk are only at %s: %s that the node had committed %s missing. "+
				"searchd trusts the recorded position, so an IST would skip them. %s",
			prose.Sentence(source), prose.Seqno(recorded), prose.Number(recorded-n), prose.Count(n, "write set"), prose.Verb(n, "is", "are"),
			do)
		found = append(found, unlessHeldElsewhere(g, m, p, fmt.Sprintf("%s committed write sets that are in no table", h.Name)))
	}
	if n := g.Lost(m) - g.Ahead(m); n > 0 && g.Ahead(m) == 0 && m.Cache != nil {
		how := "The node was killed before it applied them, or lost them with its binlog."
		if !m.Crashed() {
			how = "They were lost with the binlog, or the tables are from an earlier time."
		}
		found = append(found, check.New("LWM020", h.Name, append(h.At(m.Cache.Place(m.Cache.LastOwn()), prose.Seqno(m.Cache.LastOwn())), m.QuoteTables()...),
			"galera.cache reaches %s, but the tables only %s: %s. %s",
			prose.Seqno(m.Cache.LastOwn()), prose.Number(m.Cache.LastOwn()-n), prose.Count(n, "write set")+prose.Verb(n, " is", " are")+" missing", how))
	}
	if m.Crashed() && proven && g.Seqnos.OK {
		sum, _ := m.Sum()
		note := ""
		if !writable {
			note = " It is not written into a repaired grastate.dat, because earlier write sets may be missing from the tables."
		}
		found = append(found, check.New("LWM039", h.Name, append(m.QuoteState("seqno"), m.QuoteTables()...),
			"grastate.dat has seqno -1. The tables contain %s transactions, and the seqno is ahead of the transaction count by %s on %s, so the "+
				"position is %s.%s",
			prose.Number(sum), prose.Number(seqno-sum), prose.Join(g.Seqnos.Voters), prose.Number(seqno), note))
	}
	return found
}

// checkSkips reports the tables of a member that has rejoined without some of its commits. Binlogs show that while it runs too.
func checkSkips(_ *state.Ranking, m *state.Member) check.Problems {
	tables := lists.Distinct(m.Skips, func(s state.Skip) string { return s.Table })
	return lists.Map(tables, func(table string) check.Problem {
		s := lists.First(m.Skips, func(s state.Skip) bool { return s.Table == table })
		p := check.New("LWM019", m.NodeName(), append(state.EvidenceOf(m, s.Table), state.EvidenceOf(s.Peer, s.Table)...),
			"Table %s lacks %s that %s has. From TID %s on, its binlog has only later transactions of that node, under lower TIDs. "+
				"No IST brings the missing ones back: let it rejoin by SST, and never bootstrap it.",
			s.Table, prose.Count(s.Count, "transaction"), s.Peer.NodeName(), prose.Number(s.At))
		return p.With(state.IncompleteTable | state.ReplacedByTransfer).Harmless("another node has every transaction in its binlog")
	})
}

// checkCachedWriteSets reports write sets that only a cache has.
func checkCachedWriteSets(g *state.Group) (found check.Problems) {
	s, ok := g.Surviving()
	if !ok {
		return found
	}
	c := s.Member.Cache
	found = append(found, check.New("LWM047", s.Member.NodeName(), append(s.Member.Host.At(c.Place(s.First), prose.Seqno(s.First)),
		s.Member.Host.At(c.Place(s.Last), prose.Seqno(s.Last))...),
		"%s contains %s (%s), but the galera.cache of %s does. The node was overwritten by a state transfer, or killed before it applied them. "+
			"Keep a copy: searchd empties the file when the node joins.",
		prose.Either(g.Seqnos.IsEstimate, "Unless the other caches have lost their end, no table", "No table"),
		prose.Range("write set", s.First, s.Last), prose.Count(s.Count(), "transaction"), s.Member.NodeName()))
	return found
}
