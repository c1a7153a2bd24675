package checks

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// checkOperatorSettings reports the temporary settings that are left in the resource of mariadb-operator.
func checkOperatorSettings(g *state.Group) (found check.Problems) {
	o := g.Operator()
	if o == nil {
		return nil
	}

	if o.Forced != "" {
		pod := "a pod that was not analyzed"
		if m := lists.First(g.Nodes, func(m *state.Model) bool { return m.Operator().Forced == nodestate.ThisPod }); m != nil {
			pod = m.Name()
		}
		found = append(found, check.New("LWG205", "", ResourceEvidence(g, "spec.galera.recovery.forceClusterBootstrapInPod", pod),
			"forceClusterBootstrapInPod names %s. In every outage the operator bootstraps that pod even if it is stale, which erases newer writes.", pod).
			Harmless("the steps remove the field"))
	}
	if o.IsSuspended {
		found = append(found, check.New("LWG206", "", ResourceEvidence(g, "spec.suspend", "true"),
			"While spec.suspend is set, the operator neither recovers the cluster nor switches the primary service to another pod."))
	}
	return found
}

// checkOperatorRecovery says why a stopped cluster cannot be left to mariadb-operator.
func checkOperatorRecovery(g *state.Group) check.Problems {
	if g.Operator() == nil {
		return nil
	}

	var text string
	obstacle, wrong := g.OperatorObstacle(), state.Names(g.WrongCandidates())
	switch {
	case len(wrong) == 1 && state.OperatorIdleness(g.Operator()) == "" && g.Operator().Forced == "" && g.Operator().Chosen != "":
		text = "The operator has chosen " + wrong[0] + " for its bootstrap, which may erase writes of the " +
			prose.Verb(len(g.Nodes)-1, "other pod.", "other pods.")
	case len(wrong) > 0 && state.OperatorIdleness(g.Operator()) == "" && (obstacle == "" || g.Operator().Forced+g.Operator().Chosen != ""):
		text = "The operator may bootstrap " + strings.Join(wrong, " or ") + ", and erase writes of the " +
			prose.Verb(len(g.Nodes)-1, "other pod.", "other pods.")
	case obstacle != "":
		text = "The recovery cannot be left to the operator: " + obstacle + "."
	default:
		return nil
	}

	p := check.New("LWG207", "", ResourceEvidence(g, "status.galeraRecovery", "as collect read it"), "%s", text)
	p.Lead = text
	return check.Problems{p}
}

func ResourceEvidence(g *state.Group, field, value string) []analyze.Evidence {
	return g.Nodes[0].At(parse.Span{File: "MariaDB resource", Field: field}, value)
}
