package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/logs/tally"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report/rehearsal"
)

// runRehearsal writes the script that rehearses what restore would do with the same paths and flags.
func runRehearsal(cmd *cobra.Command, env invocation.Env, args []string, o *analyzeOptions) error {
	if i := slices.IndexFunc(flagsOfHosts, cmd.Flags().Changed); i >= 0 {
		return invocation.Usage("--%s is not for --rehearse: a rehearsal runs where you start its script", flagsOfHosts[i])
	}
	if slices.Contains(args, "-") {
		return invocation.Usage("a rehearsal reads the backup again, so it cannot come from a pipe")
	}
	file := "rehearse.sh"
	if len(o.Outputs) > 0 {
		file = o.Outputs[0]
	}
	if len(o.Outputs) > 1 || !wantsScript(file) {
		return invocation.Usage("--rehearse writes one script: use -o with a name that ends with .sh")
	}
	if err := invocation.CheckOutput(file, args); err != nil {
		return err
	}

	r, err := chooseRehearsal(cmd.Context(), env, args, o.InputOptions)
	if err != nil {
		return err
	}

	origin, err := originOfScript()
	if err != nil {
		return err
	}
	if err := invocation.WriteNew(file, rehearsal.Script(r, origin)); err != nil {
		return err
	}

	invocation.PrintFolded(env, "to     ", escape.Text(r.Point))
	invocation.PrintFolded(env, "from   ", escape.Text(r.From))
	fmt.Fprintf(env.Stdout, "\nwritten to %s. Run it as any user; with --keep, it leaves its server running:\n  %s\n",
		escape.Text(file), escape.Text(recovery.Line("sh %s", file)))

	// A rehearsal runs unattended, and its success would be taken for that of a whole restore.
	if r.IsPartial {
		return &invocation.Exit{Status: invocation.ExitFindings, Err: errors.New("the restore does not reach the point with all changes")}
	}
	return nil
}

func originOfScript() (rehearsal.Origin, error) {
	program, _ := os.Executable() // without it, the script looks in PATH
	directory, err := os.Getwd()
	return rehearsal.Origin{Version: invocation.Version(), Program: cmp.Or(program, "lastwrite"), Directory: directory}, err
}

var flagsOfHosts = []string{"ssh", "onto", "host", "steps"}

// chooseRehearsal tries the kinds of restores in the order of the command itself.
func chooseRehearsal(ctx context.Context, env invocation.Env, args []string, o invocation.InputOptions) (restore.Rehearsal, error) {
	a, each, err := chooseDatabases(ctx, env, args, o, choice.Databases{IsForRestore: true})

	// Where dump cannot replay the logs, it advises this rehearsal of a named backup: a server replays them then.
	load := planLoad(ctx, env, each.Parts, args, o)
	if o.Choose != "" && load.needsServer() {
		a.Close()
		each, load = choice.Databases{}, databaseLoad{}
	}

	if err == nil && len(each.Parts) == 0 {
		o.SkipsUsage, o.ShowsChoice = true, false // --choose may name a dump that is no node
		a, err = invocation.Analyse(ctx, env, invocation.Arguments(args), &o)
	}
	if err != nil {
		return restore.Rehearsal{}, err
	}
	defer a.Close()

	if unread := describeUnread(each); unread != "" {
		return restore.Rehearsal{}, noScript(invocation.ExitFindings, unread)
	}
	r, err := rehearsalOf(ctx, env, a, load, o)

	// A rehearsal runs unattended, and its success is taken for that of the last run of the backup job.
	if skipped := a.Choice.Skipped; err == nil && skipped != nil {
		accept := "to rehearse the older backup, use " + recovery.Line("--choose %s", skipped.Used)
		return restore.Rehearsal{}, noScript(invocation.ExitFindings, "it would skip "+skipped.Text+"\n"+accept)
	}
	return r, err
}

// rehearsalOf takes the dumps of the parts, if there are any, and otherwise the backup that the analysis has chosen.
func rehearsalOf(ctx context.Context, env invocation.Env, a *invocation.Analysis, load databaseLoad, o invocation.InputOptions) (restore.Rehearsal, error) {
	if len(load.parts) > 0 {
		a.PrintProblems(env)
		return rehearseDatabases(ctx, load)
	}

	if a.Choice.Directories != nil {
		return rehearseDirectories(ctx, env, a.Choice.Directories)
	}

	// A dump without accounts has no parts if it names no database, or if a newer one is skipped.
	if p := a.Choice.Loadable; p != nil && len(a.Result.Clusters) == 0 && (o.Choose == "" || o.Choose == p.Backup.Name) {
		if reachesTarget := p.Gap == nil && (o.Until == "" || p.Reached); reachesTarget {
			return rehearsePoint(ctx, galera.SourceOfDump(p.BackupSet()), p)
		}
	}

	a.PrintProblems(env)
	c, p, err := (&planOptions{InputOptions: o, Output: "rehearse.sh"}).pick(a)
	switch {
	case err != nil:
		return restore.Rehearsal{}, err
	case p.Restore == nil:
		return restore.Rehearsal{}, noScript(invocation.ExitIncomplete,
			"only the restore of a backup of MariaDB or MySQL can be rehearsed\nfor this input, see: "+a.AnalyzeLine())
	case invocation.ShortfallOf(c, p) != "":
		return restore.Rehearsal{}, noScript(invocation.ExitFindings, invocation.ShortfallOf(c, p))
	}
	return rehearsePoint(ctx, p.Restore.Source, a.Choice.Points[p.Restore.Source.Set])
}

