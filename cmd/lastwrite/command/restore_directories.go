package command

import (
	"cmp"
	"context"
	"maps"
	"os/exec"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/logs/tally"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
	"github.com/lastwrite/lastwrite/report/rehearsal"
)

// restoreDirectories answers for dumps with files for each table.
func restoreDirectories(ctx context.Context, env invocation.Env, a *invocation.Analysis) error {
	chosen := a.Choice.Directories
	if obstacle := chosen.Obstacle; obstacle.Reason != "" {
		loadPage{headline: "These dumps cannot be restored as they are: " + obstacle.Reason + ".", next: prose.Sentence(obstacle.Accept)}.print(env)
		return &invocation.Exit{Status: invocation.ExitFindings}
	}

	load, err := loadOfDirectories(chosen)
	if err != nil {
		return err
	}
	next := analyze.BlockLine{Text: "Write the script that loads them:", Run: chosen.Command}
	if err := printDirectories(ctx, env, a.Choice, load, next); err != nil {
		return err
	}

	if hasErrors := printOtherProblems(env, a, chosen.Paths...); hasErrors {
		return &invocation.Exit{Status: invocation.ExitFindings}
	}
	return nil
}

// writeLoad writes the script that loads them into a running server.
func writeLoad(ctx context.Context, env invocation.Env, chosen *choice.Choice, o *planOptions) error {
	if len(o.SSHNodes) > 0 {
		return invocation.Usage("--ssh is not for a dump with files for each table: its script uses the client, and takes options for that")
	}
	load, err := loadOfDirectories(chosen.Directories)
	if err != nil {
		return err
	}

	origin, err := originOfScript()
	if err != nil {
		return err
	}
	if err := invocation.WriteNew(o.Output, rehearsal.LoadScript(load, origin)); err != nil {
		return err
	}

	next := analyze.BlockLine{
		Text: "The script is written, and nothing has changed yet. Run it, with any options for the client:",
		Run:  recovery.Line("sh %s", o.Output),
	}
	return printDirectories(ctx, env, chosen, load, next)
}

func loadOfDirectories(chosen *choice.Directories) (restore.Load, error) {
	source, directories, err := sourceOfDirectories(chosen)
	if err != nil {
		return restore.Load{}, err
	}
	return restore.LoadDirectories(source, directories), nil
}

func printDirectories(ctx context.Context, env invocation.Env, chosen *choice.Choice, load restore.Load, next analyze.BlockLine) error {
	points := chosen.Directories.Points
	destructions, err := pointintime.FindDestructions(ctx, &points[0].Replay, nil)
	if err != nil {
		return err
	}

	var boundary analyze.BackupSet
	points[0].DescribeBoundary(ctx, &boundary)

	databases := analyze.Gather(points, func(p *backups.Point) []string { return choice.ApplicationDatabases(p.Backup) })
	isOfMydumper, hasLogs := points[0].Backup.IsOfMydumper(), points[0].Replay.Transactions > 0
	lacks := prose.Either(isOfMydumper, "the accounts, and any routines, triggers or events that the job did not dump. "+
		"The others get the server's SQL mode, and events get the time zone +00:00, whatever theirs was",
		"the accounts, the default character set of each database, and the routines and events, which the job printed instead. "+
			"It has the sequences only if that output is saved in the directory")
	needs := "Use a running server without " + prose.Either(load.NeedsEmptyServer, "other", "these") + " databases."
	loadPage{
		headline: restorable(len(databases)), loss: lossAfter(hasLogs, boundary.LeftOutCount) + " The load lacks " + lacks + ".",
		do: []string{needs, createDefiners(load.Definers), prose.If(isOfMydumper || hasLogs, keepEventsOff)}, next: next.Text, command: next.Run,
	}.print(env)

	printSection(env, prose.JoinFirst(databases, prose.MostNamed))
	printRow(env, "to", load.Point)
	printRow(env, "from", load.From)
	printBoundary(env, boundary)
	if chosen.Skipped != nil {
		printRow(env, "skips", chosen.Skipped.Text)
	}
	printRow(env, "warning", chosen.Directories.Warnings...)
	printRow(env, "replays", pointintime.DescribeDestructions(destructions, new(analyze.Names))...)
	return nil
}

