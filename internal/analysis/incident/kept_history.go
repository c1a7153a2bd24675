package incident

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/previous"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// followedPlan returns the plan of the earlier answer, and what became of its data. The plan is nil if none is known.
func (k *confirmation) followedPlan() (*previous.Plan, keptHistory) {
	plans := k.before.Plans
	switch awaited := k.awaitedPlan(); {
	case k.wasDecidedLater():
		return k.chosenPlan()
	case awaited != nil:
		return awaited, k.checkHistory(awaited)
	case k.before.Answer.Kind.HasPlan() && len(plans) > 0:
		return &plans[0], k.checkHistory(&plans[0])
	}

	// Without a plan, the loss of the most advanced node's data is still a fault.
	kept := k.checkHistory(&previous.Plan{Base: k.before.Verdict.Recommended})
	return nil, keptHistory{problem: kept.problem, hasEqualRows: kept.hasEqualRows, unknown: "the earlier analysis has no plan to compare with"}
}

// chosenPlan returns the plan whose side of a split brain the cluster continues, by its entries or by the record of a script.
func (k *confirmation) chosenPlan() (*previous.Plan, keptHistory) {
	var problems []string

	// Sides that differ only in rows or tables have the same entries, so a record decides first.
	plans := k.before.Plans
	first := max(0, slices.IndexFunc(plans, func(p previous.Plan) bool { return k.isRecorded(p.Base) }))
	for i := range plans {
		p := &plans[(first+i)%len(plans)]
		kept := k.checkHistory(p)
		if (kept.compared || k.isRecorded(p.Base)) && kept.problem+kept.unknown == "" {
			return p, kept
		}
		problems = append(problems, kept.problem)
	}

	if len(problems) > 0 && !slices.Contains(problems, "") {
		return nil, keptHistory{problem: "the cluster continues no side of the earlier analysis: " + problems[0]}
	}
	return nil, keptHistory{
		unknown:      "the earlier analysis asked for a decision, and nothing shows which side was kept (use a report made with --plan ID as --previous)",
		hasEqualRows: analyze.HaveAgreeingRows(k.servers),
	}
}

// isRecorded reports whether the last script has continued from a node.
func (k *confirmation) isRecorded(base string) bool {
	return len(k.runs) > 0 && k.runs[len(k.runs)-1].Base == base
}

// awaitedPlan returns the plan whose result an earlier answer has waited for, from an operator, a transfer or an election.
// It is nil unless that answer already knew which data to keep.
func (k *confirmation) awaitedPlan() *previous.Plan {
	verdict, plans := k.before.Verdict, k.before.Plans
	if k.before.Answer.Kind != analyze.Wait || len(plans) == 0 || !verdict.Decided || verdict.Provisional {
		return nil
	}

	base := plans[0].Base
	if at := slices.IndexFunc(plans, func(p previous.Plan) bool { return p.Base == base && len(p.Fates) > 0 }); at >= 0 {
		return &plans[at]
	}

	// Beside a running base there was nothing to do but wait.
	wasRunning := func(o analyze.Outage) bool { return o.Node == base && o.Kind == analyze.OutageNone }
	if k.before.Incident != nil && slices.ContainsFunc(k.before.Incident.Outages, wasRunning) {
		return &previous.Plan{Base: base}
	}
	return nil
}

// keptHistory is the result of looking for the data that a plan keeps.
type keptHistory struct {
	base     string
	index    uint64 // up to which the history of base has to be in the cluster
	compared bool   // the entries themselves were found, not only the position
	source   string // from which the cluster was rebuilt, "" if it has the entries
	problem  string // what contradicts it
	unknown  string // why there is nothing to look for, which is no fault
	// unproven are the nodes that kept their own data, and of which only the position is known. The steps may have written that.
	unproven []string

	hasEqualRows bool // a script has compared all members since their starts
	needsQuiet   bool // the counters of the tables may prove it when no client writes
}

// isProven reports whether evidence that no step writes shows the kept history.
func (h keptHistory) isProven() bool { return h.compared && len(h.unproven) == 0 }