// rehearsePoint takes a nil point for a bundle, which has no logs to read.
func rehearsePoint(ctx context.Context, source analyze.RestoreSource, p *backups.Point) (restore.Rehearsal, error) {
	if p == nil {
		return restore.Rehearse(source, restore.Tally{}), nil
	}

	// The decoder prints the changes of all databases.
	if !p.Backup.IsOfWholeServer() && p.Replay.Transactions > 0 && p.LacksLoggedTables(ctx) {
		return restore.Rehearsal{}, noScript(invocation.ExitIncomplete, "the logs also write tables that "+p.Backup.Name+
			" lacks, so a server cannot replay them on it\nto rehearse the dump without the logs, pass only "+recovery.Line("%s", p.Backup.Path))
	}

	changes, err := tally.Of(ctx, &p.Replay)
	return restore.Rehearse(source, changes), err
}

func noScript(status int, why string) error {
	return &invocation.Exit{Status: status, Err: errors.New("no script was written: " + why)}
}

// rehearseDatabases rehearses the command that restore prints for the dumps of single databases.
func rehearseDatabases(ctx context.Context, load databaseLoad) (restore.Rehearsal, error) {
	parts := load.parts
	for _, p := range parts {
		if p.Undecided != nil {
			return restore.Rehearsal{}, noScript(invocation.ExitFindings, p.Name+": "+p.Undecided.Reason)
		}
		if p.Shortfall != "" {
			return restore.Rehearsal{}, noScript(invocation.ExitFindings, p.Name+": "+p.Shortfall)
		}
		if err := load.replays[p.Name].Failure; err != nil {
			return restore.Rehearsal{}, noScript(invocation.ExitFindings, p.Name+": "+err.Error())
		}
	}

	if !slices.ContainsFunc(parts, func(p choice.Database) bool { return !p.IsDropped }) {
		return restore.Rehearsal{}, noScript(invocation.ExitFindings, "no database is left at that point. Choose an earlier one with --until")
	}

	source := galera.SourceOfDump(parts[0].Source.BackupSet())
	dumps := lists.Distinct(parts, func(p choice.Database) *backups.Backup { return p.Dump })
	source.Bytes = 0
	for _, dump := range dumps {
		source.Bytes += dump.Summary.Size
	}

	newest := slices.MaxFunc(parts, func(a, b choice.Database) int { return a.Source.CompareTime(b.Source) })
	source.Set = &analyze.BackupSet{
		Reaches: newest.Source.String() + load.describeExceptions(), Tables: analyze.Gather(parts, unchangedTables),
		Sources: "the dumps of " + prose.JoinFirst(lists.Map(parts, func(p choice.Database) string { return p.Name }), prose.MostNamed),
	}
	if len(dumps) == 1 {
		source.Set.Sources = parts[0].Source.Needs()
	}
	for _, p := range parts {
		source.Set.Transactions = max(source.Set.Transactions, p.Source.Replay.Transactions)
	}

	var counted []analyze.KeptTable
	var changes restore.Tally
	for _, p := range parts {
		changed, err := changedTables(ctx, p, load.replays[p.Name].IsWhole())
		if err != nil {
			return restore.Rehearsal{}, err
		}
		changes.Tables = append(changes.Tables, changed...)
		counted = append(counted, dumpedTables(p)...)
	}

	r := restore.RehearseLoad(source, counted, changes, load.arguments())
	r.Definers = load.definers()
	r.ClientOptions += load.rehearsalOptions()
	r.IsPartial = load.lacking() != ""
	return r, nil
}

// unchangedTables returns the tables of a database that no log changes: only their rows are known without a server.
func unchangedTables(p choice.Database) []analyze.KeptTable {
	if p.Source.Replay.Transactions > 0 {
		return nil
	}
	return dumpedTables(p)
}

func dumpedTables(p choice.Database) []analyze.KeptTable {
	return lists.Where(p.Dump.KeptTables(), func(t analyze.KeptTable) bool { return t.Database == p.Name })
}

// changedTables returns those of one database. A statement may have written them through a trigger of a database that is not loaded.
// Unless the replay is whole, some of them stay as the dump has them.
func changedTables(ctx context.Context, p choice.Database, isWhole bool) ([]restore.ChangedTable, error) {
	all, err := tally.Of(ctx, &p.Source.Replay)
	own := lists.Where(all.Tables, func(t restore.ChangedTable) bool { return t.Database == p.Name })
	for i := range own {
		own[i].IsKnown = own[i].IsKnown && isWhole && !all.HasStatements
	}
	return own, err
}
