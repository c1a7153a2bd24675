package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A nodeAction is what a plan does with one node.
type nodeAction struct {
	*state.Model
	Kept    bool              // its directory stays in use
	State   galera.SavedState // grastate.dat of its repaired copy
	Limits  seqnoLimits       // of the position that its server recovers
	Join    state.Join        // how it joins the base
	Reason  prose.Text        // why it needs an SST: a finding, for Step.Because
	Lagging bool              // it is only too far behind: its donor would notice, and send everything
	Idle    bool              // no server starts with it: the host has another directory, or is lost
	// Unproven says that the base is not shown to have all its writes, so no transfer may overwrite its files.
	Unproven bool
	// IsRetested says that its server's recovery takes the place of the guards on its state files: see retest.go.
	IsRetested bool
	// GetsNewVolume says that its pod gets another volume, because no step can edit this one: see pods.go.
	GetsNewVolume bool
	// StaysInPlace says that the base has all its writes, and that no step can set its files aside: see set_aside.go.
	StaysInPlace bool
	// IsInQuorum says that no server answers before its start.
	IsInQuorum bool
}

// nodeActions decides about all nodes of a cluster that continues from base.
func nodeActions(g *state.Group, base *state.Model) []nodeAction {
	return lists.Map(g.Nodes, func(m *state.Model) nodeAction { return decideNode(g, m, base) })
}

// actionsWithoutLost is nodeActions for a plan that does nothing on the hosts that were declared lost. Their copies are still compared.
func actionsWithoutLost(g *state.Group, base *state.Model) []nodeAction {
	return lists.Map(nodeActions(g, base), func(a nodeAction) nodeAction {
		if a.Model == base || !g.IsLost(a.Model) {
			return a
		}
		a.Idle = true
		return a.discarded("its host is lost")
	})
}

// decideNode keeps a directory if it forms the cluster, or can join by IST.
func decideNode(g *state.Group, m, base *state.Model) nodeAction {
	if m == base {
		return nodeAction{Model: m, Kept: true, State: stateToWrite(m, true), Limits: limitsOfBase(g, base)}
	}
	comparison := compareWithBase(g, m, base)
	mayHaveOtherRows := g.MayDiverge(m) || len(backfillLosses(g, m, base))+len(uncomparedRowsPremises(g, m, base)) > 0
	hasOtherHistory := m.Condition.Usable() && m.UUID != base.UUID // no server compares the two, so a mistake of ours would be final
	a := nodeAction{Model: m, Join: state.Join{How: state.SST}, Unproven: !comparison.IsProven() || mayHaveOtherRows || hasOtherHistory}
	r, resync := g.Relation(m, base), ""
	if problems := plan.NeedsResync(withDonor(m.Problems, base), base.Problems); len(problems) > 0 {
		resync = problems[0].ID
	}
	position := m.Span.Floor.LastProven()
	if isConfirmedBehind(g, m, base) {
		position = min(position, base.Span.Floor.LastProven())
	}

	switch transfer := m.JoinAt(base, position); {
	case givesWay(g, m, base):
		a.Idle, a.Reason = true, "LWG070"
	case !m.Condition.Usable():
		a.Reason = resync
	case m.Twin != nil:
		a.Reason = "LWG201"
	case base.Continues(m):
		a.Reason = prose.Either(base.Succeeds(m), "LWG014", "LWG009")
	case m.UUID != base.UUID:
		a.Reason = prose.Either(m.StoppedUnnamed() || base.StoppedUnnamed(), "LWG009", "LWG014")
	case g.MayHaveForked(m, base):
		a.Reason = prose.Either(r.Fork() || r.HasRejoined, "LWG015", "LWG016")
	case g.MayBeOnOtherSide(m, base):
		a.Reason = "LWG015"
	case g.MayHaveOtherKeys(m, base):
		a.Reason = "LWG202"
	case g.Apart(m, base):
		a.Reason = "LWG069"
	case resync != "":
		a.Reason = resync
	case g.DifferInSchemaChange(m, base):
		a.Reason = prose.Either(m.Condition == state.SchemaChange || base.Condition == state.SchemaChange, "LWG008", "LWG009")
	case !m.Span.Exact() && !findsItself(m, base) && !isConfirmedBehind(g, m, base):
		a.Reason = "LWG027"
	case base.Unnamed(): // equal positions do not mean equal data
		a.Lagging, a.Reason = true, "LWG030"
	case r.Diverge > 0 && m.Span.Floor.Reaches(r.Diverge), transfer.Ahead > 0:
		a.Reason = "LWG042"
	case transfer.How == state.SST:
		a.Lagging, a.Reason = true, "LWG030"
	case !g.SharedHistory(m, base).Holds(): // an IST would keep rows of its own
		a.Reason = "LWG030"
	default:
		a.Kept, a.State, a.Join = true, stateToWrite(m, false), transfer
		a.Limits = limitsOfJoiner(g, base)
	}

	a.StaysInPlace = !a.Unproven && !canSetAside(g, m, base)
	return a
}