func (k *confirmation) checkHistory(p *previous.Plan) keptHistory {
	base := lists.First(k.before.Nodes, func(n previous.Node) bool { return n.Name == p.Base })
	kept := keptHistory{base: p.Base, index: k.requiredIndex(p, base), hasEqualRows: analyze.HaveAgreeingRows(k.servers)}
	if base.Name == "" || base.Position.Bound == analyze.None {
		if counted := k.withTables(kept, base.Position.History); counted.source != "" {
			return counted
		}
		kept.unknown = "the earlier analysis has no position to compare with"
		return kept
	}
	hasUUID := k.now.Units.Seqnos && strings.Trim(base.Position.History, "0-") != ""
	for _, n := range k.servers {
		if kept.problem != "" {
			break
		}
		switch s := k.compare(p.Base, n.Name); {
		case n.Position.Bound == analyze.None:
			kept.problem = n.Name + " has no known position"
		case hasUUID && n.Position.History != base.Position.History:
			kept.problem = fmt.Sprintf("the history of %s (cluster UUID %.8s, %s) was replaced, and %s is in another history (%.8s)",
				p.Base, base.Position.History, k.place(kept.index), n.Name, n.Position.History)
		case !k.now.Units.Seqnos && s != nil && s.History == analyze.Foreign:
			kept.problem = fmt.Sprintf("%s is in another history than %s was", n.Name, p.Base)
		case s != nil && k.lacksKeptData(n.Name, s, kept.index):
			kept.problem = fmt.Sprintf("%s differs from the earlier data of %s from %s on", n.Name, p.Base, k.place(s.First))
		case n.Position.Index < kept.index:
			kept.problem = fmt.Sprintf("%s is at %s, and %s was at %s", n.Name, k.place(n.Position.Index), p.Base, k.place(kept.index))
		case s != nil && s.RebuiltAt > 0 && s.RebuiltAt >= kept.index:
			kept.compared, kept.source = true, s.RebuiltFrom
		case s != nil && hasCompared(s, kept.index):
			kept.compared = true
		case hasUUID && n.Observed.JoinedWithoutPosition(): // an SST instead of the planned IST has left nothing of its own
		case k.hasNeverStopped(n.Name): // no step has written its position
		case k.now.Units.Seqnos && slices.Contains(p.Fates, analyze.NodeFate{Node: n.Name, Fate: analyze.FateKept}) && k.wasBehind(n.Name, kept.index):
			kept.unproven = append(kept.unproven, n.Name)
		}
	}

	// A server that never stopped still has its data. Its position and its history were checked above.
	if kept.problem == "" && hasUUID && k.hasKeptRunning(p) {
		kept.compared = true
		if k.before.Answer.Kind == analyze.Begin { // no step has written the position of a joiner
			kept.unproven = nil
		}
	}
	// Equal rows show that every member has what the base has.
	if kept.problem == "" && kept.hasEqualRows {
		kept.unproven = nil
		kept.compared = kept.compared || k.wasKeptByScript(base)
	}
	return k.withTables(kept, base.Position.History)
}

// lacksKeptData reports whether a node differs from the earlier base in data up to an index.
func (k *confirmation) lacksKeptData(name string, fromBase *analyze.Section, index uint64) bool {
	isInKeptPart := fromBase.First > 0 && fromBase.First <= index
	return isInKeptPart && k.hasLostData(fromBase) && !k.wasSettled(name, fromBase)
}

// wasSettled reports whether a Raft log differs from the base only where it did during the outage, whose analysis found the
// databases identical. Such entries remain after a recovery command on logs of different lengths.
func (k *confirmation) wasSettled(name string, fromBase *analyze.Section) bool {
	wasFound := func(id string) bool {
		return slices.ContainsFunc(k.earlierFindings, func(f analyze.Finding) bool { return f.ID == id })
	}
	if fromBase.History != analyze.Diverged || !wasFound("LWC102") || wasFound("LWC041") {
		return false
	}

	// The node's own earlier log has to reach beyond the differences, and be unchanged: otherwise they are new.
	own := k.compare(name, name)
	return own != nil && own.First == 0 && hasCompared(own, fromBase.First) && hasCompared(own, fromBase.Last)
}

