package state

import (
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An ancestry says what shows that two nodes have the same history up to the end of the shorter one, or to their fork.
type ancestry uint8

const (
	presumed    ancestry = iota // only the seqnos, and nothing hints at a fork
	suspected                   // a file hints that one of them went on alone
	leftOthers                  // the shorter one was shut down while others continued
	isCopy                      // one is a backup or an earlier copy of a member
	byWriteSets                 // equal write sets at the end of the shorter one
	byComponent                 // one run of a server was in the last view of both
	byView                      // the shorter one was a member of the view that ordered its last seqno
)

func (a ancestry) isShown() bool { return a >= byWriteSets }

// byPosition returns two nodes, the one with the lower position first. Of two equals, the one that left the other comes first.
func byPosition(a, b *Model) (lower, higher *Model) {
	leftFirst := bound.CompareProven(b.Span.Floor, a.Span.Floor) == 0 && b.hasLeftOthers() && !a.hasLeftOthers()
	if a.Span.Floor.ProvesMoreThan(b.Span.Floor) || leftFirst {
		return b, a
	}
	return a, b
}

// relateByViews completes the relation of every pair that its caches leave open.
func (g *Comparison) relateByViews() {
	completed := maps.Clone(g.relations) // each pair is judged by the caches alone, whatever the order
	for i, a := range g.Nodes {
		for _, b := range g.Nodes[i+1:] {
			r := g.completeRelation(a, b)
			completed[[2]*Model{a, b}] = r
			completed[[2]*Model{b, a}] = r.reversed()
		}
	}
	g.relations = completed
}

func (g *Comparison) completeRelation(a, b *Model) Relation {
	r := g.Relation(a, b)
	lower, higher := byPosition(a, b)
	logged, hasRejoined := g.loggedFork(a, b, r)
	switch {
	case a.UUID != b.UUID || a.UUID.IsZero():
		return r
	case hasRejoined:
		return Relation{Diverge: logged.Seqno, Separated: logged, HasRejoined: true, AMay: 1, BMay: 1}
	case r.Diverge > 0, r.Overlap && !lower.Cache.Tally(r.To+1, lower.Span.Last()).MayHold():
		r.Ancestry = byWriteSets
		if view, ok := g.viewBeforeOverlap(a, b, r); ok {
			return r.separatedAt(view, view.Seqno, a, b)
		}
		return r
	case SharesRun(a.SavedProcesses(), b.SavedProcesses()):
		r.Ancestry = byComponent
		return r
	case a.Backup != nil, b.Backup != nil, g.outlived(a, b) != nil, g.outlived(b, a) != nil:
		r.Ancestry = isCopy
		return r
	}
	if view, ok := g.separatingView(lower, higher); ok && a.Span.Known && b.Span.Known {
		return r.separatedAt(view, max(view.Seqno, r.To+1), a, b)
	}
	r.Ancestry = g.ancestryByViews(lower, higher)
	return r
}

// separatedAt returns the relation of two nodes that a view shows apart from a seqno on.
func (r Relation) separatedAt(view WitnessedView, seqno uint64, a, b *Model) Relation {
	r.Separated = view
	r.Diverge = seqno
	r.Open = !view.Witness.IsBootstrap(view.Sighting)
	r.A, r.AMay = a.committed(seqno)
	r.B, r.BMay = b.committed(seqno)
	return r
}

func (g *Comparison) ancestryByViews(lower, higher *Model) ancestry {
	view := higher.ViewAt(lower.Span.Floor.LastProven())
	switch {
	case SharesRun(lower.finalProcesses(), higher.finalProcesses()):
		return byComponent
	case view != nil && lower.Span.Exact() && slices.ContainsFunc(view.Members, lower.Is):
		return byView
	case g.forkHint(lower, higher) != "":
		return suspected
	case lower.hasLeftOthers():
		return leftOthers
	}
	return presumed
}

// hasLeftOthers reports whether the node was shut down while its component had other members (galera/src/replicator_smm.cpp process_prim_conf_change).
func (m *Model) hasLeftOthers() bool {
	return m.Clean() && m.State != nil && m.State.SafeField.Present && !m.State.SafeToBootstrap
}

// forkHint says what suggests that two nodes which cannot be compared went on separately, "" if nothing does.
func (g *Comparison) forkHint(lower, higher *Model) string {
	isBehind := higher.Cache.Tally(lower.Span.Floor.FirstUnproven(), higher.Span.Floor.LastProven()).MayHold()
	switch a, b := lower, higher; {
	case a.SaysLast() && b.SaysLast():
		return fmt.Sprintf("%s and %s both record that they left the cluster last.", min(a.Name(), b.Name()), max(a.Name(), b.Name()))
	case a.View != nil && b.View != nil && !g.InView(a, &b.View.View) && !g.InView(b, &a.View.View):
		return fmt.Sprintf("%s and %s crashed in separate Primary Components.", min(a.Name(), b.Name()), max(a.Name(), b.Name()))
	case isBehind && a.Clean() && a.SaysLast():
		return fmt.Sprintf("%s records that it left the cluster last, but %s has a higher seqno.", a.Name(), b.Name())
	case isBehind && len(a.SavedProcesses()) == 1:
		return fmt.Sprintf("%s last ran as a cluster of its own, but %s has a higher seqno.", a.Name(), b.Name())
	}
	return ""
}

// Suspicion says why two nodes that cannot be compared may have gone on separately, "" if nothing points to it.
func (g *Comparison) Suspicion(a, b *Model) string {
	if g.Relation(a, b).Ancestry != suspected || g.link(a, b) != nil {
		return ""
	}
	return g.forkHint(byPosition(a, b))
}

// link returns a node that is shown to contain the history of the lower of two nodes, and to share its own with the higher.
func (g *Comparison) link(a, b *Model) *Model {
	lower, higher := byPosition(a, b)
	return lists.First(g.Nodes, func(o *Model) bool {
		x := g.Relation(lower, o)
		y := g.Relation(o, higher)
		forksLater := !lower.Span.Floor.Reaches(y.Diverge) && !y.Open
		areShown := x.Ancestry.isShown() && y.Ancestry.isShown()
		isLinked := areShown && x.Diverge == 0 && (y.Diverge == 0 || forksLater)
		return isLinked && o.Span.Known && !lower.Span.Floor.ProvesMoreThan(o.Span.Floor)
	})
}

// MayHaveForked reports whether a fork of two nodes with one cluster UUID is proven or suspected.
func (g *Comparison) MayHaveForked(a, b *Model) bool {
	return g.Conflict(a, b) || g.Suspicion(a, b) != ""
}

// SharedHistory returns the premise that m has no write of its own below the position of base.
func (g *Comparison) SharedHistory(m, base *Model) analyze.Premise {
	claim := analyze.InHistory.Of(m.Name())
	r := g.Relation(m, base)
	lower, higher := byPosition(m, base)
	switch {
	case g.areLevel(m, base) && g.HaveSameData(m, base):
		return SameDataPremise(m, base)
	case r.Separated.Sighting != nil:
		return claim.Shown(fmt.Sprintf("%s and %s were in separate views from %s on", m.Name(), base.Name(), prose.Seqno(r.Diverge)), r.Separated.Evidence())
	case r.Ancestry == byWriteSets && r.Diverge > 0:
		text := fmt.Sprintf("the gcaches of %s and %s differ only from %s on", m.Name(), base.Name(), prose.Seqno(r.Diverge))
		return claim.Shown(text, append(m.EventEvidence(r.Diverge), base.EventEvidence(r.Diverge)...))
	case r.Ancestry == byWriteSets:
		text := fmt.Sprintf("%s and %s have equal write sets at %s", m.Name(), base.Name(), prose.Range("seqno", r.From, r.To))
		return claim.Shown(text, append(m.EventEvidence(r.To), base.EventEvidence(r.To)...))
	case r.Ancestry == byComponent:
		text := fmt.Sprintf("the last views of %s and %s are of one Primary Component", m.Name(), base.Name())
		return claim.Shown(text, append(m.FinalViewEvidence(), base.FinalViewEvidence()...))
	case r.Ancestry == byView:
		text := fmt.Sprintf("%s was a member of the view in which %s committed %s", lower.Name(), higher.Name(), prose.Seqno(lower.Span.Floor.LastProven()))
		return claim.Shown(text, WitnessedView{higher.ViewAt(lower.Span.Floor.LastProven()), higher}.Evidence())
	}
	if o := g.link(m, base); o != nil {
		evidence := append(g.SharedHistory(m, o).Evidence, g.SharedHistory(o, base).Evidence...)
		return claim.Shown(fmt.Sprintf("%s and %s each share their history with %s", m.Name(), base.Name(), o.Name()), evidence)
	}
	switch r.Ancestry {
	case suspected:
		doubt := fmt.Sprintf("%s and %s may have committed different transactions", m.Name(), base.Name())
		return claim.Unknown(doubt, m.PositionEvidence()...).EndedBy(CompareRows)
	case isCopy:
		return claim.Standing(fmt.Sprintf("%s is an earlier state of the history of %s", lower.Name(), higher.Name()), lower.PositionEvidence()...)
	case leftOthers:
		text := fmt.Sprintf("%s continued the history that %s left while other members were running", higher.Name(), lower.Name())
		return claim.Standing(text, lower.At(lower.State.SafeField.Span, "safe_to_bootstrap: 0")...)
	}
	return claim.AssumedOfSubject("accepted no writes while separated from "+base.Name()+" (no gcache or view links them)", m.PositionEvidence()...).
		EndedBy("provide the error logs since " + m.Name() + " left")
}

func (v WitnessedView) Evidence() []analyze.Evidence {
	return v.Witness.At(v.Source, "members: "+prose.Join(PeerNames(v.Members)))
}

func (m *Model) FinalViewEvidence() []analyze.Evidence {
	if m.View != nil {
		return m.At(m.View.ViewIDField.Span, m.View.ViewIDField.Raw)
	}
	return WitnessedView{m.ViewAt(m.Span.Floor.LastProven()), m}.Evidence()
}
