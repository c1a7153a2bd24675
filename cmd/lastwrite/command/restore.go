package command

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
)

func newRestore(env invocation.Env) *cobra.Command {
	preview, script := newAnalyzeOptions(), &planOptions{}
	preview.IsRestore = true
	var rehearses bool
	cmd := &cobra.Command{
		Use:   "restore BACKUP... [-o recover.sh]",
		Short: "Restore a server or cluster from a backup, also to a past time",
		Long: `restore chooses the newest good backup in the paths, and the archived binary
logs that continue it. It reads every page, and skips a damaged backup. It shows
the point that they reach, what is lost, and the steps, and changes nothing.

With -o recover.sh it writes a script that runs these steps: on the hosts of
--ssh, the first of which receives the backup, or where you run it.
With --rehearse it writes one that proves the restore, and touches no server.

For dumps of single databases, it prints one command that loads them all.
For mydumper, --tab and --dir, the script loads them into a running server.

It names the destructive statements that it would replay, each with the --until
that stops before it; lastwrite transactions lists all others. For single tables
use dump, and to reverse one statement and keep the rest, undo.

The exit status is 1 if the logs do not reach the point, or no backup is intact.`,
		Example: `  lastwrite restore /backup
  lastwrite restore /backup --rehearse -o rehearse.sh
  lastwrite restore /backup --ssh db1,db2,db3 -o recover.sh
  lastwrite restore /backup --until binlog.000002:536 -o recover.sh`,
		Args: invocation.AtLeast(1, "a backup"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if rehearses {
				return runRehearsal(cmd, env, args, preview)
			}

			hasScript := slices.ContainsFunc(preview.Outputs, wantsScript)
			if hasScript || len(preview.Outputs) == 0 {
				if isDone, err := restoreDatabases(cmd.Context(), env, args, preview.InputOptions, choice.Databases{IsForRestore: true}, hasScript); isDone || err != nil {
					return err
				}
			}

			if !hasScript {
				preview.SSHNodes, preview.SSHFlags = invocation.NodesOfSSH(script.SSH), invocation.RepeatFlag("--ssh", script.SSH)
				return preview.run(cmd.Context(), env, args)
			}
			if len(preview.Outputs) > 1 {
				return invocation.Usage("a script must be the only -o")
			}

			script.InputOptions, script.Output = preview.InputOptions, preview.Outputs[0]
			script.Repaired, script.ShowsChoice, script.Checksums = false, false, false // as in plan
			return runPlan(cmd.Context(), env, args, script)
		},
	}
	preview.addFlags(cmd)
	script.addSSHFlag(cmd)
	cmd.Flags().BoolVar(&rehearses, "rehearse", false, "write rehearse.sh, which restores into a private directory and checks the result")
	cmd.Flags().BoolVar(&preview.ChecksBackups, "deep", true, "read every page of the backup; with --deep=false, a damaged one may be chosen")

	// The page suggests further command lines with any flag of analyze.
	invocation.ListOnly(cmd, "until", "choose", "rehearse", "ssh", "onto", "host", "deep", "output", "steps", "verbose")
	cmd.Flags().Lookup("choose").Usage = "restore the backup with this `NAME` (default: the one that reaches furthest)"
	cmd.Flags().Lookup("output").Usage = "write the script to this new `FILE`, which ends with .sh; or the report as .txt, .md, .html or .json"
	return cmd
}
