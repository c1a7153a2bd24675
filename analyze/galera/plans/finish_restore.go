package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// askToFinishRestore is the answer while a restore is under way. Any other plan would bring the old data back, and so undo it.
func askToFinishRestore(g *state.Group) (plan.Draft, bool) {
	touched := lists.Where(g.Nodes, func(m *state.Model) bool { return m.RestoreTrace().Stage != state.NoRestore })
	if len(touched) == 0 || g.Options.Choose != "" || len(g.Up) > 0 || slices.ContainsFunc(g.Nodes, (*state.Model).NeedsRestore) {
		return plan.Draft{}, false
	}
	first := slices.MaxFunc(touched, func(a, b *state.Model) int { return int(a.RestoreTrace().Stage - b.RestoreTrace().Stage) })
	hasOwnData := func(m *state.Model) bool { return !slices.Contains(touched, m) && m.Aside() == "" }
	var situation, next string
	switch restored := lists.Where(g.Nodes, (*state.Model).IsRestored); {
	case len(restored) > 1, len(restored) == 1 && len(lists.Where(g.Nodes, hasOwnData)) > 1, len(restored) == 1 && restored[0].View != nil:
		return plan.Draft{}, false // the new cluster has run: this is an outage of its own
	case len(restored) == 1:
		situation = restored[0].Name() + " has the restored data, and the other nodes have not joined it"
		next = "continue with the bootstrap of " + restored[0].Name()
	case first.RestoreTrace().Stage == state.RestoreInReplay:
		situation = "the replay on " + first.Name() + " stopped before its end"
		next = "repeat those of " + first.Name() + " from step 1"
	case first.RestoreTrace().Stage == state.RestoreInstalled:
		situation = first.Name() + " has the backup, but not yet the promised point"
		next = "continue on " + first.Name() + " with the first one that has not succeeded"
	default:
		situation = "the old data of " + prose.Join(state.Names(touched)) + " is set aside, and the backup is not installed"
		next = "continue with the installation on the first node"
	}
	title := "Run the same recover.sh again. With typed steps, " + next +
		". To return to the old data instead, run recover.sh undo" + describeWayBack(g)
	d := plan.Ask("finish-restore", title, "a restore is unfinished").Because("A restore is unfinished: " + situation)
	d.Sought = true
	d.Never = []analyze.Command{recovery.Never("set safe_to_bootstrap, or start a node, before the restore is complete: it would serve partial data, or none")}
	return d, true
}

// describeWayBack says how to get the steps that bring the old data back without the script.
func describeWayBack(g *state.Group) string {
	if old := g.Node(g.Verdict.Recommended); old != nil && old.Aside() != "" {
		return ", or add --choose " + old.Name()
	}
	return ", or analyze the directories named *" + recovery.Aside + "* alone"
}
