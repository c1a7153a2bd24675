package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// recoverPosition ends a doubt about the end of a node whose files show only bounds.
func recoverPosition(m *state.Model) string {
	return "run the server with --wsrep-recover on a copy of " + m.Name() + ", and analyze that copy"
}

// withoutData returns the comparison of a directory that has no writes of its own. base is nil if it was not provided.
func withoutData(g *state.Group, m, base *state.Model) plan.Comparison {
	return containedBecause(g, m, base, analyze.InHistory.Of(m.Name()).Shown(m.Name()+" has no writes of its own: "+m.Why, m.ConditionEvidence()))
}

// compareWithBase returns the writes of m that base lacks, whatever a plan does with m.
func compareWithBase(g *state.Group, m, base *state.Model) plan.Comparison {
	known := g.Containment(m, base)
	if m.Twin != nil && known.Result != state.Contained {
		if ofTwin := compareWithBase(g, m.Twin, base); ofTwin.IsProven() {
			return containedBecause(g, m, base, append(ofTwin.Premises, state.SameDataPremise(m, m.Twin))...)
		}
	}

	// A node with a table of its own may also be ahead, and its transactions have to be counted.
	if known.Result == state.NotCompared || known.Difference == state.OwnTables {
		return compareHistories(g, m, base)
	}
	return describeContainment(g, m, base, known)
}

// compareHistories finds the writes that m may have beyond base, or the reasons why it has none.
func compareHistories(g *state.Group, m, base *state.Model) plan.Comparison {
	claim := analyze.InHistory.Of(m.Name())
	r := g.Relation(m, base)
	switch {
	case slices.Contains(g.Up, m): // its files are behind its server
		return containedBecause(g, m, base, runsWith(g, m, base))
	case !m.Condition.Usable():
		return compareUnusable(g, m, base)
	case base.Continues(m):
		return containedBecause(g, m, base, base.Continuation(m))
	case m.UUID != base.UUID:
		return compareBranches(g, m, base)
	case g.Conflict(m, base) && g.SharedAfterFork(m, base) > 0 && r.AMay == 0 && !r.Open:
		return containedBecause(g, m, base, g.SharedHistory(m, base)) // it only lacks write sets below its position
	case g.Conflict(m, base), r.Diverge > 0 && r.A.Data()+r.AMay > 0:
		return countedFork(g, m, base)
	case g.Suspicion(m, base) != "":
		return plan.Comparison{Relation: plan.NotCompared, Premises: []analyze.Premise{g.SharedHistory(m, base)}}
	case isConfirmedBehind(g, m, base):
		return containedBecause(g, m, base, confirmationPremise(g, m, base), g.SharedHistory(m, base))
	case g.WasReadLater(m, base):
		return containedBecause(g, m, base, claim.Shown(m.Name()+" joined again after the running node "+base.Name()+" was read", m.PositionEvidence()))
	case m.Span.Known && m.Span.Floor.ProvesMoreThan(base.Span.Floor) && g.Itemise(m, base.Span.Floor.FirstUnproven(), m.Span.Floor.LastProven()).MayHold():
		c := lossFrom(g, m, base, plan.Ahead, base.Span.Floor.FirstUnproven())
		if g.MayHoldMore(base) && base.Engine.IsRecoverable() { // its server may find them
			doubt := fmt.Sprintf("%s may have %s that %s lacks", m.Name(), g.Lead(m, base).Of("transaction"), base.Name())
			c.Premises = []analyze.Premise{claim.Unknown(doubt, base.PositionEvidence()...).EndedBy(recoverPosition(base))}
			c.Losses[0].Text = "perhaps " + c.Losses[0].Text
		}
		return c
	}
	premises := append(endPremises(g, m, base), g.SharedHistory(m, base))
	if analyze.Basis(premises).Doubt() != "" {
		return plan.Comparison{Relation: plan.Ahead, Premises: premises}
	}
	return containedBecause(g, m, base, premises...)
}

// runsWith returns the premise that two running nodes are in one history.
func runsWith(g *state.Group, m, base *state.Model) analyze.Premise {
	if p := g.SharedHistory(m, base); p.Support == analyze.Shown {
		return p
	}
	return analyze.InHistory.Of(m.Name()).Standing(m.Name()+" runs in the history of "+base.Name()+": both have one cluster UUID", m.StateEvidence()...)
}

// lossFrom returns the comparison of a node whose own writes begin at a seqno.
func lossFrom(g *state.Group, m, base *state.Model, relation plan.Relation, first uint64) plan.Comparison {
	c := plan.Comparison{Relation: relation, Premises: append(endPremises(g, m, base), ownTablesPremises(g, m, base)...)}
	if m.Span.Floor.Reaches(first) {
		c.Losses = []analyze.Loss{loss(g, m, base, first, m.Span.Floor.LastProven())}
	}
	return c
}

// endPremises say what is open about the end of a usable node, nothing if it provably has no more than the plan counts.
func endPremises(g *state.Group, m, base *state.Model) []analyze.Premise {
	claim := analyze.InHistory.Of(m.Name())
	b := g.Reach[m]
	kept := g.Reach[base].Floor.LastProven()
	switch {
	case b.Exact(), b.Ceiling.AtMost(kept), base.IsPrimary() && slices.Contains(g.Up, base):
		return nil
	case g.EndsWithItsCache(m, kept):
		return []analyze.Premise{assumedEnd(g, m, base)}
	case b.Ceiling.IsProven():
		doubt := fmt.Sprintf("%s may have up to %s more", m.Name(), prose.Count(b.Last()-kept, "transaction"))
		return []analyze.Premise{claim.Unknown(doubt, m.PositionEvidence()...).EndedBy(recoverPosition(m))}
	}
	return []analyze.Premise{claim.Unknown(m.Name()+" may be ahead", m.PositionEvidence()...).EndedBy(recoverPosition(m))}
}

