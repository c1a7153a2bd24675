package checks

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkRunningHistory reports a cluster that came back from a crash under the zero UUID. Its members took each other
// for equal, so those that were behind got no state transfer (measured with MariaDB 11.8).
func checkRunningHistory(g *state.Group) (found check.Problems) {
	members := lists.Where(g.Up, func(m *state.Model) bool { return !m.IsJoining() && m.Unnamed() })
	for _, m := range members {
		found = append(found, check.New("LWG009", m.Name(), m.StateEvidence(),
			"The cluster restored its Primary Component while no node knew its position, so the nodes may have different rows. "+
				"No node can join it by mariabackup until a bootstrap gives it a new UUID.").
			With(check.NeedsStateFile).
			LossUnknown("the nodes were not compared when they restored the Primary Component"))
	}
	return found
}

// checkRunningTables compares the tables of a cluster that came back from a crash by itself. A schema change that was
// interrupted takes effect on only some nodes, and they join without noticing (measured with MariaDB 11.8).
func checkRunningTables(g *state.Group) (found check.Problems) {
	members := lists.Where(g.Up, func(m *state.Model) bool { return !m.IsJoining() && m.HasSystemFile(".frm") })
	if len(members) < 2 || !g.HasRestartedAfterCrash(members[0]) {
		return nil
	}
	for _, m := range members {
		peer := lists.First(members, func(o *state.Model) bool {
			return len(definitionsOnlyOn(&g.Comparison, o, m)) > 0 && !mayHaveChangedSchema(&g.Comparison, o, m)
		})
		if peer == nil {
			continue
		}
		files := definitionsOnlyOn(&g.Comparison, peer, m)
		found = append(found, check.New("LWG185", m.Name(), peer.Whole(peer.Layout.DataFile(files[0]), "not on "+m.Name()),
			"It lacks %s, which %s has. The cluster has restarted after a crash, and a schema change may have reached only some nodes. "+
				"If no table was just created or dropped, compare the nodes before you write to %s.",
			ondisk.FileList(files), peer.Name(), prose.Verb(len(files), "that table", "these tables")))
	}
	return found
}

// definitionsOnlyOn lists the .frm files of applications that m has and other lacks.
func definitionsOnlyOn(g *state.Comparison, m, other *state.Model) []string {
	return lists.Where(slices.Sorted(maps.Keys(g.Sizes[m])), func(file string) bool {
		_, isShared := g.Sizes[other][file]
		isDefinition := path.Ext(file) == ".frm" && strings.Count(file, "/") == 1
		return !isShared && isDefinition && ondisk.HoldsRows(file) && !other.BehindLink(file)
	})
}

// mayHaveChangedSchema reports whether a schema change is known between the moments at which two running nodes were read.
func mayHaveChangedSchema(g *state.Comparison, a, b *state.Model) bool {
	first := min(a.Span.Floor.FirstUnproven(), b.Span.Floor.FirstUnproven())
	return a.IsChangingSchema() || b.IsChangingSchema() || g.Itemise(a, first, max(a.Span.Last(), b.Span.Last())).Schema > 0
}
