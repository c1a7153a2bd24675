package galera

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// backupSet returns how the backup is kept. Some sources know only a directory.
func (m *model) backupSet() *analyze.BackupSet {
	if m.Node.BackupSet != nil {
		return m.Node.BackupSet
	}
	b := m.Backup
	return &analyze.BackupSet{Backups: []analyze.KeptBackup{{
		KeptFile:   analyze.KeptFile{Paths: []string{path.Join(m.Node.Path, m.Data)}},
		IsPrepared: b.Prepared, Checkpoints: path.Base(b.File), ToLSN: b.ToLSN, Info: b.Info, RunID: b.RunID,
	}}}
}

func (m *model) restore() recovery.Restore {
	set := m.backupSet()
	last := set.Backups[len(set.Backups)-1]
	r := recovery.Restore{
		Set: set, Host: m.host(), Release: m.Release(), Seqno: max(set.Seqno, m.Span.Floor.LastProven()),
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
func draftLoneRestore(g *group) (plan.Draft, bool) {
	if len(g.nodes) != 1 || !g.nodes[0].needsRestore() {
		return plan.Draft{}, false
	}
	return draftRestore(g, g.nodes[0])
}

// draftRestore replaces the data of all servers with a backup.
func draftRestore(g *group, base *model) (plan.Draft, bool) {
	if !base.Condition.usable() && (base.Condition != fresh || !base.hasUserTables() || base.Engine.Refusal != "") {
		return plan.Draft{}, false
	}
	r := base.restore()
	actions := nodeActions(g, base)
	var members []*recovery.Host
	for i, a := range actions {
		if a.model != base {
			actions[i] = nodeAction{model: a.model, Join: join{How: sst}, Reason: "LWG057", Unproven: true, Idle: a.Idle || a.needsRestore()}
		}
		if a.model != base && !actions[i].Idle {
			members = append(members, a.host())
		}
	}
	hasGaleraTables := base.Has(base.Layout.DataFile("mysql/wsrep_cluster.frm")) // encryption can hide the position
	options := recovery.WithKind(base.Node.Host, cmp.Or(recovery.ParseHostOptions(base.Node.Host).Kind, r.Host.Kind))
	place := restorePlace{
		product: base.Node.Product, options: options, onto: g.options.Onto, members: members, hasMissingMembers: len(g.missing) > 0,
		isGalera: base.Condition.usable() || hasGaleraTables || len(members) > 0,
	}
	place.assign(&r)
	base.Node.Names = append(base.Node.Names, r.Names()...)

	d := draftFates(g, base, actions)
	r.Fixes = takeBackupFixes(&d, base, r.Host)
	if r.Set.Transactions > 0 { // the comparisons are with the backup alone
		for i := range d.Nodes {
			d.Nodes[i].Comparison.Losses = nil
		}
	}
	completeRestoreDraft(&d, r, place, "the backup named "+base.name())
	if base.Backup != nil && base.Condition.usable() && !r.Set.IsSelection { // repair copies stored files only
		d.Steps, d.Promise = repairSteps(g, base, actions)
		if base.Backup.Prepared { // the copy lacks backup-my.cnf, which --prepare needs
			d.Placement = append(place.preface(r), fromRepairedCopy(r, base).Actions()...)
		}
	}
	return d, d.IsFeasible()
}

// takeBackupFixes returns the fixes of a backup's problems for the host that receives it, and marks them as repaired.
func takeBackupFixes(d *plan.Draft, base *model, h *recovery.Host) (fixes []recovery.Action) {
	for _, p := range base.parts(h)[1:] {
		fixes = append(fixes, do.Run{Why: "this part of the backup is outside its data directory",
			Text: analyze.Task("Copy the files in " + p.below + " of the backup to " + p.live + ", without grastate.dat, and give them to the server's user."),
		}.With(step.Edits).On(h))
	}
	var own check.Problems
	for i, p := range d.Problems {
		if p.Node == base.name() && len(p.Fix) > 0 {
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

func fromRepairedCopy(r recovery.Restore, base *model) recovery.Restore {
	r.Set = &analyze.BackupSet{Reaches: r.Set.Reaches, Databases: r.Set.Databases, ListsDatabases: r.Set.ListsDatabases, Backups: []analyze.KeptBackup{{
		KeptFile: analyze.KeptFile{Paths: []string{path.Join("OUT", base.name(), base.Data)}}, IsPrepared: true,
	}}}
	return r
}

// completeRestoreDraft adds what the restores of all sources share.
func completeRestoreDraft(d *plan.Draft, r recovery.Restore, place restorePlace, source string) {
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
func (m *model) restoreInHistory() recovery.Restore {
	r := m.restore()
	r.Set = &analyze.BackupSet{Backups: r.Set.Backups}
	return r
}

// restoreBackup installs a backup that joins other nodes, or is rolled forward from them.
func restoreBackup(m *model) []recovery.Action {
	h := m.host()
	file := path.Join(h.Data, "grastate.dat")
	return m.restoreInHistory().Installation(do.Write{Path: file, Lines: provider.StateLines(m.newStateFile()),
		Guards: []recovery.Guard{recovery.IsMissing(file)}, Why: "this preserves the cluster UUID, so that the other nodes still match"}.On(h))
}

// completeRestore puts the preparation for restoreBackup before all other steps, so that a failure there leaves the servers alone.
func (g *group) completeRestore(d *plan.Draft, base *model) {
	if set := base.Node.BackupSet; set != nil && len(set.Logs) > 0 {
		d.Warnings = append(d.Warnings, "These steps do not use the archived binary logs. For steps that do, analyze the backups without the nodes.")
	}
	for _, m := range lists.Where(g.nodes, func(m *model) bool { return m.Backup != nil && !m.host().Managed() }) {
		if !slices.ContainsFunc(d.Actions, func(a recovery.Action) bool { return a.Op == recovery.Write && a.Host.Node == m.name() }) {
			continue
		}
		preparation := m.restoreInHistory().Preparation()
		for i := range preparation { // the backup's own host copies it too
			preparation[i].Host.Node = cmp.Or(preparation[i].Host.Node, m.name())
		}
		d.Actions = append(preparation, d.Actions...)
		if m.backupSet().IsSelection { // repair takes every backup for a node, and copies stored files only
			d.Steps = nil
			d.Promise = nil
			d.Placement = nil
		}
	}
}
