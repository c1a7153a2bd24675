package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// askToFinishRestore is the answer while a restore is under way. Any other plan would bring the old data back, and so undo it.
func askToFinishRestore(g *group) (plan.Draft, bool) {
	touched := lists.Where(g.nodes, func(m *model) bool { return m.restoreTrace().stage != noRestore })
	if len(touched) == 0 || g.options.Choose != "" || len(g.up) > 0 || slices.ContainsFunc(g.nodes, (*model).needsRestore) {
		return plan.Draft{}, false
	}
	first := slices.MaxFunc(touched, func(a, b *model) int { return int(a.restoreTrace().stage - b.restoreTrace().stage) })
	hasOwnData := func(m *model) bool { return !slices.Contains(touched, m) && m.aside() == "" }
	var state, next string
	switch restored := lists.Where(g.nodes, (*model).isRestored); {
	case len(restored) > 1, len(restored) == 1 && len(lists.Where(g.nodes, hasOwnData)) > 1, len(restored) == 1 && restored[0].View != nil:
		return plan.Draft{}, false // the new cluster has run: this is an outage of its own
	case len(restored) == 1:
		state = restored[0].name() + " has the restored data, and the other nodes have not joined it"
		next = "continue with the bootstrap of " + restored[0].name()
	case first.restoreTrace().stage == restoreInReplay:
		state = "the replay on " + first.name() + " stopped before its end"
		next = "repeat those of " + first.name() + " from step 1"
	case first.restoreTrace().stage == restoreInstalled:
		state = first.name() + " has the backup, but not yet the promised point"
		next = "continue on " + first.name() + " with the first one that has not succeeded"
	default:
		state = "the old data of " + prose.Join(names(touched)) + " is set aside, and the backup is not installed"
		next = "continue with the installation on the first node"
	}
	title := "Run the same recover.sh again. With typed steps, " + next +
		". To return to the old data instead, run recover.sh undo" + g.describeWayBack()
	d := plan.Ask("finish-restore", title, "a restore is unfinished").Because("A restore is unfinished: " + state)
	d.Sought = true
	d.Never = []analyze.Command{recovery.Never("set safe_to_bootstrap, or start a node, before the restore is complete: it would serve partial data, or none")}
	return d, true
}

// describeWayBack says how to get the steps that bring the old data back without the script.
func (g *group) describeWayBack() string {
	if old := g.node(g.verdict.Recommended); old != nil && old.aside() != "" {
		return ", or add --choose " + old.name()
	}
	return ", or analyze the directories named *" + recovery.Aside + "* alone"
}
