package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A node that joins by IST applies the writes of a damaged base to its own pages, and then has all data. The base leaves as soon as
// those nodes are Synced: a client's write to a damaged page would get it voted out, and an SST from it fails or copies the damage.

// heirsOf returns the nodes that take over from a damaged base, none if the steps have to pause for its repair instead.
func heirsOf(g *state.Group, base *state.Model, actions []nodeAction) []nodeAction {
	h := base.Host()
	canStartEmpty := h.UsesSystemd() && h.IsPackaged() && h.Spared != "" && !lacksSpace(base, nodeAction{Model: base}.neededSpace(base))
	if !hasKnownDamage(base) || base.Backup != nil || base.HasLostData() || !canStartEmpty {
		return nil
	}

	// Any kept node can become the donor of the base, and no IST carries the rows of a table that is not replicated.
	heirs := lists.Where(actions, func(a nodeAction) bool { return a.Kept && a.Model != base })
	isUnfit := func(a nodeAction) bool {
		return hasKnownDamage(a.Model) || g.IsUnable(a.Model) || len(base.OwnRows(a.Model)) > 0
	}
	if slices.ContainsFunc(heirs, isUnfit) {
		return nil
	}
	return heirs
}

// withHandover lets a damaged base join again with an empty directory, directly after the last IST.
func withHandover(g *state.Group, d *plan.Draft, base *state.Model, actions []nodeAction, starts []recovery.Action) []recovery.Action {
	heirs := heirsOf(g, base, actions)
	if len(heirs) == 0 {
		return starts
	}

	names := lists.Map(heirs, nodeAction.Name)
	d.Title.Suffix += ". Then empty the damaged " + base.Name() + ", which gets a full copy of " + prose.Join(names)

	emptied := nodeAction{Model: base, Join: state.Join{How: state.SST}}
	n := &d.Nodes[slices.IndexFunc(d.Nodes, func(n plan.Node) bool { return n.Name == base.Name() })]
	n.NeedsSST, n.CanAwaitDonors, n.HandsOver, n.NeededBytes = true, true, true, emptied.neededSpace(base)
	n.Repairs |= state.DamagedTables
	if !slices.ContainsFunc(heirs, func(a nodeAction) bool { return !isProvenIntact(a.Model) }) {
		n.Restores |= state.DamagedTables
	}

	afterISTs := 1 + slices.Max(lists.Map(names, func(name string) int { return startOf(starts, name) }))
	return slices.Insert(slices.Clone(starts), afterISTs, postponed(handover(g, emptied, heirs))...)
}

func handover(g *state.Group, base nodeAction, heirs []nodeAction) (out []recovery.Action) {
	for _, a := range heirs {
		out = append(out, awaitSynced(a.Host(), true))
	}

	h := base.Host()
	out = append(out, do.Stop{Why: "its tables are damaged, and the other nodes now have all its writes"}.On(h))
	out = slices.Concat(out, saveReplicationSettings(base.Model), emptyDataDir(base))
	out = append(out, do.Start{Why: "wait until wsrep_local_state_comment is Synced. Expect a full state transfer" + g.Volume(base.Model)}.On(h))
	return append(out, flushJoiners([]nodeAction{base}, true)...)
}
