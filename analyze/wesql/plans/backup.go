package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Plans builds the drafts, with the steps that their hosts need first.
func Plans(g *state.Group, drafts ...plan.Draft) []analyze.Plan {
	return subject(g).Build(lists.Map(drafts, func(d plan.Draft) plan.Draft { return withBackupsInPlace(g, withLogin(d)) })...)
}

// withBackupsInPlace begins a plan by installing the directories that are backups: its other steps expect them on their hosts.
func withBackupsInPlace(g *state.Group, d plan.Draft) plan.Draft {
	backups := lists.Where(g.Nodes, func(m *ondisk.Model) bool { return m.Node.BackupSet != nil && m.Layout != ondisk.LayoutStore })
	if len(backups) == 0 || len(d.Nodes) == 0 {
		return d
	}
	d.Preface = append(d.Preface, byHand(lists.Map(backups, func(m *ondisk.Model) recovery.Action {
		return do.Run{Why: "stop all members first. One with newer data would undo the restore",
			Text: analyze.Task("Rename the data directory, and put a copy of " + m.Node.Path + " in its place, owned by the server's user."),
		}.With(step.Saves | step.MayReplace).On(m.Host())
	}))...)
	d.Title.Before = slices.Insert(d.Title.Before, 0, "restore "+prose.Join(state.Names(backups)))
	d.Doubts = append(d.Doubts, "the files do not show how much was written after the backup")
	d.Restored = true
	if d.Kind == analyze.Begin {
		d.Kind = analyze.Edit
	}
	return d
}

// byHand returns commands that keep a plan from becoming a script.
func byHand(tasks []recovery.Action) []analyze.Command {
	commands := recovery.Commands(tasks)
	for i := range commands {
		commands[i].Work = nil
	}
	return commands
}
