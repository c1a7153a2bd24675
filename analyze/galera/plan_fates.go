package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A nodeAction is what a plan does with one node.
type nodeAction struct {
	*model
	Kept    bool              // its directory stays in use
	State   galera.SavedState // grastate.dat of its repaired copy
	Limits  seqnoLimits       // of the position that its server recovers
	Join    join              // how it joins the base
	Reason  string            // why it needs an SST: a finding, for Step.Because
	Lagging bool              // it is only too far behind: its donor notices, and sends everything
	Idle    bool              // no server starts with it: the host has another directory, or is lost
	// Unproven says that the base is not shown to have all its writes, so no transfer may overwrite its files.
	Unproven bool
	// IsRetested says that its server's recovery takes the place of the guards on its state files: see plan_retest.go.
	IsRetested bool
	// GetsNewVolume says that its pod gets another volume, because no step can edit this one: see plan_pods.go.
	GetsNewVolume bool

	// See plan_second_copy.go.
	Protection protection
	JoinsLater bool // the others serve before it starts
	IsRenamed  bool // its directory is set aside, although the base has all its writes
}

// nodeActions decides about all nodes of a cluster that continues from base.
func nodeActions(g *group, base *model) []nodeAction {
	return lists.Map(g.nodes, func(m *model) nodeAction { return decideNode(g, m, base) })
}

// actionsWithoutLost is nodeActions for a plan that does nothing on the hosts that were declared lost. Their copies are still compared.
func (g *group) actionsWithoutLost(base *model) []nodeAction {
	return lists.Map(nodeActions(g, base), func(a nodeAction) nodeAction {
		if a.model == base || !g.isLost(a.model) {
			return a
		}
		a.Idle = true
		return a.discarded("its host is lost")
	})
}

// decideNode keeps a directory if it forms the cluster, or can join by IST.
func decideNode(g *group, m, base *model) nodeAction {
	if m == base {
		return nodeAction{model: m, Kept: true, State: m.stateToWrite(true), Limits: g.limitsOfBase(base)}
	}
	comparison := compareWithBase(g, m, base)
	mayHaveOtherRows := g.mayDiverge(m) || len(g.backfillLosses(m, base))+len(g.uncomparedRowsPremises(m, base)) > 0
	hasOtherHistory := m.Condition.usable() && m.UUID != base.UUID // no server compares the two, so a mistake of ours would be final
	a := nodeAction{model: m, Join: join{How: sst}, Unproven: !comparison.IsProven() || mayHaveOtherRows || hasOtherHistory}
	r, resync := g.relation(m, base), ""
	if problems := plan.NeedsResync(withDonor(m.Problems, base), base.Problems); len(problems) > 0 {
		resync = problems[0].ID
	}
	position := m.Span.Floor.LastProven()
	if g.isConfirmedBehind(m, base) {
		position = min(position, base.Span.Floor.LastProven())
	}

	switch transfer := m.joinAt(base, position); {
	case g.givesWay(m, base):
		a.Idle, a.Reason = true, "LWG070"
	case !m.Condition.usable():
		a.Reason = resync
	case m.Twin != nil:
		a.Reason = "LWG201"
	case base.continues(m):
		a.Reason = prose.Either(base.succeeds(m), "LWG014", "LWG009")
	case m.UUID != base.UUID:
		a.Reason = prose.Either(m.stoppedUnnamed() || base.stoppedUnnamed(), "LWG009", "LWG014")
	case g.mayHaveForked(m, base):
		a.Reason = prose.Either(r.fork() || r.HasRejoined, "LWG015", "LWG016")
	case g.mayBeOnOtherSide(m, base):
		a.Reason = "LWG015"
	case g.apart(m, base):
		a.Reason = "LWG069"
	case resync != "":
		a.Reason = resync
	case g.differInSchemaChange(m, base):
		a.Reason = prose.Either(m.Condition == schemaChange || base.Condition == schemaChange, "LWG008", "LWG009")
	case !m.Span.Exact() && !m.findsItself(base) && !g.isConfirmedBehind(m, base):
		a.Reason = "LWG027"
	case base.unnamed(): // equal positions do not mean equal data
		a.Lagging, a.Reason = true, "LWG030"
	case r.Diverge > 0 && m.Span.Floor.Reaches(r.Diverge), transfer.Ahead > 0:
		a.Reason = "LWG042"
	case transfer.How == sst:
		a.Lagging, a.Reason = true, "LWG030"
	case !g.sharedHistory(m, base).Holds(): // an IST would keep rows of its own
		a.Reason = "LWG030"
	default:
		a.Kept, a.State, a.Join = true, m.stateToWrite(false), transfer
		a.Limits = g.limitsOfJoiner(base)
	}
	return a
}

