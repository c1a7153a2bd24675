// Package planaudit submits plans to package audit. It collects the ledger from a cluster's family,
// and translates the commands and the steps of a plan into effects.
package planaudit

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Run audits all plans of a cluster, and the loss statement of its answer. It changes nothing.
// hasNewAddresses says that the operator has stated where the members are now.
func Run(c *analyze.Cluster, hasNewAddresses bool) *audit.Record {
	record := &audit.Record{Ledger: ledgerOf(c, hasNewAddresses)}
	for i := range c.Plans {
		p := describe(c, &c.Plans[i])
		p.DeniesLoss = isDenial(answer.LossesOf(c, &c.Plans[i])) || i == 0 && isDenial(c.Answer.Loses)
		record.Plans = append(record.Plans, audit.Result{Plan: p, Balance: balanceOf(&record.Ledger, &c.Plans[i], &p), Vetoes: audit.Check(&record.Ledger, &p)})
	}
	return record
}

// Stored audits the plan of a file against the directories that it is about to be executed on.
func Stored(clusters []analyze.Cluster, clusterID string, p *analyze.Plan) []audit.Veto {
	// The operator has selected it although it was vetoed, and its notes say so.
	if p.IsVetoed() {
		return nil
	}

	// The base is that of one cluster, although its host can be in several. The IDs can change if only some nodes are given.
	if len(clusters) > 1 {
		clusters = lists.Where(clusters, func(c analyze.Cluster) bool {
			return slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base })
		})
	}
	at := slices.IndexFunc(clusters, func(c analyze.Cluster) bool { return c.ID == clusterID || len(clusters) == 1 })
	if at < 0 {
		return nil
	}

	// The file does not record --address, so a configuration that it writes counts as requested.
	plan := describe(&clusters[at], p)
	setsMembers := slices.ContainsFunc(plan.Effects, func(e audit.Effect) bool { return e.Kind == audit.SetMembers })
	return audit.CheckOperations(new(ledgerOf(&clusters[at], setsMembers)), &plan)
}

func ledgerOf(c *analyze.Cluster, hasNewAddresses bool) audit.Ledger {
	ledger := audit.NewLedger(lists.Map(c.Nodes, func(n *analyze.Node) audit.Testimony { return testimonyOf(n, c.Name) }))
	ledger.IsRaft = !c.Units.Seqnos
	ledger.HasNewAddresses = hasNewAddresses
	return ledger
}

func testimonyOf(n *analyze.Node, cluster string) (t audit.Testimony) {
	if directory, ok := n.Model.(audit.Directory); ok {
		t = directory.Testify(cluster)
	} else if n.Position.Index > 0 {
		t.Witnesses = []audit.Witness{{Source: audit.Text, Term: n.Position.Term, Index: n.Position.Index}}
		t.History = n.Position.History
	}

	t.Name = n.Name
	t.Loose = withLeftovers(t.Loose, n)
	t.IsRunning = n.Running || n.Observed.IsUp()
	t.LacksCopy = (n.Bundled || n.IsExcerpt || n.LacksTables) && !n.HoldsNoData()
	return t
}

func isDenial(l analyze.Losses) bool { return l.Known && l.Entries == 0 }

func describe(c *analyze.Cluster, p *analyze.Plan) audit.Plan {
	out := audit.Plan{ID: p.ID, Base: p.Base, Origin: p.Origin, Effects: effectsOf(c, p), Stops: stopsOf(p), DoubtsMembers: c.Verdict.Provisional}
	out.Steps, out.IsUnproven = stepsOf(p.Followed()), p.Basis.Doubt() != ""
	out.EndsInAnalysis, out.SavesEveryNode = p.Kind == analyze.Wait, c.System == "galera"
	if p.Placement != nil {
		out.Installation = stepsOf(p.Installed())
	}

	for _, l := range p.Loses {
		if l.IsMinimum {
			l.Entries = 0
		}
		out.Losses = append(out.Losses, audit.Loss{
			Node: l.Node, Entries: l.Entries, First: l.From, Last: l.To, IsUncommitted: l.Uncommitted, IsUnreplicated: l.Unreplicated,
		})
	}

	for _, premise := range lists.Where(p.Basis, isDoubt) {
		out.DoubtsMembers = out.DoubtsMembers || premise.ID == analyze.MembersPresent
		out.DoubtsFlushes = out.DoubtsFlushes || premise.ID == analyze.CommitsDurable
		if premise.ID == analyze.LatestState && !premise.IsRoutine {
			out.Conditions = append(out.Conditions, premise.Subject)
		}
		if subject, ok := doubtedWrites(premise, p.Base); ok {
			out.Doubts = append(out.Doubts, subject)
		}
	}
	if len(p.Basis) == 0 && p.Unproven != "" { // the plan files of early versions have no premises
		out.Doubts = []string{""}
	}
	slices.Sort(out.Doubts)
	out.Doubts = slices.Compact(out.Doubts)
	return out
}

// doubtedWrites returns whose writes a premise puts in doubt, as in audit.Plan.Doubts. ok is false if it warns of
// something else than writes that a provided file has.
func doubtedWrites(p analyze.Premise, base string) (subject string, ok bool) {
	isOfOtherNode := p.Subject != "" && p.Subject != base
	switch {
	case p.IsEarlier && p.Subject != base: // those writes were gone before the plan
		return "", false
	case isOfOtherNode:
		return p.Subject, slices.Contains([]analyze.PremiseID{analyze.InHistory, analyze.NoOutsideWrites, analyze.StepsKeepData}, p.ID)
	case p.Support == analyze.Assumed: // "if no file was deleted" is no warning of a node that is ahead
		return "", false

	// The steps give up an unknown amount, or the base is a backup.
	case p.ID == analyze.StepsKeepData, p.ID == analyze.LatestState && p.Subject == base:
		return "", true
	}

	// Damaged or missing files concern the end of the kept data.
	return base, base != "" && (p.ID == analyze.FilesComplete || p.ID == analyze.LatestState)
}

func isDoubt(p analyze.Premise) bool { return !p.Holds() && p.Support != analyze.Contradicted }
