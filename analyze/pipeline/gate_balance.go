package pipeline

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// stateBalance adds to a plan each lost or unread range of its balance for which it has no word.
// So a loss statement never rests on the absence of an objection.
func stateBalance(c *analyze.Cluster, p *analyze.Plan, unlisted audit.Balance) {
	// "Data loss is unknown" covers them all.
	if len(p.Fates) == 0 || p.Basis.Doubt() != "" {
		return
	}

	var premises []analyze.Premise
	var doubted audit.Balance
	hasCondition := slices.ContainsFunc(p.Basis, isConditionOnState)
	for _, r := range unlisted {
		switch condition, ok := conditionOf(r); {
		case !ok:
			doubted = append(doubted, r)
		case !hasCondition || !isConditional(r):
			premises = append(premises, condition)
		}
	}
	if len(doubted) > 0 {
		premises = append(premises, doubtOf(c, doubted))
	}
	p.Basis = slices.Concat(p.Basis, premises)
}

// conditionOf returns the condition under which a range is no loss. ok is false if no ordinary event explains the range.
func conditionOf(r audit.Range) (condition analyze.Premise, ok bool) {
	claim, nodes := analyze.Balanced.Of(""), prose.Join(r.Nodes)
	const endsEarly = " (the log ends before the last election)"
	switch {
	case r.Reason == audit.NoOpenSegment:
		return claim.Assumed(analyze.NoOpenSegmentDeleted + " on " + nodes + endsEarly).EndedBy("look for open-* files on the hosts, or collect from them"), true
	case r.Source == audit.StoredTerm:
		return claim.Assumed("no segment was deleted on " + nodes + endsEarly).EndedByLookUp(), true
	case r.Reason == audit.IncompleteDump:
		return claim.Assumed("no closed segment was deleted (db.bin is incomplete)").EndedByLookUp(), true
	case r.Reason == audit.MayBeMisnamed:
		return claim.Assumed(r.Name + " was misnamed, and not truncated"), true
	case r.Reason == audit.OnlyInStateFile:
		return claim.Assumed("the other cluster UUID in grastate.dat of " + nodes + " has no writes that you still need"), true
	}
	return claim.Assumed(r.Name + " on " + nodes + " has no writes that you still need"), r.IsSetAside
}

// doubtOf names the gravest of some missing ranges. The balance has them all.
func doubtOf(c *analyze.Cluster, missing audit.Balance) analyze.Premise {
	gravest := slices.MaxFunc(missing, func(a, b audit.Range) int {
		return cmp.Or(cmp.Compare(gravity(a), gravity(b)), cmp.Compare(a.Writes, b.Writes))
	})

	claim, more := analyze.Balanced.Of(""), prose.If(len(missing) > 1, ", and maybe more")
	switch {
	case gravest.Reason == audit.AfterDump:
		return claim.Unknown("writes after a clean shutdown of " + gravest.Nodes[0] + " are not in its " + gravest.Name)
	case gravest.Fate == audit.Unread:
		return claim.Unknown("the result may lack " + describeRange(c, gravest))
	case gravest.Source == audit.Gap:
		return claim.Unknown("no file has " + describeRange(c, gravest) + more)
	}
	return claim.Unknown("the plan drops " + describeRange(c, gravest) + more)
}

// gravity puts what a plan drops above what is gone anyway, and a doubt about all later writes above one about some.
func gravity(r audit.Range) int {
	switch {
	case r.Fate == audit.Lost && r.Source != audit.Gap:
		return 3
	case r.Fate == audit.Lost:
		return 2
	case r.Reason == audit.AfterDump:
		return 1
	}
	return 0
}

// stateWhatOptionsDrop names, in an option whose loss is only "unknown", a range that another option keeps.
// Otherwise the one that keeps less would not look worse.
func stateWhatOptionsDrop(c *analyze.Cluster, balances map[string]audit.Balance) {
	options := optionsOf(c)
	for _, at := range options {
		p := &c.Plans[at]
		if slices.ContainsFunc(p.Basis, isDoubtOfBalance) {
			continue
		}
		for _, other := range options {
			if beyond := balances[p.ID].LostBeyond(balances[c.Plans[other].ID]); len(beyond) > 0 && p.Unproven != "" {
				p.Basis = analyze.NewBasis(nil, append(slices.Clip(p.Basis), doubtOf(c, beyond)))
				addRemedies(p)
				p.SumUpBasis()
				break
			}
		}
	}
}

func isDoubtOfBalance(x analyze.Premise) bool {
	return x.ID == analyze.Balanced && x.Support == analyze.Unsupported
}

// isConditional reports whether a range proves no acknowledged write: a stored term, or what a person has set aside.
func isConditional(r audit.Range) bool {
	return r.Source == audit.StoredTerm || r.IsSetAside
}

// isConditionOnState reports whether a premise already says that the input may not have the latest state.
func isConditionOnState(x analyze.Premise) bool {
	isOnState := x.ID == analyze.LatestState || x.ID == analyze.StepsKeepData
	return isOnState && x.Support == analyze.Assumed && !x.Standing && !x.IsRoutine
}

// describeRange returns a noun phrase.
func describeRange(c *analyze.Cluster, r audit.Range) string {
	holders := prose.Join(lists.Map(r.Nodes, prose.Name))
	switch {
	case r.Source == audit.Dump:
		return "writes in " + r.Name + " of " + holders
	case r.Source == audit.Rows:
		return "rows of " + r.Name + " on " + holders
	case r.First > 0:
		return prose.Range(prose.Either(c.Units.Seqnos, "seqno", "entry"), r.First, r.Last) + " of " + holders
	case r.Writes > 0:
		return fmt.Sprintf("%s up to term %s in %s of %s", prose.Count(r.Writes, "write"), prose.Number(r.Term), r.Name, holders)
	}
	return "entries of " + holders + prose.If(r.Name != "", " in %s", r.Name)
}
