package galera

import (
	"fmt"
	"path"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A restoration collects the commands that unpack and prepare a backup. They need no stopped server.
type restoration struct {
	*model
	actions  []recovery.Action
	unpacked map[string]string // where each archive was unpacked
	piped    string            // see savePiped
	places   int               // directories made below the work directory

	prepared string           // the directory that a server can start on
	isReady  []recovery.Guard // hold once it is completely prepared
}

// kept returns how the backup is kept. A bundle knows only a directory.
func (m *model) kept() *analyze.BackupSet {
	if m.Node.BackupSet != nil {
		return m.Node.BackupSet
	}
	b := m.Backup
	return &analyze.BackupSet{Backups: []analyze.KeptBackup{{
		KeptFile:   analyze.KeptFile{Paths: []string{path.Join(m.Node.Path, m.Data)}},
		IsPrepared: b.Prepared, Checkpoints: path.Base(b.File), ToLSN: b.ToLSN, Info: b.Info, RunID: b.RunID,
	}}}
}

// isRestoredInPlace reports whether the backup is one plain directory. Applying an increment changes the base and
// deletes the increment's pages (MariaDB extra/mariabackup/xtrabackup.cc xtrabackup_apply_delta), so a chain is copied first.
func (m *model) isRestoredInPlace() bool {
	backups := m.kept().Backups
	return len(backups) == 1 && len(backups[0].Packings) == 0 && !backups[0].HasCompressedFiles
}

func (m *model) workDirectory() string { return path.Clean(m.host().Data) + ".restore" }

// backupGuards hold while a directory has the analyzed backup, and no server has run on it.
// A nightly job may have replaced it, and the analyzed seqno would then be too low.
func backupGuards(b analyze.KeptBackup, dir string) []recovery.Guard {
	guards := []recovery.Guard{recovery.IsMissing(path.Join(dir, "grastate.dat"))}
	if b.ToLSN != "" {
		guards = append(guards, recovery.HasText(path.Join(dir, b.Checkpoints), "to_lsn = "+b.ToLSN))
	}
	if b.RunID != "" {
		guards = append(guards, recovery.HasText(path.Join(dir, b.Info), b.RunID))
	}
	return guards
}

func (r *restoration) run(why, line string, guards ...recovery.Guard) {
	h := r.host()
	if h.Mount != "" { // a command in a volume does not see the backup
		guards = nil
	}
	r.actions = append(r.actions, recovery.Action{Op: recovery.Run, Host: h, Text: line, Why: why, Guards: guards})
}

// newPlace returns a path in the work directory, and makes that directory before its first use.
func (r *restoration) newPlace() string {
	work := r.workDirectory()
	if r.places++; r.places == 1 {
		r.run("create a work directory. It needs room for the unpacked backups; delete it once the recovery is confirmed", recovery.Line("mkdir -m 700 %s", work))
	}
	return path.Join(work, strconv.Itoa(r.places))
}

// unpack returns the path of a file or directory once the archives around it are unpacked.
func (r *restoration) unpack(f analyze.KeptFile) string {
	paths := f.Paths
	if f.IsPiped {
		paths = []string{r.savePiped()}
	}
	for _, p := range f.Packings {
		if r.unpacked[paths[0]] == "" {
			to := r.newPlace()
			r.unpacked[paths[0]] = to
			r.run("unpack "+path.Base(paths[0]), r.unpackLine(p, paths, to), recovery.IsMissing(to))
		}
		paths = []string{path.Join(r.unpacked[paths[0]], p.Member)}
	}
	return paths[0]
}

// savePiped returns the file to which the user writes what was piped in.
func (r *restoration) savePiped() string {
	if r.piped == "" {
		r.piped = r.newPlace() + ".stdin"
		r.run("lastwrite read the backup from a pipe, and has no copy", analyze.Task("write the same input to "+r.piped))
	}
	return r.piped
}

func (r *restoration) unpackLine(p analyze.Packing, paths []string, to string) string {
	read := "cat " + recovery.Words(paths)
	for _, program := range p.Compressions {
		read += recovery.Line(" | %s -dc", program)
	}
	line := recovery.Line("mkdir %s && ", to)
	switch p.Format {
	case "tar":
		return line + read + recovery.Line(" | tar -xf - -C %s", to)
	case "xbstream":
		return line + read + recovery.Line(" | %s -x -C %s", prose.Either(r.Node.Product == mariaDB, "mbstream", "xbstream"), to)
	case "zip":
		return line + read + recovery.Line(" > %s && unzip -q %s -d %s", to+".zip", to+".zip", to)
	}
	return line + read + recovery.Line(" > %s", path.Join(to, p.Member))
}

// workingCopy returns a directory with a backup that --prepare may change.
func (r *restoration) workingCopy(b analyze.KeptBackup) string {
	dir := r.unpack(b.KeptFile)
	if len(b.Packings) == 0 && !r.isRestoredInPlace() {
		to := r.newPlace()
		r.run("copy "+path.Base(dir)+", because --prepare changes it", recovery.Line("cp -aT %s %s", dir, to), recovery.IsMissing(to))
		dir = to
	}
	if b.HasCompressedFiles {
		r.run("decompress its files. This needs qpress for .qp files", recovery.Line("%s --decompress --remove-original --target-dir=%s", r.backupTool(), dir))
	}
	return dir
}

// prepareBackup unpacks the backups of a chain, and applies each to the first.
func (m *model) prepareBackup() *restoration {
	r := &restoration{model: m, unpacked: map[string]string{}}
	backups := m.kept().Backups
	for i, b := range backups {
		dir := r.workingCopy(b)
		line := recovery.Line("%s --prepare", m.backupTool())
		if m.Node.Product != mariaDB && i < len(backups)-1 { // xtrabackup would roll back transactions that a later increment commits
			line += " --apply-log-only"
		}
		switch {
		case i > 0:
			r.run(fmt.Sprintf("apply incremental backup %d of %d", i, len(backups)-1),
				line+recovery.Line(" --target-dir=%s --incremental-dir=%s", r.prepared, dir), slices.Concat(r.isReady, backupGuards(b, dir)[1:])...)
		case b.IsPrepared:
			r.prepared = dir
		default:
			r.prepared = dir
			r.run("prepare the backup. This applies the redo log that was copied with it", line+recovery.Line(" --target-dir=%s", dir), backupGuards(b, dir)...)
		}
		r.isReady = backupGuards(b, r.prepared)
		if b.ToLSN != "" && m.Node.Product == mariaDB {
			r.isReady = append(r.isReady, recovery.HasText(path.Join(r.prepared, b.Checkpoints), "log-applied"))
		}
	}
	return r
}

// restoreBackup puts the prepared backup in the place of the node's data directory.
func restoreBackup(m *model, state galera.SavedState) []recovery.Action {
	h := m.host()
	r := m.prepareBackup()
	r.actions = nil // see completeRestore
	live := h.Data
	if path.Clean(r.prepared) == path.Clean(live) {
		live = r.prepared // it lies there already
	} else {
		renew := recovery.Action{Op: recovery.Renew, Host: h, Path: live, Why: "keep it until the recovery is confirmed"}
		if h.Mount == "" {
			renew.Guards = r.isReady
		}
		r.actions = append(r.actions, renew)
		line := recovery.Line("cp -aT %s %s/ && chown -R mysql:mysql %s/", r.prepared, live, live) // also behind a symbolic link
		if h.Labels {
			line += recovery.Line(" && restorecon -R %s/", live)
		}
		r.actions = append(r.actions, recovery.Action{Op: recovery.Run, Host: h, Text: line, Why: "copy the backup into the data directory",
			Guards: append(slices.Clone(renew.Guards), recovery.IsMissing(path.Join(live, "ibdata1")))})
	}
	backups := m.kept().Backups
	return append(r.actions, recovery.Action{Op: recovery.Write, Host: h, Path: path.Join(live, "grastate.dat"), Lines: provider.StateLines(state),
		Guards: backupGuards(backups[len(backups)-1], live),
		Why:    "this preserves the cluster UUID, so that other nodes and binary logs still match"})
}

// completeRestore puts the preparation of the kept backups before all other steps, so that a failure there leaves the
// servers alone, and adds the replay of archived binary logs.
func (g *group) completeRestore(d *plan.Draft, base *model) {
	var first []recovery.Action
	for _, m := range g.nodes {
		isCopied := func(a recovery.Action) bool { return a.Op == recovery.Write && a.Host.Node == m.name() }
		if m.Backup == nil || m.host().Managed() || !slices.ContainsFunc(d.Actions, isCopied) {
			continue
		}
		r := m.prepareBackup()
		if m == base {
			g.addLogReplay(d, r)
		}
		first = append(first, r.actions...)
		if m.kept().IsSelection { // repair takes every backup for a node, and copies stored files only
			d.Steps = nil
			d.Promise = nil
			d.Placement = nil
		}
	}
	if base.Backup != nil && len(g.nodes) == 1 {
		const why = "with its old data, a node can join by IST and be Synced with different rows"
		others := recovery.NewHost("every other node", base.Node.Product, "", "", "")
		first = append(first, recovery.Action{Op: recovery.Run, Host: others, Why: why,
			Text: analyze.Task("Stop the server, rename its data directory, and create an empty one in its place.")})
		d.Actions = append(d.Actions, recovery.Action{Op: recovery.Run, Host: others, Later: true,
			Text: analyze.Task("Start the servers one at a time. Each receives a full state transfer (SST).")})
		d.Never = append(d.Never, analyze.Command{Why: "start another node before it is emptied: " + why})
	}
	d.Actions = append(first, d.Actions...)
}

// addLogReplay replays archived binary logs once the restored node runs. Other nodes have these transactions under other seqnos,
// so only a backup without them gets the steps.
func (g *group) addLogReplay(d *plan.Draft, r *restoration) {
	kept := r.kept()
	h := r.host()
	transactions := prose.Count(kept.Transactions, "transaction")
	switch {
	case len(kept.Logs) == 0:
		return
	case len(g.nodes) > 1:
		d.Warnings = append(d.Warnings, fmt.Sprintf("These steps do not replay the %s in the archived binary logs. "+
			"For steps that do, analyze the backups and the logs without the nodes.", transactions))
		return
	}
	logs := lists.Map(kept.Logs, r.unpack)
	script := r.newPlace() + ".sql"
	decoder := prose.Either(r.dumper() == "mysqldump", "mysqlbinlog", "mariadb-binlog")
	decode := recovery.Line("%s --start-position=%d --stop-position=%d ", decoder, kept.Start, kept.Stop) + recovery.Words(logs)
	r.run("convert the binary logs to SQL", decode+recovery.Line(" > %s && mv %s %s", script+".part", script+".part", script), recovery.IsMissing(script+".begun"))
	replay := recovery.Action{Op: recovery.Run, Host: h, Later: true, Does: "replay " + transactions,
		Text: recovery.Line("mv %s %s && ", script, script+".begun") + h.ClientCommand() + recovery.Line(" --binary-mode < %s", script+".begun"),
		Why:  "this reaches " + kept.Reaches + ". Keep applications away until it ends. If it fails, start again from the backup"}
	if !h.CanReplay() {
		replay.Text = analyze.Task("run " + script + " through the client once, with --binary-mode")
	}
	checked := 1 + slices.IndexFunc(d.Actions, func(a recovery.Action) bool { return a.Op == recovery.Check })
	d.Actions = slices.Insert(d.Actions, checked, replay)
	d.Title.After = append(d.Title.After, "replay "+transactions+" from "+prose.Count(len(logs), "binary log"))
	d.Warnings = append(d.Warnings, "The replayed transactions get new seqnos, so every other node needs an SST: start it with an empty data directory.")
}
