package script

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// An identified is a plan with a command and a task.
type identified struct {
	Recovery
	edit, task *analyze.Command
	files      []File
}

func idAfter(change func(*identified)) string {
	commands := make([]analyze.Command, 2)
	for i, s := range []step.Step{{Kind: step.EditText, Code: step.Code{Identity: "edit || die"}}, {Kind: step.Run, Traits: step.Manual}} {
		commands[i] = analyze.Command{Step: i + 1, Work: &analyze.Work{Sites: []analyze.Site{{Node: "a", Data: "/data"}}}}
		commands[i].Spec = s
	}

	x := &identified{edit: &commands[0], task: &commands[1], files: []File{{"ibdata1", "00"}}}
	x.Cluster, x.Plan = &analyze.Cluster{System: "galera"}, &analyze.Plan{Commands: commands}
	x.Files = func(analyze.Site) []File { return x.files }

	change(x)
	return x.id(Sites(x.Plan))
}

func TestNoSentenceChangesTheID(t *testing.T) {
	const stored = "00ad6f12fca96ed27ae6012f" // hosts have notes under such IDs
	assert.Equal(t, stored, idAfter(func(*identified) {}))

	assert.Equal(t, stored, idAfter(func(x *identified) {
		const text = "another sentence"
		x.edit.Does, x.edit.Why, x.edit.Run, x.edit.Spec.Code.Script = text, text, "edit || die "+text, "edit || die "+text
		x.task.Run, x.Plan.Title, x.LostWarning, x.Tool = analyze.Task(text), text, text, text
	}))
}

func TestNodesEvidenceAndCommandsChangeTheID(t *testing.T) {
	for name, change := range map[string]func(*identified){
		"node":       func(x *identified) { x.task.Work.Sites[0].Node = "b" },
		"directory":  func(x *identified) { x.edit.Work.Sites[0].Data = "/other" },
		"file":       func(x *identified) { x.files[0].SHA256 = "01" },
		"collection": func(x *identified) { x.Replan.Source = "incident-2" },
		"command":    func(x *identified) { x.edit.Spec.Code.Identity = "edit" },
		"order":      func(x *identified) { *x.edit, *x.task = *x.task, *x.edit },
		"result":     func(x *identified) { x.task.Work.Confirms = &analyze.Target{Position: 7} },
	} {
		assert.NotEqual(t, idAfter(func(*identified) {}), idAfter(change), name)
	}
}
