package galera

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/internal/tiebreak"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// decide answers who wrote last. A number is compared with numbers of the
// same history only, and a node is most recent if no other can be ahead.
func (g *comparison) decide(missing []ondisk.Peer) analyze.Verdict {
	v := analyze.Verdict{MostRecentStartable: g.startable()}
	if len(missing) > 0 {
		v.Missing, v.Provisional = peerNames(missing), true
	}
	list := withoutContinued(g.usable())
	best, why := g.newest(list)
	if why != "" {
		v.Reason = why
		return v
	}
	v.Decided, v.MostRecent, v.Recommended = true, names(best), best[0].name()
	slices.Sort(v.MostRecent)
	v.Reason = g.reason(best, list, v)
	return v
}

// newest returns the nodes that nobody can be ahead of, the one to go on with first.
// why says what leaves that to a person, "" if nothing does.
func (g *comparison) newest(list []*model) (best []*model, why string) {
	if len(list) == 0 {
		return nil, "None of the directories is a complete database with a position."
	}
	if why := cmp.Or(g.undecidable(list), g.strayWrites(list)); why != "" {
		return nil, why
	}
	best = lists.Where(list, func(m *model) bool { return g.certain(m, list) })
	if len(best) == 0 {
		best = g.together(list)
	}
	if len(best) == 0 && len(list) == 1 {
		return nil, "Only one directory is usable, and its position is unknown: " + g.boundsOf(list) + "."
	}
	if len(best) == 0 {
		return nil, "Only bounds of the positions are known, and they overlap: " + g.boundsOf(list) + "."
	}
	for _, m := range g.nodes {
		if m.Condition == backwards && m.Span.Known && m.Span.Floor.ProvesMoreThan(g.reach[best[0]].Floor) {
			return nil, fmt.Sprintf("%s is ahead of every healthy node, but its redo log is damaged, so its data cannot be trusted.", m.name())
		}
	}
	isTrusted := func(m *model) bool { return !m.mayBeVotedOut() }
	if !slices.ContainsFunc(best, isTrusted) && slices.ContainsFunc(list, isTrusted) {
		return nil, fmt.Sprintf("%s is ahead of the nodes with a valid state, but it may have been voted out as inconsistent. You must choose.", best[0].name())
	}
	best = g.withOwnWrites(g.whole(best))
	slices.SortStableFunc(best, g.prefer)
	return best, ""
}

const unnamedMayDiffer = "grastate.dat has the zero UUID, so the seqnos do not show how the nodes' data differs. Compare their tables before you choose."

// undecidable says why numbers do not decide, "" if they do.
func (g *comparison) undecidable(list []*model) string {
	uuids := lists.Distinct(list, func(m *model) galera.UUID { return m.UUID })
	if len(uuids) > 1 && slices.ContainsFunc(list, (*model).stoppedUnnamed) {
		return unnamedMayDiffer
	}
	if len(uuids) > 1 {
		return fmt.Sprintf("There are %d histories with different cluster UUIDs, and their seqnos cannot be compared. You must choose one.", len(uuids))
	}
	for i, a := range list {
		for _, b := range list[i+1:] {
			switch r := g.relation(a, b); {
			case r.fork():
				return fmt.Sprintf("Split brain: %s and %s committed different write sets from %s on. You must choose a side; "+
					"the other side loses its transactions.", a.name(), b.name(), prose.Seqno(r.Diverge))
			case len(r.Tables) > 0:
				return fmt.Sprintf("%s and %s have different rows at the same position. You must choose a side.", a.name(), b.name())
			case r.mayFork() && r.Separated.Sighting != nil:
				return fmt.Sprintf("%s and %s were in separate views from %s on, and both may have committed transactions there. You must choose a side.",
					a.name(), b.name(), prose.Seqno(r.Diverge))
			case r.mayFork():
				return fmt.Sprintf("%s and %s received different write sets from %s on, and the files do not show whether both "+
					"committed them.", a.name(), b.name(), prose.Seqno(r.Diverge))
			}
			if why := g.suspicion(a, b); why != "" {
				return why + " Their gcaches cannot be compared, so a split brain cannot be ruled out."
			}
		}
	}
	return ""
}

