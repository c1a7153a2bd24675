package recovery

import (
	"fmt"
	"path"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// What a failed block prints.
const (
	outOfOrder = "this step failed, ran before, or is not the next one"
	startOver  = "fix the cause, delete all work directories, and start again"
)

// prepare turns the copies of a chain into the directory data.
func (r *restoreRun) prepare() []Action {
	if len(r.backups) == 0 {
		return nil
	}
	code := []shell.Code{r.Host.Sanitize(".")}
	for i, b := range r.Set.Backups {
		code = append(code, r.prepareLink(i, b)...)
	}
	code = append(code,
		shell.Cmd("[ -d data/mysql ]"),
		shell.Cmd("rm -f data/grastate.dat data/gvwstate.dat data/galera.cache"))
	why := prose.If(r.Set.Backups[0].ToLSN != "", "the grep lines fail if it is not the analyzed backup. Encrypted tables need their key file")
	return []Action{restoreStep(r.Host, "prepare the copy", why, startOver, r.staging.stage(r.staging.Marker(), "prepared", code...))}
}

func (r *restoreRun) backupTool() string {
	return r.staging.need(prose.Either(r.isMariaDB(), r.program("mariadb-backup", "mariabackup"), "xtrabackup"))
}

// prepareLink applies backup i of the chain. The full backup is renamed first, so that a failed run cannot be continued.
func (r *restoreRun) prepareLink(i int, b analyze.KeptBackup) (code []shell.Code) {
	dir := r.backups[i]
	if b.HasCompressedFiles {
		code = append(code, shell.Cmd(r.backupTool()+" --decompress --remove-original", Line("--target-dir=%s", dir)))
	}
	if b.RunID != "" { // a nightly job may have replaced the backup
		code = append(code, shell.Cmd(Line("grep -qwF %s", b.RunID), Quote(path.Join(dir, b.Info))))
	}
	if b.ToLSN != "" {
		code = append(code, shell.Cmd(Line("grep -qwF %s", "to_lsn = "+b.ToLSN), Quote(path.Join(dir, b.Checkpoints))))
	}
	if i == 0 {
		code = append(code, shell.Cmd("mv -T", Quote(dir), "data"))
	}
	if i == 0 && b.IsPrepared {
		return code
	}
	keepsTransactions := !r.isMariaDB() && i < len(r.backups)-1 // xtrabackup would roll back those that a later increment commits
	return append(code, shell.Cmd(r.backupTool()+" --prepare"+prose.If(keepsTransactions, " --apply-log-only")+` --target-dir="$PWD/data"`,
		prose.If(i > 0, `--incremental-dir="$PWD"/%s`, Quote(dir))))
}

// writeSQL makes replay.sql of the dump and the logs. One session runs all of it, because it changes the accounts.
func (r *restoreRun) writeSQL() []Action {
	if !r.hasSQL() {
		return nil
	}
	code := []shell.Code{shell.Cmd("echo 'SET sql_safe_updates = 0;' > replay.sql")}
	if d := r.Set.Dump; d != nil {
		if d.Size > 0 {
			code = append(code, commandf(`[ "$(wc -c < %s)" -eq %d ]`, r.dump, d.Size))
		}
		if !d.Completed.IsZero() {
			code = append(code, shell.Pipe(commandf("tail %s", r.dump), commandf("grep -aq %s", "completed on "+d.Completed.Local().Format(time.DateOnly))))
		}
		code = append(code, commandf("cat %s >> replay.sql", r.dump), shell.Cmd(`printf '\nFLUSH PRIVILEGES;\n' >> replay.sql`))
	}
	if len(r.logs) > 0 {
		code = append(code, r.decodeLogs()...)
	}
	after := prose.Either(r.dump == "", "prepared", r.staging.Marker())
	return []Action{restoreStep(r.Host, "write the SQL to replay, and check that it is complete", "", startOver, r.staging.stage(after, "decoded", code...))}
}

// decodeLogs ignores option files, because the decoder rejects common options of [client]. It succeeds on a log that ends early.
func (r *restoreRun) decodeLogs() []shell.Code {
	decoder := r.staging.need(r.program("mariadb-binlog", "mysqlbinlog"))
	parts := []string{Line("%s --no-defaults --start-position=%d --stop-position=%d", decoder, r.Set.Start, r.Set.Stop)}
	parts = append(parts, lists.Map(r.logs, Quote)...)
	code := []shell.Code{
		shell.Cmd(append(parts, ">> replay.sql")...),
		commandf("grep -aq %s replay.sql", fmt.Sprintf("^#.* end_log_pos %d ", r.Set.Stop)),
	}
	if r.isMariaDB() {
		code = append(code, commandf(`[ "$(grep -ac '^/.* SET @@session.gtid_seq_no=' replay.sql)" -ge %d ]`, r.Set.Transactions))
	}
	return code
}
