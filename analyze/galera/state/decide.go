package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/internal/tiebreak"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Decide answers who wrote last. A number is compared with numbers of the
// same history only, and a node is most recent if no other can be ahead.
func (g *Comparison) Decide(missing []ondisk.Peer) analyze.Verdict {
	v := analyze.Verdict{MostRecentStartable: g.startable()}
	if len(missing) > 0 {
		v.Missing, v.Provisional = PeerNames(missing), true
	}
	list := WithoutContinued(g.Usable())
	best, why := g.newest(list)
	if why != "" {
		v.Reason = why
		return v
	}
	v.Decided, v.MostRecent, v.Recommended = true, Names(best), best[0].Name()
	slices.Sort(v.MostRecent)
	v.Reason = g.reason(best, list, v)
	return v
}

// newest returns the nodes that nobody can be ahead of, the one to go on with first.
// why says what leaves that to a person, "" if nothing does.
func (g *Comparison) newest(list []*Model) (best []*Model, why string) {
	if len(list) == 0 {
		return nil, "None of the directories is a complete database with a position."
	}
	if why := cmp.Or(g.Undecidable(list), g.StrayWrites(list)); why != "" {
		return nil, why
	}
	best = lists.Where(list, func(m *Model) bool { return g.Certain(m, list) })
	if len(best) == 0 {
		best = g.together(list)
	}
	if len(best) == 0 && len(list) == 1 {
		return nil, "Only one directory is usable, and its position is unknown: " + g.boundsOf(list) + "."
	}
	if len(best) == 0 {
		return nil, "Only bounds of the positions are known, and they overlap: " + g.boundsOf(list) + "."
	}
	for _, m := range g.Nodes {
		if m.Condition == Backwards && m.Span.Known && m.Span.Floor.ProvesMoreThan(g.Reach[best[0]].Floor) {
			return nil, fmt.Sprintf("%s is ahead of every healthy node, but its redo log is damaged, so its data cannot be trusted.", m.Name())
		}
	}
	isTrusted := func(m *Model) bool { return !m.MayBeVotedOut() }
	if !slices.ContainsFunc(best, isTrusted) && slices.ContainsFunc(list, isTrusted) {
		return nil, fmt.Sprintf("%s is ahead of the nodes with a valid state, but it may have been voted out as inconsistent. You must choose.", best[0].Name())
	}
	best = g.withOwnWrites(g.whole(best))
	slices.SortStableFunc(best, g.Prefer)
	return best, ""
}

const UnnamedMayDiffer = "grastate.dat has the zero UUID, so the seqnos do not show how the nodes' data differs. Compare their tables before you choose."

// Undecidable says why numbers do not decide, "" if they do.
func (g *Comparison) Undecidable(list []*Model) string {
	uuids := lists.Distinct(list, func(m *Model) galera.UUID { return m.UUID })
	if len(uuids) > 1 && slices.ContainsFunc(list, (*Model).StoppedUnnamed) {
		return UnnamedMayDiffer
	}
	if len(uuids) > 1 {
		return fmt.Sprintf("There are %d histories with different cluster UUIDs, and their seqnos cannot be compared. You must choose one.", len(uuids))
	}
	for i, a := range list {
		for _, b := range list[i+1:] {
			switch r := g.Relation(a, b); {
			case r.Fork():
				return fmt.Sprintf("Split brain: %s and %s committed different write sets from %s on. You must choose a side; "+
					"the other side loses its transactions.", a.Name(), b.Name(), prose.Seqno(r.Diverge))
			case len(g.LackedTables(a, b))+len(g.LackedTables(b, a)) > 0:
				return fmt.Sprintf("Only one of %s and %s has %s. You must choose a side.", a.Name(), b.Name(), BriefList(ondisk.TablesOf(r.Tables)))
			case len(r.Tables) > 0:
				return fmt.Sprintf("%s and %s have different rows%s. You must choose a side.", a.Name(), b.Name(),
					prose.Either(g.HaveGap(a, b), ", beyond those that their write sets explain", " at the same position"))
			case r.MayFork() && r.Separated.Sighting != nil:
				return fmt.Sprintf("%s and %s were in separate views from %s on, and both may have committed transactions there. You must choose a side.",
					a.Name(), b.Name(), prose.Seqno(r.Diverge))
			case r.MayFork():
				return fmt.Sprintf("%s and %s received different write sets from %s on, and the files do not show whether both "+
					"committed them.", a.Name(), b.Name(), prose.Seqno(r.Diverge))
			}
			if why := g.Suspicion(a, b); why != "" {
				return why + " Their gcaches cannot be compared, so a split brain cannot be ruled out."
			}
		}
	}
	return ""
}

