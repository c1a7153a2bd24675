package script

import (
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/tableread"
)

// secondCopySettings names the node whose files outlast the state transfers of a Galera plan.
func (s *schedule) secondCopySettings() []setting {
	if s.system != "galera" {
		return nil
	}

	second := lists.First(s.plan.Fates, func(f analyze.NodeFate) bool { return f.IsSecondCopy })
	number := numbersWhere(s.members, func(site analyze.Site) bool { return site.Node == second.Node })
	isReadAfterwards := slices.ContainsFunc(s.plan.Commands, func(c analyze.Command) bool { return c.Work.ReadsTables && isOn(c, second.Node) })
	settings := []setting{{"renamed_copy", prose.If(isReadAfterwards, "%s", number), "its old data stays until its new tables have been read"}}
	if inPods(s.members) {
		return settings
	}

	start := s.firstStep(func(c analyze.Command) bool { return isStart(c) && isOn(c, second.Node) })
	return append(settings,
		setting{"ist_copy", prose.If(second.AwaitsIST, "%s", number), "if it needs an SST after all, the tables of the base are read first"},
		setting{"ist_copy_step", strconv.Itoa(start.Number), ""},
		setting{"read_tables_sql", prose.If(second.AwaitsIST, "%s", tableread.Line()), ""},
		setting{"read_tables_verdict", prose.If(second.AwaitsIST, "%s", tableread.Verdict), ""},
	)
}

// istSeqno returns the position from which a Galera joiner is planned to get an IST, "" for any other node.
func (r *Recovery) istSeqno(s *schedule, name string) string {
	node := lists.First(r.Cluster.Nodes, func(n *analyze.Node) bool { return n.Name == name })
	if node == nil || s.system != "galera" || !s.isJoiner(name) || r.Plan.FateOf(name) != analyze.FateKept {
		return ""
	}
	return strconv.FormatUint(node.Position.Index, 10)
}
