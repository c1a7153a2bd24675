package recovery

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// scaleControllers returns the command that sets how many controllers KubeBlocks has.
func (h *Host) scaleControllers(replicas int) string {
	return h.options.Kubectl() + Line(" -n kb-system scale deploy kubeblocks --replicas=%d", replicas)
}

// stoppedController may outlast a plan that keeps some pods from starting.
func (h *Host) stoppedController() step.Leftover {
	return step.Leftover{Setting: "replicas=0", Owner: "the controller of KubeBlocks", Remedy: h.scaleControllers(1)}
}

// inBlocks reports whether KubeBlocks has the pod, as it is with WeSQL. It makes
// missing pods again, all at once, without a stateful set, and whoever is scaled
// away leaves the cluster (apecloud/kubeblocks pkg/controller/instanceset and
// controllers/apps/component). So its controller is off while some must not run.
// Its pods have the names of the cluster and of the component (pkg/constant,
// GenerateClusterComponentName): "shop-mysql-0". The makers'
// own manifests have a plain stateful set for each pod, and "wesql-0" is one of a
// set of somebody's own.
func (h *Host) inBlocks() bool {
	c := h.claim()
	return h.Kind.HasPods() && h.Product == "wesql" && !c.ownSet() && strings.Contains(c.set, "-")
}

// Interrupts returns the test for a command that ends a server that was not seen running. Under KubeBlocks a start does, since it deletes pods.
func Interrupts(c *analyze.Cluster) func(analyze.Command) bool {
	return func(command analyze.Command) bool {
		return IsStop(command) || command.Work != nil && command.Spec.Traits.Has(step.ReplacesPod) && !slices.ContainsFunc(c.Nodes, IsRunning)
	}
}

// blockLines words what starts and stops pods of KubeBlocks.
func (h *Host) blockLines(op Op, s *Session) []command {
	these, all := h.siblings(s.Alike), h.siblings(s.All)
	switch {
	case op == Stop || op == Disable:
		return only(h.halt(these, s))
	case op == Restart && len(s.halted) == 0, len(these) == len(all) && s.halted == nil:
		return only(h.gone(these)) // it makes them again
	case s.halted == nil:
		return append(only(h.halt(all, s)), h.blockLines(op, s)...)
	}
	s.halted = slices.DeleteFunc(s.halted, func(pod string) bool { return slices.Contains(these, pod) })
	if len(s.halted) == 0 {
		s.removes(h.stoppedController())
		return simple(h.stoppedController().Remedy)
	}
	files := lists.Map(these, func(pod string) string { return Line("-f %s", pod+".yaml") })
	return only(shell.Cmd(h.kubectl() + " replace --force").With(files...))
}

// halt keeps the definitions of pods and deletes them.
func (h *Host) halt(pods []string, s *Session) shell.Code {
	s.leaves(h.stoppedController())
	for _, pod := range pods {
		if !slices.Contains(s.halted, pod) {
			s.halted = append(s.halted, pod)
		}
	}
	save := shell.Loop(shell.Cmd("for p in").With(lists.Map(pods, Quote)...),
		shell.And(shell.Cmd(h.kubectl()+" get pod $p -o yaml > $p.new"), shell.Cmd("mv $p.new $p.yaml")))
	return shell.And(shell.Cmd(h.scaleControllers(0)), shell.Seq(save, h.gone(pods)))
}

func IsRunning(n *analyze.Node) bool { return n.Running }

func IsStop(c analyze.Command) bool { return c.Work != nil && c.Server() == analyze.Stops }
