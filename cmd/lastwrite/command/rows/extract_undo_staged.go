package rows

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// An undoStager writes an undo from a backup and the binary logs since then.
type undoStager struct {
	env     invocation.Env
	args    []string
	options *invocation.ExtractOptions
	logs    *choice.Logs

	isUnprepared bool // the stage has failed in the part that it shares with a dump
}

// stagedTemporary becomes undo.sql once it is complete.
const stagedTemporary = "staged.tmp"

// largeStage is the number of staged rows from which the load burdens a server for seconds, and adds tens of megabytes to its log.
const largeStage = 100_000

// errTriggers keeps the undo from row events where those have only conflicts.
var errTriggers = errors.New("its row changes would fire triggers")

// errNeedless keeps it where the backup shows that it is complete.
var errNeedless = errors.New("the row events are sufficient")

// isNeeded reports whether a stage can do better than row events, whose script is small and fires no trigger.
// On Galera, a write on another node of one of the rows, or of its parent, rolls that script back. A staged one tries again.
func (u *undoStager) isNeeded(direct *handback.UndoSummary) bool {
	mayBeRolledBack := u.logs.AreOfNode && direct.Rows > 0
	return direct.NeedsStage() || mayBeRolledBack && u.hasBackup()
}

// mayBeNeeded adds the case that only the foreign keys in the backup can decide.
func (u *undoStager) mayBeNeeded(direct *handback.UndoSummary) bool {
	return u.isNeeded(direct) || direct.HasUnknownCascades() && u.hasBackup()
}

func (u *undoStager) hasBackup() bool { return u.logs.HasBackups && !u.logs.AreOfCopy }

// replace puts a staged undo in the place of the one in dir. If there can be none, that stays, and its summary says why.
func (u *undoStager) replace(ctx context.Context, dir string, direct *handback.UndoSummary) (*handback.UndoSummary, error) {
	o := u.options
	selection := invocation.RepeatFlag("--table", o.Tables) + invocation.RepeatFlag("--shape", o.Shapes) + prose.If(o.MinRows != 0, " --min-rows %d", o.MinRows)
	if !u.hasBackup() {
		direct.Notes = append(direct.Notes, "With a backup from before, an undo also reverses statements, TRUNCATE and cascades, and compares the live values:")
		direct.Advice = "lastwrite undo " + pathsWithBackup(o, u.logs, u.args) + selection + undoBounds(o.From, o.To) + " --out " + unusedName("undo2", o.Out)
		return direct, nil
	}

	temporary := filepath.Join(dir, stagedTemporary)
	staged, err := u.write(ctx, temporary, direct)
	if _, isOutput := errors.AsType[*os.PathError](err); isOutput || ctx.Err() != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}

	// Row events that lack nothing but the foreign keys need no choice: their script asks the server for those.
	if _, isUndecided := errors.AsType[*invocation.UndecidedError](err); isUndecided && !direct.Complete() {
		return nil, err
	}
	if err != nil {
		u.explainRefusal(ctx, direct, err)
		return direct, os.RemoveAll(temporary)
	}

	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if e.Name() != stagedTemporary {
			err = errors.Join(err, os.Remove(filepath.Join(dir, e.Name())))
		}
	}
	err = errors.Join(err, staged.Staged.WriteRetry(dir))
	if staged.Staged.Conflicts > 0 {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, handback.ConflictFiles+".txt"), []byte(direct.StagedConflicts()), 0o600))
	}
	return staged, errors.Join(err, os.Rename(temporary, filepath.Join(dir, handback.UndoFile)))
}

func (u *undoStager) explainRefusal(ctx context.Context, direct *handback.UndoSummary, reason error) {
	if undecided, ok := errors.AsType[*invocation.UndecidedError](reason); ok {
		direct.Notes = append(direct.Notes, "No backup was used: "+undecided.Lines[0]+".")
		direct.Advice = strings.Join(undecided.Lines[1:], "\n")
		return
	}

	direct.Notes = append(direct.Notes, "The backup was not used: "+strings.ReplaceAll(reason.Error(), "\n", "; ")+".")
	if len(direct.Irreversible) == 0 {
		return
	}

	names := lists.Map(direct.InLogs.Tables, func(p ddl.Place) string { return p.Database + "." + p.Object })
	names = append(names, lists.Map(direct.InLogs.Databases, func(name string) string { return name + ".*" })...)
	if u.options.Tables != nil {
		names = u.options.Tables
	}

	// Without names, the refusal may concern another table than the one that the operator will choose, unless the stage got no further.
	if err := u.tryDump(ctx, direct, names); err != nil && (len(names) > 0 || u.isUnprepared) {
		said, _, _ := strings.Cut(reason.Error(), "\n")
		first, _, _ := strings.Cut(err.Error(), "\n")
		direct.Notes = append(direct.Notes, "dump --until cannot write the earlier tables either"+prose.If(first != said, ": %s", first)+
			". This restores a private server up to the mistake, or as far as the logs lead. Copy the rows from there.")
		direct.Advice = recovery.Request{Paths: u.args}.KeptRehearsal(u.pointFlags(direct))
		return
	}

	direct.Notes = append(direct.Notes, "This writes the tables as they were before. If they still exist, add --into DATABASE or --replace.")
	direct.Advice = u.dumpCommand(direct, names)
}

