package answer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// LossesOf sums up what a plan gives up. Nothing is lost only where everybody
// who could be ahead was read and the plan knows all that it leaves out.
func LossesOf(c *analyze.Cluster, p *analyze.Plan) analyze.Losses {
	l := wholeLoss(c, p)
	l.Keys, l.Notes = c.LossKeys(p), lossNotes(c, p)
	if own, past := p.Divided(); past != nil {
		if discards := discarded(wholeLoss(c, own)); discards != "" {
			l.Discards, l.Earlier = discards, lostEarlier(c, past)
		}
	}
	return l
}

// discarded words the statement about a plan's own steps, "" if that is unknown too.
func discarded(own analyze.Losses) string {
	switch own.Kind {
	case analyze.LosesNothing:
		return "This plan discards nothing" + own.Caveat + "."
	case analyze.LosesData:
		return "This plan discards " + own.Amount + own.Caveat + "."
	}
	return ""
}

// lostEarlier words the part of a plan that is about the past.
func lostEarlier(c *analyze.Cluster, past *analyze.Plan) string {
	switch {
	case past.Unproven != "":
		return "Earlier data loss is unknown: " + past.Unproven + "."
	case len(past.Loses) > 0:
		return "Lost earlier: " + counted(c, past).Amount + condition(analyze.LosesData, past.Provided) + "."
	}

	if risks := risksOf(past); len(risks) > 0 {
		others := slices.DeleteFunc(slices.Clone(past.Basis), hasRisk).Condition()
		return "Earlier: " + prose.Clause(strings.Join(risks, ". ")) + "." + prose.If(others != "", " Nothing else was lost if %s.", others)
	}
	return "Nothing was lost earlier if " + past.Provided + "."
}

// wholeLoss is the one statement about the steps and the past together.
func wholeLoss(c *analyze.Cluster, p *analyze.Plan) analyze.Losses {
	l := counted(c, p)
	if p.Provided == "" || unproven(c, p) != "" {
		return l
	}
	l.Known = false
	risks := risksOf(p)
	l.Caveat = condition(l.Kind, p.Provided)
	if len(risks) > 0 {
		if l.Kind == analyze.LosesNothing {
			l.Text = "nothing that reached a disk is lost"
		}
		others := slices.DeleteFunc(slices.Clone(p.Basis), hasRisk).Condition()
		l.Caveat = condition(l.Kind, others) + ". " + strings.Join(risks, ". ")
	}
	l.Text += l.Caveat
	return l
}

// condition ends a statement with what it rests on. A counted loss is certain: only the absence of a further one depends on that.
func condition(kind analyze.LossKind, provided string) string {
	if provided == "" {
		return ""
	}
	return prose.If(kind == analyze.LosesData, ", and nothing else") + " if " + provided
}

// unstated is the statement of an answer that has no plan to sum up.
func unstated(why string) analyze.Losses {
	return analyze.Losses{Kind: analyze.LossUnstated, Text: why}
}

// lossOfIntactServer is for a single server that needs no plan. Only a plan could prove that it has every write.
func lossOfIntactServer() analyze.Losses {
	return analyze.Losses{Known: true, Kind: analyze.LosesNothing, Text: "nothing is discarded"}
}

func risksOf(p *analyze.Plan) []string {
	return lists.Distinct(lists.Where(p.Basis, hasRisk), func(x analyze.Premise) string { return x.Risk })
}

func hasRisk(p analyze.Premise) bool { return p.Risk != "" }

// counted is losses without what has to be true for them to be all.
func counted(c *analyze.Cluster, p *analyze.Plan) analyze.Losses {
	l := analyze.Losses{Kind: analyze.LossUnstated}
	for _, x := range p.Loses {
		l.Entries += x.Entries - x.Uncounted
	}
	isLeftRunning := p.Kind == analyze.Fine || len(p.Commands) == 0 && slices.ContainsFunc(c.Nodes, recovery.IsRunning)
	switch why := unproven(c, p); {
	case p.Restore.Explains(why):
		l.Amount = "at least " + prose.Count(p.Restore.LeftOutCount, "transaction") + " after that point"
	case why != "":
		l.Text = "data loss is unknown: " + why
		return l
	case len(p.Loses) == 0 && p.Provided == "" && isLeftRunning && mayHaveLostEarlier(c):
		return analyze.Losses{Known: true, Kind: analyze.LosesNothing, Text: "nothing is discarded", IsLeftRunning: true}
	case len(p.Loses) == 0:
		return analyze.Losses{Known: true, Kind: analyze.LosesNothing, Text: "nothing is lost"}
	case len(p.Loses) == 1 && p.Loses[0].Brief != "":
		l.Amount = p.Loses[0].Brief
	case l.Entries > 0 && len(unmeasured(p)) > 0: // the number alone would make it look small
		l.Amount = without(p, unmeasured(p)) + ", and " + lost(c, p, l.Entries)
	case l.Entries > 0:
		l.Known = true
		l.Amount = lost(c, p, l.Entries)
	default:
		l.Amount = without(p, p.Loses)
	}
	l.Kind = analyze.LosesData
	l.Text = "loses " + l.Amount
	return l
}

