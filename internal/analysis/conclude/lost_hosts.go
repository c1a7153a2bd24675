package conclude

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// LostHostRule returns what must not happen if a member that was declared lost returns, "" if
// there is none. Its server would start at the boot, and mix or replace the only copy of its last
// writes.
func (a *Analysis) LostHostRule(c *analyze.Cluster, lost []string) string {
	lost = lists.Where(lost, func(name string) bool {
		if len(c.Plans) > 0 && c.Plans[0].FateOf(name) != "" && c.Plans[0].FateOf(name) != analyze.FateUnused {
			return false // the steps start its copy, on whichever host
		}
		return len(a.Result.Clusters) == 1 || slices.ContainsFunc(c.Peers, func(p analyze.Peer) bool { return slices.Contains(p, name) })
	})

	// A Raft plan has its own step for them. After it, MicroK8s has no member list that would still name them.
	isRecoveredMicroK8s := c.Product == hostlayout.MicroK8s && len(analyze.DeclaredLost(c.Nodes)) > 0
	if len(lost) == 0 || c.System == "cowsql" && !isRecoveredMicroK8s {
		return ""
	}
	return "let the server of a lost host start if it returns (" + prose.Join(lost) + "): its old data may conflict with the cluster. " +
		"Boot it off the network, disable the service, then collect it"
}

// forbidLostHosts adds that rule to the NEVER lines of a cluster, also for the members that a script has recorded as lost.
func (k *conclusion) forbidLostHosts(c *analyze.Cluster) {
	named := lists.Where(slices.Concat(k.Lost, analyze.DeclaredLost(c.Nodes)), func(name string) bool { return name != "" })
	lost := lists.Distinct(named, func(name string) string { return name })
	if rule := k.LostHostRule(c, lost); rule != "" {
		c.Never = append(c.Never, recovery.Never(rule))
	}
}
