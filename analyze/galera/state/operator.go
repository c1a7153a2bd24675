package state

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// This file forecasts the recovery of mariadb-operator. It bootstraps the forced pod, else the first with safe_to_bootstrap, else the
// one with the highest seqno of any history. For that it needs a seqno from every pod that has data, and runs a job on each volume
// (mariadb-operator/mariadb-operator pkg/controller/galera/recovery_status.go, bootstrapSource and isComplete).

// operatorPatience is the default of clusterBootstrapTimeout in seconds, after which the operator itself starts over.
const operatorPatience = 600

// Operator returns the state of the cluster's operator, nil if none was read.
func (g *Group) Operator() *nodestate.Operator {
	if len(g.Nodes) == 0 || slices.ContainsFunc(g.Nodes, func(m *Model) bool { return m.Operator() == nil }) {
		return nil
	}
	return g.Nodes[0].Operator()
}

// OperatorIdleness returns why the operator runs no recovery at all, as a clause; "" if it runs one.
func OperatorIdleness(o *nodestate.Operator) string {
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

// OperatorObstacle returns why the operator's recovery is not expected to end, as a clause; "" if it is.
func (g *Group) OperatorObstacle() string {
	o := g.Operator()
	failing := lists.Where(g.Nodes, func(m *Model) bool { return m.Operator().HasFailedJob })
	damaged := lists.Where(g.Nodes, func(m *Model) bool { return !m.Condition.Usable() && !m.Node.HoldsNoData() || m.Stuck() })

	switch idleness := OperatorIdleness(o); {
	case idleness != "":
		return idleness
	case len(failing) > 0:
		return "its recovery job keeps failing on " + prose.Join(Names(failing))
	case len(damaged) > 0:
		return "it does not repair the files of " + prose.Join(Names(damaged))
	case len(g.Nodes) < o.Replicas:
		return fmt.Sprintf("it needs all %d pods, and only %d could be analyzed", o.Replicas, len(g.Nodes))
	case o.RecoveringSeconds > operatorPatience:
		return "it has been trying for " + prose.Count(o.RecoveringSeconds/60, "minute")
	}
	return ""
}

// OperatorCandidates returns every analyzed pod that the operator may bootstrap.
func (g *Group) OperatorCandidates() []*Model {
	switch o := g.Operator(); {
	case o.Forced != "":
		return lists.Where(g.Nodes, func(m *Model) bool { return m.Operator().Forced == nodestate.ThisPod })
	case o.Chosen != "":
		return lists.Where(g.Nodes, func(m *Model) bool { return m.Operator().Chosen == nodestate.ThisPod })
	}

	if flagged := lists.Where(g.Nodes, func(m *Model) bool { return m.Operator().IsFlagged }); len(flagged) > 0 {
		return flagged
	}

	// It may have read the state files before one got its flag.
	flagged := lists.Where(g.Nodes, (*Model).Safe)
	if len(flagged) > 0 && !g.Operator().IsRecovering {
		return flagged
	}

	var best uint64
	for _, m := range g.Nodes {
		low, _ := m.seqnosForOperator()
		best = max(best, low)
	}
	return lists.Where(g.Nodes, func(m *Model) bool {
		_, high := m.seqnosForOperator()
		return m.Safe() || high >= best && !m.Node.HoldsNoData()
	})
}

// seqnosForOperator returns the range of the seqno by which the operator ranks a pod.
func (m *Model) seqnosForOperator() (low, high uint64) {
	low, high = m.Span.Floor.LastProven(), m.Span.Last()
	if m.MayRecoverTooLow() || m.PositionMayLag() {
		low = 0
	}

	// It believes grastate.dat and its own record, whatever the data has.
	claimed := m.Operator().Seqno
	if claimed == nil && m.State != nil {
		claimed = &m.State.Seqno
	}
	if claimed != nil && *claimed >= 0 {
		return uint64(*claimed), max(high, uint64(*claimed))
	}
	return low, high
}

// WrongCandidates returns the candidates that lack writes of the recommended node, or may.
func (g *Group) WrongCandidates() []*Model {
	best := g.Node(g.Verdict.Recommended)
	return lists.Where(g.OperatorCandidates(), func(m *Model) bool {
		if best == nil || !g.Verdict.Decided {
			return true
		}
		if m == best {
			return false
		}
		return m.UUID != best.UUID || !m.Condition.Usable() || g.Conflict(m, best) || !g.Lead(best, m).IsZero()
	})
}

// HasAllReplicas reports whether the nodes are the pods that the operator's resource asks for. Those above its size have left the cluster.
func (g *Group) HasAllReplicas() bool {
	o := g.Operator()
	if o == nil || o.Replicas != len(g.Nodes) {
		return false
	}

	ordinals := lists.Distinct(g.Nodes, func(m *Model) int { return m.Host().Ordinal() })
	return len(ordinals) == o.Replicas && slices.Min(ordinals) == 0 && slices.Max(ordinals) == o.Replicas-1
}
