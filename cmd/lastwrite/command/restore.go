package command

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
)

func newRestore(env Env) *cobra.Command {
	preview, script := newAnalyzeOptions(), &planOptions{}
	preview.isRestore = true
	cmd := &cobra.Command{
		Use:   "restore BACKUP... [-o recover.sh]",
		Short: "Restore a server or cluster from a backup, also to a past time",
		Long: `restore chooses the newest good backup in the paths, and the archived binary
logs that continue it. It reads every page, and skips a damaged backup. It shows
the point that they reach, what is lost, and the steps, and changes nothing.

With -o recover.sh it writes a script that runs these steps: on the hosts of
--ssh, the first of which receives the backup, or where you run it.

To stop just before a mistake, take --until from lastwrite transactions. For
single tables use dump, and to reverse one statement and keep the rest, undo.

The exit status is 1 if the logs do not reach the point, or no backup is intact.`,
		Example: `  lastwrite restore /backup
  lastwrite restore /backup --ssh db1,db2,db3 -o recover.sh
  lastwrite restore /backup --until binlog.000002:536 -o recover.sh`,
		Args: atLeast(1, "a backup"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !slices.ContainsFunc(preview.Outputs, wantsScript) {
				preview.sshNodes, preview.sshFlags = nodesOfSSH(script.SSH), repeatFlag("--ssh", script.SSH)
				return preview.run(cmd.Context(), env, args)
			}
			if len(preview.Outputs) > 1 {
				return usage("a script must be the only -o")
			}

			script.inputOptions, script.Output = preview.inputOptions, preview.Outputs[0]
			script.Repaired, script.showsChoice, script.checksums = false, false, false // as in plan
			return runPlan(cmd.Context(), env, args, script)
		},
	}
	preview.addFlags(cmd)
	script.addSSHFlag(cmd)
	cmd.Flags().BoolVar(&preview.checksBackups, "deep", true, "read every page of the backup; with --deep=false, a damaged one may be chosen")

	// The page suggests further command lines with any flag of analyze.
	listOnly(cmd, "until", "choose", "ssh", "onto", "host", "deep", "output", "steps", "verbose")
	cmd.Flags().Lookup("choose").Usage = "restore the backup with this `NAME` (default: the one that reaches furthest)"
	cmd.Flags().Lookup("output").Usage = "write the script to this new `FILE`, which ends with .sh; or the report as .txt, .md, .html or .json"
	return cmd
}

func isBackupNode(n *analyze.Node) bool { return n.BackupSet != nil }

// optionsForPlainCopies returns the options for a second analysis if restore was given only copies of data directories
// whose names do not show that they are backups. Otherwise it returns nil.
func (a *analysis) optionsForPlainCopies() *inputOptions {
	isPiped := slices.ContainsFunc(a.args, func(arg argument) bool { return arg.path == "-" })
	if !a.options.isRestore || a.options.Copies != backups.ByName || isPiped {
		return nil
	}

	if len(a.choice.Backups) > 0 { // a data directory beside them is that of the server
		return nil
	}

	nodes := a.nodes()
	isPlainCopy := func(n *analyze.Node) bool { return !isBackupNode(n) && !n.Bundled && !a.isOnThisHost(n.Name) }
	if len(nodes) == 0 || len(lists.Where(nodes, isPlainCopy)) < len(nodes) {
		return nil
	}

	again := *a.options
	again.Copies = backups.AsBackups
	return &again
}

// requireRestore keeps restore from answering with a plan that continues from a member.
func (a *analysis) requireRestore() error {
	if !a.options.isRestore || a.options.Plan != "" {
		return nil
	}

	isBackup := func(name string) bool { return a.node(name) != nil && isBackupNode(a.node(name)) }
	for _, c := range a.result.Clusters {
		servers := lists.Where(c.Nodes, func(n *analyze.Node) bool { return !isBackupNode(n) })
		restoresBackup := isBackup(a.options.Choose) || len(c.Plans) > 0 && isBackup(c.Plans[0].Base)
		if len(servers) == 0 || restoresBackup {
			continue
		}

		request := a.request()
		request.IsRestore = false
		names := slices.Concat(lists.Map(lists.Where(c.Nodes, isBackupNode), nodeName), a.choice.Backups)
		return usage("%s is the data directory of a server, and may be newer than any backup\nto recover from it, run: %s%s",
			servers[0].Name, request.Line("analyze"),
			prose.If(len(names) > 0, "\nto restore a backup nevertheless, add %s, or --until with a point", recovery.Line("--choose %s", firstWord(names))))
	}
	return nil
}
