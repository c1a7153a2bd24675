package wesql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// guardedCommands words actions whose edits first check that the node's last log file has its
// analyzed size. Every new leader appends an entry, and a rotation appends an event.
func (g *group) guardedCommands(actions []recovery.Action) []analyze.Command {
	nodes := map[string]*model{}
	for _, m := range g.servers() {
		nodes[m.Name] = m
	}
	return recovery.Commands(recovery.Guarded(actions, func(h *recovery.Host) []recovery.Guard {
		m := nodes[h.Node]
		if m == nil || m.Node.Running {
			return nil
		}
		for _, l := range slices.Backward(m.Chain) {
			if !l.Missing {
				return []recovery.Guard{recovery.HasSize(m.place(h, l.Path), l.Size)}
			}
		}
		return nil
	}))
}
