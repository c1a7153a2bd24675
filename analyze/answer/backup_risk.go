package answer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A risk is the reason for the backup of a data directory, as a clause.
type risk string

const (
	noRisk        risk = ""
	riskUnread    risk = "its files were not analyzed"
	riskDiscarded risk = "the plan discards some of its data"
	riskOwnWrites risk = "it may have the only copy of some writes"
	riskDamaged   risk = "it is damaged or incomplete"
	riskDoubted   risk = "the analysis leaves its data in doubt"
	riskReplaced  risk = "a state transfer will overwrite it"
	riskLastCopy  risk = "a state transfer will overwrite it, and it is the last other copy if the donor is damaged"
	riskRewritten risk = "the steps rewrite it"
)

// riskOf returns why a node needs a backup. changes are the commands that change its files or let its server do so.
func (s assembly) riskOf(n *analyze.Node, changes []analyze.Command) risk {
	fate := s.plan.FateOf(n.Name)
	switch {
	case len(changes) == 0, !lacksCopy(n), isPreserved(n, changes):
		return noRisk
	case n.IsExcerpt:
		return riskUnread
	case s.hasLoss(n):
		return riskDiscarded
	case fate == "", s.mayHaveOwnWrites(n): // without a fate, nothing was proven about it
		return riskOwnWrites
	case s.isDamaged(n, changes):
		return riskDamaged
	case s.isInDoubt(analyze.FilesComplete, n.Name):
		return riskDoubted
	case s.plan.TransferTo(n.Name).IsOverwritten, fate == analyze.FateReset, fate == analyze.FateEmptied:
		return riskReplaced
	case s.isLastCopy(n):
		return riskLastCopy
	case fate == analyze.FateRebuilt, s.isRewritten(n, changes):
		return riskRewritten
	}

	// What remains is what any start does: a crash recovery, and a transfer from a node that has all its writes.
	return noRisk
}

// isLastCopy is for a family that sets no directory aside. If transfers overwrite all other nodes in place, that is the most advanced.
func (s assembly) isLastCopy(n *analyze.Node) bool {
	base := recovery.NodeNamed(s.cluster, s.plan.Base)
	if s.plan.FateOf(n.Name) != analyze.FateResynced || base == nil || s.plan.Restored {
		return false
	}

	others := lists.Where(s.cluster.Nodes, func(o *analyze.Node) bool { return o == n || o != base && o.Member != "no" && !o.HoldsNoData() })
	survives := func(o *analyze.Node) bool { return s.plan.FateOf(o.Name) != analyze.FateResynced || !lacksCopy(o) }
	byPosition := func(a, b *analyze.Node) int { return cmp.Compare(a.Position.Index, b.Position.Index) }
	return !slices.ContainsFunc(others, survives) && slices.MaxFunc(others, byPosition) == n
}

// lacksCopy reports whether a node has data of which the operator has provided no copy.
func lacksCopy(n *analyze.Node) bool {
	hasOwnData := !n.HoldsNoData() && n.Role != "arbitrator" && n.BackupSet == nil
	return hasOwnData && (n.Bundled || n.IsExcerpt || n.LacksTables)
}

// isPreserved reports whether the steps rename or copy the entire data directory before a server starts on it.
func isPreserved(n *analyze.Node, changes []analyze.Command) bool {
	for _, x := range changes {
		if isIrreversible(x) && !x.Spec.Effect.Has(step.Recovers) { // any later use of the files begins with a crash recovery too
			break
		}

		isInside := func(site analyze.Site) bool {
			return site.Node == n.Name && strings.HasPrefix(site.Data+"/", x.Spec.Object.Preserves+"/")
		}
		if x.Work != nil && x.Spec.Object.Preserves != "" && slices.ContainsFunc(x.Work.Sites, isInside) {
			return true
		}
	}
	return false
}

func (s assembly) hasLoss(n *analyze.Node) bool {
	isOwn := func(l analyze.Loss) bool { return l.Node == n.Name || l.Node == "" }
	return slices.ContainsFunc(s.plan.Loses, isOwn) || slices.ContainsFunc(s.plan.Uncounted, isOwn)
}

// isInDoubt reports whether a premise about a subject is neither shown nor assumed for every outage.
func (s assembly) isInDoubt(id analyze.PremiseID, subject string) bool {
	return slices.ContainsFunc(s.plan.Basis, func(p analyze.Premise) bool { return p.ID == id && p.Subject == subject && !p.Holds() })
}

// mayHaveOwnWrites also holds for a joiner that the plan keeps: its donor can decide on a full transfer.
func (s assembly) mayHaveOwnWrites(n *analyze.Node) bool {
	switch {
	case s.isInDoubt(analyze.InHistory, n.Name): // even the base can be a joiner of another cluster on its host
		return true
	case n.Name == s.plan.Base:
		return false
	case n.Rows.MayDiverge, s.isInDoubt(analyze.NoOutsideWrites, n.Name):
		return true
	}

	// An older node may have the last intact copy of what the base has lost.
	isDamagedBase := func(base *analyze.Node) bool { return base.Name == s.plan.Base && hasDamagedRows(base) }
	if s.isInDoubt(analyze.FilesComplete, s.plan.Base) || slices.ContainsFunc(s.cluster.Nodes, isDamagedBase) {
		return true
	}

	hasGeneralDoubt := s.plan.Unproven != "" || s.isInDoubt(analyze.NoOutsideWrites, "")
	return hasGeneralDoubt && s.plan.FateOf(n.Name) == analyze.FateResynced
}

func (s assembly) isDamaged(n *analyze.Node, changes []analyze.Command) bool {
	if hasDamagedRows(n) || n.Rows.StopServer {
		return true
	}
	if n.Rows.CanCompare { // its tables were examined, and a torn state file or cache holds no rows
		return false
	}

	// Damage without an error is the torn write that any crash leaves. A missing file is an error without damage.
	isError := func(f analyze.Finding) bool { return f.Node == n.Name && f.Severity == analyze.Error }
	repairsFile := func(x analyze.Command) bool { return x.Changes && (x.Work == nil || !x.Spec.EditsText()) }
	return slices.ContainsFunc(s.cluster.Findings, isError) && (len(n.Damage) > 0 || slices.ContainsFunc(changes, repairsFile))
}

// isRewritten reports whether the steps make a server change more than an ordinary start does.
func (s assembly) isRewritten(n *analyze.Node, changes []analyze.Command) bool {
	if s.plan.NeedsServer || s.plan.Replay != nil && n.Name == s.plan.Base {
		return true
	}

	// Options and statements force the members of a Raft group, or truncate its log.
	isForced := func(x analyze.Command) bool { return isIrreversible(x) && x.Spec.Object.Argument != "" }
	if !s.cluster.Units.Seqnos && slices.ContainsFunc(changes, isForced) {
		return true
	}

	return s.isInDoubt(analyze.StepsKeepData, "") || s.isInDoubt(analyze.StepsKeepData, n.Name)
}