// mayHaveLostEarlier reports whether "nothing is lost" would vouch for the way in which a running cluster came back.
func mayHaveLostEarlier(c *analyze.Cluster) bool {
	return c.Units.Recovery.MayBeAutomatic || len(lossyRuns(analyze.CurrentRecoveries(c.Nodes))) > 0
}

// unmeasured are the losses that nobody can count.
func unmeasured(p *analyze.Plan) []analyze.Loss {
	return lists.Where(p.Loses, func(x analyze.Loss) bool { return x.Entries == 0 })
}

// without describes losses that have no number.
func without(p *analyze.Plan, list []analyze.Loss) string {
	isOther := func(l analyze.Loss) bool { return l.Brief != list[0].Brief || !l.Unextractable }
	if list[0].Brief != "" && !slices.ContainsFunc(list[1:], isOther) {
		return list[0].Brief
	}
	if whose := holders(list); !slices.Contains(whose, p.Base) {
		return "the data that only " + prose.Join(whose) + prose.Verb(len(whose), " has", " have")
	}
	return list[0].Text
}

// unproven says why more may be lost than the plan counts, "" if that is all.
func unproven(c *analyze.Cluster, p *analyze.Plan) string {
	if p.Unproven != "" || !c.Verdict.Provisional || p.NeedsOnlyMajority {
		return p.Unproven
	}
	return fmt.Sprintf("%s %s not provided", prose.Join(c.Verdict.Missing), prose.Verb(len(c.Verdict.Missing), "was", "were"))
}

// lost says how much a plan gives up, and whose it is.
func lost(c *analyze.Cluster, p *analyze.Plan, entries uint64) string {
	list := lists.Where(p.Loses, func(x analyze.Loss) bool { return x.Entries > 0 })
	whose, committed := holders(list), false
	first, last := list[0].From, list[0].To
	for _, x := range list {
		committed = committed || !x.Uncommitted
		first, last = min(first, x.From), max(last, x.To)
	}
	text := prose.Count(entries, c.Units.Entry)
	isMinimum := slices.ContainsFunc(list, func(x analyze.Loss) bool { return x.IsMinimum })
	if isMinimum {
		text = "at least " + text
	}
	switch {
	case !slices.Contains(whose, p.Base):
		text += restore.Only(whose)
	case !isMinimum && len(whose) == 1 && last-first+1 == entries && slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base && n.Position.Index == last }):
		return "the last " + prose.Either(entries == 1, c.Units.Entry, text)
	default:
		isDamaged := slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base && len(n.Damage) > 0 })
		text += heldElsewhere(list, p.Base, entries, isDamaged)
	}
	if !committed {
		text += "; " + prose.Verb(entries, "it was", "they were") + " never committed"
	}
	return text
}

// heldElsewhere tells the lost entries of other nodes from those that the kept node loses itself.
func heldElsewhere(list []analyze.Loss, base string, total uint64, isDamaged bool) string {
	others := lists.Where(list, func(x analyze.Loss) bool { return x.Node != base })
	var n uint64
	for _, x := range others {
		n += x.Entries - x.Uncounted
	}
	return prose.If(0 < n && n < total, ": %d%s, and %d that %s %s",
		n, restore.Only(lists.Map(holders(others), prose.Name)), total-n, prose.Name(base), prose.Either(isDamaged, "loses to its own damage", "cannot keep"))
}

// holders are the nodes that hold what is given up.
func holders(list []analyze.Loss) []string {
	return lists.Distinct(list, func(x analyze.Loss) string { return x.Node })
}