// together returns the nodes that nobody is certainly ahead of, if they died in
// one view: a start of all of them continues from whoever is ahead, so that it
// need not be known. nil if others of them may have gone on alone.
func (g *comparison) together(list []*model) []*model {
	newest := slices.DeleteFunc(slices.Clone(list), func(m *model) bool {
		return slices.ContainsFunc(list, func(o *model) bool { return g.reach[o].Known && g.reach[o].Floor.IsAbove(g.reach[m].Ceiling) })
	})
	for _, m := range newest {
		sameView := provider.IsSameView(m.View, newest[0].View)
		measured := g.reach[m].Known || m.Engine.NeedsServer()
		if !sameView || !measured || !m.Engine.IsRecoverable() || m.positionMayLag() {
			return nil
		}
	}
	if len(newest) < 2 {
		return nil
	}
	return newest
}

// certain reports whether no server can find a position beyond that of m on another node.
func (g *comparison) certain(m *model, list []*model) bool {
	b := g.reach[m]
	return b.Known && !slices.ContainsFunc(list, func(o *model) bool {
		return o != m && !b.Floor.Covers(g.reach[o].Ceiling) && !g.endsWithItsCache(o, b.Floor.LastProven())
	})
}

// endsWithItsCache reports whether a node is ranked as ending at or before seqno although only its cache says so. No server
// can tell more of it, so it could not be the base; plans state the assumption.
func (g *comparison) endsWithItsCache(m *model, seqno uint64) bool {
	b := g.reach[m]
	hasCache := m.cacheFits() && m.Cache.Last > 0
	return !b.Ceiling.IsProven() && !m.Engine.IsRecoverable() && hasCache && b.Last() <= seqno
}

// prefer orders equals: a server that can open the directory, one that lost
// nothing below its position, one that no check demotes, a state file that tells the truth, a
// safe_to_bootstrap that can be believed, a clean stop, the higher lower bound, a host that can start it, the cache that reaches
// back furthest, the member's identity.
func (g *comparison) prefer(a, b *model) int {
	return cmp.Or(
		cmp.Compare(rank.Int(a.stuck()), rank.Int(b.stuck())),
		cmp.Compare(rank.Int(a.hasLostData()), rank.Int(b.hasLostData())),
		g.compareBeforeZero(b, a),
		cmp.Compare(rank.Int(a.Problems.Has(check.Demoted)), rank.Int(b.Problems.Has(check.Demoted))),
		cmp.Compare(rank.Int(a.Condition != sound), rank.Int(b.Condition != sound)),
		cmp.Compare(rank.Int(!a.saysLast()), rank.Int(!b.saysLast())),
		cmp.Compare(rank.Int(!a.clean()), rank.Int(!b.clean())),
		g.compareUndecided(b, a),
		bound.CompareProven(g.reach[b].Floor, g.reach[a].Floor),
		cmp.Compare(rank.Int(g.isUnable(a)), rank.Int(g.isUnable(b))),
		cmp.Compare(a.serves(a.Span.Floor.LastProven()), b.serves(b.Span.Floor.LastProven())),
		tiebreak.Compare(a.tieKey(), b.tieKey()),
	)
}

// compareUndecided orders nodes by their prepared transactions, most of which a binary log commits.
func (g *comparison) compareUndecided(a, b *model) int {
	if !a.hasKnownEnd() || !b.hasKnownEnd() {
		return 0
	}
	return cmp.Compare(g.reach[a].Last(), g.reach[b].Last())
}

func (m *model) tieKey() tiebreak.Key { return tiebreak.KeyOf(m.Node.Identity, m.host()) }

// saysLast reports whether a state file that can be believed says that the node
// left the cluster last.
func (m *model) saysLast() bool {
	return provider.IsMarkedSafe(m.State) && !m.contradicted()
}

