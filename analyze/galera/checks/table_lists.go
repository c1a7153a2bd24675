package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkRunningTables compares the tables of the running members. Galera notices a difference only at the next write to such a table.
func checkRunningTables(g *state.Group) (found check.Problems) {
	members := lists.Where(g.Up, func(m *state.Model) bool { return !m.IsJoining() })
	for _, m := range members {
		holders := lists.Where(members, func(o *state.Model) bool { return len(g.LackedBeside(m, o)) > 0 })
		if len(holders) > 0 {
			found = append(found, lackBesideServingProblem(&g.Comparison, m, holders))
		} else if g.HasRestartedAfterCrash(members[0]) {
			found = append(found, doubtTablesAfterCrash(&g.Comparison, m, members)...)
		}
	}
	return found
}

// lackBesideServingProblem describes the tables of the first holder that m lacks.
func lackBesideServingProblem(g *state.Comparison, m *state.Model, holders []*state.Model) check.Problem {
	files := g.LackedBeside(m, holders[0])
	holders = lists.Where(holders, func(o *state.Model) bool { return slices.Equal(g.LackedBeside(m, o), files) })
	tables := ondisk.TablesOf(files)
	holding := fmt.Sprintf("which %s %s", prose.Join(state.Names(holders)), prose.Verb(len(holders), "has", "have"))

	p := check.New("LWG185", m.Name(), holders[0].Whole(holders[0].Layout.DataFile(files[0]), "not on "+m.Name()),
		"It lacks %s, %s. No replicated statement explains that. A write to such a table makes the cluster expel a node.",
		ondisk.FileList(files), holding).
		Harmless("another member has the table")
	p.Severity, p.Lead = analyze.Error, m.Name()+" lacks "+state.BriefList(tables)+", "+holding+"."
	p.Advice = "Do not write to " + state.BriefList(tables) + ". Drop what is not needed, with DROP TABLE IF EXISTS. Otherwise rebuild the node."
	return p
}

// doubtTablesAfterCrash needs less proof: an interrupted schema change takes effect on only some nodes, and they join without noticing
// (measured with MariaDB 11.8).
func doubtTablesAfterCrash(g *state.Comparison, m *state.Model, members []*state.Model) check.Problems {
	peer := lists.First(members, func(o *state.Model) bool { return len(g.TableFilesOnlyOn(o, m)) > 0 && !mayHaveChangedSchema(g, o, m) })
	if peer == nil {
		return nil
	}

	files := g.TableFilesOnlyOn(peer, m)
	return check.Problems{check.New("LWG185", m.Name(), peer.Whole(peer.Layout.DataFile(files[0]), "not on "+m.Name()),
		"It lacks %s, which %s has. The cluster has restarted after a crash, and a schema change may have reached only some nodes. "+
			"If no table was just created or dropped, compare the nodes before you write to %s.",
		ondisk.FileList(files), peer.Name(), prose.Verb(len(files), "that table", "these tables"))}
}

// mayHaveChangedSchema reports whether a schema change is known between the moments at which two running nodes were read.
func mayHaveChangedSchema(g *state.Comparison, a, b *state.Model) bool {
	first := min(a.Span.Floor.FirstUnproven(), b.Span.Floor.FirstUnproven())
	return a.IsChangingSchema() || b.IsChangingSchema() || g.Itemise(a, first, max(a.Span.Last(), b.Span.Last())).Schema > 0
}

// checkTablesBesideServing reports a node that was shut down with other tables than all serving members have. An IST would keep them.
func checkTablesBesideServing(g *state.Comparison, m *state.Model) check.Problems {
	// Other checks explain the files of a node that has crashed, or is damaged.
	serving := lists.Where(g.Nodes, (*state.Model).IsPrimary)
	isIntact := m.IsDown() && m.Condition == state.Sound && m.WasShutDown() && len(m.Lost) == 0
	if !isIntact || len(serving) == 0 || slices.ContainsFunc(serving, func(o *state.Model) bool { return !g.HaveOtherTables(m, o) }) {
		return nil
	}

	own := g.LackedBeside(serving[0], m)
	if len(own) == 0 {
		p := lackBesideServingProblem(g, m, serving).With(check.NeedsResync | state.OtherTables)
		p.Advice = ""
		return check.Problems{p}
	}

	clause := "has " + state.BriefList(ondisk.TablesOf(own)) + ", which the serving members lack"
	p := check.New("LWG185", m.Name(), m.Whole(m.Layout.DataFile(own[0]), "not on "+serving[0].Name()), "It %s. No replicated statement explains that.", clause).
		With(check.NeedsResync | check.MayBeAhead | state.OtherTables).LossUnknown(m.Name() + " " + clause)
	p.Severity, p.Lead = analyze.Error, m.Name()+" "+clause+"."
	return check.Problems{p}
}