// dumpCommand returns the command line that writes some tables as of just before the mistake.
func (u *undoStager) dumpCommand(direct *handback.UndoSummary, tables []string) string {
	return "lastwrite dump " + pathsWithBackup(u.options, u.logs, u.args) + cmp.Or(invocation.RepeatFlag("--table", tables), " --table DB.TABLE") + u.pointFlags(direct)
}

// pointFlags returns the flags of dump and restore that stop just before the mistake, each after a space.
func (u *undoStager) pointFlags(direct *handback.UndoSummary) string {
	named := prose.If(u.logs.Backup != "", "%s", recovery.Line(" --choose %s", u.logs.Backup))
	return named + recovery.Line(" --until %s", direct.InLogs.Starts[0].String())
}

// tryDump returns why dump --until would refuse some tables as of just before the mistake.
func (u *undoStager) tryDump(ctx context.Context, direct *handback.UndoSummary, tables []string) error {
	o := &dumpOptions{InputOptions: u.options.InputOptions, Format: string(dump.SQL), Node: u.logs.Backup}
	o.Until, o.Tables = direct.InLogs.Starts[0].String(), tables
	in := &dumpInput{env: u.env, options: o}
	in.env.Stderr = io.Discard // the undo has printed the same remarks on the inputs
	defer in.close()

	_, _, err := in.prepareWithPages(ctx, u.args)
	return err
}

func (u *undoStager) write(ctx context.Context, file string, direct *handback.UndoSummary) (*handback.UndoSummary, error) {
	o := &dumpOptions{InputOptions: u.options.InputOptions, Format: string(dump.SQL), mistake: &direct.InLogs, undone: u.options.Tables}
	o.Until, o.Node = direct.InLogs.Starts[0].String(), u.logs.Backup
	o.Tables = lists.Map(direct.InLogs.Tables, func(p ddl.Place) string { return patternOf(pointintime.Name{Database: p.Database, Object: p.Object}) })
	in := &dumpInput{env: u.env, options: o}
	defer in.close()

	stage, err := in.openStage(ctx, u.args)
	if err != nil {
		u.isUnprepared = true
		return nil, err
	}
	if at := stage.plan.Origin; at.GTID != direct.InLogs.Origin.GTID || at.Start != direct.InLogs.Origin.Start {
		return nil, errors.New("the logs that continue " + stage.choice.Point.Backup.Name + " are not those of the selection")
	}
	return u.writeStage(ctx, file, direct, stage)
}

func (u *undoStager) writeStage(ctx context.Context, file string, direct *handback.UndoSummary, stage undoStage) (*handback.UndoSummary, error) {
	in, source, plan := stage.dumpInput, stage.source, stage.plan
	later := plan.Later

	// Without the keys, row events do not show whether a later write has taken a value, or has cascaded. Their script would stop there.
	if !u.isNeeded(direct) && !plan.SetsNull() && len(later.Writes) == 0 && !later.HasInserts {
		return nil, errNeedless
	}
	if len(plan.Triggers("")) > 0 && direct.HasOnlyConflicts() && !plan.SetsNull() {
		return nil, errTriggers
	}

	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	job := in.newJob(source)
	job.HasUnreadFiles = func() bool { return false } // an undo accepts partial input, and reports its gaps
	summary, err := dump.Staged{Job: job, Plan: plan, Purpose: direct.Title(), HasGaps: len(direct.Gaps) > 0}.WriteStream(ctx, f)
	if err := cmp.Or(err, f.Sync(), f.Close()); err != nil {
		return nil, err
	}

	notes := slices.Concat(summary.Header.Notes, stage.notes)
	for _, b := range in.choice.Damaged {
		notes = append(notes, "The newer backup "+b.Name+" was not used, because "+b.Damage()+".")
	}
	if plan.Runs() > 1 {
		notes = append(notes, fmt.Sprintf("Other writes of the same tables divide the selection into %d parts. The load reverses the last one first.", plan.Runs()))
	}
	if direct.Rows > 0 {
		notes = append(notes, "Without the backup, a smaller script reverses "+prose.Count(direct.Rows, "row")+" from row events alone.")
	}
	staged := direct.Stage(&handback.StagedUndo{
		Backup: stage.paths[0], OtherBackups: stage.paths[1:], Tables: lists.Map(plan.Tables(), pointintime.Name.String), Results: plan.Results(),
		Warnings: slices.Concat(summary.Header.Warnings, plan.Unfollowed()),
		Later:    later, Rewritten: plan.Rewritten(), Retry: summary.Retry,
		MayFire:  len(plan.Triggers("")) > 0 && plan.MayFireTriggers(""),
		IsGalera: u.logs.AreOfNode || plan.Origin.Cluster != "" || in.choice.Dump != nil && in.choice.Dump.Summary.IsGalera,
	}, notes)
	for _, table := range summary.Tables {
		staged.Staged.Rows += table.Rows
	}
	if staged.Staged.Rows >= largeStage && len(stage.paths) == 1 { // dump --until takes such tables from one backup
		staged.Staged.Spare = u.dumpCommand(direct, staged.Staged.Tables)
	}

	staged.Source, staged.InLogs.Origin = source.Header.Source, plan.Origin
	return staged, nil
}