// discarded returns the action that empties the node instead.
func (a nodeAction) discarded(reason string) nodeAction {
	return nodeAction{model: a.model, Join: join{How: sst}, Reason: reason, Idle: a.Idle, Unproven: a.Unproven}
}

func (a nodeAction) fate() analyze.Fate {
	switch {
	case a.Kept:
		return analyze.FateKept
	case a.Idle:
		return analyze.FateUnused
	case a.GetsNewVolume:
		return analyze.FateEmptied
	case !a.needsOldFiles() && (a.Lagging || a.Node.Empty && a.Cache == nil): // it asks for an SST as it is
		return analyze.FateResynced
	case a.isResetInPlace():
		return analyze.FateReset
	}
	return analyze.FateEmptied
}

func (a nodeAction) needsOldFiles() bool { return a.Unproven || a.IsRenamed }

// isResetInPlace reports whether the old files stay in a volume until the SST replaces them. On a host they move to
// the directory that the SST spares: MariaDB's unit runs InnoDB's recovery first, and fails on damaged files
// (MariaDB/server scripts/galera_recovery.sh). In a container they move there only if they may be needed again.
func (a nodeAction) isResetInPlace() bool {
	h := a.host()
	return h.Mounted() && (h.Spared == "" || !h.IsPackaged() && !a.needsOldFiles())
}

// withDonor returns problems as they are in a cluster that continues from base. An SST does not
// bring files that the donor lacks too, and a manager sets the bootstrap options of the base itself.
func withDonor(problems check.Problems, base *model) check.Problems {
	return lists.Map(problems, func(p check.Problem) check.Problem {
		if !base.holds(p.Files) {
			p.Effects &^= check.NeedsResync
		}
		if p.Has(damagedTables) && p.Node != base.name() && base.hasKnownDamage() { // it may have the only intact copy of another table
			p.Effects &^= check.NeedsResync
		}
		if p.Has(alwaysBootstraps) && p.Node == base.name() && base.host().Managed() {
			p.Fix = nil
		}
		return p
	})
}

// fixes returns the repairs of the host's setup and those of the data directory.
func (a nodeAction) fixes(isBase bool) (setup, data []recovery.Action) {
	problems, h := a.Problems, a.host()
	if isBase {
		problems = withDonor(problems, a.model)
	}
	inData := lists.Where(problems, func(p check.Problem) bool { return !p.Has(check.OutsideData) })
	setup = plan.Fixes(lists.Where(problems.With(check.OutsideData), func(p check.Problem) bool { return !p.Has(inDefinition) }), h)
	if !isBase {
		setup = append(setup, saveReplicationSettings(a.model)...)
	}
	return setup, plan.Fixes(inData, h)
}

