package plans

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// backupSet returns how the backup is kept. Some sources know only a directory.
func backupSet(m *state.Model) *analyze.BackupSet {
	if m.Node.BackupSet != nil {
		return m.Node.BackupSet
	}
	b := m.Backup
	return &analyze.BackupSet{Backups: []analyze.KeptBackup{{
		KeptFile:   analyze.KeptFile{Paths: []string{path.Join(m.Node.Path, m.Data)}},
		IsPrepared: b.Prepared, Checkpoints: path.Base(b.File), ToLSN: b.ToLSN, Info: b.Info, RunID: b.RunID,
	}}}
}

func restoreOf(m *state.Model) restore.Restore {
	set := backupSet(m)
	last := set.Backups[len(set.Backups)-1]
	r := restore.Restore{
		Set: set, Host: m.Host(), Release: m.Release(), Seqno: max(set.Seqno, m.Span.Floor.LastProven()),
		Point: fmt.Sprint(last.RunID, m.UUID, m.Span.Floor.LastProven(), m.Engine.End),
	}
	if m.Backup != nil {
		r.Release = ondisk.ReleaseOf(m.Backup.Version)
	}
	for _, size := range m.DataSizes() {
		r.Bytes += size
	}
	return r
}

// draftLoneRestore restores a backup that was provided without any node. It needs no position.
func draftLoneRestore(g *state.Group) (plan.Draft, bool) {
	if len(g.Nodes) != 1 || !g.Nodes[0].NeedsRestore() {
		return plan.Draft{}, false
	}
	return draftRestore(g, g.Nodes[0])
}

// draftRestore replaces the data of all servers with a backup.
func draftRestore(g *state.Group, base *state.Model) (plan.Draft, bool) {
	if !base.Condition.Usable() && (base.Condition != state.Fresh || !base.HasUserTables() || base.Engine.Refusal != "") {
		return plan.Draft{}, false
	}
	r := restoreOf(base)
	actions := nodeActions(g, base)
	var members []*recovery.Host
	for i, a := range actions {
		if a.Model != base {
			actions[i] = nodeAction{Model: a.Model, Join: state.Join{How: state.SST}, Reason: "LWG057", Unproven: true, Idle: a.Idle || a.NeedsRestore()}
		}
		if a.Model != base && !actions[i].Idle {
			members = append(members, a.Host())
		}
	}
	hasGaleraTables := base.Has(base.Layout.DataFile("mysql/wsrep_cluster.frm")) // encryption can hide the position
	options := recovery.WithKind(base.Node.Host, cmp.Or(recovery.ParseHostOptions(base.Node.Host).Kind, r.Host.Kind))
	place := RestorePlace{
		Product: base.Node.Product, Options: options, Onto: g.Options.Onto, members: members, hasMissingMembers: len(g.Missing) > 0,
		IsGalera: base.Condition.Usable() || hasGaleraTables || len(members) > 0,
	}
	place.Assign(&r)
	base.Node.Names = append(base.Node.Names, r.Names()...)

	d := draftFates(g, base, actions)
	r.Fixes = takeBackupFixes(&d, base, r.Host)
	if r.Set.Transactions > 0 { // the comparisons are with the backup alone
		for i := range d.Nodes {
			d.Nodes[i].Comparison.Losses = nil
		}
	}
	CompleteRestoreDraft(&d, r, place, "the backup named "+base.Name())
	if base.Backup != nil && base.Condition.Usable() && !r.Set.IsSelection { // repair copies stored files only
		d.Steps, d.Promise = repairSteps(g, base, actions)
		if base.Backup.Prepared { // the copy lacks backup-my.cnf, which --prepare needs
			d.Placement = append(place.preface(r), fromRepairedCopy(r, base).Actions()...)
		}
	}
	return d, d.IsFeasible()
}

// takeBackupFixes returns the fixes of a backup's problems for the host that receives it, and marks them as repaired.
func takeBackupFixes(d *plan.Draft, base *state.Model, h *recovery.Host) (fixes []recovery.Action) {
	for _, p := range base.Parts(h)[1:] {
		fixes = append(fixes, do.Run{Why: "this part of the backup is outside its data directory",
			Text: analyze.Task("Copy the files in " + p.Below + " of the backup to " + p.Live + ", without grastate.dat, and give them to the server's user."),
		}.With(step.Edits).On(h))
	}
	var own check.Problems
	for i, p := range d.Problems {
		if p.Node == base.Name() && len(p.Fix) > 0 {
			own = append(own, p)
			d.Problems[i] = p.With(check.NeedsStateFile)
		}
	}
	for _, fix := range plan.Fixes(own, h) {
		if !slices.Contains([]string{"grastate.dat", "gvwstate.dat", "galera.cache"}, path.Base(fix.Path)) { // these are not installed
			fix.Host = h
			fixes = append(fixes, fix)
		}
	}
	return fixes
}