// hasKeptRunning reports whether the base of a plan served during the earlier analysis, and has not stopped since.
func (k *confirmation) hasKeptRunning(p *previous.Plan) bool {
	// Both sides of a split brain may have kept running, so something else has to say which one was kept.
	isKnownSide := k.before.Verdict.Decided || k.isRecorded(p.Base) || k.hasRefilledOtherSides(p)
	return isKnownSide && k.hasNeverStopped(p.Base) && k.earlierNode(p.Base).Observed.MayServe()
}

func (k *confirmation) hasNeverStopped(name string) bool {
	earlier, now := k.earlierNode(name), recovery.NodeNamed(k.now, name)
	return earlier != nil && now != nil && now.Observed.HasRunSince(&earlier.Observed)
}

// hasRefilledOtherSides reports whether a plan replaces some nodes, and each of those has had a full copy since.
func (k *confirmation) hasRefilledOtherSides(p *previous.Plan) bool {
	replaced := lists.Where(p.Fates, func(f analyze.NodeFate) bool { return f.Fate.IsReplaced() })
	return len(replaced) > 0 && !slices.ContainsFunc(replaced, func(f analyze.NodeFate) bool {
		earlier, now := k.earlierNode(f.Node), recovery.NodeNamed(k.now, f.Node)
		return earlier == nil || now == nil || !now.WasRefilledSince(earlier)
	})
}

func (k *confirmation) wasKeptByScript(base previous.Node) bool {
	now := recovery.NodeNamed(k.now, base.Name)
	return now != nil && now.WasKeptByScript(base.Position.History, uint64(base.Position.Index))
}

func (k *confirmation) earlierNode(name string) *analyze.Node {
	return lists.First(k.earlier, func(n *analyze.Node) bool { return n.Name == name })
}

// wasBehind reports whether a node had to receive entries to reach an index. It then has them in its cache, unless it was told
// that it had reached it.
func (k *confirmation) wasBehind(name string, index uint64) bool {
	return slices.ContainsFunc(k.before.Nodes, func(n previous.Node) bool { return n.Name == name && uint64(n.Position.Index) < index })
}

// hasCompared reports whether both sides hold an index, and all that they share could be compared.
func hasCompared(s *analyze.Section, index uint64) bool {
	isShared := s.Common != nil && s.Common.First <= index && index <= s.Common.Last
	return isShared && s.Equal > 0 && s.Unknown == 0
}

// hasLostData reports whether a difference concerns data. Galera's nodes also number view changes.
func (k *confirmation) hasLostData(s *analyze.Section) bool {
	return s.History != analyze.OneHistory || slices.ContainsFunc(s.OnlyA, func(o analyze.Only) bool {
		return slices.ContainsFunc(o.Holds, func(c analyze.Count) bool { return !c.IsOverhead })
	})
}

// requiredIndex returns the position of the base without the entries that the plan discards. If
// intact Raft logs start as they are, the new leader may replace entries that no majority had.
func (k *confirmation) requiredIndex(p *previous.Plan, base previous.Node) uint64 {
	index := uint64(base.Position.Index)
	for _, l := range p.Loses {
		if l.Node == p.Base && l.From > 0 && uint64(l.To) >= index {
			index = min(index, uint64(l.From)-1)
		}
	}
	voters := lists.Where(k.before.Nodes, func(n previous.Node) bool { return !slices.Contains([]string{"standby", "spare", "learner"}, n.Role) })
	startsAsItIs := k.before.Answer.Kind == analyze.Fine || k.before.Answer.Kind == analyze.Begin
	if k.now.Units.Seqnos || !startsAsItIs || len(k.lost) > 0 || len(voters) == 0 {
		return index
	}
	ends := slices.Sorted(slices.Values(lists.Map(voters, func(n previous.Node) uint64 { return uint64(n.Position.Index) })))
	return min(index, ends[len(ends)/2])
}
