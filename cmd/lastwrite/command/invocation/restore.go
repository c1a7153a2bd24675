package invocation

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

func IsBackupNode(n *analyze.Node) bool { return n.BackupSet != nil }

// optionsForPlainCopies returns the options for a second analysis if restore was given only copies of data directories
// whose names do not show that they are backups. Otherwise it returns nil.
func (a *Analysis) optionsForPlainCopies() *InputOptions {
	isPiped := slices.ContainsFunc(a.Args, func(arg Argument) bool { return arg.Path == "-" })
	if !a.Options.IsRestore || a.Options.Copies != backups.ByName || isPiped {
		return nil
	}

	if len(a.Choice.Backups) > 0 { // a data directory beside them is that of the server
		return nil
	}

	nodes := a.Nodes()
	isPlainCopy := func(n *analyze.Node) bool { return !IsBackupNode(n) && !n.Bundled && !a.IsOnThisHost(n.Name) }
	if len(nodes) == 0 || len(lists.Where(nodes, isPlainCopy)) < len(nodes) {
		return nil
	}

	again := *a.Options
	again.Copies = backups.AsBackups
	return &again
}

// requireRestore keeps restore from answering with a plan that continues from a member.
func (a *Analysis) requireRestore() error {
	if !a.Options.IsRestore || a.Options.Plan != "" {
		return nil
	}

	isBackup := func(name string) bool { return a.Node(name) != nil && IsBackupNode(a.Node(name)) }
	for _, c := range a.Result.Clusters {
		servers := lists.Where(c.Nodes, func(n *analyze.Node) bool { return !IsBackupNode(n) })
		restoresBackup := isBackup(a.Options.Choose) || len(c.Plans) > 0 && isBackup(c.Plans[0].Base)
		if len(servers) == 0 || restoresBackup {
			continue
		}

		request := a.request()
		request.IsRestore = false
		names := slices.Concat(lists.Map(lists.Where(c.Nodes, IsBackupNode), NodeName), a.Choice.Backups)
		return Usage("%s is the data directory of a server, and may be newer than any backup\nto recover from it, run: %s%s",
			servers[0].Name, request.Line("analyze"),
			prose.If(len(names) > 0, "\nto restore a backup nevertheless, add %s, or --until with a point", recovery.Line("--choose %s", FirstWord(names))))
	}
	return nil
}