// inView reports whether a node, in any of its runs that a cache knows by
// name, is a member of a view.
func (g *comparison) inView(m *model, v *galera.View) bool {
	u, name := m.self()
	if !u.IsZero() && v.Has(u) {
		return true
	}
	return slices.ContainsFunc(v.Members, func(x galera.ViewMember) bool { return name != "" && g.nameOf(x.UUID) == name })
}

// nameOf looks a process up in all caches and logs.
func (g *comparison) nameOf(u galera.UUID) string {
	for _, m := range g.all {
		if own, name := m.self(); name != "" && own.SameProcess(u) && !own.IsZero() {
			return name
		}
	}
	for _, m := range g.all {
		if name := m.named(u); name != "" {
			return name
		}
	}
	return ""
}

// startable applies what servers and operators look at: of the directories
// that bootstrap as they are, those whose server would state the highest
// position.
func (g *comparison) startable() []string {
	able := lists.Where(g.nodes, func(m *model) bool {
		how := m.Node.Start.Outcome
		return (how == analyze.Clean || how == analyze.Discards) && !m.UUID.IsZero()
	})
	stated := func(m *model) int64 {
		if _, seqno, ok := m.SavedPosition(); ok {
			return seqno
		}
		return m.Engine.Seqno
	}
	return names(rank.Best(able, func(a, b *model) int { return cmp.Compare(stated(a), stated(b)) }))
}

func (g *comparison) boundsOf(list []*model) string {
	out := lists.Map(list, func(m *model) string { return m.name() + " (" + m.reach() + ")" })
	return strings.Join(out, ", ")
}

func (g *comparison) reason(best, all []*model, v analyze.Verdict) string {
	top := g.reach[best[0]]
	if g.wroteAlone(best[0]) && top.Exact() && !g.certain(best[0], all) {
		return fmt.Sprintf("%s %s without replication at %s, and the others are ahead by view changes only.",
			best[0].name(), best[0].Log.Unreplicated.Wrote(), top.seqno())
	}
	if !top.Exact() && !g.certain(best[0], all) {
		return fmt.Sprintf("%s crashed together, as the last members of cluster UUID %s. "+
			"Only bounds of their positions are known (%s); "+
			"their servers determine which is the most advanced.", prose.Join(v.MostRecent), best[0].historyName(), g.boundsOf(best))
	}
	text := fmt.Sprintf("%s %s the most advanced in "+
		"cluster UUID %s: %s", prose.Join(v.MostRecent), prose.Verb(len(best), "is", "are"), best[0].historyName(), top.seqno())
	switch {
	case len(all) == 1 && len(g.nodes) > 1:
		text = fmt.Sprintf("%s is the only complete database with a position: %s of %s", best[0].name(), top.seqno(), best[0].historyName())
	case len(all) > len(best):
		next := uint64(0)
		for _, m := range all {
			if !slices.Contains(best, m) && (len(m.holes()) == 0 || top.Floor.Exceeds(g.reach[m].Last())) {
				next = max(next, g.reach[m].Last())
			}
		}
		switch {
		case slices.ContainsFunc(all, func(m *model) bool { return !slices.Contains(best, m) && !g.reach[m].Ceiling.IsProven() }):
			text += "; no file of another node shows more"
		case next > 0 && next == top.Floor.LastProven(): // theirs is only known within bounds
			text += "; no other node can be ahead"
		case next > 0:
			text += fmt.Sprintf("; the others are at %s or below", prose.Number(next))
		}
	}
	for _, m := range all {
		if len(m.holes()) > 0 && !top.Floor.Exceeds(g.reach[m].Last()) {
			text += fmt.Sprintf("; %s is missing %s below its position", m.name(), prose.Places("seqno", m.holes()))
		}
	}
	if g.wroteAlone(best[0]) {
		text += fmt.Sprintf("; %s also %s without replication, and the others do not have those writes", best[0].name(), best[0].Log.Unreplicated.Wrote())
	}
	if len(best) > 1 {
		text += fmt.Sprintf("; of these, %s needs the least repair and is the fastest donor", best[0].name())
	}
	if v.Provisional {
		text += ", among the analyzed nodes"
	}
	return text + "."
}