// together returns the nodes that nobody is certainly ahead of, if they died in
// one view: a start of all of them continues from whoever is ahead, so that it
// need not be known. nil if others of them may have gone on alone.
func (g *Comparison) together(list []*Model) []*Model {
	newest := slices.DeleteFunc(slices.Clone(list), func(m *Model) bool {
		return slices.ContainsFunc(list, func(o *Model) bool { return g.Reach[o].Known && g.Reach[o].Floor.IsAbove(g.Reach[m].Ceiling) })
	})
	for _, m := range newest {
		sameView := provider.IsSameView(m.View, newest[0].View)
		measured := g.Reach[m].Known || m.Engine.NeedsServer()
		if !sameView || !measured || !m.Engine.IsRecoverable() || m.PositionMayLag() {
			return nil
		}
	}
	if len(newest) < 2 {
		return nil
	}
	return newest
}

// Certain reports whether no server can find a position beyond that of m on another node.
func (g *Comparison) Certain(m *Model, list []*Model) bool {
	b := g.Reach[m]
	return b.Known && !slices.ContainsFunc(list, func(o *Model) bool {
		return o != m && !b.Floor.Covers(g.Reach[o].Ceiling) && !g.EndsWithItsCache(o, b.Floor.LastProven())
	})
}

// EndsWithItsCache reports whether a node is ranked as ending at or before seqno although only its cache says so. No server
// can tell more of it, so it could not be the base; plans state the assumption.
func (g *Comparison) EndsWithItsCache(m *Model, seqno uint64) bool {
	b := g.Reach[m]
	hasCache := m.CacheFits() && m.Cache.Last > 0
	return !b.Ceiling.IsProven() && !m.Engine.IsRecoverable() && hasCache && b.Last() <= seqno
}

// Prefer orders equals: a server that can open the directory, one that lost
// nothing below its position, one that no check demotes, a state file that tells the truth, a
// safe_to_bootstrap that can be believed, a clean stop, the higher lower bound, a host that can start it, the cache that reaches
// back furthest, the member's identity.
func (g *Comparison) Prefer(a, b *Model) int {
	return cmp.Or(
		cmp.Compare(rank.Int(a.Stuck()), rank.Int(b.Stuck())),
		cmp.Compare(rank.Int(a.HasLostData()), rank.Int(b.HasLostData())),
		g.CompareBeforeZero(b, a),
		cmp.Compare(rank.Int(a.Problems.Has(check.Demoted)), rank.Int(b.Problems.Has(check.Demoted))),
		cmp.Compare(rank.Int(a.Condition != Sound), rank.Int(b.Condition != Sound)),
		cmp.Compare(rank.Int(!a.SaysLast()), rank.Int(!b.SaysLast())),
		cmp.Compare(rank.Int(!a.Clean()), rank.Int(!b.Clean())),
		g.compareUndecided(b, a),
		bound.CompareProven(g.Reach[b].Floor, g.Reach[a].Floor),
		cmp.Compare(rank.Int(g.IsUnable(a)), rank.Int(g.IsUnable(b))),
		cmp.Compare(a.Serves(a.Span.Floor.LastProven()), b.Serves(b.Span.Floor.LastProven())),
		tiebreak.Compare(a.tieKey(), b.tieKey()),
	)
}

// compareUndecided orders nodes by their prepared transactions, most of which a binary log commits.
func (g *Comparison) compareUndecided(a, b *Model) int {
	if !a.HasKnownEnd() || !b.HasKnownEnd() {
		return 0
	}
	return cmp.Compare(g.Reach[a].Last(), g.Reach[b].Last())
}

func (m *Model) tieKey() tiebreak.Key { return tiebreak.KeyOf(m.Node.Identity, m.Host()) }

// SaysLast reports whether a state file that can be believed says that the node
// left the cluster last.
func (m *Model) SaysLast() bool {
	return provider.IsMarkedSafe(m.State) && !m.Contradicted()
}

