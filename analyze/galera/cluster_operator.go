package galera

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
)

// This file forecasts the recovery of mariadb-operator. It bootstraps the forced pod, else the first with safe_to_bootstrap, else the
// one with the highest seqno of any history. For that it needs a seqno from every pod that has data, and runs a job on each volume
// (mariadb-operator/mariadb-operator pkg/controller/galera/recovery_status.go, bootstrapSource and isComplete).

// operatorPatience is the default of clusterBootstrapTimeout in seconds, after which the operator itself starts over.
const operatorPatience = 600

// operator returns the state of the cluster's operator, nil if none was read.
func (g *group) operator() *nodestate.Operator {
	if len(g.nodes) == 0 || slices.ContainsFunc(g.nodes, func(m *model) bool { return m.operator() == nil }) {
		return nil
	}
	return g.nodes[0].operator()
}

// operatorIdleness returns why the operator runs no recovery at all, as a clause; "" if it runs one.
func operatorIdleness(o *nodestate.Operator) string {
	switch {
	case o.IsSuspended:
		return "it is suspended"
	case o.IsDown:
		return "it is not running"
	case o.IsRecovering: // the next two only keep a recovery from starting
		return ""
	case o.IsDisabled:
		return "its recovery is disabled"
	case !o.IsConfigured:
		return "it has never seen this cluster complete"
	}
	return ""
}

// operatorObstacle returns why the operator's recovery is not expected to end, as a clause; "" if it is.
func (g *group) operatorObstacle() string {
	o := g.operator()
	failing := lists.Where(g.nodes, func(m *model) bool { return m.operator().HasFailedJob })
	damaged := lists.Where(g.nodes, func(m *model) bool { return !m.Condition.usable() && !m.Node.HoldsNoData() || m.stuck() })

	switch idleness := operatorIdleness(o); {
	case idleness != "":
		return idleness
	case len(failing) > 0:
		return "its recovery job keeps failing on " + prose.Join(names(failing))
	case len(damaged) > 0:
		return "it does not repair the files of " + prose.Join(names(damaged))
	case len(g.nodes) < o.Replicas:
		return fmt.Sprintf("it needs all %d pods, and only %d could be analyzed", o.Replicas, len(g.nodes))
	case o.RecoveringSeconds > operatorPatience:
		return "it has been trying for " + prose.Count(o.RecoveringSeconds/60, "minute")
	}
	return ""
}

// operatorCandidates returns every analyzed pod that the operator may bootstrap.
func (g *group) operatorCandidates() []*model {
	switch o := g.operator(); {
	case o.Forced != "":
		return lists.Where(g.nodes, func(m *model) bool { return m.operator().Forced == nodestate.ThisPod })
	case o.Chosen != "":
		return lists.Where(g.nodes, func(m *model) bool { return m.operator().Chosen == nodestate.ThisPod })
	}

	if flagged := lists.Where(g.nodes, func(m *model) bool { return m.operator().IsFlagged }); len(flagged) > 0 {
		return flagged
	}

	// It may have read the state files before one got its flag.
	flagged := lists.Where(g.nodes, (*model).safe)
	if len(flagged) > 0 && !g.operator().IsRecovering {
		return flagged
	}

	var best uint64
	for _, m := range g.nodes {
		low, _ := m.seqnosForOperator()
		best = max(best, low)
	}
	return lists.Where(g.nodes, func(m *model) bool {
		_, high := m.seqnosForOperator()
		return m.safe() || high >= best && !m.Node.HoldsNoData()
	})
}

// seqnosForOperator returns the range of the seqno by which the operator ranks a pod.
func (m *model) seqnosForOperator() (low, high uint64) {
	low, high = m.Span.Floor.LastProven(), m.Span.Last()
	if m.mayRecoverTooLow() || m.positionMayLag() {
		low = 0
	}

	// It believes grastate.dat and its own record, whatever the data has.
	claimed := m.operator().Seqno
	if claimed == nil && m.State != nil {
		claimed = &m.State.Seqno
	}
	if claimed != nil && *claimed >= 0 {
		return uint64(*claimed), max(high, uint64(*claimed))
	}
	return low, high
}

// wrongCandidates returns the candidates that lack writes of the recommended node, or may.
func (g *group) wrongCandidates() []*model {
	best := g.node(g.verdict.Recommended)
	return lists.Where(g.operatorCandidates(), func(m *model) bool {
		if best == nil || !g.verdict.Decided {
			return true
		}
		if m == best {
			return false
		}
		return m.UUID != best.UUID || !m.Condition.usable() || g.conflict(m, best) || !g.lead(best, m).IsZero()
	})
}

// hasAllReplicas reports whether the nodes are the pods that the operator's resource asks for. Those above its size have left the cluster.
func (g *group) hasAllReplicas() bool {
	o := g.operator()
	if o == nil || o.Replicas != len(g.nodes) {
		return false
	}

	ordinals := lists.Distinct(g.nodes, func(m *model) int { return m.host().Ordinal() })
	return len(ordinals) == o.Replicas && slices.Min(ordinals) == 0 && slices.Max(ordinals) == o.Replicas-1
}
