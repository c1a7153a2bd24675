package galera

import (
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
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
func byPosition(a, b *model) (lower, higher *model) {
	leftFirst := bound.CompareProven(b.Span.Floor, a.Span.Floor) == 0 && b.hasLeftOthers() && !a.hasLeftOthers()
	if a.Span.Floor.ProvesMoreThan(b.Span.Floor) || leftFirst {
		return b, a
	}
	return a, b
}

// relateByViews completes the relation of every pair that its caches leave open.
func (g *comparison) relateByViews() {
	completed := maps.Clone(g.relations) // each pair is judged by the caches alone, whatever the order
	for i, a := range g.nodes {
		for _, b := range g.nodes[i+1:] {
			r := g.completeRelation(a, b)
			completed[[2]*model{a, b}] = r
			completed[[2]*model{b, a}] = r.reversed()
		}
	}
	g.relations = completed
}

func (g *comparison) completeRelation(a, b *model) relation {
	r := g.relation(a, b)
	lower, higher := byPosition(a, b)
	logged, hasRejoined := g.loggedFork(a, b, r)
	switch {
	case a.UUID != b.UUID || a.UUID.IsZero():
		return r
	case hasRejoined:
		return relation{Diverge: logged.Seqno, Separated: logged, HasRejoined: true, AMay: 1, BMay: 1}
	case r.Diverge > 0, r.Overlap && !lower.Cache.Tally(r.To+1, lower.Span.Last()).MayHold():
		r.Ancestry = byWriteSets
		if view, ok := g.viewBeforeOverlap(a, b, r); ok {
			return r.separatedAt(view, view.Seqno, a, b)
		}
		return r
	case sharesRun(a.savedProcesses(), b.savedProcesses()):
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
func (r relation) separatedAt(view witnessedView, seqno uint64, a, b *model) relation {
	r.Separated = view
	r.Diverge = seqno
	r.Open = !view.witness.isBootstrap(view.Sighting)
	r.A, r.AMay = a.committed(seqno)
	r.B, r.BMay = b.committed(seqno)
	return r
}

func (g *comparison) ancestryByViews(lower, higher *model) ancestry {
	view := higher.viewAt(lower.Span.Floor.LastProven())
	switch {
	case sharesRun(lower.finalProcesses(), higher.finalProcesses()):
		return byComponent
	case view != nil && lower.Span.Exact() && slices.ContainsFunc(view.Members, lower.is):
		return byView
	case g.forkHint(lower, higher) != "":
		return suspected
	case lower.hasLeftOthers():
		return leftOthers
	}
	return presumed
}

// hasLeftOthers reports whether the node was shut down while its component had other members (galera/src/replicator_smm.cpp process_prim_conf_change).
func (m *model) hasLeftOthers() bool {
	return m.clean() && m.State != nil && m.State.SafeField.Present && !m.State.SafeToBootstrap
}

// forkHint says what suggests that two nodes which cannot be compared went on separately, "" if nothing does.
func (g *comparison) forkHint(lower, higher *model) string {
	isBehind := higher.Cache.Tally(lower.Span.Floor.FirstUnproven(), higher.Span.Floor.LastProven()).MayHold()
	switch a, b := lower, higher; {
	case a.saysLast() && b.saysLast():
		return fmt.Sprintf("%s and %s both record that they left the cluster last.", min(a.name(), b.name()), max(a.name(), b.name()))
	case a.View != nil && b.View != nil && !g.inView(a, &b.View.View) && !g.inView(b, &a.View.View):
		return fmt.Sprintf("%s and %s crashed in separate Primary Components.", min(a.name(), b.name()), max(a.name(), b.name()))
	case isBehind && a.clean() && a.saysLast():
		return fmt.Sprintf("%s records that it left the cluster last, but %s has a higher seqno.", a.name(), b.name())
	case isBehind && len(a.savedProcesses()) == 1:
		return fmt.Sprintf("%s last ran as a cluster of its own, but %s has a higher seqno.", a.name(), b.name())
	}
	return ""
}

// suspicion says why two nodes that cannot be compared may have gone on separately, "" if nothing points to it.
func (g *comparison) suspicion(a, b *model) string {
	if g.relation(a, b).Ancestry != suspected || g.link(a, b) != nil {
		return ""
	}
	return g.forkHint(byPosition(a, b))
}

// link returns a node that is shown to contain the history of the lower of two nodes, and to share its own with the higher.
func (g *comparison) link(a, b *model) *model {
	lower, higher := byPosition(a, b)
	return lists.First(g.nodes, func(o *model) bool {
		x := g.relation(lower, o)
		y := g.relation(o, higher)
		forksLater := !lower.Span.Floor.Reaches(y.Diverge) && !y.Open
		areShown := x.Ancestry.isShown() && y.Ancestry.isShown()
		isLinked := areShown && x.Diverge == 0 && (y.Diverge == 0 || forksLater)
		return isLinked && o.Span.Known && !lower.Span.Floor.ProvesMoreThan(o.Span.Floor)
	})
}

// mayHaveForked reports whether a fork of two nodes with one cluster UUID is proven or suspected.
func (g *comparison) mayHaveForked(a, b *model) bool {
	return g.conflict(a, b) || g.suspicion(a, b) != ""
}

// sharedHistory returns the premise that m has no write of its own below the position of base.
func (g *comparison) sharedHistory(m, base *model) analyze.Premise {
	claim := analyze.InHistory.Of(m.name())
	r := g.relation(m, base)
	lower, higher := byPosition(m, base)
	switch {
	case g.areLevel(m, base) && g.haveSameData(m, base):
		return sameDataPremise(m, base)
	case r.Separated.Sighting != nil:
		return claim.Shown(fmt.Sprintf("%s and %s were in separate views from %s on", m.name(), base.name(), prose.Seqno(r.Diverge)), r.Separated.evidence())
	case r.Ancestry == byWriteSets && r.Diverge > 0:
		text := fmt.Sprintf("the gcaches of %s and %s differ only from %s on", m.name(), base.name(), prose.Seqno(r.Diverge))
		return claim.Shown(text, append(m.eventEvidence(r.Diverge), base.eventEvidence(r.Diverge)...))
	case r.Ancestry == byWriteSets:
		text := fmt.Sprintf("%s and %s have equal write sets at %s", m.name(), base.name(), prose.Range("seqno", r.From, r.To))
		return claim.Shown(text, append(m.eventEvidence(r.To), base.eventEvidence(r.To)...))
	case r.Ancestry == byComponent:
		text := fmt.Sprintf("the last views of %s and %s are of one Primary Component", m.name(), base.name())
		return claim.Shown(text, append(m.finalViewEvidence(), base.finalViewEvidence()...))
	case r.Ancestry == byView:
		text := fmt.Sprintf("%s was a member of the view in which %s committed %s", lower.name(), higher.name(), prose.Seqno(lower.Span.Floor.LastProven()))
		return claim.Shown(text, witnessedView{higher.viewAt(lower.Span.Floor.LastProven()), higher}.evidence())
	}
	if o := g.link(m, base); o != nil {
		evidence := append(g.sharedHistory(m, o).Evidence, g.sharedHistory(o, base).Evidence...)
		return claim.Shown(fmt.Sprintf("%s and %s each share their history with %s", m.name(), base.name(), o.name()), evidence)
	}
	switch r.Ancestry {
	case suspected:
		doubt := fmt.Sprintf("%s and %s may have committed different transactions", m.name(), base.name())
		return claim.Unknown(doubt, m.positionEvidence()...).EndedBy(compareRows)
	case isCopy:
		return claim.Standing(fmt.Sprintf("%s is an earlier state of the history of %s", lower.name(), higher.name()), lower.positionEvidence()...)
	case leftOthers:
		text := fmt.Sprintf("%s continued the history that %s left while other members were running", higher.name(), lower.name())
		return claim.Standing(text, lower.at(lower.State.SafeField.Span, "safe_to_bootstrap: 0")...)
	}
	return claim.AssumedOfSubject("accepted no writes while separated from "+base.name()+" (no gcache or view links them)", m.positionEvidence()...).
		EndedBy("provide the error logs since " + m.name() + " left")
}

func (v witnessedView) evidence() []analyze.Evidence {
	return v.witness.at(v.Source, "members: "+prose.Join(peerNames(v.Members)))
}

func (m *model) finalViewEvidence() []analyze.Evidence {
	if m.View != nil {
		return m.at(m.View.ViewIDField.Span, m.View.ViewIDField.Raw)
	}
	return witnessedView{m.viewAt(m.Span.Floor.LastProven()), m}.evidence()
}