// discarded returns the action that empties the node instead.
func (a nodeAction) discarded(reason string) nodeAction {
	return nodeAction{Model: a.Model, Join: state.Join{How: state.SST}, Reason: reason, Idle: a.Idle, Unproven: a.Unproven, StaysInPlace: a.StaysInPlace}
}

func (a nodeAction) fate() analyze.Fate {
	switch {
	case a.Kept:
		return analyze.FateKept
	case a.Idle:
		return analyze.FateUnused
	case a.GetsNewVolume:
		return analyze.FateEmptied
	case a.StaysInPlace && a.Lagging, !a.Unproven && a.Node.Empty && a.Cache == nil: // it asks for an SST as it is
		return analyze.FateResynced
	case a.isResetInPlace():
		return analyze.FateReset
	}
	return analyze.FateEmptied
}

// isResetInPlace reports whether the old files stay in a volume until the SST replaces them. On a host they always move to
// the directory that the SST spares: MariaDB's unit runs InnoDB's recovery first, and fails on damaged files
// (MariaDB/server scripts/galera_recovery.sh).
func (a nodeAction) isResetInPlace() bool {
	h := a.Host()
	return h.Mounted() && (h.Spared == "" || !h.IsPackaged() && a.StaysInPlace)
}

// withDonor returns problems as they are in a cluster that continues from base. An SST does not
// bring files that the donor lacks too, and a manager sets the bootstrap options of the base itself.
func withDonor(problems check.Problems, base *state.Model) check.Problems {
	return lists.Map(problems, func(p check.Problem) check.Problem {
		if !base.Holds(p.Files) {
			p.Effects &^= check.NeedsResync
		}
		if p.Has(state.DamagedTables) && p.Node != base.Name() && hasKnownDamage(base) { // it may have the only intact copy of another table
			p.Effects &^= check.NeedsResync
		}
		if p.Has(state.AlwaysBootstraps) && p.Node == base.Name() && base.Host().Managed() {
			p.Fix = nil
		}
		return p
	})
}

// fixes returns the repairs of the host's setup and those of the data directory.
func (a nodeAction) fixes(isBase bool) (setup, data []recovery.Action) {
	problems, h := a.Problems, a.Host()
	if isBase {
		problems = withDonor(problems, a.Model)
	}
	inData := lists.Where(problems, func(p check.Problem) bool { return !p.Has(check.OutsideData) })
	setup = plan.Fixes(lists.Where(problems.With(check.OutsideData), func(p check.Problem) bool { return !p.Has(state.InDefinition) }), h)
	if !isBase {
		setup = append(setup, saveReplicationSettings(a.Model)...)
	}
	return setup, plan.Fixes(inData, h)
}

