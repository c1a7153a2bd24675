package cowsql

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// PatchCommands returns the commands with which the Incus or LXD of a node runs the statements of a file as
// one transaction, and where they put the file. The daemon does that when it starts, and then deletes the
// file (lxc/incus internal/server/db/schema execFromFile); its sql command commits each statement by itself.
func PatchCommands(v state.View, file string) (commands []analyze.Command, target string) {
	m := &state.Member{Model: v.M}
	h, target := m.Host(), checks.GlobalPatch(m)
	h.Alone = true
	return recovery.Commands([]recovery.Action{
		do.Stop{}.On(h),
		do.Run{Text: recovery.Line("cat %s >> %s", file, target)}.With(step.Edits).On(h),
		do.Start{}.On(h),
	}), target
}
