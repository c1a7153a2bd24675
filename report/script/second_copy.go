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
	isUnmoved := second.IsSecondCopy && second.Fate != analyze.FateEmptied && s.isJoiner(second.Node) || second.AwaitsIST
	return append(settings,
		setting{"unmoved_copy", prose.If(isUnmoved, "%s", number), "an SST would overwrite this second copy"},
		setting{"ist_copy_step", prose.If(second.AwaitsIST, "%d", start.Number), "its start, if it is planned to get an IST"},
		setting{"read_tables_sql", prose.If(isUnmoved, "%s", tableread.Line()), ""},
		setting{"read_tables_verdict", prose.If(isUnmoved, "%s", tableread.Verdict), ""},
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
