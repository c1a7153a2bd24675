package galera

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// recoverPosition ends a doubt about the end of a node whose files show only bounds.
func recoverPosition(m *model) string {
	return "run the server with --wsrep-recover on a copy of " + m.name() + ", and analyze that copy"
}

// withoutData returns the comparison of a directory that has no writes of its own. base is nil if it was not provided.
func (g *group) withoutData(m, base *model) plan.Comparison {
	return g.containedBecause(m, base, analyze.InHistory.Of(m.name()).Shown(m.name()+" has no writes of its own: "+m.Why, m.conditionEvidence()))
}

// compareWithBase returns the writes of m that base lacks, whatever a plan does with m.
func compareWithBase(g *group, m, base *model) plan.Comparison {
	known := g.containment(m, base)
	if m.Twin != nil && known.Result != contained {
		if ofTwin := compareWithBase(g, m.Twin, base); ofTwin.IsProven() {
			return g.containedBecause(m, base, append(ofTwin.Premises, sameDataPremise(m, m.Twin))...)
		}
	}

	// A node with a table of its own may also be ahead, and its transactions have to be counted.
	if known.Result == notCompared || known.Difference == ownTables {
		return compareHistories(g, m, base)
	}
	return g.describeContainment(m, base, known)
}

// compareHistories finds the writes that m may have beyond base, or the reasons why it has none.
func compareHistories(g *group, m, base *model) plan.Comparison {
	claim := analyze.InHistory.Of(m.name())
	r := g.relation(m, base)
	switch {
	case slices.Contains(g.up, m): // its files are behind its server
		return g.containedBecause(m, base, g.runsWith(m, base))
	case !m.Condition.usable():
		return compareUnusable(g, m, base)
	case base.continues(m):
		return g.containedBecause(m, base, base.continuation(m))
	case m.UUID != base.UUID:
		return g.compareBranches(m, base)
	case g.conflict(m, base) && g.sharedAfterFork(m, base) > 0 && r.AMay == 0 && !r.Open:
		return g.containedBecause(m, base, g.sharedHistory(m, base)) // it only lacks write sets below its position
	case g.conflict(m, base), r.Diverge > 0 && r.A.Data()+r.AMay > 0:
		return g.countedFork(m, base)
	case g.suspicion(m, base) != "":
		return plan.Comparison{Relation: plan.NotCompared, Premises: []analyze.Premise{g.sharedHistory(m, base)}}
	case g.isConfirmedBehind(m, base):
		return g.containedBecause(m, base, g.confirmationPremise(m, base), g.sharedHistory(m, base))
	case g.wasReadLater(m, base):
		return g.containedBecause(m, base, claim.Shown(m.name()+" joined again after the running node "+base.name()+" was read", m.positionEvidence()))
	case m.Span.Known && m.Span.Floor.ProvesMoreThan(base.Span.Floor) && g.itemise(m, base.Span.Floor.FirstUnproven(), m.Span.Floor.LastProven()).MayHold():
		c := g.lossFrom(m, base, plan.Ahead, base.Span.Floor.FirstUnproven())
		if g.mayHoldMore(base) && base.Engine.IsRecoverable() { // its server may find them
			doubt := fmt.Sprintf("%s may have %s that %s lacks", m.name(), g.lead(m, base).Of("transaction"), base.name())
			c.Premises = []analyze.Premise{claim.Unknown(doubt, base.positionEvidence()...).EndedBy(recoverPosition(base))}
			c.Losses[0].Text = "perhaps " + c.Losses[0].Text
		}
		return c
	}
	premises := append(g.endPremises(m, base), g.sharedHistory(m, base))
	if analyze.Basis(premises).Doubt() != "" {
		return plan.Comparison{Relation: plan.Ahead, Premises: premises}
	}
	return g.containedBecause(m, base, premises...)
}

// runsWith returns the premise that two running nodes are in one history.
func (g *group) runsWith(m, base *model) analyze.Premise {
	if p := g.sharedHistory(m, base); p.Support == analyze.Shown {
		return p
	}
	return analyze.InHistory.Of(m.name()).Standing(m.name()+" runs in the history of "+base.name()+": both have one cluster UUID", m.stateEvidence()...)
}

// lossFrom returns the comparison of a node whose own writes begin at a seqno.
func (g *group) lossFrom(m, base *model, relation plan.Relation, first uint64) plan.Comparison {
	c := plan.Comparison{Relation: relation, Premises: append(g.endPremises(m, base), g.ownTablesPremises(m, base)...)}
	if m.Span.Floor.Reaches(first) {
		c.Losses = []analyze.Loss{g.loss(m, base, first, m.Span.Floor.LastProven())}
	}
	return c
}

// endPremises say what is open about the end of a usable node, nothing if it provably has no more than the plan counts.
func (g *group) endPremises(m, base *model) []analyze.Premise {
	claim := analyze.InHistory.Of(m.name())
	b := g.reach[m]
	kept := g.reach[base].Floor.LastProven()
	switch {
	case b.Exact(), b.Ceiling.AtMost(kept), base.isPrimary() && slices.Contains(g.up, base):
		return nil
	case g.endsWithItsCache(m, kept):
		return []analyze.Premise{g.assumedEnd(m, base)}
	case b.Ceiling.IsProven():
		doubt := fmt.Sprintf("%s may have up to %s more", m.name(), prose.Count(b.Last()-kept, "transaction"))
		return []analyze.Premise{claim.Unknown(doubt, m.positionEvidence()...).EndedBy(recoverPosition(m))}
	}
	return []analyze.Premise{claim.Unknown(m.name()+" may be ahead", m.positionEvidence()...).EndedBy(recoverPosition(m))}
}