// draftFates begins the draft of every strategy that continues from base. Its nodes are in
// the order of actions, followed by the arbitrators.
func draftFates(g *state.Group, base *state.Model, actions []nodeAction) plan.Draft {
	d := plan.Draft{Base: base.Name(), Kind: analyze.Begin, Problems: withDonor(g.Problems, base), SameSide: func(a string, b string) bool { return oneSide(g, a, b) }, Premises: premises(g, base)}
	for _, a := range actions {
		n := plan.Node{Name: a.Name(), Fate: a.fate(), Repairs: check.NeedsStateFile | state.ExternalPaths | state.UnreplicatedWrites}
		staysUp := a.Kept && slices.Contains(g.Up, a.Model)
		if a.Model != base && !a.Idle && !staysUp {
			n.NeedsSST, n.CanAwaitDonors = a.needsSST(), a.canAwaitDonors(base)
			n.Transfer = analyze.Transfer{IsOverwritten: a.isOverwritten(), AwaitsIST: !a.needsSST() && !a.IsInQuorum && startsAlone(a.Model)}
		}
		if len(base.Lost) > 0 { // putBackFirst
			n.Repairs |= state.NeedsTables
		}
		if a.Model != base {
			n.Comparison = compareWithBase(g, a.Model, base)
			n.Restores = check.NeedsStateFile | state.InexactPosition // it catches up when it joins
			if len(n.Comparison.Losses) > 0 {
				n.Restores |= state.UnusableAhead
			}
		}
		if g.MissesWritesOf(base, a.Model) && !a.Kept {
			n.Losses = append(n.Losses, a.StrayLoss())
		}
		n.Losses = append(n.Losses, a.replaced(base)...)
		if !a.Kept && !a.Idle {
			n.Losses = append(n.Losses, backfillLosses(g, a.Model, base)...)
			d.Premises = append(d.Premises, uncomparedRowsPremises(g, a.Model, base)...)
		}
		if !a.Kept {
			n.Losses = slices.Concat(n.Losses, rejectedLosses(g, a.Model, base, n.Comparison.Losses), surplusLosses(g, a.Model, base))
			n.NeededBytes = a.neededSpace(base)
			d.Uncounted = append(d.Uncounted, uncountedWrites(g, a.Model, base)...)
		}
		d.Nodes = append(d.Nodes, n)
	}
	countOnce(g, d.Nodes, base)
	d.Nodes = append(d.Nodes, arbitratorFates(g)...)
	d.Nodes = append(d.Nodes, nonMemberFates(g)...)
	return d
}

// Subject returns the proofs without which no plan discards a node.
func Subject(g *state.Group) plan.Subject {
	return plan.Subject{
		Members: state.Names(g.All), Servers: state.NodesOf(g.Nodes), IsUndecided: !g.Verdict.Decided, IsChosen: g.Options.Choose != "",
		CanReplace: func(node, base string) bool { return couldReplace(g, g.Node(node), g.Node(base)) },
	}
}

// couldReplace reports whether the cluster could continue from m instead of base. The files of a running base lag behind its server,
// so a higher position on the same branch proves nothing.
func couldReplace(g *state.Group, m, base *state.Model) bool {
	isIntact := m.Condition.Usable() && !m.Stuck() && !m.HasLostData()
	isComparable := !base.IsUp() || g.Relation(m, base).Diverge > 0
	hasOwnData := m.IsOutsideCluster() && !m.MayHaveDonorFiles()
	return isIntact && isComparable && hasOwnData && !givesWay(g, m, base)
}

func arbitratorFates(g *state.Group) []plan.Node {
	return lists.Map(g.ProvidedArbitrators(), func(m *state.Model) plan.Node {
		return plan.Node{Name: m.Name(), Fate: analyze.FateUnused, Comparison: withoutData(g, m, nil)}
	})
}

// othersKept reports whether a plan keeps more than its base.
func othersKept(w *state.Model, actions []nodeAction) bool {
	return slices.ContainsFunc(actions, func(a nodeAction) bool { return a.Kept && a.Model != w })
}

// inSchemaChange names the nodes of a plan that were killed in one and are
// kept.
func inSchemaChange(actions []nodeAction) []string {
	return lists.Map(lists.Where(actions, func(a nodeAction) bool { return a.Kept && a.Condition == state.SchemaChange }), nodeAction.Name)
}

// findsItself reports whether a node whose position is known within bounds only
// is behind w all the same, and its own server finds out where when it starts.
func findsItself(m *state.Model, w *state.Model) bool {
	behind := m.Span.Known && w.Span.Floor.Covers(m.Span.Ceiling)
	recovers := m.Engine.IsRecoverable() || m.Awaits()
	return behind && recovers
}
