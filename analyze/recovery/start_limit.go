package recovery

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// withLimitResets precedes the start of a unit that has been restarting, which systemd may refuse otherwise: StartLimitBurst in systemd.unit(5).
// The pattern includes the socket, and is no error if the stopped unit was unloaded.
func withLimitResets(c *analyze.Cluster, commands []analyze.Command) []analyze.Command {
	for _, n := range lists.Where(c.Nodes, runsOnHost) {
		unit := n.Observed.Facts.Manager
		if n.Observed.IsUp() || unit.Restarts == 0 && unit.Result != "start-limit-hit" {
			continue
		}
		reset := Line("systemctl reset-failed -- %s", strings.TrimSuffix(unit.Name, ".service")+".*")
		if at := slices.IndexFunc(commands, func(x analyze.Command) bool { return isStart(x) && x.On(n.Name) }); at >= 0 {
			commands = slices.Insert(commands, at, analyze.Command{Node: n.Name, Run: reset, Does: "reset the start limit", Later: commands[at].Later})
		}
	}
	return commands
}
