package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// askToFinishReplay is the answer while a roll-forward is under way. The replayed transactions have new seqnos, so the
// nodes look like a split brain, and any other plan would give up the rest of them.
func askToFinishReplay(g *state.Group) (plan.Draft, bool) {
	replaying := lists.Where(g.Nodes, (*state.Model).HasUnfinishedReplay)
	if len(replaying) != 1 || g.Options.Choose != "" { // several have it if the others have joined regardless
		return plan.Draft{}, false
	}
	name := replaying[0].Name()
	title := "Run the same recover.sh again, or the remaining steps of its plan: the replay continues where it stopped. " +
		"Only if it cannot be completed, give up the rest with --choose " + name
	d := plan.Ask("finish-replay", title, "a replay on "+name+" has not finished").Because("The roll-forward of " + name + " has not finished")
	d.Sought = true
	d.Never = []analyze.Command{recovery.Never("start or empty another node, or let applications write, before the replay is complete")}
	return d, true
}

// withAbandonedReplay drops the marker of an unfinished replay once the base is up. Later analyses would report it for ever.
func withAbandonedReplay(base *state.Model, actions []recovery.Action) []recovery.Action {
	if base.ReplayMarker() == "" {
		return actions
	}
	checked := 1 + slices.IndexFunc(actions, func(a recovery.Action) bool { return a.Op == recovery.Check })
	return slices.Insert(actions, checked, do.Query{
		Later: true, SQL: recovery.SQL("DROP TABLE IF EXISTS mysql.lastwrite_replay_unfinished"),
		Does: "give up the rest of the replay", Why: "the transactions that were not replayed stay lost",
	}.On(base.Host()))
}
