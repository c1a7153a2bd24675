package command

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// until returns the point to restore: that of the command line, or the one that a bundle was made with.
func (a *analysis) until() string { return cmp.Or(a.options.Until, a.choice.BundledUntil) }

// baseOfRestore returns the backup that --until has to select because members are beside it, "" if there are none.
// Those have the writes after the point, and would otherwise win.
func (a *analysis) baseOfRestore(clusters []analyze.Cluster) (string, error) {
	if a.until() == "" || !a.options.printsSteps {
		return "", nil
	}

	nodes := analyze.Gather(clusters, func(c analyze.Cluster) []*analyze.Node { return c.Nodes })
	backups := lists.Where(nodes, func(n *analyze.Node) bool { return n.BackupSet != nil })
	isChosen := func(n *analyze.Node) bool { return n.Name == a.options.Choose }
	switch {
	case len(backups) == len(nodes), slices.ContainsFunc(backups, isChosen):
		return "", nil
	case len(backups) == 0:
		return "", &exit{ExitIncomplete, usage("no good backup is known to be from before %s\nto see why, run lastwrite verify on the backups", a.until())}
	case a.options.Choose != "":
		return "", usage("--until restores a backup, but --choose %s names none", a.options.Choose)
	case len(backups) > 1:
		return "", usage("--until restores a backup: name one with --choose (%s), or pass only the backups", oneOf(lists.Map(backups, nodeName)))
	}
	return backups[0].Name, nil
}
