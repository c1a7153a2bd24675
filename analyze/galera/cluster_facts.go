package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

func (g *group) facts(m *model) *Facts {
	f := &Facts{
		SSTInProgress: m.SST != "", CleanShutdown: m.clean(), Incomplete: m.Condition == incomplete, Inconsistent: m.Condition == inconsistent,
		JoinsBy: map[string]string{}, Condition: m.Condition.String(), Views: []ViewFacts{},
	}
	if m.WithGap != nil {
		f.Condition = backwards.String()
	}
	if s := m.State; s != nil && s.Size > 0 {
		f.Grastate = &GrastateFacts{s.Version, s.UUID.String(), s.Seqno, s.SafeToBootstrap}
	}
	if v := m.View; v != nil {
		f.Gvwstate = newGvwstateFacts(v, g.nameOf)
	}
	if c := m.Cache; c != nil && c.Last > 0 {
		f.Gcache = &GcacheFacts{c.UUID.String(), c.First, c.Last}
	}
	if m.Arbitrator {
		f.RecoveredFrom = "none"
		return f
	}
	f.RecoveredPosition, f.RecoveredFrom = m.Engine.Printed, m.Engine.From
	if !m.Span.Exact() && m.Span.Known {
		f.RecoveredFrom = m.Span.Because
	}
	if m.Span.Known {
		seqno := m.Span.Floor.LastProven()
		f.LowerBound = &seqno
	}
	if seqno, isProven := m.Span.Ceiling.Index(); isProven {
		f.UpperBound = &seqno
	}
	for _, donor := range g.usable() {
		if donor != m && donor.Span.Known {
			f.JoinsBy[donor.name()] = m.joinAsIs(donor).How
		}
	}
	f.Views = lists.Map(m.Sightings[max(0, len(m.Sightings)-maxViews):], func(s ondisk.Sighting) ViewFacts {
		return ViewFacts{s.Seqno, lists.Map(s.Members, func(p ondisk.Peer) string { return p.Name })}
	})
	return f
}

// draw marks the node's seqno axis: what it committed, what its cache holds,
// what it received and did not commit, where it differs from others.
func (m *model) draw(g *group) {
	var out []analyze.Stretch
	add := func(mark analyze.Mark, first, last uint64, label string) {
		if first >= 1 && last >= first {
			out = append(out, analyze.Stretch{Mark: mark, First: first, Last: last, Label: label})
		}
	}
	if m.Arbitrator {
		return
	}
	if m.Span.Known && m.Span.Floor.Exceeds(0) {
		add(analyze.MarkCommitted, 1, m.Span.Floor.LastProven(), "committed: "+m.Span.Because)
	}
	if c := m.Cache; c != nil && c.First > 0 && c.UUID == m.UUID {
		if m.Span.Known {
			add(analyze.MarkCache, c.First, min(c.Last, m.Span.Floor.LastProven()), c.File)
			add(analyze.MarkReceived, max(c.First, m.Span.Floor.FirstUnproven()), c.Last, "received, not committed here")
		} else {
			add(analyze.MarkCache, c.First, c.Last, c.File)
		}
	}
	if d := m.Node.Start.Discards; d != nil && d.To > 0 {
		add(analyze.MarkDiscarded, d.From, d.To, "after the damage in the redo log")
	}
	diverge := uint64(0)
	for _, o := range g.nodes {
		r := g.relation(m, o)
		forks := (r.fork() || r.mayFork()) && len(r.Tables) == 0 // rows do not show where
		if o != m && forks && (diverge == 0 || r.Diverge < diverge) {
			diverge = r.Diverge
		}
	}
	if diverge > 0 {
		add(analyze.MarkForked, diverge, m.Span.Floor.LastProven(), fmt.Sprintf("differs from %s on", prose.Seqno(diverge)))
	}
	m.Node.Picture = out
}