func fromRepairedCopy(r restore.Restore, base *state.Model) restore.Restore {
	r.Set = &analyze.BackupSet{
		Reaches: r.Set.Reaches, Time: r.Set.Time, Position: r.Set.Position, Databases: r.Set.Databases, ListsDatabases: r.Set.ListsDatabases,
		Backups: []analyze.KeptBackup{{KeptFile: analyze.KeptFile{Paths: []string{path.Join("OUT", base.Name(), base.Data)}}, IsPrepared: true}},
	}
	return r
}

// CompleteRestoreDraft adds what the restores of all sources share.
func CompleteRestoreDraft(d *plan.Draft, r restore.Restore, place RestorePlace, source string) {
	d.Strategy = "restore-backup"
	d.ID = "continue-from-" + d.Base
	d.Kind = analyze.Edit
	d.Restored = true
	d.Sought = r.Set.HasTarget // no newer member is wanted
	d.Manual = !r.HasCommands() || place.lacksVolumes()
	d.Actions = append(place.preface(r), r.Actions()...)
	d.Restore = r.Summary()
	d.Restore.Advice = place.advice()
	source += prose.If(len(r.Set.Logs) > 0, " and its logs") + prose.If(len(place.members) > 0, " on %s", r.Host.Node)
	d.Title = plan.Title{After: []string{"restore " + source}}
	d.Title.After = append(d.Title.After, prose.Either(r.Host.Standalone, "start the server", "bootstrap the restored node"))
	d.Doubts = append(d.Doubts, r.Set.Doubt())
	d.Warnings = append(analyze.Notes(recovery.Commands(d.Actions)),
		"The binary log starts again, without the replayed transactions. Rebuild any asynchronous replica, and archive the new logs in another folder.")
	d.Warnings = append(d.Warnings, place.warnings()...)
	if !r.Host.Standalone {
		d.Never = []analyze.Command{recovery.Never("leave another node running: it would keep serving the old data")}
	}
}

// restoreInHistory is for a backup that keeps its cluster UUID, because other nodes supply the later transactions.
func restoreInHistory(m *state.Model) restore.Restore {
	r := restoreOf(m)
	r.Set = &analyze.BackupSet{Backups: r.Set.Backups}
	return r
}

// restoreBackup installs a backup that joins other nodes, or is rolled forward from them.
func restoreBackup(m *state.Model) []recovery.Action {
	h := m.Host()
	file := path.Join(h.Data, "grastate.dat")
	return restoreInHistory(m).Installation(do.Write{Path: file, Lines: provider.StateLines(newStateFile(m)),
		Guards: []recovery.Guard{recovery.IsMissing(file)}, Why: "this preserves the cluster UUID, so that the other nodes still match"}.On(h))
}

// completeRestore puts the preparation for restoreBackup before all other steps, so that a failure there leaves the servers alone.
func completeRestore(g *state.Group, d *plan.Draft, base *state.Model) {
	if set := base.Node.BackupSet; set != nil && len(set.Logs) > 0 {
		d.Warnings = append(d.Warnings, "These steps do not use the archived binary logs. For steps that do, analyze the backups without the nodes.")
	}
	for _, m := range lists.Where(g.Nodes, func(m *state.Model) bool { return m.Backup != nil && !m.Host().Managed() }) {
		if !slices.ContainsFunc(d.Actions, func(a recovery.Action) bool { return a.Op == recovery.Write && a.Host.Node == m.Name() }) {
			continue
		}
		preparation := restoreInHistory(m).Preparation()
		for i := range preparation { // the backup's own host copies it too
			preparation[i].Host.Node = cmp.Or(preparation[i].Host.Node, m.Name())
		}
		d.Actions = append(preparation, d.Actions...)
		if backupSet(m).IsSelection { // repair takes every backup for a node, and copies stored files only
			d.Steps = nil
			d.Promise = nil
			d.Placement = nil
		}
	}
}
