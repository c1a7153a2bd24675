package pipeline

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// reportRestartFaults gives status 1 to a cluster that needs no recovery now, and would not come back as it is.
// During an outage the same findings stay warnings, and the plans have their fixes.
func reportRestartFaults(c *analyze.Cluster) {
	isDown := func(n *analyze.Node) bool { return n.Member != "no" && n.Role != "arbitrator" && !n.Observed.IsUp() }
	if len(c.Plans) == 0 || hasSteps(c) || c.Verdict.Provisional || slices.ContainsFunc(c.Nodes, isDown) {
		return
	}

	for i := range c.Findings {
		if f := &c.Findings[i]; f.RestartFix != "" {
			escalate(f)
			f.Remedy, f.IsRestartFault = "", true
		}
	}
}
