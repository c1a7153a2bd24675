package answer

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// withAccount returns the causes of an answer together with what happened, the news first.
func withAccount(c *analyze.Cluster) []analyze.CausePart {
	causes := c.Answer.Parts.Causes
	happened := analyze.CausePart{Text: c.Answer.Happened, IsNews: true}

	switch {
	case c.IsLoneRestore() && len(causes) > 0 && c.Nodes[0].BackupSet.DescribeDamage() == "": // that it is a backup is then no news
		return causes
	case c.Incident != nil && c.Incident.Recovery != nil, c.IsLoneRestore():
		return slices.Insert(slices.Clone(causes), 0, happened)
	case c.FromText, c.Unread != nil: // the plan tells it
		return causes
	case divergence(c) != "":
		happened.Findings = idsOf(errorsWithID(c, splitBrains...))
		return slices.Insert(slices.Clone(causes), 0, happened)
	case c.Answer.Parts.Account != "": // the plan tells it
		return causes
	}

	// That a server runs is no cause, and the table of nodes shows it.
	accounts := lists.Where(nodeAccounts(c), func(a account) bool { return a.predicate != isRunning })
	if len(accounts) > 0 {
		return slices.Concat(causes, describeApart(c, accounts))
	}

	// Nothing else says why there is a page.
	hasReason := slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.IsError() || f.Decisive })
	if !hasReason && len(nodeAccounts(c))+len(causes)+len(c.Answer.Parts.State) == 0 {
		return []analyze.CausePart{happened}
	}
	return causes
}

// describeApart gives the faults and the endings a sentence each, so that the IDs follow the faults.
func describeApart(c *analyze.Cluster, accounts []account) (causes []analyze.CausePart) {
	isEnding := func(a account) bool { return slices.Contains(endingOrder, a.predicate) }
	endings := lists.Where(accounts, isEnding)
	faulty := slices.DeleteFunc(slices.Clone(accounts), isEnding)

	for _, group := range [][]account{faulty, endings} {
		if len(group) > 0 {
			causes = append(causes, analyze.CausePart{Text: describeAccounts(c, group), Findings: toldFaults(c, group)})
		}
	}
	return causes
}

// toldFaults returns the IDs of the findings that the sentence on some accounts stands for, on every node that has them.
func toldFaults(c *analyze.Cluster, accounts []account) (ids []string) {
	groups := lists.GroupBy(accounts, func(a account) string { return a.one })

	for _, same := range groups[:min(len(groups), mostClauses)] {
		nodes := lists.Map(same, func(a account) string { return a.node })
		told := lists.First(knownFaults, func(f fault) bool { return f.predicate == same[0].predicate })

		for _, id := range told.ids {
			found := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.ID == id && f.Level() != analyze.Info })
			isElsewhere := slices.ContainsFunc(found, func(f analyze.Finding) bool { return !slices.Contains(nodes, f.Node) })
			if len(found) > 0 && !isElsewhere {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

func idsOf(findings []analyze.Finding) []string {
	return lists.Distinct(findings, func(f analyze.Finding) string { return f.ID })
}