func rehearseDirectories(ctx context.Context, env invocation.Env, chosen *choice.Directories) (restore.Rehearsal, error) {
	source, directories, err := sourceOfDirectories(chosen)
	if err != nil {
		return restore.Rehearsal{}, err
	}

	printAfter(env, "warning  ", chosen.Warnings...)
	changes, err := tally.Of(ctx, &chosen.Points[0].Replay)
	return restore.RehearseDirectories(source, directories, changes), err
}

func sourceOfDirectories(chosen *choice.Directories) (analyze.RestoreSource, []restore.DumpDirectory, error) {
	if obstacle := chosen.Obstacle; obstacle.Reason != "" {
		return analyze.RestoreSource{}, nil, noScript(invocation.ExitFindings, obstacle.Reason+"\n"+obstacle.Accept)
	}

	first := chosen.Points[0]
	set := first.BackupSet()
	set.Tables, set.Dump = nil, &analyze.KeptDump{Server: first.Backup.Server}

	var directories []restore.DumpDirectory
	var bytes int64
	for _, p := range chosen.Points {
		b := p.Backup
		d := restore.DumpDirectory{KeptFile: b.In.Locate(b.Member), IsOfMydumper: b.IsOfMydumper(), Databases: choice.ApplicationDatabases(b)}
		d.PrintedFiles, d.Definers = b.PrintedFiles, b.Summary.Definers
		if _, isValid := sqltext.Identifier(d.Databases[0]); !isValid {
			return analyze.RestoreSource{}, nil, noScript(invocation.ExitIncomplete, "the database of "+b.Name+" has a backslash or a control character in its name")
		}
		directories, set.Tables, bytes = append(directories, d), append(set.Tables, tablesOfDirectory(b)...), bytes+b.StoredSize
	}
	if len(chosen.Points) > 1 {
		dated := lists.Map(chosen.Points, func(p *backups.Point) string { return p.Backup.Name + " of " + backups.DescribeTime(p.Time()) })
		set.Reaches, set.Sources = slices.MaxFunc(chosen.Points, (*backups.Point).CompareTime).String(), prose.Join(dated)
	}

	source := galera.SourceOfDump(set)
	source.Bytes = bytes
	if set.Dump.Server == "" && isOfMySQL(first) {
		source.Product = plans.PlainMySQL
	}
	return source, directories, nil
}

// isOfMySQL is for a dump that states no server, as those of mydumper. Without any sign of the product, the installed one counts.
func isOfMySQL(p *backups.Point) bool {
	switch s := p.Backup.Summary; {
	case len(p.Replay.Logs) > 0:
		return !p.Replay.Logs[0].IsOfMariaDB()
	case s.GTIDSet != "" || s.GTIDs != "":
		return s.GTIDSet != ""
	}

	_, noMariaDB := exec.LookPath("mariadb")
	_, noMySQL := exec.LookPath("mysql")
	return noMariaDB != nil && noMySQL == nil
}

// tablesOfDirectory returns those whose names the files show.
func tablesOfDirectory(b *backups.Backup) []analyze.KeptTable {
	var tables []analyze.KeptTable
	for _, t := range slices.SortedFunc(maps.Keys(b.Summary.Rows), compareTableNames) {
		if !restore.IsAlias(t.Database) && !restore.IsAlias(t.Table) {
			tables = append(tables, analyze.KeptTable{Database: t.Database, Table: t.Table, Rows: b.Summary.Rows[t]})
		}
	}
	return tables
}

func compareTableNames(a, b sqldump.TableName) int {
	return cmp.Or(cmp.Compare(a.Database, b.Database), cmp.Compare(a.Table, b.Table))
}
