package plans

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// rebuildDrafts returns a plan for each side of serving members that differ. It gives the other members a full copy of that side.
func rebuildDrafts(g *state.Group) (drafts []plan.Draft) {
	if slices.ContainsFunc(g.Nodes, func(m *state.Model) bool { return !m.IsPrimary() }) || len(g.AbsentFromServing()) > 0 { // any member can be the donor
		return nil
	}

	for _, head := range g.Up {
		rebuilt := lists.Where(g.Up, func(m *state.Model) bool { return differ(g, m, head) })
		kept := lists.Where(g.Up, func(m *state.Model) bool { return !slices.Contains(rebuilt, m) })

		// A member that is not known to differ from either side could pass the wrong data on.
		isUnplaced := func(m *state.Model) bool {
			return slices.ContainsFunc(rebuilt, func(o *state.Model) bool { return !differ(g, m, o) })
		}
		if len(rebuilt) == 0 || kept[0] != head || slices.ContainsFunc(kept, isUnplaced) {
			continue
		}

		// No plan gives up a table: DROP TABLE does that without an SST.
		if !slices.ContainsFunc(rebuilt, func(m *state.Model) bool { return len(g.TableFilesOnlyOn(m, head)) > 0 }) {
			drafts = append(drafts, draftRebuild(g, kept, rebuilt))
		}
	}
	return drafts
}

func differ(g *state.Group, a, b *state.Model) bool {
	return g.HaveOtherTables(a, b) || analyze.AreOnDifferentSides(a.Node, b.Node, state.NodesOf(g.Nodes))
}

// rebuildReason returns the finding for which a running member gets a full copy, "" if it is on another side of a fork.
func rebuildReason(g *state.Group, m *state.Model) string {
	if g.RunsApart(m, g.Up[0]) {
		return ""
	}
	return prose.Either(g.HaveOtherTables(m, g.Up[0]), "LWG185", analyze.DifferentRowsID)
}

func draftRebuild(g *state.Group, kept, rebuilt []*state.Model) plan.Draft {
	serving := *g
	serving.Up = kept
	names := slices.Sorted(slices.Values(state.Names(rebuilt)))

	d := draftJoinSurvivors(&serving, false)
	d.Strategy = "rebuild"
	d.ID = "rebuild-" + strings.Join(names, "-")

	for i, n := range d.Nodes {
		if slices.Contains(names, n.Name) {
			d.Nodes[i].Comparison = compareRebuilt(g, g.Node(n.Name), kept[0])
		}
	}
	return d
}

// compareRebuilt is for two members of one Primary Component, whose positions differ only by the moments of reading.
func compareRebuilt(g *state.Group, m, base *state.Model) plan.Comparison {
	if analyze.AreOnDifferentSides(m.Node, base.Node, state.NodesOf(g.Nodes)) {
		return uncountedFork(m, "the rows that differ from those of "+base.Name())
	}

	tables := state.BriefList(ondisk.TablesOf(g.LackedBeside(m, base)))
	assumption := m.Name() + " differs only in the lack of " + tables
	return containedBecause(g, m, base, runsWith(g, m, base), analyze.NoOutsideWrites.Of(m.Name()).Assumed(assumption).EndedBy(state.CompareRows))
}
