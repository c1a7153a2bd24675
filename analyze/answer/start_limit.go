package answer

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// withLimitResets precedes the start of a unit that has been restarting, which systemd may refuse otherwise: StartLimitBurst in systemd.unit(5).
// The pattern includes the socket, and is no error if the stopped unit was unloaded.
func withLimitResets(c *analyze.Cluster, commands []analyze.Command) []analyze.Command {
	for _, n := range lists.Where(c.Nodes, runsOnHost) {
		unit := n.Observed.Facts.Manager
		if n.Observed.IsUp() || unit.Restarts == 0 && unit.Result != "start-limit-hit" {
			continue
		}
		reset := recovery.Line("systemctl reset-failed -- %s", strings.TrimSuffix(unit.Name, ".service")+".*")
		if at := slices.IndexFunc(commands, func(x analyze.Command) bool { return isStart(x) && x.On(n.Name) }); at >= 0 {
			command := analyze.Command{Node: n.Name, Does: "reset the start limit", Later: commands[at].Later}
			commands = slices.Insert(commands, at, recovery.WithCode(command, step.Prepares, shell.Cmd(reset)))
		}
	}
	return commands
}
