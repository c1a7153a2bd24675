package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A remainder is what was ordered after all that given nodes have committed.
type remainder struct {
	Holder      *Model // whose cache reaches furthest, nil if there is nothing
	First, Last uint64
	All         ondisk.Tally
	Told        uint64   // write sets of which a client may have been told that they are stored
	By          []string // the nodes that these clients were connected to
	Answered    uint64   // up to here clients were told for certain; 0 if nothing proves that
}

// Beyond returns the write sets after the best position that only a cache holds.
func (g *Comparison) Beyond(best []*Model) remainder {
	top := uint64(0)
	for _, m := range best {
		if m.Span.Exact() || m.Engine.IsRecoverable() {
			top = max(top, m.Span.Last())
		}
	}
	if top == 0 {
		return remainder{}
	}
	var r remainder
	for _, m := range g.Usable() {
		if m.UUID != best[0].UUID || !m.CacheFits() || g.Conflict(m, best[0]) {
			continue
		}
		if m.Cache.Last > max(top, r.Last) {
			r.Holder, r.First, r.Last = m, top+1, m.Cache.Last
		}
	}
	if r.Holder == nil {
		return remainder{}
	}
	if r.All = r.Holder.Cache.Tally(r.First, r.Last); r.All.Data() == 0 {
		return remainder{}
	}
	if _, last := r.Holder.Cache.Answered(); last > top {
		r.Answered = last
	}
	areCommitsDurable := !slices.ContainsFunc(g.Nodes, func(m *Model) bool { return m.WentOn() > 0 && !m.HasOptions() })
	for e := range r.Holder.Cache.Index.Range(int64(r.First), ondisk.MaxSeqno) {
		u, known := r.Holder.Cache.Index.Source(e)
		unanswered := areCommitsDurable && uint64(e.Seqno) > r.Answered && known && g.ToldNobody(u, uint64(e.Seqno), r.Holder.Cache)
		if e.Type() != galera.WriteSetAction || e.Skipped() || unanswered && !r.Holder.Cache.IsCreateSelect(e.Seqno) {
			continue
		}
		r.Told++
		if name := cmp.Or(g.NameOf(u), "an unknown node"); !slices.Contains(r.By, name) {
			r.By = append(r.By, name)
		}
	}
	return r
}

// WentOn returns the last write set that the node itself had committed for a client, if
// its directory ends before that; 0 if nothing shows that.
func (m *Model) WentOn() uint64 {
	own, _ := m.Self()
	if own.IsZero() || !m.Condition.Usable() || !m.HasKnownEnd() || !m.CacheFits() {
		return 0
	}
	for _, a := range m.Cache.Answers {
		if own.SameProcess(a.Source) && a.Seqno > 0 && uint64(a.Seqno) > m.Span.Last() && !m.Cache.HasOnlyCreateSelects(int64(m.Span.Last())+1, a.Seqno) {
			return uint64(a.Seqno)
		}
	}
	return 0
}

// ToldNobody reports whether the clients of a process can't have been told of success
// for a write set that its directory lacks. Only the node that sends a write set tells anybody,
// and after its own commit; that is on the disk by then, unless an option says later.
func (g *Comparison) ToldNobody(process galera.UUID, seqno uint64, witness *ondisk.Cache) bool {
	return slices.ContainsFunc(g.Usable(), func(m *Model) bool {
		own, _ := m.Self()
		isSender := !own.IsZero() && own.SameProcess(process)
		return isSender && !m.FlushesLate() && m.HasKnownEnd() && !m.predates(seqno, witness)
	})
}

// inFlight is how many write sets a member may have received or sent without having stored them.
const inFlight = 16

// predates reports whether the directory is a backup or snapshot from before its server sent a
// write set: another cache shows later commits of this server, or it is far from receiving the seqno.
func (m *Model) predates(seqno uint64, witness *ondisk.Cache) bool {
	return m.answeredAfter(m.Span.Last(), witness) || m.CacheFits() && max(m.Span.Last(), m.Cache.Last)+inFlight < seqno
}

// IsAbsent reports whether a process belongs to a known member that was not provided.
func (g *Comparison) IsAbsent(process galera.UUID) bool {
	name := g.NameOf(process)
	return name != "" && !slices.ContainsFunc(g.Nodes, func(m *Model) bool {
		own, ownName := m.Self()
		return ownName == name || ownName == "" && (own.IsZero() || own.SameProcess(process))
	})
}

// unverified returns the loss of write sets that absent members sent, and that a node with
// an inexact position received but may not have committed.
func (g *Comparison) unverified(w *Model) []analyze.Loss {
	if w.Span.Exact() || !w.CacheFits() {
		return nil
	}
	sent := map[galera.UUID]uint64{}
	for e := range w.Cache.Index.Range(int64(w.Span.Floor.FirstUnproven()), int64(w.Span.Last())) {
		if u, known := w.Cache.Index.Source(e); known && e.Type() == galera.WriteSetAction && !e.Skipped() {
			sent[u]++
		}
	}
	var n uint64
	for u, count := range sent {
		if g.IsAbsent(u) {
			n += count
		}
	}
	if n == 0 {
		return nil
	}
	text := fmt.Sprintf("up to %s from missing nodes that %s received but may not have committed", prose.Count(n, "transaction"), w.Name())
	return []analyze.Loss{{Node: w.Name(), Entries: n, From: w.Span.Floor.FirstUnproven(), To: w.Span.Last(), Brief: text, Text: text, Unapplied: true,
		Select: SeqnoFlags(w.Span.Floor.FirstUnproven(), w.Span.Last())}}
}

// Confirmed is what every plan loses that begins with w: nobody has it but a cache.
func (g *Comparison) Confirmed(w *Model) []analyze.Loss {
	all := g.Usable()
	slices.SortStableFunc(all, func(a, b *Model) int { return cmp.Compare(b.Span.Last(), a.Span.Last()) })
	best := slices.DeleteFunc(all, func(m *Model) bool { return m.UUID != w.UUID || g.Conflict(m, w) })
	if len(best) == 0 {
		return nil
	}
	return append(g.unverified(w), g.Beyond(best).loss()...)
}

func (r remainder) loss() []analyze.Loss {
	if r.Told == 0 {
		return nil
	}
	whose, many := prose.Join(r.By), prose.Count(r.Told, "transaction")
	return []analyze.Loss{{Node: r.Holder.Name(), Entries: r.Told, From: r.First, To: r.Last, Unapplied: r.Holder.WentOn() == 0, Select: SeqnoFlags(r.First, r.Last),
		Brief: fmt.Sprintf("up to %s that may have been acknowledged to clients of %s: "+
			"no analyzed node committed %s", many, whose, prose.Verb(r.Told, "it", "them")),
		Text: fmt.Sprintf("%s that were replicated but not committed by any analyzed node; "+
			"they may have been acknowledged to clients of %s", many, whose)}}
}