// draftFates begins the draft of every strategy that continues from base. Its nodes are in
// the order of actions, followed by the arbitrators.
func draftFates(g *group, base *model, actions []nodeAction) plan.Draft {
	d := plan.Draft{Base: base.name(), Kind: analyze.Begin, Problems: withDonor(g.problems, base), SameSide: g.oneSide, Premises: g.premises(base)}
	for _, a := range actions {
		n := plan.Node{Name: a.name(), Fate: a.fate(), Repairs: check.NeedsStateFile | externalPaths | unreplicatedWrites}
		n.SecondCopy = analyze.SecondCopy{IsSecondCopy: a.Protection != unprotected, NeedsBackup: a.Protection == byBackup}
		n.IsUnchecked = a.Kept && base.Backup == nil && !a.isProvenIntact()
		if a.model != base && !a.Idle && !g.staysUp(a) {
			n.NeedsSST, n.CanAwaitDonors = !a.keepsFiles(), a.canAwaitDonors(base)
			n.AwaitsIST = a.keepsFiles() && a.JoinsLater && a.startsAlone()
		}
		if len(base.Lost) > 0 { // putBackFirst
			n.Repairs |= needsTables
		}
		if a.model != base {
			n.Comparison = compareWithBase(g, a.model, base)
			n.Restores = check.NeedsStateFile | inexactPosition // it catches up when it joins
			if len(n.Comparison.Losses) > 0 {
				n.Restores |= unusableAhead
			}
		}
		if g.missesWritesOf(base, a.model) && !a.Kept {
			n.Losses = append(n.Losses, a.strayLoss())
		}
		n.Losses = append(n.Losses, a.replaced(base)...)
		if !a.Kept && !a.Idle {
			n.Losses = append(n.Losses, g.backfillLosses(a.model, base)...)
			d.Premises = append(d.Premises, g.uncomparedRowsPremises(a.model, base)...)
		}
		if !a.Kept {
			n.Losses = append(n.Losses, g.surplusLosses(a.model, base)...)
			n.NeededBytes = a.neededSpace(base)
			d.Uncounted = append(d.Uncounted, uncountedWrites(g, a.model, base)...)
		}
		d.Nodes = append(d.Nodes, n)
	}
	g.countOnce(d.Nodes, base)
	d.Nodes = append(d.Nodes, arbitratorFates(g)...)
	d.Nodes = append(d.Nodes, nonMemberFates(g)...)
	return d
}

// subject returns the proofs without which no plan discards a node.
func (g *group) subject() plan.Subject {
	return plan.Subject{
		Members: names(g.all), Servers: nodesOf(g.nodes), IsUndecided: !g.verdict.Decided, IsChosen: g.options.Choose != "",
		CanReplace: func(node, base string) bool { return g.couldReplace(g.node(node), g.node(base)) },
	}
}

// couldReplace reports whether the cluster could continue from m instead of base. The files of a running base lag behind its server,
// so a higher position on the same branch proves nothing.
func (g *group) couldReplace(m, base *model) bool {
	isIntact := m.Condition.usable() && !m.stuck() && !m.hasLostData()
	isComparable := !base.isUp() || g.relation(m, base).Diverge > 0
	hasOwnData := m.isOutsideCluster() && !m.mayHaveDonorFiles()
	return isIntact && isComparable && hasOwnData && !g.givesWay(m, base)
}

func arbitratorFates(g *group) []plan.Node {
	return lists.Map(g.providedArbitrators(), func(m *model) plan.Node {
		return plan.Node{Name: m.name(), Fate: analyze.FateUnused, Comparison: g.withoutData(m, nil)}
	})
}

// othersKept reports whether a plan keeps more than its base.
func othersKept(w *model, actions []nodeAction) bool {
	return slices.ContainsFunc(actions, func(a nodeAction) bool { return a.Kept && a.model != w })
}

// inSchemaChange names the nodes of a plan that were killed in one and are
// kept.
func inSchemaChange(actions []nodeAction) []string {
	return lists.Map(lists.Where(actions, func(a nodeAction) bool { return a.Kept && a.Condition == schemaChange }), nodeAction.name)
}

// findsItself reports whether a node whose position is known within bounds only
// is behind w all the same, and its own server finds out where when it starts.
func (m *model) findsItself(w *model) bool {
	behind := m.Span.Known && w.Span.Floor.Covers(m.Span.Ceiling)
	recovers := m.Engine.IsRecoverable() || m.awaits()
	return behind && recovers
}
