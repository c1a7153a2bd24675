package pipeline

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// weighLeftovers names the recoveries that stopped halfway, and keeps the loss of each plan from ignoring a directory that one has left.
func weighLeftovers(c *analyze.Cluster) {
	for _, n := range lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Observed.Leftovers != nil }) {
		reportUnfinishedRecovery(c, n)
		for _, p := range plansAndFallbacks(c) {
			base := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base })
			if base == nil || len(p.Basis) == 0 {
				continue
			}
			if n.Observed.Leftovers.HasData() && p.Kind == analyze.Begin {
				p.Kind = analyze.Edit
			}
			p.Basis = append(slices.Clip(p.Basis), leftoverPremises(n, base)...)
		}
	}
}

func reportUnfinishedRecovery(c *analyze.Cluster, n *analyze.Node) {
	leftovers := n.Observed.Leftovers
	isStaged := func(other analyze.Leftover) bool { return strings.HasSuffix(other.Name, stagedSuffix) }
	var trace string
	switch staged := lists.First(leftovers.Others, isStaged).Name; {
	case leftovers.HasData():
		trace = "its data directory was renamed to *" + leftovers.Suffix
		if leftovers.Suffix == stagedSuffix {
			trace = "its data is in *" + stagedSuffix
		}
	case staged != "" && !n.Observed.IsUp():
		trace = "it did not install " + staged
	default:
		return
	}
	sentence := fmt.Sprintf("An earlier recovery of %s is unfinished: %s.", n.Name, trace)
	if leftovers.HasData() && n.Observed.Facts.HasOnlyFinishedScripts() { // its directory may also have been wiped long after that recovery
		sentence = fmt.Sprintf("The data directory of %s has no data, so *%s from an earlier recovery was read instead.", n.Name, leftovers.Suffix)
	}
	addLead(c, "LWX017", sentence, "The plan continues from there.", analyze.Quote(n.Name, parse.Span{File: "."}, path.Base(n.Path)))
}

// leftoverPremises returns the condition that a leftover of a node has no data that the base lacks. A cluster that serves has
// accepted the loss of its leftovers, unless one is still further than it, or its node has not received new data.
func leftoverPremises(n, base *analyze.Node) []analyze.Premise {
	for _, other := range n.Observed.Leftovers.Others {
		isSameHistory := other.Position.History == base.Position.History
		// In a log with terms, the discarded side of a fork can end before the kept one.
		isOvertaken := isSameHistory && other.Position.Term == 0 && !mayBeAheadOf((analyze.OmittedBackup{Position: other.Position}), base)
		isAhead := isSameHistory && other.Position.Index > base.Position.Index
		switch subject := other.Name + " on " + n.Name; {
		case other.IsRedundant, isOvertaken, isFromEndedZeroUUID(other, n, base):
		case n.HoldsNoData() && other.Position.Bound == analyze.None:
			return []analyze.Premise{analyze.LatestState.Of(n.Name).Unknown(subject + " was not compared")}
		case isAhead, !base.Observed.IsUp() && !n.HasSettledLeftover(other):
			return []analyze.Premise{analyze.LatestState.Of(n.Name).Assumed(subject + " has no writes that you still need")}
		}
	}
	return nil
}

// isFromEndedZeroUUID reports whether a Galera node has set the leftover aside in a recovery from the zero UUID, and has joined since.
// That plan has stated its loss. Only a plan gives a history a UUID without a time.
func isFromEndedZeroUUID(l analyze.Leftover, n, base *analyze.Node) bool {
	present, _ := galera.ParseUUID(base.Position.History)
	_, isDated := present.Time()
	wasNamedByPlan := !present.IsZero() && !isDated

	hasJoined := n.Position.History == base.Position.History && n.Position.Index > 0 && !n.HoldsNoData()
	return l.Position.History == galera.UUID{}.String() && wasNamedByPlan && hasJoined
}