// assumedEnd is the premise about a damaged node that has no ceiling. One seqno serves for all such nodes.
func assumedEnd(g *state.Group, m, base *state.Model) analyze.Premise {
	last := g.Reach[base].Floor.LastProven()
	for _, o := range lists.Where(g.Nodes, func(o *state.Model) bool { return o.UUID == base.UUID && o.Condition == state.Backwards }) {
		last = max(last, o.LastLoggedSeqno())
	}
	predicate := fmt.Sprintf("committed nothing after %s (the damaged files show nothing later)", prose.Seqno(last))
	return analyze.InHistory.Of(m.Name()).AssumedOfSubject(predicate, m.PositionEvidence()...).EndedByLookUp()
}

// compareUnusable compares a directory that no plan continues from. It may have been taken for an
// interrupted SST by mistake, so InnoDB's position and the cache count whatever grastate.dat says.
func compareUnusable(g *state.Group, m, base *state.Model) plan.Comparison {
	if m.IsStandalone() {
		return plan.Comparison{Relation: plan.Forked}
	}
	if m.HadOwnData() {
		return compareFormerMember(g, m, base)
	}
	isJoiner := m.SST != "" || checks.IsEmptiedJoiner(m) || m.Log.Unfinished != nil
	if isJoiner && base.IsPrimary() { // all that it has came from the cluster that still serves
		return withoutData(g, m, base)
	}
	end, e := base.Span.Floor.LastProven(), m.Engine
	switch {
	case e.UUID.IsZero() || e.Seqno <= 0:
	case e.UUID != base.UUID, !isJoiner && g.Relation(m, base).A.Data() > 0 && g.Relation(m, base).Diverge > 0:
		return plan.Comparison{Relation: plan.Forked}
	case uint64(e.Seqno) > end && g.Itemise(m, end+1, uint64(e.Seqno)).MayHold():
		return plan.Comparison{Relation: plan.Ahead}
	}
	if isJoiner && base.CacheFits() { // a joiner commits nothing, and the base has received these too
		end = max(end, base.Cache.Received())
	}
	if m.Cache != nil && m.Cache.UUID == base.UUID && m.Cache.Tally(end+1, m.Cache.Received()).Data() > 0 {
		return plan.Comparison{Relation: plan.Ahead}
	}
	return withoutData(g, m, base)
}

// compareFormerMember compares an unusable node that had a database. What its redo log shows after a gap was committed, and counts as lost.
func compareFormerMember(g *state.Group, m, base *state.Model) plan.Comparison {
	end, _ := m.LastShownSeqno()
	_, isDropped := g.DroppedFrom(m)
	var premises []analyze.Premise
	if !m.HasProvenEnd() && !isDropped && !base.IsPrimary() {
		premises = append(premises, assumedEnd(g, m, base))
	}
	isLogged := m.Condition == state.Backwards && m.UUID == base.UUID && g.Relation(m, base).Diverge == 0 && end == m.LastLoggedSeqno()
	switch {
	case checks.HasAllWritesOf(g, base, m) && m.Condition == state.Inconsistent: // rejectedLosses has those of the vote
		text := fmt.Sprintf("%s has the %swrite sets of %s", base.Name(), prose.If(len(m.Rejected) > 0, "other "), m.Name())
		return containedBecause(g, m, base, analyze.InHistory.Of(m.Name()).Shown(text, m.PositionEvidence()))
	case checks.HasAllWritesOf(g, base, m):
		return containedBecause(g, m, base, append(premises, g.SharedHistory(m, base))...)
	case g.OwnWritesOfVotedOut(m, base) > 0:
		return countedFork(g, m, base)
	case isLogged && !base.Span.Floor.Reaches(end):
		loss := loss(g, m, base, base.Span.Floor.FirstUnproven(), end)
		loss.Unextractable = !m.CacheFits() || base.Span.Floor.Reaches(m.Cache.Received())
		return plan.Comparison{Relation: plan.Ahead, Losses: []analyze.Loss{loss}, Premises: premises}
	}
	return plan.Comparison{Relation: plan.Ahead}
}

// oneSide reports whether two nodes have the same write sets under the same
// seqnos.
func oneSide(g *state.Group, a, b string) bool {
	m, o := g.Node(a), g.Node(b)
	return m.UUID == o.UUID && !g.Conflict(m, o)
}

// loss itemises what m holds between two seqnos, and base lacks.
func loss(g *state.Group, m, base *state.Model, first, last uint64) analyze.Loss {
	t := m.WithoutShared(g.Itemise(m, first, last), base)
	entries := last - first + 1
	return analyze.Loss{
		Node: m.Name(), Entries: entries, From: first, To: last, Uncounted: entries - t.Data() - t.Unknown,
		Text: t.String() + " that no node of the new cluster has",
	}
}

// countOnce leaves each write set in the loss of the first node that has it. Two nodes on one side can end at different seqnos.
func countOnce(g *state.Group, nodes []plan.Node, base *state.Model) {
	holders := []*state.Model{base}
	for _, n := range nodes {
		if len(n.Comparison.Losses) == 0 || n.Comparison.Losses[0].From == 0 {
			continue
		}
		m := g.Node(n.Name)
		loss := &n.Comparison.Losses[0]
		t := m.WithoutShared(g.Itemise(m, loss.From, loss.To), holders...)
		loss.Uncounted = max(loss.Uncounted, loss.Entries-t.Data()-t.Unknown)
		holders = append(holders, m)
	}
}
