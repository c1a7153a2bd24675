package recovery

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// resetStartLimits precedes the start of a unit that has been restarting, which systemd may refuse otherwise: StartLimitBurst in systemd.unit(5).
// The pattern includes the socket, and is no error if the stopped unit was unloaded.
func resetStartLimits(a *analyze.Answer, c *analyze.Cluster) {
	for _, n := range lists.Where(c.Nodes, runsOnHost) {
		unit := n.Observed.Facts.Manager
		if n.Observed.IsUp() || unit.Restarts == 0 && unit.Result != "start-limit-hit" {
			continue
		}
		reset := Line("systemctl reset-failed -- %s", strings.TrimSuffix(unit.Name, ".service")+".*")
		for _, steps := range []*[]analyze.Command{&a.Now, &a.Then} {
			if at := slices.IndexFunc(*steps, func(x analyze.Command) bool { return isStart(x) && x.On(n.Name) }); at >= 0 {
				*steps = slices.Insert(*steps, at, analyze.Command{Node: n.Name, Run: reset, Does: "reset the start limit", Later: (*steps)[at].Later})
				break
			}
		}
	}
}
