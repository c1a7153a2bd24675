package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// askForRegistry asks for manticore.json where no host has it whole any more, as after a
// power loss on all. The tables are there, and without the file no start serves them
// (manticoresearch src/searchdconfig.cpp LoadConfigInt).
func askForRegistry(g *state.Group) (plan.Draft, bool) {
	known := slices.ContainsFunc(g.Members, func(m *state.Member) bool { return m.Entry != nil || !m.Host.Broken() })
	best := state.Names(lists.Where(g.Maxima, func(m *state.Member) bool { return len(m.Host.Tables) > 0 }))
	if known || len(best) == 0 {
		return plan.Draft{}, false
	}
	title := fmt.Sprintf("Restore the file of %s from a backup, then run lastwrite again", prose.Join(best))
	d := plan.Ask("put-back-lists", title, "no node has a manticore.json").Because("The tables exist, but no node has the manticore.json that lists them")
	d.Kind, d.Base = analyze.Restore, best[0]
	return d, true
}

// AskToRestore is the plan for the output of manticore-backup, on which no server starts.
func AskToRestore(m *state.Member) plan.Draft {
	isDamaged := slices.ContainsFunc(m.Problems, func(p check.Problem) bool { return p.Severity == analyze.Error })
	state := "The directory " + m.NodeName() + " was written by manticore-backup" + prose.If(isDamaged, ", and is damaged")
	title := prose.Either(isDamaged, "Look for another backup", "Restore it into an empty data directory with manticore-backup --restore")
	tasks := restoreTasks(m.Host)
	if isDamaged {
		const task = "Check an earlier backup, or another copy of this one, with lastwrite verify. Then analyze the newest one that passes."
		tasks = []recovery.Action{do.Run{Text: analyze.Task(task)}.With(step.Reads).On(m.Host.OnHost())}
	}
	d := plan.Ask("restore-backup", title, "a backup lacks the writes that followed it", tasks...).Because(state)
	d.Kind = analyze.Restore
	return d
}

// restoreTasks follow manticoresearch-backup src/Lib/ManticoreBackup.php restore, which overwrites no file. It restores
// the cluster's entry in manticore.json, but none of the state files.
func restoreTasks(h *ondisk.Host) []recovery.Action {
	tasks := []string{
		"Stop searchd. Move the content of the data directory aside, and manticore.conf too: the restore overwrites neither.",
		"Run manticore-backup with --backup-dir=PARENT --restore=NAME, where PARENT/NAME is the backup.",
		"Start searchd.",
	}
	if h.Salvage != nil && len(h.Salvage.Clusters) > 0 {
		tasks[2] = "If a member of its cluster still serves, start searchd: it gets the newer tables from there. " +
			"Otherwise collect this host for the bootstrap, without which searchd rejects writes."
	}

	var actions []recovery.Action
	for i, effect := range []step.Effect{step.Stops | step.Saves, step.MayReplace, step.Starts} {
		actions = append(actions, do.Run{Text: analyze.Task(tasks[i])}.With(effect).On(h.OnHost()))
	}
	return actions
}
