package pipeline

import (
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

	claim := analyze.Balanced.Of("")
	endsAtDump := slices.ContainsFunc(unlisted, func(r audit.Range) bool { return r.Reason == audit.AfterDump })
	for _, r := range unlisted {
		var premise analyze.Premise
		switch {
		case r.Reason == audit.AfterDump:
			premise = claim.Unknown("writes after a clean shutdown of " + r.Nodes[0] + " are not in its " + r.Name).InGeneral()
		case r.Fate == audit.Unread && endsAtDump: // that says it for all of them
			continue
		case isConditional(r) && slices.ContainsFunc(p.Basis, isConditionOnState):
			continue
		case r.Source == audit.StoredTerm && r.Reason != audit.NoOpenSegment:
			premise = claim.Assumed("no segment was deleted on " + prose.Join(r.Nodes) + " (the log ends before the last election)").EndedByLookUp()
		case r.Source == audit.StoredTerm:
			condition := fmt.Sprintf("%s on %s (the log ends before the last election)", analyze.NoOpenSegmentDeleted, prose.Join(r.Nodes))
			premise = claim.Assumed(condition).EndedBy("look for open-* files on the hosts, or collect from them")
		case r.Reason == audit.IncompleteDump:
			premise = claim.Assumed("no closed segment was deleted (db.bin is incomplete)").EndedByLookUp()
		case r.Reason == audit.MayBeMisnamed:
			premise = claim.Assumed(r.Name + " was misnamed, and not truncated")
		case r.Reason == audit.OnlyInStateFile:
			premise = claim.Assumed("the other cluster UUID in grastate.dat of " + prose.Join(r.Nodes) + " has no writes that you still need")
		case isConditional(r):
			premise = claim.Assumed(r.Name + " on " + prose.Join(r.Nodes) + " has no writes that you still need")
		case r.Fate == audit.Lost:
			premise = dropping(c, r)
		default:
			premise = claim.Unknown("the result may lack " + describeRange(c, r))
		}
		p.Basis = append(slices.Clip(p.Basis), premise)
	}
}

func dropping(c *analyze.Cluster, r audit.Range) analyze.Premise {
	lead := prose.Either(r.Source == audit.Gap, "no file has ", "the plan drops ")
	return analyze.Balanced.Of("").Unknown(lead + describeRange(c, r))
}

// stateWhatOptionsDrop names, in an option whose loss is only "unknown", a range that another option keeps.
// Otherwise the one that keeps less would not look worse.
func stateWhatOptionsDrop(c *analyze.Cluster, balances map[string]audit.Balance) {
	options := optionsOf(c)
	for _, at := range options {
		p := &c.Plans[at]
		for _, other := range options {
			if beyond := balances[p.ID].LostBeyond(balances[c.Plans[other].ID]); len(beyond) > 0 && p.Unproven != "" {
				p.Basis = analyze.NewBasis(nil, append(slices.Clip(p.Basis), dropping(c, beyond[0])))
				addRemedies(p)
				p.SumUpBasis()
				break
			}
		}
	}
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
