package wesql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// plans builds the drafts, with the steps that their hosts need first.
func (g *group) plans(drafts ...plan.Draft) []analyze.Plan {
	return g.subject().Build(lists.Map(drafts, func(d plan.Draft) plan.Draft { return g.withBackupsInPlace(withLogin(d)) })...)
}

// withBackupsInPlace begins a plan by installing the directories that are backups: its other steps expect them on their hosts.
func (g *group) withBackupsInPlace(d plan.Draft) plan.Draft {
	backups := lists.Where(g.nodes, func(m *model) bool { return m.Node.BackupSet != nil && m.Layout != layoutStore })
	if len(backups) == 0 || len(d.Nodes) == 0 {
		return d
	}
	d.Preface = append(d.Preface, byHand(lists.Map(backups, func(m *model) recovery.Action {
		return do.Run{Why: "stop all members first. One with newer data would undo the restore",
			Text: analyze.Task("Rename the data directory, and put a copy of " + m.Node.Path + " in its place, owned by the server's user."),
		}.With(step.Saves | step.MayReplace).On(m.host())
	}))...)
	d.Title.Before = slices.Insert(d.Title.Before, 0, "restore "+prose.Join(names(backups)))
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