// InView reports whether a node, in any of its runs that a cache knows by
// name, is a member of a view.
func (g *Comparison) InView(m *Model, v *galera.View) bool {
	u, name := m.Self()
	if !u.IsZero() && v.Has(u) {
		return true
	}
	return slices.ContainsFunc(v.Members, func(x galera.ViewMember) bool { return name != "" && g.NameOf(x.UUID) == name })
}

// NameOf looks a process up in all caches and logs.
func (g *Comparison) NameOf(u galera.UUID) string {
	for _, m := range g.All {
		if own, name := m.Self(); name != "" && own.SameProcess(u) && !own.IsZero() {
			return name
		}
	}
	for _, m := range g.All {
		if name := m.Named(u); name != "" {
			return name
		}
	}
	return ""
}

// startable applies what servers and operators look at: of the directories
// that bootstrap as they are, those whose server would state the highest
// position.
func (g *Comparison) startable() []string {
	able := lists.Where(g.Nodes, func(m *Model) bool {
		how := m.Node.Start.Outcome
		return (how == analyze.Clean || how == analyze.Discards) && !m.UUID.IsZero()
	})
	stated := func(m *Model) int64 {
		if _, seqno, ok := m.SavedPosition(); ok {
			return seqno
		}
		return m.Engine.Seqno
	}
	return Names(rank.Best(able, func(a, b *Model) int { return cmp.Compare(stated(a), stated(b)) }))
}

func (g *Comparison) boundsOf(list []*Model) string {
	out := lists.Map(list, func(m *Model) string { return m.Name() + " (" + m.Reach() + ")" })
	return strings.Join(out, ", ")
}

func (g *Comparison) reason(best, all []*Model, v analyze.Verdict) string {
	top := g.Reach[best[0]]
	if g.WroteAlone(best[0]) && top.Exact() && !g.Certain(best[0], all) {
		return fmt.Sprintf("%s %s without replication at %s, and the others are ahead by view changes only.",
			best[0].Name(), best[0].Log.Unreplicated.Wrote(), top.Seqno())
	}
	if !top.Exact() && !g.Certain(best[0], all) {
		return fmt.Sprintf("%s crashed together, as the last members of cluster UUID %s. "+
			"Only bounds of their positions are known (%s); "+
			"their servers determine which is the most advanced.", prose.Join(v.MostRecent), best[0].HistoryName(), g.boundsOf(best))
	}
	text := fmt.Sprintf("%s %s the most advanced in "+
		"cluster UUID %s: %s", prose.Join(v.MostRecent), prose.Verb(len(best), "is", "are"), best[0].HistoryName(), top.Seqno())
	switch {
	case len(all) == 1 && len(g.Nodes) > 1:
		text = fmt.Sprintf("%s is the only complete database with a position: %s of %s", best[0].Name(), top.Seqno(), best[0].HistoryName())
	case len(all) > len(best):
		next := uint64(0)
		for _, m := range all {
			if !slices.Contains(best, m) && (len(m.Holes()) == 0 || top.Floor.Exceeds(g.Reach[m].Last())) {
				next = max(next, g.Reach[m].Last())
			}
		}
		switch {
		case slices.ContainsFunc(all, func(m *Model) bool { return !slices.Contains(best, m) && !g.Reach[m].Ceiling.IsProven() }):
			text += "; no file of another node shows more"
		case next > 0 && next == top.Floor.LastProven(): // theirs is only known within bounds
			text += "; no other node can be ahead"
		case next > 0:
			text += fmt.Sprintf("; the others are at %s or below", prose.Number(next))
		}
	}
	for _, m := range all {
		if len(m.Holes()) > 0 && !top.Floor.Exceeds(g.Reach[m].Last()) {
			text += fmt.Sprintf("; %s is missing %s below its position", m.Name(), prose.Places("seqno", m.Holes()))
		}
	}
	if g.WroteAlone(best[0]) {
		text += fmt.Sprintf("; %s also %s without replication, and the others do not have those writes", best[0].Name(), best[0].Log.Unreplicated.Wrote())
	}
	if len(best) > 1 {
		text += fmt.Sprintf("; of these, %s needs the least repair and is the fastest donor", best[0].Name())
	}
	if v.Provisional {
		text += ", among the analyzed nodes"
	}
	return text + "."
}
