package script

import (
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// transferSettings say what protects the files of the joiners of a Galera plan.
func (s *schedule) transferSettings() []setting {
	if s.system != "galera" {
		return nil
	}

	overwritten := numbersWhere(s.members, func(site analyze.Site) bool { return s.plan.TransferTo(site.Node).IsOverwritten })
	settings := []setting{{"overwritten_nodes", overwritten, "no step can set their files aside"}}
	if inPods(s.members) {
		return settings
	}

	var istSteps []string
	for _, f := range lists.Where(s.plan.Fates, func(f analyze.NodeFate) bool { return f.AwaitsIST }) {
		start := s.firstStep(func(c analyze.Command) bool { return isStart(c) && isOn(c, f.Node) })
		istSteps = append(istSteps, strconv.Itoa(start.Number))
	}

	reads := lists.Where(s.plan.Commands, func(c analyze.Command) bool { return c.Spec.Traits.Has(step.IsForDonor) })
	donorSteps := lists.Distinct(reads, func(c analyze.Command) string { return strconv.Itoa(c.Step) })

	return append(settings,
		setting{"ist_steps", strings.Join(istSteps, " "), "they start joiners that are planned to get an IST"},
		setting{"donor_steps", strings.Join(donorSteps, " "), "only the donor of the next SST does them"})
}

// keepsFiles reports whether a Galera node joins with its own files, and the plan announces no SST over them.
func (r *Recovery) keepsFiles(s *schedule, name string) bool {
	transfer := r.Plan.TransferTo(name)
	joins := s.system == "galera" && r.Plan.Restore == nil && !s.roles[name].IsBootstrapped
	return joins && r.Plan.FateOf(name) == analyze.FateKept && !transfer.IsOverwritten && !transfer.HandsOver
}

// istSeqno returns the position from which a Galera joiner is planned to get an IST, "" for any other node.
func (r *Recovery) istSeqno(s *schedule, name string) string {
	node := lists.First(r.Cluster.Nodes, func(n *analyze.Node) bool { return n.Name == name })

	// Without this seqno, a step of ist_steps would never start the node.
	joins := s.isJoiner(name) || r.Plan.TransferTo(name).AwaitsIST
	if node == nil || s.system != "galera" || !joins || r.Plan.FateOf(name) != analyze.FateKept {
		return ""
	}
	return strconv.FormatUint(node.Position.Index, 10)
}
