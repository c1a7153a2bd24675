package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// replaced is what a full state transfer from w replaces in tables that only the node
// itself has written.
func (a nodeAction) replaced(w *state.Model) []analyze.Loss {
	if a.Kept || a.Idle || !a.Condition.Usable() {
		return nil
	}
	own := a.OwnRows(w)
	if len(own) == 0 {
		return nil
	}
	one := len(own) == 1
	tables := prose.Either(one, ondisk.TableOf(own[0]), prose.Count(len(own), "table"))
	return []analyze.Loss{{Node: a.Name(), Unextractable: true, Unreplicated: true,
		Brief: fmt.Sprintf("the rows that only %s has in %s, which Galera does not replicate", a.Name(), tables),
		Text: fmt.Sprintf("its rows in %s that %s does not have: Galera does not replicate MyISAM, Aria, CSV or Archive tables, and an SST replaces "+
			"them. Dump them first if you need them",
			ondisk.FileList(lists.Map(own, ondisk.TableOf)), w.Name())}}
}

// putBackFirst lets a person look whether the lost tables of the base are there
// again, before anybody copies it, and those of the nodes that keep their files: no
// incremental transfer brings them.
func putBackFirst(w *state.Model, actions []nodeAction) []recovery.Action {
	if len(w.Lost) == 0 {
		return nil
	}
	out := askForTables(w)
	for _, a := range actions {
		if a.Kept && a.Model != w && len(a.Lost) > 0 {
			out = append(out, askForTables(a.Model)...)
		}
	}
	return out
}

func askForTables(w *state.Model) []recovery.Action {
	h := w.Host()
	quoted := func(name string) string { return recovery.Quote(w.On(h, w.Layout.DataFile(name))) }
	tests := []shell.Code{shell.Cmd("ls -l").With(lists.Map(w.Lost, quoted)...)}
	for _, name := range w.Lost {
		if size, exists := w.Sizes[w.Layout.DataFile(name)]; exists && size == 0 {
			tests = append(tests, shell.Cmd("[ -s "+quoted(name)+" ]"))
		}
	}
	why := "restore each missing file, or mount its disk. This command reports an error for each file that is still missing. " +
		"If you bootstrap while a file is missing, all nodes lose that table"
	if slices.ContainsFunc(w.Lost, w.ReplacedFile) {
		why = "restore the table files that match the rest of the data first. Continue only if their size and time are right; " +
			"otherwise an SST would spread the loss"
	}
	return []recovery.Action{do.Run{Code: shell.And(tests...), Failure: prose.If(len(tests) > 1, "a file is missing or empty"), Why: why}.With(step.Reads).On(h)}
}

// offerChoice leaves the decision to a person where the newest node has lost
// tables, and an older one has them.
func offerChoice(m *state.Model, plans []plan.Draft) []plan.Draft {
	if len(m.Lost) == 0 || len(plans) < 2 {
		return plans
	}
	for i := range plans {
		plans[i].Kind = analyze.Choose
		if slices.ContainsFunc(m.Lost, m.ReplacedFile) {
			plans[i].AskFirst = fmt.Sprintf("Look for the correct %s of %s first.", prose.Verb(len(m.Lost), "file", "files"), m.Name())
			continue
		}
		plans[i].AskFirst = fmt.Sprintf("Before you choose, look for the missing table %s on %s. %s may have been moved, or a disk may not be mounted.",
			prose.Verb(len(m.Lost), "file", "files"), m.Name(), prose.Verb(len(m.Lost), "It", "They"))
	}
	return plans
}

// newIdentity takes the saved view away from a directory that was copied from
// another node of the plan, or that the other was copied from. The cluster
// refuses a second member of the same identity once ("A node with the same UUID
// already exists in the cluster"); without the view it joins as a new one
// (measured with MariaDB 10.11 and Galera 26.4.23).
func newIdentity(m, w *state.Model, actions []nodeAction) []recovery.Action {
	if m == w {
		return nil
	}
	for _, a := range actions {
		if a.Model == m {
			break // the first of several copies keeps the identity
		}
		if a.Kept && a.Model != w && state.SameProcess(a.Model, m) {
			return setViewAside(m)
		}
	}
	if state.SameProcess(m, w) {
		return setViewAside(m)
	}
	return nil
}

func setViewAside(m *state.Model) []recovery.Action {
	h := m.Host()
	return []recovery.Action{do.SetAside{Path: m.On(h, m.View.File), Why: "this directory is a clone of another node, and the " +
		"cluster rejects a duplicate identity"}.On(h)}
}

// withoutOutdatedView renames the gvwstate.dat of a joiner that was a member of a later view than the one
// it saved, as in a restored snapshot. The joiner could reuse the ID of that view, and its peers ignore
// messages from views that they have left (galera gcomm/src/evs_proto.cpp previous_views_). It then hangs
// in startup (measured with MariaDB 10.11 and Galera 26.4.23).
func withoutOutdatedView(g *state.Comparison, m *state.Model) []recovery.Action {
	if m.View == nil || !m.View.Complete || slices.Contains(m.InTheWay(), m.View.File) {
		return nil
	}
	sawItLater := func(o *state.Model) bool {
		return o.View != nil && o.View.Seq > m.View.Seq && o.View.Has(m.View.MyUUID)
	}
	if !slices.ContainsFunc(g.All, sawItLater) {
		return nil
	}
	h := m.Host()
	return []recovery.Action{do.SetAside{
		Path: m.On(h, m.View.File), Guards: []recovery.Guard{ViewGuard(m.View, m.On(h, m.View.File))},
		Why: "its view is outdated, and the node could hang when it joins",
	}.On(h)}
}