// assumedEnd is the premise about a damaged node that has no ceiling. One seqno serves for all such nodes.
func (g *group) assumedEnd(m, base *model) analyze.Premise {
	last := g.reach[base].Floor.LastProven()
	for _, o := range lists.Where(g.nodes, func(o *model) bool { return o.UUID == base.UUID && o.Condition == backwards }) {
		last = max(last, o.lastLoggedSeqno())
	}
	predicate := fmt.Sprintf("committed nothing after %s (the damaged files show nothing later)", prose.Seqno(last))
	return analyze.InHistory.Of(m.name()).AssumedOfSubject(predicate, m.positionEvidence()...).EndedBy(analyze.LookUpLastWrites)
}

// compareUnusable compares a directory that no plan continues from. It may have been taken for an
// interrupted SST by mistake, so InnoDB's position and the cache count whatever grastate.dat says.
func compareUnusable(g *group, m, base *model) plan.Comparison {
	if m.isStandalone() {
		return plan.Comparison{Relation: plan.Forked}
	}
	if m.hadOwnData() {
		return compareFormerMember(g, m, base)
	}
	isJoiner := m.SST != "" || m.isEmptiedJoiner() || m.Log.Unfinished != nil
	if isJoiner && base.isPrimary() { // all that it has came from the cluster that still serves
		return g.withoutData(m, base)
	}
	end, e := base.Span.Floor.LastProven(), m.Engine
	switch {
	case e.UUID.IsZero() || e.Seqno <= 0:
	case e.UUID != base.UUID, !isJoiner && g.relation(m, base).A.Data() > 0 && g.relation(m, base).Diverge > 0:
		return plan.Comparison{Relation: plan.Forked}
	case uint64(e.Seqno) > end && g.itemise(m, end+1, uint64(e.Seqno)).MayHold():
		return plan.Comparison{Relation: plan.Ahead}
	}
	if isJoiner && base.cacheFits() { // a joiner commits nothing, and the base has received these too
		end = max(end, base.Cache.Received())
	}
	if m.Cache != nil && m.Cache.UUID == base.UUID && m.Cache.Tally(end+1, m.Cache.Received()).Data() > 0 {
		return plan.Comparison{Relation: plan.Ahead}
	}
	return g.withoutData(m, base)
}

// compareFormerMember compares an unusable node that had a database. What its redo log shows after a gap was committed, and counts as lost.
func compareFormerMember(g *group, m, base *model) plan.Comparison {
	end, _ := m.lastShownSeqno()
	_, isDropped := g.droppedFrom(m)
	var premises []analyze.Premise
	if !m.hasProvenEnd() && !isDropped && !base.isPrimary() {
		premises = append(premises, g.assumedEnd(m, base))
	}
	isLogged := m.Condition == backwards && m.UUID == base.UUID && g.relation(m, base).Diverge == 0 && end == m.lastLoggedSeqno()
	switch {
	case g.hasAllWritesOf(base, m) && m.Condition == inconsistent: // it differs by the write set of the vote
		return g.containedBecause(m, base, analyze.InHistory.Of(m.name()).Shown(base.name()+" has the write sets of "+m.name(), m.positionEvidence()))
	case g.hasAllWritesOf(base, m):
		return g.containedBecause(m, base, append(premises, g.sharedHistory(m, base))...)
	case isLogged && !base.Span.Floor.Reaches(end):
		loss := g.loss(m, base, base.Span.Floor.FirstUnproven(), end)
		loss.Unextractable = !m.cacheFits() || base.Span.Floor.Reaches(m.Cache.Received())
		return plan.Comparison{Relation: plan.Ahead, Losses: []analyze.Loss{loss}, Premises: premises}
	}
	return plan.Comparison{Relation: plan.Ahead}
}

// oneSide reports whether two nodes have the same write sets under the same
// seqnos.
func (g *group) oneSide(a, b string) bool {
	m, o := g.node(a), g.node(b)
	return m.UUID == o.UUID && !g.conflict(m, o)
}

// loss itemises what m holds between two seqnos, and base lacks.
func (g *group) loss(m, base *model, first, last uint64) analyze.Loss {
	t := m.withoutShared(g.itemise(m, first, last), base)
	entries := last - first + 1
	return analyze.Loss{
		Node: m.name(), Entries: entries, From: first, To: last, Uncounted: entries - t.Data() - t.Unknown,
		Text: t.String() + " that no node of the new cluster has",
	}
}

// countOnce leaves each write set in the loss of the first node that has it. Two nodes on one side can end at different seqnos.
func (g *group) countOnce(nodes []plan.Node, base *model) {
	holders := []*model{base}
	for _, n := range nodes {
		if len(n.Comparison.Losses) == 0 || n.Comparison.Losses[0].From == 0 {
			continue
		}
		m := g.node(n.Name)
		loss := &n.Comparison.Losses[0]
		t := m.withoutShared(g.itemise(m, loss.From, loss.To), holders...)
		loss.Uncounted = max(loss.Uncounted, loss.Entries-t.Data()-t.Unknown)
		holders = append(holders, m)
	}
}
