package recovery

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// WhyKept words the reason for the backup of a directory that a transfer may overwrite.
func WhyKept(danger string, bytes int64) string {
	return danger + ". The copy needs " + prose.Size(bytes) + "; without that space, copy it to another host instead"
}

// withBackup asks for a backup of the nodes whose data is not in the input. It comes after the stops, so that the copy is
// consistent, and before the first change. commands must have a point of no return.
func withBackup(c *analyze.Cluster, commands []analyze.Command) []analyze.Command {
	isChange := func(x analyze.Command) bool { return x.Changes && !isStop(x) || isIrreversible(x) }
	isAffected := map[string]bool{}
	for _, x := range lists.Where(commands, isChange) {
		for _, name := range x.Hosts() {
			isAffected[name] = true
		}
		if x.Work != nil {
			for _, name := range x.Work.AlsoStarts {
				isAffected[name] = true
			}
		}
	}

	nodes := lists.Where(c.Nodes, func(n *analyze.Node) bool { return isAffected[n.Name] && needsBackup(n) })
	if len(nodes) == 0 {
		return commands
	}

	at := slices.IndexFunc(commands, isChange)
	keepsRunning := func(n *analyze.Node) bool {
		return n.Observed.IsUp() && !slices.ContainsFunc(commands[:at], func(x analyze.Command) bool { return isStop(x) && x.On(n.Name) })
	}
	how := "Copy it to another disk, or take a snapshot."
	if slices.ContainsFunc(nodes, keepsRunning) {
		how = "Take a snapshot: a copy of the files of a running server is not consistent."
	}

	names := lists.Map(nodes, func(n *analyze.Node) string { return n.Name })
	return slices.Insert(commands, at, analyze.Command{
		Node: strings.Join(names, ", "), Run: analyze.Task(how), Does: "back up the data directory", Why: "the input has no copy of it",
		Later: commands[at].Later, IsBackup: true,
	})
}

// needsBackup reports whether a node has data of which the operator has provided no copy.
func needsBackup(n *analyze.Node) bool {
	hasOwnData := !n.HoldsNoData() && n.Role != "arbitrator" && n.BackupSet == nil
	return hasOwnData && (n.Bundled || n.IsExcerpt || n.LacksTables)
}
